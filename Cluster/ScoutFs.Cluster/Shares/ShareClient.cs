using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Shares;

/// <summary>The mount's half of share modes: the bits that it uses, and those that it may use unasked.</summary>
/// <remarks>
/// <para>Invariant: a leader that keeps share modes knows of all these bits before another mount can ask for the file.
/// </para>
/// <para>Thread rules: the members of <see cref="IShareModes"/> take the latch, all others are called with it. It is
/// the session's own, so that a change here and its frame are one step, also against a change of leaders.</para>
/// </remarks>
/// <param name="latch">Latch of the session.</param>
/// <param name="send">Queues a request and returns its id; called with the latch.</param>
internal sealed class ShareClient(Lock latch, Func<WireCommand, ReadOnlySpan<byte>, ulong> send) : IShareModes
{
    /// <summary>Closed files whose bits are kept.</summary>
    public const int IdleLimit = 8192;

    private const int CountBits = 6;

    private readonly Dictionary<ShareKey, ClaimedFile> _files = [];
    private readonly LinkedList<ClaimedFile> _idle = [];
    private readonly Dictionary<ulong, PendingRequest> _wishes = [];
    private readonly byte[] _report = new byte[WireShare.MaxRows * Disk.SizeOf<WireShare>()];
    private int _reportBytes;
    private bool _hasEnded;

    /// <summary>The leader that was greeted last keeps share modes.</summary>
    public bool IsServed { get; private set; }

    /// <inheritdoc/>
    public ValueTask<FsError> AcquireAsync(ShareClaim claim, CancellationToken cancellationToken)
    {
        Invariant.Require(claim.Bits != ShareBits.None);
        PendingRequest wish;
        lock (latch)
        {
            if (_hasEnded)
                return new(FsError.Isolated);
            var file = Enter(claim.Key);
            if (!IsServed || (claim.Bits & ~file.Granted) == 0)
            {
                file.Use(claim.Bits, 1);
                return new(FsError.None);
            }

            wish = new PendingRequest(file, claim.Bits);
            Ask(wish);
        }

        return WaitAsync(wish, cancellationToken);
    }

    /// <inheritdoc/>
    public void AcquireNew(ShareClaim claim)
    {
        lock (latch)
        {
            if (_hasEnded)
                return;
            var file = Enter(claim.Key);
            file.Use(claim.Bits, 1);
            file.Granted = ShareBits.All;
            Report(file.Key, ShareBits.All);
        }
    }

    /// <inheritdoc/>
    public void Release(ShareClaim claim)
    {
        lock (latch)
        {
            if (_hasEnded)
                return;
            var file = _files[claim.Key];
            file.Use(claim.Bits, -1);
            Leave(file);
        }
    }

    /// <summary>The leader answers the request of that id.</summary>
    public void OnAnswer(ulong requestId, ShareBits granted)
    {
        if (_wishes.Remove(requestId, out var wish))
            Finish(wish, isGranted: granted == wish.Bits);
    }

    /// <summary>Gives up the bits of a file that are not in use, and returns the others.</summary>
    public ShareClaim OnRecall(ShareKey key)
    {
        if (!_files.TryGetValue(key, out var file))
            return new ShareClaim(key, ShareBits.None);
        file.Granted &= file.Used;
        return new ShareClaim(key, file.Used);
    }

    /// <summary>Begins anew with another leader; nothing that was queued for the last one is sent any more.</summary>
    /// <param name="isServed">It keeps share modes.</param>
    public void OnNewLeader(bool isServed)
    {
        IsServed = isServed;
        _reportBytes = 0;
        _idle.Clear();
        foreach (var (key, file) in _files)
        {
            // Not even bits in use stay granted: under a leader without share modes others may have got in their way.
            file.Granted = ShareBits.None;
            if (file.CountUsers == 0)
                _ = _files.Remove(key);
            else
                Report(key, file.Used);
        }

        Flush();
        PendingRequest[] wishes = [.. _wishes.Values];
        _wishes.Clear();
        foreach (var wish in wishes)
        {
            if (isServed)
                Ask(wish);
            else
                Finish(wish, isGranted: true);
        }
    }

