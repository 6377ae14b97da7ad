using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <summary>Restores files so that nobody sees a half-made one.</summary>
public static class AtomicInodeCalls
{
    /// <summary>Like <see cref="ScoutFsVolume.CreateInodeAsync"/>, for anything but a directory, but the inode gets its
    /// names only when it is complete. So no failure, cancellation or crash leaves a half-made file.</summary>
    /// <param name="volume">The volume.</param>
    /// <param name="names">Its names; at least one. If a later one fails, the file keeps those before it.</param>
    /// <param name="mode">Type and permissions, as in stat(2).</param>
    /// <param name="complete">Receives the number of the unnamed inode, and completes it with the other calls. If it
    /// throws, the inode is deleted. It is not called if the first name is in use.</param>
    /// <param name="target">Target of a symbolic link.</param>
    /// <param name="device">Number of a device, as makedev(3) of Linux returns it.</param>
    /// <param name="cancellationToken">Cancels the call. The file then has either all of its names or none.</param>
    /// <returns>The inode. It is not new if one of the same type, target and device has the first name.</returns>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.AlreadyExists"/>: something else has a name.
    /// </exception>
    public static async Task<(ulong Ino, bool IsNew)> CreateInodeAtomicallyAsync(
        this ScoutFsVolume volume,
        IReadOnlyList<FileName> names,
        uint mode,
        Func<ulong, Task> complete,
        string? target = null,
        ulong device = 0,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(volume);
        ArgumentNullException.ThrowIfNull(names);
        ArgumentNullException.ThrowIfNull(complete);
        ArgumentOutOfRangeException.ThrowIfZero(names.Count);
        var stub = volume.Stub;
        var links = names.Skip(1)
            .Select(link => new LinkInodeRequest { DirectoryIno = link.DirectoryIno, Name = stub.ToName(link.Name) });
        var reply = await stub.CreateInodeAtomicallyAsync(
            volume.ToRequest(names[0], mode, target, device), links, complete, cancellationToken);
        return (reply.Ino, reply.IsNew);
    }
}
