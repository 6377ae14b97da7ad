using System.Collections.Generic;

namespace ScoutFs.Client;

/// <summary>Selects a change feed.</summary>
public enum ChangeKind
{
    /// <summary>Changes to file data (the data_seq index).</summary>
    Contents = 0,

    /// <summary>Any change to any inode: data, links or attributes (the meta_seq index).</summary>
    Anything = 1,
}

/// <summary>A file that has changed.</summary>
/// <param name="Ino">Inode number. The file may have been deleted since.</param>
/// <param name="Seq">Sequence number of the change; later changes have higher numbers.</param>
public readonly record struct FileChange(ulong Ino, ulong Seq);

/// <summary>A batch of changes in feed order, and the cursor that follows it.</summary>
/// <param name="Changes">The changed files, each at its last change. May be empty.</param>
/// <param name="Next">The cursor to store after the whole batch has been processed.</param>
public sealed record ChangeBatch(IReadOnlyList<FileChange> Changes, ChangeCursor Next);
