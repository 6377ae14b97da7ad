using System;
using Google.Protobuf;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;
using NodeChange = ScoutFs.Cluster.Grpc.Archive.FileChange;

namespace ScoutFs.Client;

/// <summary>One operation in a batch for <see cref="ScoutFsVolume.ChangeFilesAsync"/>.</summary>
public sealed class FileEdit
{
    private FileEdit(NodeChange change) => Change = change;

    internal NodeChange Change { get; }

    /// <summary>Sets an extended attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name.</param>
    /// <param name="value">Up to 65535 bytes.</param>
    public static FileEdit SetXattr(ulong ino, string name, ReadOnlySpan<byte> value) => new(new NodeChange
    {
        SetXattr = new SetXattrRequest
        {
            Ino = ino,
            Name = ToName(name),
            Value = ByteString.CopyFrom(value),
        },
    });

    /// <summary>Removes an extended attribute, if there is one of that name.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name.</param>
    public static FileEdit RemoveXattr(ulong ino, string name) =>
        new(new NodeChange { RemoveXattr = new XattrRequest { Ino = ino, Name = ToName(name) } });

    /// <summary>Frees the blocks of an archived file and marks them offline.</summary>
    /// <param name="version">The version that the archive holds.</param>
    /// <param name="length">Bytes from the start of the file, a multiple of 4096.</param>
    public static FileEdit Release(FileVersion version, long length) => Release(version, 0, length);

    /// <summary>Frees the blocks in a range of an archived file and marks them offline.</summary>
    /// <param name="version">The version that the archive holds.</param>
    /// <param name="offset">First byte, a multiple of 4096.</param>
    /// <param name="length">Bytes, a multiple of 4096.</param>
    public static FileEdit Release(FileVersion version, long offset, long length) => new(new NodeChange
    {
        Release = new ReleaseRequest
        {
            Ino = version.Ino,
            DataVersion = version.DataVersion,
            Offset = (ulong)offset,
            Length = (ulong)length,
        },
    });

    /// <summary>Writes archived data into offline blocks.</summary>
    /// <param name="version">The version that the data belongs to.</param>
    /// <param name="offset">Byte offset, a multiple of 4096.</param>
    /// <param name="contents">Up to 1 MiB, ending at a block boundary or at EOF.</param>
    public static FileEdit Stage(FileVersion version, long offset, ReadOnlySpan<byte> contents) => new(new NodeChange
    {
        Stage = new StagePiece
        {
            Ino = version.Ino,
            DataVersion = version.DataVersion,
            Offset = (ulong)offset,
            Contents = ByteString.CopyFrom(contents),
        },
    });

    private static ByteString ToName(string name) => ArchiveStub.ToName(name, ScoutFsVolume.Failure);
}
