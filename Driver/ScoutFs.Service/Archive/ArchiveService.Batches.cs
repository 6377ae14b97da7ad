using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <content>Batched calls. For most files the overhead of a call exceeds the work itself.</content>
internal sealed partial class ArchiveService
{
    /// <inheritdoc/>
    public override Task DescribeFiles(
        DescribeFilesRequest request,
        IServerStreamWriter<DescriptionsPiece> responseStream,
        ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            var piece = new DescriptionsPiece();
            int bytes = 0;
            foreach (ulong ino in request.Inos)
            {
                try
                {
                    var file = await volume.UseAsync(ino, async item => await DescribeAsync(
                        volume, request.IsGlance ? ToState(ino, item) : await ReadStateAsync(volume, ino)));
                    piece.Files.Add(file);
                    bytes += file.CalculateSize();
                }
                catch (RpcException exception) when (exception.StatusCode == StatusCode.NotFound)
                {
                    // The file was deleted.
                }

                if (bytes < MessageBytes)
                    continue;
                await responseStream.WriteAsync(piece, volume.Cancelled);
                (piece, bytes) = (new DescriptionsPiece(), 0);
            }

            await responseStream.WriteAsync(piece, volume.Cancelled);
        });

    /// <inheritdoc/>
    public override Task ReadFiles(
        ReadFilesRequest request, IServerStreamWriter<FilesPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            var buffer = IdleBuffers.TryDequeue(out var idle) ? idle : BufferFor(ContentsPieceBytes);
            bool isWrittenBack = await volume.FrontEnd.Caches.TryWriteBackAsync(
                [.. request.Files.Select(static file => file.Ino)]);
            var piece = new FilesPiece();
            int bytes = 0;
            bool hasFailed = false;
            foreach (var file in request.Files)
            {
                try
                {
                    int length = await volume.UseAsync(
                        file.Ino, _ => ReadSmallFileAsync(volume, file, isWrittenBack, buffer));
                    piece.Files.Add(new VersionedFile(file) { Contents = ByteString.CopyFrom(buffer.Span[..length]) });
                    bytes += length;
                }
                catch (RpcException exception) when (exception.StatusCode != StatusCode.Cancelled)
                {
                    // Omit the file. The caller gets the error from ReadContents.
                    hasFailed = true;
                }

                if (bytes < MessageBytes)
                    continue;
                await responseStream.WriteAsync(piece, volume.Cancelled);
                (piece, bytes) = (new FilesPiece(), 0);
            }

            if (!hasFailed)
                Recycle(buffer);
            await responseStream.WriteAsync(piece, volume.Cancelled);
        });

    /// <inheritdoc/>
    public override Task<ChangeFilesReply> ChangeFiles(ChangeFilesRequest request, ServerCallContext context) =>
        ChangeAsync(context, async volume =>
        {
            var reply = new ChangeFilesReply();
            var failed = new HashSet<ulong>();
            for (int i = 0; i < request.Changes.Count; i++)
            {
                var change = request.Changes[i];
                ulong ino = InoOf(change);
                if (failed.Contains(ino))
                    continue;
                try
                {
                    _ = await volume.UseAsync(ino, _ => ApplyAsync(volume, change));
                }
                catch (RpcException exception) when (exception.StatusCode != StatusCode.Cancelled)
                {
                    _ = failed.Add(ino);
                    reply.Failures.Add(new ChangeFailure
                    {
                        Change = (uint)i,
                        Code = (uint)exception.StatusCode,
                        Message = exception.Status.Detail,
                        Errno = ArchiveFailure.ErrnoOf(exception),
                    });
                }
            }

            return reply;
        });

    private static async Task<Description> DescribeAsync(VolumeCall volume, FileState state)
    {
        ulong ino = state.Ino;
        var file = new Description { State = state };
        await foreach (var links in ListLinksAsync(volume, ino))
            file.Links.AddRange(links.Select(static link => ToLink(link, path: [])));
        var (error, names) = await volume.Fs.ListXattrsAsync(ino, volume.Cancelled);
        ArchiveFailure.Require(error);
        foreach (var name in names)
        {
            (error, byte[] value) = await volume.Fs.GetXattrAsync(ino, name.Name, volume.Cancelled);

            // Removed since it was listed.
            if (error == FsError.NoXattr)
                continue;
            ArchiveFailure.Require(error);
            file.Xattrs.Add(new Xattr { Name = ToBytes(name.Name), Value = UnsafeByteOperations.UnsafeWrap(value) });
        }

        return file;
    }

    // After the first pin, every write changes data and data_version atomically, so the second pin detects it.
    private static async Task<int> ReadSmallFileAsync(
        VolumeCall volume, VersionedFile file, bool isWrittenBack, Memory<byte> buffer)
    {
        var request = new ReadRequest { DataVersion = file.DataVersion };
        var before = await volume.Files.PinVersionAsync(file.Ino, isWrittenBack, volume.Cancelled);
        ulong size = RequireVersion(before.Error, before.Item, request);
        ArchiveFailure.Require(size <= (ulong)buffer.Length ? FsError.None : FsError.FileTooLarge);
        var (error, read) = await volume.Fs.ReadAsync(
            file.Ino, 0, buffer[..(int)size], waitsForStaging: false, volume.Cancelled);
        ArchiveFailure.Require(error);
        var after = await volume.Fs.PinVersionAsync(file.Ino, volume.Cancelled);
        bool isWhole = RequireVersion(after.Error, after.Item, request) == (ulong)read;
        ArchiveFailure.Require(isWhole ? FsError.None : FsError.Stale);
        return read;
    }

    private static ulong InoOf(FileChange change) => change.ChangeCase switch
    {
        FileChange.ChangeOneofCase.SetXattr => change.SetXattr.Ino,
        FileChange.ChangeOneofCase.RemoveXattr => change.RemoveXattr.Ino,
        FileChange.ChangeOneofCase.Release => change.Release.Ino,
        FileChange.ChangeOneofCase.Stage => change.Stage.Ino,
        _ => throw ArchiveFailure.Of(FsError.Invalid, "This node does not support this type of change."),
    };

    private static async Task<bool> ApplyAsync(VolumeCall volume, FileChange change)
    {
        switch (change.ChangeCase)
        {
            case FileChange.ChangeOneofCase.SetXattr:
                await ChangeXattrAsync(
                    volume, change.SetXattr.Ino, change.SetXattr.Name, change.SetXattr.Value.ToByteArray());
                break;
            case FileChange.ChangeOneofCase.RemoveXattr:
                await ChangeXattrAsync(volume, change.RemoveXattr.Ino, change.RemoveXattr.Name, null, mayMiss: true);
                break;
            case FileChange.ChangeOneofCase.Release:
                await ReleaseAsync(volume, change.Release);
                break;
            default:
                var stage = change.Stage;
                int staged = await StageAsync(volume, stage, stage.Offset, stage.Contents.Memory);
                if (staged < stage.Contents.Length)
                {
                    throw ArchiveFailure.Of(FsError.NoSpace, string.Create(
                        CultureInfo.InvariantCulture, $"Only {staged} bytes could be staged."));
                }

                break;
        }

        return true;
    }
}
