using System.Collections.Generic;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Cluster.Sessions;

/// <summary>Change notices that could not be sent in time, one for each inode, oldest first.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class NoticeBacklog
{
    private readonly Queue<ChangeNotice> _queue = [];
    private readonly HashSet<ChangeNotice> _queued = [];

    /// <summary>Keeps a notice about a size or a move. The other kinds matter only while their sender waits.</summary>
    public void Add(ChangeNotice notice)
    {
        // The size may be outdated by then. After a truncation, the recipient reads the true one, even if it is larger.
        if (notice.Kind is NoticeKind.Extended or NoticeKind.Truncated)
            notice = new ChangeNotice(NoticeKind.Truncated, notice.Ino);
        if (notice.Kind is NoticeKind.Truncated or NoticeKind.Moved && _queued.Add(notice))
            _queue.Enqueue(notice);
    }

    /// <summary>Removes the oldest notice; returns false if there is none.</summary>
    public bool TryTake(out ChangeNotice notice) => _queue.TryDequeue(out notice) && _queued.Remove(notice);
}
