using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <content>Hard links created without going through the OS.</content>
internal sealed partial class ArchiveService
{
    /// <inheritdoc/>
    public override Task<CreateLinkReply> CreateLink(CreateLinkRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => volume.UseAsync(request.Ino, async _ =>
        {
            var error = await volume.FrontEnd.LinkAsync(request.Ino, request.Path.Memory, volume.Cancelled);
            string? message = error switch
            {
                FsError.Exists => "The new name already exists.",
                FsError.NotFound => "The parent directory of the new name does not exist.",
                FsError.NotPermitted => "Directories cannot be hard-linked.",
                _ => null,
            };
            if (message is not null)
                throw ArchiveFailure.Of(error, message);
            ArchiveFailure.Require(error);
            return new CreateLinkReply();
        }));
}
