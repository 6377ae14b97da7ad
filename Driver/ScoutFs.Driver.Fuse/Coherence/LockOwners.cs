using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Tracks the processes and open files that may hold locks, and releases their locks at close.</summary>
/// <remarks>The kernel sends no unlock for a close. POSIX locks end with FLUSH, which close(2) waits for. flock and OFD
/// locks end with RELEASE, which it does not wait for. Thread-safe.</remarks>
/// <param name="locks">The mount's file locks.</param>
internal sealed class LockOwners(IFileLocks locks)
{
    /// <summary>How long after a close(2) the RELEASE of its open file is still expected.</summary>
    public const int ReleaseDelayMs = 250;

    // Guarded by _mutex. Unlocks are issued under it, so that they precede any later lock of the same owner.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, List<Owner>> _byInode = [];

    /// <summary>Finds the kind of a byte-range owner that has made an earlier request for the file.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="id">The kernel's ID of the owner.</param>
    /// <param name="handle">The open file of the present request.</param>
    public FileLockKind? FindKind(ulong ino, ulong id, ulong handle)
    {
        lock (_mutex)
        {
            if (Find(ino, id, isFlock: false) is not { } owner)
                return null;
            if (owner.Kind == FileLockKind.Posix || owner.Handle == handle)
                return owner.Kind;

            // The kernel has reused the address of an open file whose RELEASE is still in flight.
            _ = RemoveAsync(ino, owner);
            return null;
        }
    }

    /// <summary>Records the owner of a lock, and the open file through which it asked.</summary>
    public void Add(in FileLock owned, ulong handle)
    {
        lock (_mutex)
        {
            if (Find(owned.Ino, owned.Owner, owned.Kind == FileLockKind.Flock) is not { } owner)
            {
                if (!_byInode.TryGetValue(owned.Ino, out var owners))
                    _byInode.Add(owned.Ino, owners = []);
                owners.Add(owner = new Owner(owned.Owner, owned.Kind));
            }

            owner.Handle = handle;
        }
    }

    /// <summary>Handles the close of a descriptor: releases all POSIX locks of the process on the file.</summary>
    public Task OnFlushAsync(ulong ino, ulong process, ulong handle)
    {
        lock (_mutex)
        {
            if (!_byInode.TryGetValue(ino, out var owners))
                return Task.CompletedTask;
            foreach (var owner in owners)
            {
                if (owner.Handle == handle)
                    owner.ReleaseDueMs = Environment.TickCount64 + ReleaseDelayMs;
            }

            return Find(ino, process, isFlock: false) is { } closing
                ? RemoveAsync(ino, closing)
                : Task.CompletedTask;
        }
    }

    /// <summary>Handles the end of an open file: releases its flock and OFD locks, and a POSIX lock that was granted
    /// through it while another thread closed it.</summary>
    public void OnRelease(ulong ino, ulong handle)
    {
        lock (_mutex)
        {
            if (!_byInode.TryGetValue(ino, out var owners))
                return;
            for (int i = owners.Count - 1; i >= 0; i--)
            {
                if (owners[i].Handle == handle)
                    _ = RemoveAsync(ino, owners[i]);
            }
        }
    }

    /// <summary>Waits for the RELEASE that may follow a recent close of a local lock's open file.</summary>
    /// <returns>Whether the lock has been released.</returns>
    public async ValueTask<bool> AwaitReleaseAsync(FileLock holder)
    {
        Owner? owner;
        lock (_mutex)
            owner = Find(holder.Ino, holder.Owner, holder.Kind == FileLockKind.Flock);
        return owner is null || await AwaitReleaseAsync(owner);
    }

    /// <summary>Waits for the RELEASE requests that may follow recent closes of a file.</summary>
    public async Task AwaitReleasesAsync(ulong ino)
    {
        Owner[] owners;
        lock (_mutex)
            owners = _byInode.TryGetValue(ino, out var all) ? [.. all] : [];
        foreach (var owner in owners)
        {
            if (owner.Kind != FileLockKind.Posix)
                _ = await AwaitReleaseAsync(owner);
        }
    }

    private async ValueTask<bool> AwaitReleaseAsync(Owner owner)
    {
        Task released;
        long remainingMs;
        lock (_mutex)
        {
            if (owner.IsRemoved)
                return true;
            remainingMs = owner.ReleaseDueMs - Environment.TickCount64;
            if (remainingMs <= 0)
                return false;
            released = (owner.Released ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        await released.WaitAsync(TimeSpan.FromMilliseconds(remainingMs))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return released.IsCompleted;
    }

    private Owner? Find(ulong ino, ulong id, bool isFlock)
    {
        if (!_byInode.TryGetValue(ino, out var owners))
            return null;
        foreach (var owner in owners)
        {
            if (owner.Id == id && (owner.Kind == FileLockKind.Flock) == isFlock)
                return owner;
        }

        return null;
    }

    private Task RemoveAsync(ulong ino, Owner owner)
    {
        var owners = _byInode[ino];
        _ = owners.Remove(owner);
        if (owners.Count == 0)
            _ = _byInode.Remove(ino);
        var whole = new FileLock(ino, owner.Kind, FileLockMode.None, 0, FileLock.MaxOffset, owner.Id, Pid: 0);
        var unlocking = locks.UnlockAsync(whole).AsTask();
        owner.IsRemoved = true;
        owner.Released?.SetResult();
        return unlocking;
    }

    private sealed class Owner(ulong id, FileLockKind kind)
    {
        public ulong Id { get; } = id;

        public FileLockKind Kind { get; } = kind;

        public ulong Handle { get; set; }

        public long ReleaseDueMs { get; set; }

        public bool IsRemoved { get; set; }

        public TaskCompletionSource? Released { get; set; }
    }
}
