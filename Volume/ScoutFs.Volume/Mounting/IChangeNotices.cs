using System;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Mounting;

/// <summary>What happened to an inode. These values are sent on the wire; never renumber them.</summary>
public enum NoticeKind : byte
{
    /// <summary>Not a change.</summary>
    None = 0,

    /// <summary>The file is at least as long as the notice states.</summary>
    Extended = 1,

    /// <summary>The file was set to the size that the notice states.</summary>
    Truncated = 2,

    /// <summary>The directory has another name or parent.</summary>
    Moved = 3,

    /// <summary>A flock or OFD lock on the file has refused a call, although its holder may have closed it.</summary>
    LockRefused = 4,

    /// <summary>A call on the inode waits for as many free bytes as the notice states; 0: it has ended.</summary>
    SpaceWanted = 5,

    /// <summary>An agent answers that demand with the <see cref="SpaceOutlook"/> that the notice states.</summary>
    SpaceAnswer = 6,

    /// <summary>This mount has connected to a leader, and may have missed notices about any inode. Never sent.
    /// </summary>
    Reconnected = 7,
}

/// <summary>A change to state that a kernel uses without asking its filesystem.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Ino">Inode number.</param>
/// <param name="SizeBytes">New size of a file; 0 for a directory.</param>
public readonly record struct ChangeNotice(NoticeKind Kind, ulong Ino, ulong SizeBytes = 0);

/// <summary>Delivers notices to the front ends of other mounts (docs/internals/fuse.md). Implemented by Cluster.
/// </summary>
/// <remarks>Delivery is best effort: the consistency of the volume never depends on it. Thread-safe.</remarks>
public interface IChangeNotices
{
    /// <summary>Sends a notice, and completes when every connected mount has handled it.</summary>
    /// <returns>False when all mounts that take notices responded that they need none about this inode.</returns>
    Task<bool> SendAsync(ChangeNotice notice);

    /// <summary>Sends a notice about a size or a move in the background, once this mount is connected and the previous
    /// such notice is handled. Ignores other kinds.</summary>
    void SendLater(ChangeNotice notice);

    /// <summary>Sets the recipient of other mounts' notices.</summary>
    /// <param name="recipient">Returns whether it needs further notices about the inode. It must not block its thread
    /// or throw.</param>
    void SetRecipient(Func<ChangeNotice, Task<bool>> recipient);
}
