using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Shares;

/// <summary>The mount's side of share modes: the bits in use, and the cached grants that need no request.</summary>
/// <remarks>
/// <para>Invariant: a leader that enforces share modes knows all these bits before another mount can request the
/// file.</para>
/// <para>The members of <see cref="IShareModes"/> take the lock; all others require it to be held. It is the session's
/// lock, so that a change and its frame are atomic, also with respect to a change of leader.</para>
/// </remarks>
/// <param name="mutex">The session's lock.</param>
/// <param name="send">Queues a request and returns its ID; called with the lock held.</param>
internal sealed class ShareClient(Lock mutex, Func<WireCommand, ReadOnlySpan<byte>, ulong> send) : IShareModes
{
    /// <summary>Maximum number of unused keys whose bits stay cached. A Windows file has two.</summary>
    public const int IdleLimit = 16384;

    private const int CountBits = 6;

    private readonly Dictionary<ShareKey, ClaimedFile> _files = [];
    private readonly LinkedList<ClaimedFile> _idle = [];
    private readonly Dictionary<ulong, PendingRequest> _pending = [];
    private readonly byte[] _report = new byte[WireShare.MaxRows * Disk.SizeOf<WireShare>()];
    private int _reportBytes;
    private bool _hasEnded;

    /// <inheritdoc/>
    public bool IsServed { get; private set; }

    /// <inheritdoc/>
    public bool TryAcquire(ShareClaim claim)
    {
        lock (mutex)
        {
            var granted = _files.TryGetValue(claim.Key, out var file) ? file.Granted : ShareBits.None;
            if (_hasEnded || (IsServed && (claim.Bits & ~granted) != 0))
                return false;
            Enter(claim.Key).Use(claim.Bits, 1);
            return true;
        }
    }

    /// <inheritdoc/>
    public ShareHolder FindHolder(ShareKey key)
    {
        lock (mutex)
            return _files.TryGetValue(key, out var file) ? file.Holder : default;
    }

    /// <inheritdoc/>
    public ValueTask<FsError> AcquireAsync(ShareClaim claim, CancellationToken cancellationToken)
    {
        Invariant.Require(claim.Bits != ShareBits.None);
        PendingRequest request;
        lock (mutex)
        {
            if (_hasEnded)
                return new(FsError.Isolated);
            var file = Enter(claim.Key);
            if (!IsServed || (claim.Bits & ~file.Granted) == 0)
            {
                file.Use(claim.Bits, 1);
                return new(FsError.None);
            }

            request = new PendingRequest(file, claim.Bits);
            Ask(request);
        }

        return WaitAsync(request, cancellationToken);
    }

    /// <inheritdoc/>
    public void AcquireNew(ShareClaim claim)
    {
        lock (mutex)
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
    public void Prefetch(ulong ino, ulong openIno)
    {
        const ShareBits Access = ShareBits.Reads | ShareBits.Writes | ShareBits.Deletes;
        lock (mutex)
        {
            if (!IsServed || !_files.TryGetValue(new(openIno), out var open) || (open.Used & Access) != ShareBits.Reads)
                return;
            AskAhead(new(ino), open.Used);
            AskAhead(new(ino, ShareKey.PendingDeletion), ShareBits.Reads);
        }
    }

    /// <inheritdoc/>
    public void Release(ShareClaim claim)
    {
        lock (mutex)
        {
            if (_hasEnded)
                return;
            var file = _files[claim.Key];
            file.Use(claim.Bits, -1);
            Leave(file);
        }
    }

    /// <summary>Handles the leader's response to a request.</summary>
    /// <param name="requestId">The request.</param>
    /// <param name="granted">Its bits; none if it is refused.</param>
    /// <param name="holder">The cause of a refusal.</param>
    public void OnReply(ulong requestId, ShareBits granted, ShareHolder holder = default)
    {
        if (!_pending.Remove(requestId, out var request))
            return;
        if (granted != request.Bits)
            request.File.Holder = holder;
        Finish(request, isGranted: granted == request.Bits);
    }

    /// <summary>Releases the unused bits of a file and returns those in use.</summary>
    public ShareClaim OnRecall(ShareKey key)
    {
        if (!_files.TryGetValue(key, out var file))
            return new ShareClaim(key, ShareBits.None);
        file.Granted &= file.Used;
        return new ShareClaim(key, file.Used);
    }

    /// <summary>Starts over with a new leader; nothing queued for the previous one is sent.</summary>
    /// <param name="isServed">Whether the new leader enforces share modes.</param>
    public void OnNewLeader(bool isServed)
    {
        // Grants are kept, so that cached programs and writes need not wait for the end of the recovery. Under a
        // leader without share modes, other mounts may have conflicting opens, so even bits in use are then revoked.
        bool keepsGrants = IsServed && isServed;
        IsServed = isServed;
        _reportBytes = 0;
        foreach (var (key, file) in _files)
        {
            if (!keepsGrants)
                file.Granted = ShareBits.None;
            if (file is { CountUsers: 0, Granted: ShareBits.None })
            {
                _idle.Remove(file.IdleNode);
                _ = _files.Remove(key);
            }
            else
            {
                Report(key, file.Granted | file.Used);
            }
        }

        Flush();
        PendingRequest[] requests = [.. _pending.Values];
        _pending.Clear();
        foreach (var request in requests)
        {
            if (isServed)
                Ask(request);
            else
                Finish(request, isGranted: true);
        }
    }

    /// <summary>Sends the pending reports. Must be called before a lock is downgraded, because other mounts can then
    /// find the files that were created under it.</summary>
    public void Flush()
    {
        if (_reportBytes > 0)
            _ = send(WireCommand.ShareReport, _report.AsSpan(0, _reportBytes));
        _reportBytes = 0;
    }

    /// <summary>Drops all state at unmount or isolation; pending requests fail with Isolated.</summary>
    public void End()
    {
        _hasEnded = true;
        _reportBytes = 0;
        foreach (var request in _pending.Values)
            _ = request.TrySetResult(FsError.Isolated);
        _pending.Clear();
        _files.Clear();
        _idle.Clear();
    }

    private static async ValueTask<FsError> WaitAsync(PendingRequest request, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.UnsafeRegister(
            static state => ((PendingRequest)state!).TrySetResult(FsError.Cancelled), request);
        return await request.Task;
    }

    private void Ask(PendingRequest request)
    {
        // A report that releases this file must not arrive after the grant.
        Flush();
        var row = ShareRows.ToWire(new ShareClaim(request.File.Key, request.Bits));
        _pending.Add(send(WireCommand.Share, Disk.Bytes(in row)), request);
    }

    private void AskAhead(ShareKey key, ShareBits bits)
    {
        if (_files.TryGetValue(key, out var file) && (file.CountUsers > 0 || (bits & ~file.Granted) == 0))
            return;

        // As after a canceled open, the grant is only cached.
        var request = new PendingRequest(Enter(key), bits);
        request.SetResult(FsError.Cancelled);
        Ask(request);
    }

    // Count the use here, not when the caller resumes: a recall may immediately follow the grant.
    private void Finish(PendingRequest request, bool isGranted)
    {
        if (isGranted)
            request.File.Granted |= request.Bits;
        if (request.TrySetResult(isGranted ? FsError.None : FsError.WouldBlock) && isGranted)
            request.File.Use(request.Bits, 1);
        else
            Leave(request.File);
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

        // Active uses plus pending requests.
        public int CountUsers { get; set; }

        public ShareBits Granted { get; set; }

        public ShareHolder Holder { get; set; }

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
