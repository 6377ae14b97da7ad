using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>Shares a device among users in one process that write and flush independently, and reports a failed flush
/// to every affected user.</summary>
/// <remarks>
/// <para>A failed flush may lose any user's writes since the last successful flush. The device reports the error only
/// to the caller of that flush, and the next flush succeeds as if nothing were lost. Each user therefore opens its own
/// view. A flush through a view also returns <see cref="FsError.Io"/> if any user's flush has failed since this user
/// started its first unflushed write.</para>
/// <para><b>After a flush error</b>, every write that the view started since its last successful flush may be lost. The
/// user must either rewrite all of that data or abandon it, leaving no references to it.</para>
/// <para>A successful flush waits for the flushes that overlapped it, because one of them may receive the error.
/// Nothing else waits here, and no extra flush is issued. Nothing is allocated unless flushes overlap.</para>
/// <para>Flushes by other processes and hosts are not visible here. If they share the device, it must not cache writes
/// that one of their flushes could lose undetected.</para>
/// </remarks>
public sealed class SharedDevice
{
    private readonly IBlockDevice _device;
    private readonly Lock _mutex = new();

    // Guarded by _mutex, as is all User state: the sequence numbers of in-flight flushes, and a signal for the next
    // completion.
    private readonly List<long> _inFlight = [];
    private TaskCompletionSource? _ended;
    private long _started;
    private long _failures;

    /// <summary>Prepares a device for several users.</summary>
    /// <param name="device">The device. The caller retains ownership but must write to it only through views.</param>
    public SharedDevice(IBlockDevice device) => _device = device;

    /// <summary>The device name that the user specified, for use in messages.</summary>
    public string Name => _device.Name;

    /// <summary>Opens a view for one more user. The view does not need to be disposed.</summary>
    public IBlockDevice Open() => new View(this, _device, new User(), pair: null);

    /// <summary>Opens views for two users, the second of which flushes for both.</summary>
    public SharedFlushPair OpenPair()
    {
        var pair = new SharedFlushPair(this);
        pair.First = new View(this, _device, pair.FirstUser, pair);
        pair.Second = new View(this, _device, new User(), pair);
        return pair;
    }

    /// <inheritdoc cref="SharedFlushPair.EndCommit"/>
    internal void EndCommit(SharedFlushPair pair)
    {
        lock (_mutex)
        {
            pair.FirstUser.Since = null;
            pair.State = PairState.Flushed;
            pair.CommitCount++;
        }
    }

    private void BeginWrite(User user)
    {
        lock (_mutex)
        {
            user.Begun++;
            user.InFlight++;

            // No flush can lose a write that goes through the cache.
            if (!_device.IsWriteThrough)
                user.Since ??= _failures;
        }
    }

    private void EndWrite(User user)
    {
        lock (_mutex)
            user.InFlight--;
    }

