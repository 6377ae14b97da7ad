using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>A device with several users in one process, each of whom writes and flushes for itself.</summary>
/// <remarks>
/// <para>A flush that fails may have lost whatever the device had taken since the last good one, from everybody. Only
/// its caller is told, and the next flush succeeds as if nothing were missing. So every user opens a view of its own:
/// there a flush gives <see cref="FsError.Io"/>, too, when a flush of anybody failed since the user began to write what
/// it wants to be durable.</para>
/// <para><b>After an error</b> of a flush everything that the view began to write since its last good flush may be
/// lost: its user writes all of it again, or gives it up with nothing referring to it.</para>
/// <para>A flush that succeeds waits for others that were under way beside it: one of them may be the one that is told
/// of the loss. That aside nothing waits here, and no flush is added. Nothing is allocated unless flushes meet.</para>
/// <para>Other processes and machines are out of sight: beside them the device must hold nothing that their flushes
/// could lose unnoticed.</para>
/// </remarks>
public sealed class SharedDevice
{
    private readonly IBlockDevice _device;
    private readonly Lock _latch = new();

    // Guarded by _latch, as users are: numbers of the flushes under way, and who waits for one of them to end.
    private readonly List<long> _underWay = [];
    private TaskCompletionSource? _ended;
    private long _started;
    private long _failures;

    /// <summary>Prepares a device for several users.</summary>
    /// <param name="device">The device; stays the caller's, who must not write to it in another way.</param>
    public SharedDevice(IBlockDevice device) => _device = device;

    /// <summary>The name the user gave, for messages.</summary>
    public string Name => _device.Name;

    /// <summary>Opens the device for one more user; there is nothing to close.</summary>
    public IBlockDevice Open() => new View(this, _device, new User(), pair: null);

    /// <summary>Opens the device for two users, of whom one flushes for both.</summary>
    public SharedFlushPair OpenPair()
    {
        var pair = new SharedFlushPair();
        pair.First = new View(this, _device, pair.FirstUser, pair);
        pair.Second = new View(this, _device, new User(), pair);
        return pair;
    }

    private void BeginWrite(User user)
    {
        lock (_latch)
        {
            user.Begun++;
            user.UnderWay++;
            user.Since ??= _failures;
        }
    }

    private void EndWrite(User user)
    {
        lock (_latch)
            user.UnderWay--;
    }

