using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <summary>An entry of a directory.</summary>
public sealed class DirectoryEntry
{
    // DT_DIR of Linux.
    private const uint DirectoryType = 4;

    internal DirectoryEntry(DirectoryItem entry) =>
        (Ino, Name, IsDirectory) = (entry.Ino, ArchiveStub.ToText(entry.Name), entry.Type == DirectoryType);

    /// <summary>Inode number.</summary>
    public ulong Ino { get; }

    /// <summary>The name. Bytes that are not UTF-8 are lone surrogates, U+DC00 plus the byte.</summary>
    public string Name { get; }

    /// <summary>It is a directory, and not a symbolic link to one.</summary>
    public bool IsDirectory { get; }
}
