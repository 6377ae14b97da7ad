using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Service.Archive;

/// <content>Restoring inodes by number, in the same way on Linux and Windows.</content>
internal sealed partial class ArchiveService
{
    /// <inheritdoc/>
    public override Task<CreateInodeReply> CreateInode(CreateInodeRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => InodeCreation.CreateNamedAsync(volume, request));

    /// <inheritdoc/>
    public override Task CreateInodeAtomically(
        IAsyncStreamReader<AtomicInodePiece> requestStream,
        IServerStreamWriter<CreateInodeReply> responseStream,
        ServerCallContext context) => ChangeAsync(
        context,
        volume => InodeCreation.CreateAtomicallyAsync(volume, requestStream, responseStream, node.Calls.Ending));

    /// <inheritdoc/>
    public override Task<CreateLinkReply> LinkInode(LinkInodeRequest request, ServerCallContext context) => ChangeAsync(
        context, volume => volume.UseAsync(request.Ino, _ => InodeCreation.LinkAsync(volume, request.Ino, request)));

    /// <inheritdoc/>
    public override Task<SetFileReply> SetPosixAttributes(PosixAttributesRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => volume.UseAsync(request.Ino, async item =>
        {
            var changes = new AttributeChanges
            {
                Uid = request.Uid,
                Gid = request.Gid,
                Permissions = InodeAccess.IsSymlink(item) ? null : request.Mode & FileMode.PermissionMask,
                Atime = ToTimespec(request.Atime),
                Mtime = ToTimespec(request.Mtime),
            };
            var (error, _) = await volume.Fs.SetAttributesAsync(request.Ino, changes, volume.Cancelled);
            ArchiveFailure.Require(error);
            volume.FrontEnd.Caches.DropAttributes(request.Ino);
            return new SetFileReply();
        }));

    /// <inheritdoc/>
    public override Task<SpecialFile> ReadSpecialFile(FileRequest request, ServerCallContext context) => RunAsync(
        context,
        volume => volume.UseAsync(request.Ino, item => InodeCreation.ReadSpecialAsync(volume, request.Ino, item)));
}