    // The first of a pair: the second will flush.
    private FsError Leave(SharedFlushPair pair)
    {
        lock (_latch)
        {
            var mark = MarkOf(pair.FirstUser);
            bool isLost = IsLost(mark);
            if (isLost)
                _ = Settle(pair.FirstUser, mark, FsError.Io);
            pair.State = isLost ? PairState.Lost : PairState.Left;
            return isLost ? FsError.Io : FsError.None;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> FlushAsync(
        IBlockDevice device, User user, SharedFlushPair? pair, CancellationToken cancellationToken)
    {
        Mark mark;
        Mark left;
        long number;
        lock (_latch)
        {
            if (pair is { State: PairState.Lost })
                return FsError.Io;
            mark = MarkOf(user);
            left = pair is { State: PairState.Left } ? MarkOf(pair.FirstUser) : default;
            if (IsLost(mark) || IsLost(left))
                return SettleBoth(user, mark, pair, left, FsError.Io);
            number = ++_started;
            _underWay.Add(number);
        }

        var error = FsError.Io;
        long last;
        try
        {
            error = await device.FlushAsync(cancellationToken);
        }
        finally
        {
            last = EndFlush(number, error);
        }

        while (true)
        {
            Task ended;
            lock (_latch)
            {
                if (error == FsError.None && (IsLost(mark) || IsLost(left)))
                    error = FsError.Io;
                if (error != FsError.None || (mark.Since is null && left.Since is null) || !IsAnyUnderWay(last))
                    return SettleBoth(user, mark, pair, left, error);
                _ended ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                ended = _ended.Task;
            }

            await ended;
        }
    }

    // Returns the last flush that may have seen what this one made durable.
    private long EndFlush(long number, FsError error)
    {
        TaskCompletionSource? ended;
        long last;
        lock (_latch)
        {
            _ = _underWay.Remove(number);
            _failures += error == FsError.None ? 0 : 1;
            last = _started;
            ended = _ended;
            _ended = null;
        }

        _ = ended?.TrySetResult();
        return last;
    }

    // With the latch held. A loss is told twice rather than never: again to whoever was writing meanwhile.
    private static FsError Settle(User user, in Mark mark, FsError error)
    {
        if (user.Begun == mark.Begun)
            user.Since = null;
        else if (error != FsError.None)
            user.Since = mark.Failures;
        return error;
    }

    // As it went for the second of a pair, so it went for what the first had left to it by then.
    private static FsError SettleBoth(User user, in Mark mark, SharedFlushPair? pair, in Mark left, FsError error)
    {
        if (left.Since is not null)
        {
            _ = Settle(pair!.FirstUser, left, error);
            if (error != FsError.None)
                pair.State = PairState.Lost;
            else if (pair.FirstUser.Begun == left.Begun)
                pair.State = PairState.Flushed;
        }

        return Settle(user, mark, error);
    }

    private Mark MarkOf(User user) => new(user.Since, user.UnderWay == 0 ? user.Begun : -1, _failures);

    private bool IsLost(in Mark mark) => mark.Since is { } since && since != _failures;

    private bool IsAnyUnderWay(long last)
    {
        foreach (long number in _underWay)
        {
            if (number <= last)
                return true;
        }

        return false;
    }

    /// <summary>A user at the start of a flush.</summary>
    /// <param name="Since">Its <see cref="User.Since"/>.</param>
    /// <param name="Begun">Its <see cref="User.Begun"/>; -1 when writes were under way, which the flush leaves to the
    /// next.</param>
    /// <param name="Failures">Failed flushes of the device by then.</param>
    private readonly record struct Mark(long? Since, long Begun, long Failures);

    /// <summary>What is known of one user's writes; guarded by the latch.</summary>
    internal sealed class User
    {
        /// <summary>Failed flushes of the device when the first write began that is not flushed yet; null: there is
        /// none.</summary>
        public long? Since;

        /// <summary>Writes that have begun.</summary>
        public long Begun;

        /// <summary>Writes that have not ended.</summary>
        public int UnderWay;
    }

    /// <summary>The device as one user sees it.</summary>
    private sealed class View : IBlockDevice, IAllocatedRanges
    {
        private readonly SharedDevice _shared;
        private readonly IBlockDevice _device;
        private readonly User _user;
        private readonly SharedFlushPair? _pair;

        public View(SharedDevice shared, IBlockDevice device, User user, SharedFlushPair? pair)
        {
            _shared = shared;
            _device = device;
            _user = user;
            _pair = pair;
            Blocking = ReferenceEquals(device.Blocking, device) ? this : new View(shared, device.Blocking, user, pair);
        }

        public string Name => _device.Name;

        public long SizeBytes => _device.SizeBytes;

        public bool IsWritable => _device.IsWritable;

        public bool IsDiscarding => _device.IsDiscarding;

        public bool KnowsHoles => IAllocatedRanges.Knows(_device);

        public IBlockDevice Blocking { get; }

        public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
            IAllocatedRanges.TryFind(_device, fromBytes, out startBytes, out endBytes);

        public ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
            _device.ReadAsync(offsetBytes, buffer, cancellationToken);

        public ValueTask<FsError> ReadAsync(
            long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
            _device.ReadAsync(offsetBytes, buffers, cancellationToken);

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public async ValueTask<FsError> WriteAsync(
            long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
        {
            _shared.BeginWrite(_user);
            try
            {
                return await _device.WriteAsync(offsetBytes, buffer, cancellationToken);
            }
            finally
            {
                _shared.EndWrite(_user);
            }
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public async ValueTask<FsError> WriteAsync(
            long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
        {
            _shared.BeginWrite(_user);
            try
            {
                return await _device.WriteAsync(offsetBytes, buffers, cancellationToken);
            }
            finally
            {
                _shared.EndWrite(_user);
            }
        }

        public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            if (_pair is null)
                return _shared.FlushAsync(_device, _user, null, cancellationToken);
            return _pair.FirstUser == _user ? new(_shared.Leave(_pair)) : FlushBothAsync(_pair, cancellationToken);
        }

        public ValueTask<FsError> DiscardAsync(
            long offsetBytes, long countBytes, CancellationToken cancellationToken) =>
            _device.DiscardAsync(offsetBytes, countBytes, cancellationToken);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private async ValueTask<FsError> FlushBothAsync(SharedFlushPair pair, CancellationToken cancellationToken)
        {
            var error = await _shared.FlushAsync(_device, _user, pair, cancellationToken);

            // Whatever kept them from the other devices, full ones included, says nothing about this one.
            return error == FsError.None && await pair.Others != FsError.None ? FsError.Io : error;
        }
    }
}
