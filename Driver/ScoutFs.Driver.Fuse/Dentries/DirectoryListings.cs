using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>Decides where listings end, and lets the kernel complete a cached listing only if all of it shows the
/// directory's current version (see docs/internals/fuse.md).</summary>
/// <remarks>Requests do not identify their listing, so all listings of a directory end at the entry that was last when
/// the most recent one began. Thread-safe.</remarks>
/// <param name="drop">Drops the cached pages of a directory; null if the kernel caches none.</param>
/// <param name="hasExited">Whether a thread has certainly exited.</param>
internal sealed class DirectoryListings(Func<ulong, Task>? drop, Func<uint, bool> hasExited)
{
    // The position after "." and "..".
    private const ulong FirstPos = 2;

    // By directory, until the kernel forgets it. The dictionary is its own lock.
    private readonly Dictionary<ulong, State> _states = [];

    /// <summary>Records a READDIR before it reads names.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="item">Its inode, read after the request arrived.</param>
    /// <param name="offset">The position that the request starts at.</param>
    /// <param name="thread">The caller; 0 if it is unknown.</param>
    /// <returns>The last position that the reply may have; null if it may have only "." and "..".</returns>
    public async ValueTask<ulong?> BeginReadAsync(ulong directory, InodeItem item, ulong offset, uint thread)
    {
        ulong lastPos;
        bool isUncached;
        lock (_states)
        {
            ref var state = ref CollectionsMarshal.GetValueRefOrAddDefault(_states, directory, out bool isKnown);
            if (!isKnown)
                state = new State { Version = VersionOf(item), Reader = thread };
            state.Observe(item);

            // Concurrent listings may arrive here out of order, so a limit never decreases.
            if (!state.HasLimit || offset < FirstPos)
                state.LastPos = Math.Max(state.LastPos, LastPosOf(item));
            state.HasLimit = true;

            // A thread has processed its reply when it sends the next request, or has exited.
            if (!state.HasOtherReaders && (thread == 0 || (thread != state.Reader && !hasExited(state.Reader))))
                state.HasOtherReaders = true;
            state.Reader = thread;
            state.HasOutdatedReply &= state.HasOtherReaders;
            (lastPos, isUncached) = (state.LastPos, state.HasOutdatedReply && drop is not null);
        }

        // The kernel adds nothing to a cached listing whose last page is missing.
        if (isUncached && offset == FirstPos)
            await drop!(directory);
        return isUncached && offset < FirstPos ? null : lastPos;
    }

    /// <summary>Prepares for the empty reply that ends a listing, and completes the cached one.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="item">Its inode, read after the names.</param>
    /// <param name="lastPos">The result of <see cref="BeginReadAsync"/>.</param>
    /// <returns>False if another listing has raised the limit, so that the request must read again.</returns>
    public async ValueTask<bool> TryEndAsync(ulong directory, InodeItem item, ulong lastPos)
    {
        long changeCount;
        lock (_states)
        {
            ref var state = ref CollectionsMarshal.GetValueRefOrAddDefault(_states, directory, out _);
            if (state.LastPos > lastPos)
                return false;
            state.Observe(item);
            state.HasOutdatedReply |= LastPosOf(item) > lastPos;
            changeCount = state.ChangeCount;
            if (drop is null || (changeCount == state.DroppedCount && !state.HasOutdatedReply))
                return true;
        }

        await drop(directory);
        lock (_states)
            CollectionsMarshal.GetValueRefOrAddDefault(_states, directory, out _).DroppedCount = changeCount;
        return true;
    }

    /// <summary>Records a listing that began without reading the directory, so the next request sets its limit.
    /// </summary>
    public void OnBegunWithoutLimit(ulong directory)
    {
        lock (_states)
        {
            if (_states.TryGetValue(directory, out var state))
                _states[directory] = state with { HasLimit = false };
        }
    }

    /// <summary>Records that another node or an agent may change an inode, without the kernel's inode lock.</summary>
    /// <returns>True if it is a directory whose cached pages must be dropped.</returns>
    public bool OnExposed(ulong ino)
    {
        lock (_states)
        {
            if (drop is null || !_states.TryGetValue(ino, out var state))
                return false;
            _states[ino] = state with { IsExposed = true };
            return true;
        }
    }

    /// <summary>Drops the record of an inode if the kernel has forgotten it.</summary>
    public void OnForget(ulong ino, FileSystem fs)
    {
        // Checked under the lock, or the record of a concurrent lookup and listing could be dropped.
        lock (_states)
        {
            if (_states.ContainsKey(ino) && !fs.IsInUse(ino))
                _ = _states.Remove(ino);
        }
    }

    private static ulong LastPosOf(in InodeItem item) => unchecked(item.NextReaddirPos.Value - 1);

    // A new name takes a position and a removal lowers the size, whichever implementation makes the change.
    private static (ulong, ulong, ulong) VersionOf(in InodeItem item) =>
        (item.NextReaddirPos.Value, item.Size.Value, item.Version.Value);

    private struct State
    {
        public ulong LastPos;
        public bool HasLimit;
        public (ulong, ulong, ulong) Version;

        // The changes of Version so far, and how many of them preceded the last drop.
        public long ChangeCount;
        public long DroppedCount;

        // The caller of the last request, and whether other threads may still be processing a reply.
        public uint Reader;
        public bool HasOtherReaders;

        // A change can overtake a reply.
        public bool IsExposed;

        // A reply that was overtaken or cut short may not have reached the cache yet.
        public bool HasOutdatedReply;

        public void Observe(in InodeItem item)
        {
            if (Version == VersionOf(item))
                return;
            Version = VersionOf(item);
            ChangeCount++;
            HasOutdatedReply |= IsExposed;
        }
    }
}
