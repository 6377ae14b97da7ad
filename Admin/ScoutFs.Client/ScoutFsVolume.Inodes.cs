using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <content>Restoring inodes. Names are as the volume stores them, on Windows too. Each call may be repeated.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Creates a file, directory, symbolic link or special file that belongs to root.</summary>
    /// <param name="directoryIno">Inode number of its directory.</param>
    /// <param name="name">Its name.</param>
    /// <param name="mode">Type and permissions, as in stat(2).</param>
    /// <param name="target">Target of a symbolic link.</param>
    /// <param name="device">Number of a device, as makedev(3) of Linux returns it.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The inode. It is not new if one of the same type, target and device had the name.</returns>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.AlreadyExists"/>: something else has the name.
    /// </exception>
    public async Task<(ulong Ino, bool IsNew)> CreateInodeAsync(
        ulong directoryIno,
        string name,
        uint mode,
        string? target = null,
        ulong device = 0,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        var reply = await Stub.CallAsync(
            Stub.CreateInodeAsync, ToRequest(new(directoryIno, name), mode, target, device), cancellationToken);
        return (reply.Ino, reply.IsNew);
    }

    /// <summary>Adds a hard link, unless the inode already has it.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="directoryIno">Inode number of the link's directory.</param>
    /// <param name="name">Name of the link.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.AlreadyExists"/>: another inode has the name.
    /// </exception>
    public async Task LinkInodeAsync(
        ulong ino, ulong directoryIno, string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        var request = new LinkInodeRequest { Ino = ino, DirectoryIno = directoryIno, Name = Stub.ToName(name) };
        _ = await Stub.CallAsync(Stub.LinkInodeAsync, request, cancellationToken);
    }

    /// <summary>Sets owner, group, permissions and times in one step. Set-ID bits are not cleared.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="uid">Owner.</param>
    /// <param name="gid">Group.</param>
    /// <param name="mode">Permissions, as in stat(2); ignored for a symbolic link.</param>
    /// <param name="accessTime">The atime.</param>
    /// <param name="modifyTime">The mtime.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task SetPosixAttributesAsync(
        ulong ino,
        uint uid,
        uint gid,
        uint mode,
        FileTime accessTime,
        FileTime modifyTime,
        CancellationToken cancellationToken = default)
    {
        var request = new PosixAttributesRequest
        {
            Ino = ino,
            Uid = uid,
            Gid = gid,
            Mode = mode,
            Atime = ToTime(accessTime),
            Mtime = ToTime(modifyTime),
        };
        return Stub.CallAsync(Stub.SetPosixAttributesAsync, request, cancellationToken);
    }

    /// <summary>Reads what <see cref="CreateInodeAsync"/> needs to restore a symbolic link or a device.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null and 0 for other types.</returns>
    public async Task<(string? Target, ulong Device)> ReadSpecialFileAsync(
        ulong ino, CancellationToken cancellationToken = default)
    {
        var file = await Stub.CallAsync(
            Stub.ReadSpecialFileAsync, new FileRequest { Ino = ino }, cancellationToken);
        return (file.Target.IsEmpty ? null : ArchiveStub.ToText(file.Target), file.Device);
    }

    internal CreateInodeRequest ToRequest(FileName name, uint mode, string? target, ulong device) => new()
    {
        DirectoryIno = name.DirectoryIno,
        Name = Stub.ToName(name.Name),
        Mode = mode,
        Target = Stub.ToName(target ?? ""),
        Device = device,
    };
}