    // Handles a flush by the first user of a pair by deferring it to the second.
    private FsError Defer(SharedFlushPair pair)
    {
        lock (_mutex)
        {
            var mark = MarkOf(pair.FirstUser);
            bool isLost = IsLost(mark);
            if (isLost)
                _ = Settle(pair.FirstUser, mark, FsError.Io);
            pair.State = isLost ? PairState.Lost : PairState.Deferred;
            return isLost ? FsError.Io : FsError.None;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> FlushAsync(
        IBlockDevice device, User user, SharedFlushPair? pair, CancellationToken cancellationToken)
    {
        Mark mark;
        Mark deferred;
        long number;
        long? commitCount;
        lock (_mutex)
        {
            if (pair is { State: PairState.Lost })
                return FsError.Io;
            mark = MarkOf(user);
            deferred = pair is { State: PairState.Deferred } ? MarkOf(pair.FirstUser) : default;
            if (IsLost(mark) || IsLost(deferred))
                return SettleBoth(user, mark, pair, deferred, FsError.Io);
            commitCount = pair?.CommitCount;
            number = ++_started;
            _inFlight.Add(number);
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
            lock (_mutex)
            {
                if (pair?.CommitCount != commitCount)
                    deferred = default;
                if (error == FsError.None && (IsLost(mark) || IsLost(deferred)))
                    error = FsError.Io;
                if (error != FsError.None || (mark.Since is null && deferred.Since is null) || !IsAnyInFlight(last))
                    return SettleBoth(user, mark, pair, deferred, error);
                _ended ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                ended = _ended.Task;
            }

            await ended;
        }
    }

    // Returns the number of the last overlapping flush, which may receive the error for writes that this one covers.
    private long EndFlush(long number, FsError error)
    {
        TaskCompletionSource? ended;
        long last;
        lock (_mutex)
        {
            _ = _inFlight.Remove(number);
            _failures += error == FsError.None ? 0 : 1;
            last = _started;
            ended = _ended;
            _ended = null;
        }

        _ = ended?.TrySetResult();
        return last;
    }

    // The caller holds _mutex. To never miss a loss, a user that wrote during the failed flush gets the error again.
    private static FsError Settle(User user, in Mark mark, FsError error)
    {
        if (user.Begun == mark.Begun)
            user.Since = null;
        else if (error != FsError.None)
            user.Since = mark.Failures;
        return error;
    }

    // The result of the second user's flush also applies to the writes that the first user had deferred when it
    // started.
    private static FsError SettleBoth(User user, in Mark mark, SharedFlushPair? pair, in Mark deferred, FsError error)
    {
        if (deferred.Since is not null)
        {
            _ = Settle(pair!.FirstUser, deferred, error);
            if (error != FsError.None)
                pair.State = PairState.Lost;
            else if (pair.FirstUser.Begun == deferred.Begun)
                pair.State = PairState.Flushed;
        }

        return Settle(user, mark, error);
    }

    private Mark MarkOf(User user) => new(user.Since, user.InFlight == 0 ? user.Begun : -1, _failures);

    private bool IsLost(in Mark mark) => mark.Since is { } since && since != _failures;

    private bool IsAnyInFlight(long last)
    {
        foreach (long number in _inFlight)
        {
            if (number <= last)
                return true;
        }

        return false;
    }

    /// <summary>A snapshot of a user's state at the start of a flush.</summary>
    /// <param name="Since">The user's <see cref="User.Since"/>.</param>
    /// <param name="Begun">The user's <see cref="User.Begun"/>, or -1 if writes were in flight, which only a later
    /// flush covers.</param>
    /// <param name="Failures">The device's count of failed flushes at that time.</param>
    private readonly record struct Mark(long? Since, long Begun, long Failures);

    /// <summary>The write state of one user. Guarded by the device's lock.</summary>
    internal sealed class User
    {
        /// <summary>The device's count of failed flushes when the oldest unflushed write started, or null if there are
        /// no unflushed writes.</summary>
        public long? Since;

        /// <summary>The total number of writes started.</summary>
        public long Begun;

        /// <summary>The number of writes in flight.</summary>
        public int InFlight;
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

        public bool IsWriteThrough => _pair is null && _device.IsWriteThrough;

        public bool KnowsHoles => IAllocatedRanges.Knows(_device);

        public IBlockDevice Blocking { get; }

        public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
            IAllocatedRanges.TryFind(_device, fromBytes, out startBytes, out endBytes);

        // The second user of a pair may read blocks that the first is still writing.
        private Task AwaitedWrites => _pair is { } pair && pair.FirstUser != _user ? pair.Writes : Task.CompletedTask;

        public ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) => AwaitedWrites.IsCompleted
            ? _device.ReadAsync(offsetBytes, buffer, cancellationToken)
            : ReadAfterWritesAsync(offsetBytes, [buffer], cancellationToken);

        public ValueTask<FsError> ReadAsync(
            long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
            AwaitedWrites.IsCompleted
                ? _device.ReadAsync(offsetBytes, buffers, cancellationToken)
                : ReadAfterWritesAsync(offsetBytes, buffers, cancellationToken);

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
            return _pair.FirstUser == _user ? new(_shared.Defer(_pair)) : FlushBothAsync(_pair, cancellationToken);
        }

        public ValueTask<FsError> DiscardAsync(
            long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
            _device.DiscardAsync(offsetBytes, byteCount, cancellationToken);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private async ValueTask<FsError> ReadAfterWritesAsync(
            long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
        {
            await AwaitedWrites;
            return await _device.ReadAsync(offsetBytes, buffers, cancellationToken);
        }

        private async ValueTask<FsError> FlushBothAsync(SharedFlushPair pair, CancellationToken cancellationToken)
        {
            if (await pair.Writes != FsError.None)
                return FsError.Io;

            var error = await _shared.FlushAsync(_device, _user, pair, cancellationToken);

            // Map any error from the other devices to Io. Their errors, including NoSpace, do not describe this device.
            return error == FsError.None && await pair.Others != FsError.None ? FsError.Io : error;
        }
    }
}
