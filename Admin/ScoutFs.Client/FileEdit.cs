using System;
using Google.Protobuf;
using ScoutFs.AdminApi;
using ScoutFs.AdminApi.Archive;
using NodeChange = ScoutFs.AdminApi.Archive.FileChange;

namespace ScoutFs.Client;

/// <summary>One of many changes for <see cref="ScoutFsVolume.ChangeFilesAsync"/>.</summary>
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
            Name = ArchiveClient.ToName(name),
            Value = ByteString.CopyFrom(value),
        },
    });

    /// <summary>Removes an extended attribute, if there is one of that name.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name.</param>
    public static FileEdit RemoveXattr(ulong ino, string name) =>
        new(new NodeChange { RemoveXattr = new XattrRequest { Ino = ino, Name = ArchiveClient.ToName(name) } });

    /// <summary>Frees blocks of a file whose contents the archive has.</summary>
    /// <param name="version">Contents that the archive has.</param>
    /// <param name="length">From the beginning, in whole blocks.</param>
    public static FileEdit Release(FileVersion version, long length) => new(new NodeChange
    {
        Release = new ReleaseRequest
        {
            Ino = version.Ino,
            DataVersion = version.DataVersion,
            Length = (ulong)length,
        },
    });

    /// <summary>Brings contents back.</summary>
    /// <param name="version">Contents that they are of.</param>
    /// <param name="offset">First byte, the start of a block.</param>
    /// <param name="contents">Up to 1 MiB; they end with a block or with the file.</param>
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
}
