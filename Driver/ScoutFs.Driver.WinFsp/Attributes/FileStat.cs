namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>What Windows is told of a file with nearly every answer.</summary>
internal readonly record struct FileStat
{
    /// <summary>Attributes, at least one.</summary>
    public WindowsAttributes Attributes { get; init; }

    /// <summary>Kind of reparse point; 0: none.</summary>
    public uint ReparseTag { get; init; }

    /// <summary>Bytes that it takes on the volume or in the archive.</summary>
    public ulong AllocatedBytes { get; init; }

    /// <summary>Length in bytes.</summary>
    public ulong SizeBytes { get; init; }

    /// <summary>Creation, as are all times a FILETIME.</summary>
    public ulong CreationTime { get; init; }

    /// <summary>Last access.</summary>
    public ulong AccessTime { get; init; }

    /// <summary>Last change of contents.</summary>
    public ulong WriteTime { get; init; }

    /// <summary>Last change of anything.</summary>
    public ulong ChangeTime { get; init; }

    /// <summary>Inode number.</summary>
    public ulong Ino { get; init; }

    /// <summary>Names that it has.</summary>
    public uint Links { get; init; }

    /// <summary>Size of its extended attributes, as Windows counts it.</summary>
    public uint EaBytes { get; init; }
}
