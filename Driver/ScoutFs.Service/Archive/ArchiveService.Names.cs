using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <content>Names that files get without the system.</content>
internal sealed partial class ArchiveService
{
    /// <inheritdoc/>
    public override Task<CreateLinkReply> CreateLink(CreateLinkRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => volume.UseAsync(request.Ino, async _ =>
        {
            var error = await volume.FrontEnd.LinkAsync(request.Ino, request.Path.Memory, volume.Cancelled);
            string? sentence = error switch
            {
                FsError.Exists => "There is something of that name.",
                FsError.NotFound => "There is no such directory for the new name.",
                FsError.NotPermitted => "Only files can have several names, and none that is under retention.",
                _ => null,
            };
            if (sentence is not null)
                throw ArchiveFailure.Of(error, sentence);
            ArchiveFailure.Require(error);
            return new CreateLinkReply();
        }));
}
