using System.Collections.Generic;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>The daemon's own stat(2) calls that may change the kernel's size of a file.</summary>
/// <remarks>A call that changes the size zeroes the rest of that page at some time before it returns. No process may
/// see those zeros, so until the call has ended, the kernel gets either no larger size or, if the call is overdue, no
/// newer data in that page. Thread-safe.</remarks>
internal sealed class SizeRefreshes
{
    // The list is the lock for itself and for its elements.
    private readonly List<Refresh> _running = [];

    /// <summary>Records a call that is about to start.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="ended">Completes after the call was removed, or was marked overdue.</param>
    /// <param name="isUrgent">A READ needs it, and earlier calls may be waiting for that READ.</param>
    public Refresh Begin(ulong ino, Task ended, bool isUrgent)
    {
        var refresh = new Refresh(ino, ended, isUrgent);
        lock (_running)
            _running.Add(refresh);
        return refresh;
    }

    /// <summary>Finds the call that a thread is making, or null.</summary>
    public Refresh? Find(ulong ino, uint thread)
    {
        lock (_running)
        {
            foreach (var refresh in _running)
            {
                if (refresh.Ino == ino && refresh.Thread == thread)
                    return refresh;
            }

            return null;
        }
    }

    /// <summary>Records the size in the reply to a call; returns false if the kernel must discard it.</summary>
    public bool TryReply(Refresh refresh, ulong sizeBytes)
    {
        lock (_running)
        {
            if (sizeBytes < refresh.MinBytes || (Admit(refresh.Ino, sizeBytes) is not null && !refresh.IsUrgent))
                return false;
            refresh.RepliedBytes = sizeBytes;
            return true;
        }
    }

    /// <summary>Asks to give the kernel a size. Calls without a reply can then no longer set a smaller one.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="sizeBytes">The size.</param>
    /// <param name="suppliesPages">The kernel gets pages regardless of the result.</param>
    /// <returns>Null, or the call to wait for before asking again.</returns>
    public Refresh? Admit(ulong ino, ulong sizeBytes, bool suppliesPages = false)
    {
        Refresh? blocker = null;
        lock (_running)
        {
            foreach (var refresh in _running)
            {
                if (refresh.Ino != ino)
                    continue;
                refresh.MinBytes = ulong.Max(refresh.MinBytes, sizeBytes);
                if (!(refresh.RepliedBytes < sizeBytes))
                    continue;
                refresh.MayZeroData |= suppliesPages;
                blocker = refresh.Ended.IsCompleted ? blocker : refresh;
            }
        }

        return blocker;
    }

    /// <summary>Asks to supply data to the page cache; returns false if an overdue call may still zero it.</summary>
    public bool TrySupply(ulong ino, ulong offset, ulong dataEnd)
    {
        lock (_running)
        {
            foreach (var refresh in _running)
            {
                if (refresh.Ino == ino && refresh.IsOverdue
                    && offset <= refresh.RepliedBytes && refresh.RepliedBytes < dataEnd)
                {
                    return false;
                }
            }

            _ = Admit(ino, dataEnd, suppliesPages: true);
            return true;
        }
    }

    /// <summary>Withholds the page that a call may zero. Returns whether the file's pages must be dropped before its
    /// size may grow.</summary>
    public bool MarkOverdue(Refresh refresh)
    {
        lock (_running)
        {
            refresh.IsOverdue = true;
            return refresh.MayZeroData;
        }
    }

    /// <summary>Waits until the kernel may get a size.</summary>
    public async ValueTask AdmitAsync(ulong ino, ulong sizeBytes)
    {
        while (Admit(ino, sizeBytes) is { } blocker)
            await blocker.Ended;
    }

    /// <summary>Removes a call that has returned, unless the file's pages must be dropped first.</summary>
    public bool TryEnd(Refresh refresh, bool arePagesDropped)
    {
        lock (_running)
            return (arePagesDropped || !refresh.MayZeroData) && _running.Remove(refresh);
    }

    /// <summary>One call. The parameters are those of <see cref="Begin"/>.</summary>
    internal sealed record Refresh(ulong Ino, Task Ended, bool IsUrgent)
    {
        /// <summary>The thread that is making it, which sets this itself.</summary>
        public uint? Thread { get; set; }

        /// <summary>The largest size that was requested for the kernel since it began.</summary>
        public ulong MinBytes { get; set; }

        /// <summary>The size in its reply; null unless the kernel may accept one.</summary>
        public ulong? RepliedBytes { get; set; }

        /// <summary>Pages of a longer file were supplied after the reply.</summary>
        public bool MayZeroData { get; set; }

        /// <summary>Growth no longer waits for it.</summary>
        public bool IsOverdue { get; set; }
    }
}
