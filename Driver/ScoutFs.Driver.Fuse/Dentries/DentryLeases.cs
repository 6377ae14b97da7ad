using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>Decides which dentries the kernel of a cluster node may cache, and records them until they time out (see
/// docs/internals/fuse.md).</summary>
/// <remarks>A directory with leases is <i>unverified</i> from the loss of its cluster lock until
/// <see cref="DirectoryGate"/> has revoked those that became stale. No I/O. Thread-safe.</remarks>
/// <param name="time">Clock.</param>
/// <param name="quietMs">How long after the loss of a cluster lock nothing new is cached under it.</param>
/// <param name="leaseSec">The timeout of positive dentries.</param>
internal sealed class DentryLeases(TimeProvider time, int quietMs, int leaseSec)
{
    /// <summary>The time within which a thread is assumed to process a reply that has woken it.</summary>
    public const int ReplyMarginMs = 500;

    // Short, because the notification does not find negative dentries on some kernels since Linux 6.19.
    private const int NegativeSec = 1;

    private const int MaxLeases = 1 << 18;
    private const int GroupSlots = 4096;

    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, DirectoryLeases> _directories = [];

    // By hash of the inode group: when caching may resume. A collision only delays that.
    private readonly long[] _quietFromMs = new long[GroupSlots];
    private readonly long _origin = time.GetTimestamp();
    private long _lossCount;
    private long _nextSweepMs;
    private int _leaseCount;

    /// <summary>Milliseconds since this object was created.</summary>
    public long NowMs => time.GetElapsedTime(_origin).Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>Whether the cluster lock of an inode has not been lost since shortly before the given time.</summary>
    public bool IsQuiet(ulong ino, long sinceMs) => sinceMs >= Volatile.Read(ref QuietFromOf(ino));

    /// <summary>Records that other nodes may change inodes. Call it before their attributes are invalidated.</summary>
    public void OnLockLost(ReadOnlySpan<ulong> inos)
    {
        lock (_mutex)
        {
            long quietFromMs = NowMs + quietMs + 1;
            foreach (ulong ino in inos)
            {
                QuietFromOf(ino) = quietFromMs;
                if (_directories.TryGetValue(ino, out var leases))
                    leases.LastLoss = ++_lossCount;
            }
        }
    }

    /// <summary>Records a reply and returns its dentry timeout in seconds.</summary>
    public int Grant(ulong directory, ReadOnlySpan<byte> name, in DentryReply reply)
    {
        lock (_mutex)
        {
            long nowMs = NowMs;
            Sweep(nowMs);
            bool isGranted = IsQuiet(directory, reply.ReceivedMs) && _leaseCount < MaxLeases;
            var leases = isGranted ? Require(directory) : _directories.GetValueOrDefault(directory);
            if (leases is null)
                return 0;
            if (leases.ExpiresMs <= nowMs)
                leases.VerifiedLoss = leases.LastLoss;
            var old = leases.Find(name, nowMs);
            if (!isGranted && old is null)
                return 0;

            // A creation replaces the dentry before anything else can lock the directory. After any other reply that
            // differs, the old dentry remains until the caller gets to run.
            bool isReplaced = reply.Source == DentrySource.Creation && leases.IsVerified;
            var kept = isReplaced ? default : old.GetValueOrDefault();
            bool isUncertain = kept.IsUncertain || (!isReplaced && old is not null && kept.Ino != reply.Ino);
            int seconds = !isGranted ? 0 : reply.Ino == 0 ? NegativeSec : leaseSec;
            long settledMs = isGranted ? nowMs + ReplyMarginMs : 0;
            long expiresMs = settledMs + (seconds * 1000L);
            Put(leases, name, new DentryLease
            {
                Ino = reply.Ino,
                IsFile = reply.Ino != 0 && !reply.IsDirectory && !isUncertain,
                IsUncertain = isUncertain,
                ExpiresMs = Math.Max(kept.ExpiresMs, expiresMs),
                HiddenUntilMs = Math.Max(kept.HiddenUntilMs, reply.Ino == 0 ? expiresMs : settledMs),
                RenewableUntilMs = Math.Max(
                    kept.RenewableUntilMs, reply.Source == DentrySource.Revalidation ? settledMs : 0),
            });
            return seconds;
        }
    }

    /// <summary>Records that the caller of a request will discard a dentry, as after an unlink.</summary>
    public void OnDiscarded(ulong directory, ReadOnlySpan<byte> name)
    {
        lock (_mutex)
            _ = Take(directory, name, NowMs);
    }

    /// <summary>Records that the kernel will move a dentry with its timeout, or exchange two.</summary>
    /// <returns>True if a directory may have become unverified, so that its attributes must be invalidated.</returns>
    public bool OnRenamed(
        ulong from, ReadOnlySpan<byte> name, ulong to, ReadOnlySpan<byte> newName, bool isExchange, long receivedMs)
    {
        lock (_mutex)
        {
            long nowMs = NowMs;
            var source = Take(from, name, nowMs) ?? Unrecorded(from, nowMs);
            var target = Take(to, newName, nowMs) ?? Unrecorded(to, nowMs);
            bool isLate = Move(source, to, newName, receivedMs, nowMs);
            return (isExchange && Move(target, from, name, receivedMs, nowMs)) || isLate;
        }
    }

    /// <summary>Returns the serial number of the last loss of a directory's lock; 0 if it is verified.</summary>
    public long FindUnverifiedLoss(ulong directory)
    {
        lock (_mutex)
        {
            return _directories.TryGetValue(directory, out var leases) && !leases.IsVerified && leases.ExpiresMs > NowMs
                ? leases.LastLoss
                : 0;
        }
    }

    /// <summary>Whether the changes that other nodes made after a loss have been verified, or no dentry is left.
    /// </summary>
    public bool IsVerified(ulong directory, long loss)
    {
        lock (_mutex)
        {
            return !_directories.TryGetValue(directory, out var leases)
                || leases.VerifiedLoss >= loss || leases.ExpiresMs <= NowMs;
        }
    }

    /// <summary>Starts a verification.</summary>
    /// <returns>The last loss that it covers, and the leases that have not expired.</returns>
    public (long Loss, List<(byte[] Name, DentryLease Lease)> Leases) BeginVerification(ulong directory)
    {
        lock (_mutex)
        {
            if (!_directories.TryGetValue(directory, out var leases))
                return (_lossCount, []);
            RemoveExpired(leases, NowMs);
            return (_lossCount, [.. leases.ByName.Select(static pair => (pair.Key, pair.Value))]);
        }
    }

    /// <summary>Ends a verification, after the stale leases were revoked.</summary>
    public void EndVerification(ulong directory, long loss)
    {
        lock (_mutex)
        {
            if (_directories.TryGetValue(directory, out var leases))
                leases.VerifiedLoss = Math.Max(leases.VerifiedLoss, loss);
        }
    }

    /// <summary>Removes a lease whose dentry was invalidated, unless a reply has changed it since.</summary>
    public void OnRevoked(ulong directory, byte[] name, in DentryLease lease)
    {
        lock (_mutex)
        {
            if (!_directories.TryGetValue(directory, out var leases)
                || !leases.ByName.TryGetValue(name, out var current) || current != lease)
            {
                return;
            }

            Remove(leases, name);
            if (leases.ByName.Count == 0)
                _ = _directories.Remove(directory);
        }
    }

    private ref long QuietFromOf(ulong ino) => ref _quietFromMs[
        ((ino / FormatConstants.LockGroupSize * 0x9e3779b97f4a7c15) >> 32) % GroupSlots];

    private DirectoryLeases Require(ulong directory)
    {
        if (!_directories.TryGetValue(directory, out var leases))
            _directories.Add(directory, leases = new DirectoryLeases());
        return leases;
    }

    // In an unverified directory the dentry may be stale, and a path walk could use it before it is discarded.
    private DentryLease? Take(ulong directory, ReadOnlySpan<byte> name, long nowMs)
    {
        if (!_directories.TryGetValue(directory, out var leases) || leases.Find(name, nowMs) is not { } lease)
            return null;
        if (leases.IsVerified)
        {
            Remove(leases, name);
            return lease;
        }

        lease = lease with { IsUncertain = true, HiddenUntilMs = Math.Min(lease.HiddenUntilMs, nowMs + ReplyMarginMs) };
        Put(leases, name, lease);
        return lease;
    }

    // A revalidation that races with a rename is recorded under the old name, but gives the moved dentry its timeout.
    private DentryLease? Unrecorded(ulong directory, long nowMs) =>
        IsQuiet(directory, nowMs) ? new DentryLease { IsUncertain = true } : null;

    private bool Move(DentryLease? moved, ulong directory, ReadOnlySpan<byte> name, long receivedMs, long nowMs)
    {
        if (moved is not { } lease)
            return false;
        var leases = Require(directory);
        var old = leases.Find(name, nowMs);
        Put(leases, name, lease with
        {
            IsFile = lease.IsFile && old is null,
            IsUncertain = lease.IsUncertain || old is not null,
            ExpiresMs = nowMs + ReplyMarginMs + (leaseSec * 1000L),
            HiddenUntilMs = nowMs + ReplyMarginMs,
            RenewableUntilMs = nowMs + ReplyMarginMs,
        });

        // The kernel moves its dentry even if another node had replaced the source. And the lock may have been lost,
        // and the directory verified, between the rename and this call.
        if (!lease.IsUncertain && IsQuiet(directory, receivedMs))
            return false;
        leases.LastLoss = ++_lossCount;
        return true;
    }

    private void Put(DirectoryLeases leases, ReadOnlySpan<byte> name, in DentryLease lease)
    {
        _leaseCount -= leases.ByName.Count;
        var bySpan = leases.ByName.GetAlternateLookup<ReadOnlySpan<byte>>();
        bySpan[name] = lease;
        _leaseCount += leases.ByName.Count;
        leases.ExpiresMs = Math.Max(leases.ExpiresMs, lease.ExpiresMs);
    }

    private void Remove(DirectoryLeases leases, ReadOnlySpan<byte> name)
    {
        if (leases.ByName.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(name))
            _leaseCount--;
    }

    private void Sweep(long nowMs)
    {
        if (nowMs < _nextSweepMs)
            return;
        _nextSweepMs = nowMs + (leaseSec * 500L);
        foreach (var (directory, leases) in _directories)
        {
            RemoveExpired(leases, nowMs);
            if (leases.ByName.Count == 0)
                _ = _directories.Remove(directory);
        }
    }

    private void RemoveExpired(DirectoryLeases leases, long nowMs)
    {
        foreach (var (name, lease) in leases.ByName)
        {
            if (lease.ExpiresMs <= nowMs)
                Remove(leases, name);
        }
    }

    private sealed class DirectoryLeases
    {
        public Dictionary<byte[], DentryLease> ByName { get; } = new(NameComparer.Instance);

        public long ExpiresMs { get; set; }

        public long LastLoss { get; set; }

        public long VerifiedLoss { get; set; }

        public bool IsVerified => VerifiedLoss >= LastLoss;

        public DentryLease? Find(ReadOnlySpan<byte> name, long nowMs) =>
            ByName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var lease) && lease.ExpiresMs > nowMs
                ? lease
                : null;
    }
}
