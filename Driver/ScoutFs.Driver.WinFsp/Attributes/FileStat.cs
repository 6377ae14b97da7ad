namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>The file metadata that is returned to Windows with nearly every response.</summary>
internal readonly record struct FileStat
{
    /// <summary>File attributes; never zero.</summary>
    public WindowsAttributes Attributes { get; init; }

    /// <summary>Reparse tag; 0 if the file is not a reparse point.</summary>
    public uint ReparseTag { get; init; }

    /// <summary>Allocation size: online plus offline bytes.</summary>
    public ulong AllocatedBytes { get; init; }

    /// <summary>Length in bytes.</summary>
    public ulong SizeBytes { get; init; }

    /// <summary>Creation time. All times are FILETIME values.</summary>
    public ulong CreationTime { get; init; }

    /// <summary>Last access time (atime).</summary>
    public ulong AccessTime { get; init; }

    /// <summary>Last write time (mtime).</summary>
    public ulong WriteTime { get; init; }

    /// <summary>Change time (ctime).</summary>
    public ulong ChangeTime { get; init; }

    /// <summary>Inode number.</summary>
    public ulong Ino { get; init; }

    /// <summary>Hard link count.</summary>
    public uint Links { get; init; }

    /// <summary>Total size of the extended attributes (EaSize).</summary>
    public uint EaBytes { get; init; }
}
