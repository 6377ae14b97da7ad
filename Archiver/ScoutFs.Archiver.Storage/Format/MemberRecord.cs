namespace ScoutFs.Archiver.Format;

/// <summary>A file in a container: one line of the container's index.</summary>
internal sealed record MemberRecord
{
    /// <summary>Inode number.</summary>
    public required ulong Ino { get; init; }

    /// <summary>Its data_version.</summary>
    public ulong Version { get; init; }

    /// <summary>Where its data begins in this generation of the container.</summary>
    public ulong Offset { get; init; }

    /// <summary>Length of its data.</summary>
    public required ulong Bytes { get; init; }

    /// <summary>SHA-256 of its data, hexadecimal.</summary>
    public required string Sha256 { get; init; }

    /// <summary>Its name in the tar file: the escaped path that the file had when it was copied.</summary>
    public required string Name { get; init; }

    /// <summary>Type and permissions, as in stat(2).</summary>
    public uint Mode { get; init; }

    /// <summary>Owner.</summary>
    public uint Uid { get; init; }

    /// <summary>Group.</summary>
    public uint Gid { get; init; }

    /// <summary>Its mtime, in seconds since 1970.</summary>
    public long Mtime { get; init; }

    /// <summary>In a merged container: the container that records name.</summary>
    public string? Origin { get; init; }

    /// <summary>The copy that it is in a container.</summary>
    public CopyRecord ToCopy(string container) => new()
    {
        Key = container,
        Version = Version,
        Size = Bytes,
        Bytes = Bytes,
        Sha256 = Sha256,
        Offset = Offset,
    };
}
