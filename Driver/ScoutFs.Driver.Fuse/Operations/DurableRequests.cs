using System;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>The requests whose changes must be durable before their reply. Thread-safe.</summary>
/// <remarks>The kernel leaves the mount options sync and dirsync to the filesystem. With FOPEN_DIRECT_IO, which cluster
/// mounts use, it also sends no FSYNC after a synchronous write.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="options">The mount options.</param>
/// <param name="discard">Drops what a successful reply holds for the kernel, before a failure replaces it.</param>
internal sealed class DurableRequests(FileSystem fs, FuseOptions options, Action<FuseRequest> discard)
{
    private readonly bool _syncsAll = options.SyncsAll;
    private readonly bool _syncsNames = options.SyncsNames;

    /// <summary>Whether a request is one of them.</summary>
    public bool Includes(FuseRequest request) => request.Header.Opcode switch
    {
        FuseOpcode.Write => options.IsShared && request.Arguments<FuseWriteIn>() is var write
            && (write.WriteFlags & FuseWriteIn.HasOwner) != 0
            && ((write.FileFlags & FuseWriteIn.SyncsData) != 0 || _syncsAll),
        FuseOpcode.Create or FuseOpcode.MkNod or FuseOpcode.MkDir or FuseOpcode.Symlink or FuseOpcode.Link
            or FuseOpcode.Unlink or FuseOpcode.RmDir or FuseOpcode.Rename or FuseOpcode.Rename2 => _syncsNames,
        FuseOpcode.SetAttr or FuseOpcode.SetXattr or FuseOpcode.RemoveXattr or FuseOpcode.Fallocate => _syncsAll,
        FuseOpcode.Ioctl => _syncsAll && request.Arguments<FuseIoctlIn>().Command is var command
            && (command is FuseOperations.SetFlags or FuseOperations.SetExtendedFlags
                || ArchiveInterface.IsChange(command)),
        _ => false,
    };

    /// <summary>Waits for a request's handler and then for durability. A failure replaces the reply.</summary>
    public async ValueTask CompleteAsync(FuseRequest request, ValueTask handling)
    {
        await handling;
        if (request.Errno != 0)
            return;
        bool isOfData = request.Header.Opcode == FuseOpcode.Write && !_syncsAll
            && (request.Arguments<FuseWriteIn>().FileFlags & FuseWriteIn.SyncsTimes) == 0;
        var error = isOfData
            ? await fs.SyncDataAsync(request.Header.Node, request.Interrupted)
            : await fs.SyncFileAsync(request.Interrupted);

        // The operation has taken effect, so a caller that is being killed need not wait for the commit. Any other
        // must neither take it for durable nor repeat it, as it would after EINTR.
        if (error == FsError.Cancelled)
            error = FuseInterruptions.HasCancelingSignal(request) ? FsError.None : FsError.Io;
        if (error == FsError.None)
            return;
        discard(request);
        request.Reply(error);
    }
}
