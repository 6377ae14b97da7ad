using System;

namespace ScoutFs.Driver.WinFsp.Primitives;

/// <summary>Callbacks for events that the mount logs or reports to Windows.</summary>
internal sealed class WinFspEvents
{
    /// <summary>Called with the path of a file whose share mode check timed out waiting for other nodes.</summary>
    public Action<string> SharingTimedOut { get; set; } = static _ => { };

    /// <summary>Called with the path of a file that cannot be opened for writing, the pattern that it matches, and the
    /// node that has it open.</summary>
    public Action<string, string, string> WriterRefused { get; set; } = static (_, _, _) => { };

    /// <summary>Called with the path of a file whose open for writing is refused because the leader cannot exclude
    /// other writers, and the pattern that it matches.</summary>
    public Action<string, string> WriterUnprotected { get; set; } = static (_, _) => { };

    /// <summary>Called with a path that cannot be opened because the file that had it before is still open.</summary>
    public Action<string> NameStillOpen { get; set; } = static _ => { };

    /// <summary>Called with the path of an open file that was changed without going through Windows.</summary>
    public Action<string> Changed { get; set; } = static _ => { };

    /// <summary>Called with the path of a file whose pages Windows must write and drop.</summary>
    public Action<string> PurgeWanted { get; set; } = static _ => { };

    /// <summary>Called with the path of a hard link that was created without going through Windows.</summary>
    public Action<string> Linked { get; set; } = static _ => { };

    /// <summary>Called with a directory that is too large for case-insensitive lookup.</summary>
    public Action<ulong> NameIndexTooLarge { get; set; } = static _ => { };

    /// <inheritdoc cref="Names.CaseFoldIndexCache.Progress"/>
    public Action<ulong, int, int> NameIndexProgress { get; set; } = static (_, _, _) => { };

    /// <inheritdoc cref="Names.CaseFoldIndexCache.Interrupted"/>
    public Action<ulong, int> NameIndexInterrupted { get; set; } = static (_, _) => { };

    /// <summary>Called with a path that cannot be opened because Windows would confuse it with another open
    /// file.</summary>
    public Action<string> NamesCollide { get; set; } = static _ => { };

    /// <summary>Called with a path that cannot be renamed or replaced, and the alias of the name it hides.</summary>
    public Action<string, string> NameHidesAnother { get; set; } = static (_, _) => { };

    /// <summary>Called with the path and status of a failed delete.</summary>
    public Action<string, NtStatus> DeletionFailed { get; set; } = static (_, _) => { };

    /// <summary>Called with a SID that has no UID. Linux shows its files as owned by UID 65534.</summary>
    public Action<string> IdMissing { get; set; } = static _ => { };

    /// <summary>Called with the path of a file when an application starts to wait for its recall.</summary>
    public Action<string> RecallBegun { get; set; } = static _ => { };

    /// <summary>Called with the path of an offline file that the caller is not allowed to recall.</summary>
    public Action<string> RecallRefused { get; set; } = static _ => { };

    /// <summary>Called with the path of a file whose recall timed out.</summary>
    public Action<string> RecallTimedOut { get; set; } = static _ => { };

    /// <summary>Called with the path and offset of a mapped page that would have erased another node's write.</summary>
    public Action<string, ulong> MappedWriteRefused { get; set; } = static (_, _) => { };

    /// <summary>Called with the path and status of a failed writeback of mapped pages.</summary>
    public Action<string, NtStatus> WriteLost { get; set; } = static (_, _) => { };
}
