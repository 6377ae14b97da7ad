using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <summary>The call TrimFiles.</summary>
internal static class FileTrimming
{
    /// <summary>Trims the files. A corrupt file does not stop the others.</summary>
    public static async Task<TrimFilesReply> RunAsync(VolumeCall volume, TrimFilesRequest request)
    {
        if (volume.FrontEnd.IsReadOnly && !request.IsDryRun)
            ArchiveFailure.Require(FsError.ReadOnly);
        var reply = new TrimFilesReply();
        foreach (ulong ino in request.Inos)
        {
            volume.Cancelled.ThrowIfCancellationRequested();
            var (error, blocks) = await volume.Fs.TrimAsync(ino, request.IsDryRun, volume.Cancelled);
            if (error is not (FsError.NotFound or FsError.Corrupt))
                ArchiveFailure.Require(error, "Only regular files can be trimmed.");
            reply.Files.Add(new TrimmedFile
            {
                FreedBytes = blocks * FormatConstants.SmallBlockBytes,
                HasOtherLinks = blocks > 0
                    && (await volume.Fs.GetAttributesAsync(ino, volume.Cancelled)).Item.Nlink > 1U,
                Failure = error == FsError.Corrupt ? ArchiveFailure.MessageOf(error) : "",
            });
        }

        return reply;
    }
}