    /// <summary>Sends what the leader has not been told yet. Due before a lock is lowered: others can find the files
    /// then that were created under it.</summary>
    public void Flush()
    {
        if (_reportBytes > 0)
            _ = send(WireCommand.ShareReport, _report.AsSpan(0, _reportBytes));
        _reportBytes = 0;
    }

    /// <summary>The mount leaves or is cut off: it uses nothing any more, and whoever waits is told Isolated.</summary>
    public void End()
    {
        _hasEnded = true;
        _reportBytes = 0;
        foreach (var wish in _wishes.Values)
            _ = wish.TrySetResult(FsError.Isolated);
        _wishes.Clear();
        _files.Clear();
        _idle.Clear();
    }

    private static async ValueTask<FsError> WaitAsync(PendingRequest wish, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.UnsafeRegister(
            static state => ((PendingRequest)state!).TrySetResult(FsError.Cancelled), wish);
        return await wish.Task;
    }

    private void Ask(PendingRequest wish)
    {
        // A report that gives this file up must not come after the grant.
        Flush();
        var row = ShareRows.ToWire(new ShareClaim(wish.File.Key, wish.Bits));
        _wishes.Add(send(WireCommand.Share, Disk.Bytes(in row)), wish);
    }

    // The use begins here, not when its caller wakes up: a recall may be right behind the grant.
    private void Finish(PendingRequest wish, bool isGranted)
    {
        if (isGranted)
            wish.File.Granted |= wish.Bits;
        if (wish.TrySetResult(isGranted ? FsError.None : FsError.WouldBlock) && isGranted)
            wish.File.Use(wish.Bits, 1);
        else
            Leave(wish.File);
    }

    private ClaimedFile Enter(ShareKey key)
    {
        if (_files.TryGetValue(key, out var file) && file.CountUsers == 0)
            _idle.Remove(file.IdleNode);
        if (file is null)
            _files.Add(key, file = new ClaimedFile(key));
        file.CountUsers++;
        return file;
    }

    private void Leave(ClaimedFile file)
    {
        if (--file.CountUsers > 0)
            return;
        _idle.AddLast(file.IdleNode);
        if (_idle.Count <= IdleLimit)
            return;
        var oldest = _idle.First!.Value.Key;
        _idle.RemoveFirst();
        _ = _files.Remove(oldest);
        Report(oldest, ShareBits.None);
    }

    private void Report(ShareKey key, ShareBits bits)
    {
        if (!IsServed)
            return;
        Disk.Ref<WireShare>(_report.AsSpan(), _reportBytes) = ShareRows.ToWire(new ShareClaim(key, bits));
        _reportBytes += Disk.SizeOf<WireShare>();
        if (_reportBytes == _report.Length)
            Flush();
    }

    private sealed class PendingRequest(ClaimedFile file, ShareBits bits)
        : TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public ClaimedFile File { get; } = file;

        public ShareBits Bits { get; } = bits;
    }

    private sealed class ClaimedFile(ShareKey key)
    {
        private readonly int[] _uses = new int[CountBits];

        public ShareKey Key { get; } = key;

        public LinkedListNode<ClaimedFile> IdleNode => field ??= new(this);

        // Uses, and wishes that the leader has not answered.
        public int CountUsers { get; set; }

        public ShareBits Granted { get; set; }

        public ShareBits Used { get; private set; }

        public void Use(ShareBits bits, int change)
        {
            Used = ShareBits.None;
            for (int bit = 0; bit < CountBits; bit++)
            {
                _uses[bit] += (((int)bits >> bit) & 1) * change;
                Invariant.Require(_uses[bit] >= 0);
                if (_uses[bit] > 0)
                    Used |= (ShareBits)(1 << bit);
            }
        }
    }
}
