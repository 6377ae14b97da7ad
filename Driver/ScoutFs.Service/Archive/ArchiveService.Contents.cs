using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Driver;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <content>Reads of file data for archiving, and xattr calls.</content>
internal sealed partial class ArchiveService
{
    private const int ContentsPieceBytes = 1 << 20;

    // A .NET client allocates each message, and from 85,000 bytes on that is on the large object heap.
    private const int MessageBytes = 1 << 16;

    private const int MaxIdleBuffers = 4;

    private static readonly WriteOptions Buffered = new(WriteFlags.BufferHint);

    // Pinned buffers of ContentsPieceBytes. Only a full garbage collection would free them.
    private static readonly ConcurrentQueue<Memory<byte>> IdleBuffers = new();

    /// <inheritdoc/>
    public override Task ReadContents(
        ReadRequest request, IServerStreamWriter<ContentsPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, volume => volume.UseAsync(request.Ino, async _ =>
        {
            // Wait for writers only once, at the end. Any write from now on changes data_version.
            var before = await volume.Fs.PinVersionAsync(request.Ino, volume.Cancelled);
            ulong size = RequireVersion(before.Error, before.Item, request);
            ulong at = Math.Min(request.Offset, size);
            ulong end = request.Length == 0 ? size : at + Math.Min(request.Length, size - at);
            ulong start = at;
            var buffer = IdleBuffers.TryDequeue(out var idle) ? idle : BufferFor(end - at);
            using var shared = end - at <= SharedBuffer.MaxBytes ? SharedBuffer.TryOpen(request.SharedBuffer) : null;
            while (at < end)
            {
                // Every read but the first starts at a chunk boundary, so the device reads directly into the buffer.
                int wanted = (int)Math.Min(end - at, ContentsPieceBytes - (at % ContentsPieceBytes));
                var (error, read) = await volume.Fs.ReadAsync(
                    request.Ino, at, buffer[..wanted], waitsForStaging: false, volume.Cancelled);
                ArchiveFailure.Require(error);

                // The file was truncated.
                if (read == 0)
                    break;

                if (shared?.TryWrite(buffer.Span[..read], (long)(at - start)) == true)
                    await responseStream.WriteAsync(new ContentsPiece { SharedBytes = (uint)read }, volume.Cancelled);
                else
                    await SendAsync(volume, buffer[..read], responseStream);
                at += (ulong)read;
            }

            Recycle(buffer);

            // Data read during a write may belong to neither version. Checking for mmap changes takes time proportional
            // to the file size, so only the read that reaches EOF does it.
            var after = await volume.Files.PinVersionAsync(request.Ino, skipsHold: end < size, volume.Cancelled);
            return RequireVersion(after.Error, after.Item, request);
        }));

    /// <inheritdoc/>
    public override Task<XattrReply> GetXattr(XattrRequest request, ServerCallContext context) => RunAsync(
        context,
        volume => volume.UseAsync(request.Ino, async _ =>
        {
            var (error, value) = await volume.Fs.GetXattrAsync(request.Ino, request.Name.Memory, volume.Cancelled);
            ArchiveFailure.Require(error);
            return new XattrReply { Value = UnsafeByteOperations.UnsafeWrap(value) };
        }));

    /// <inheritdoc/>
    public override Task<SetXattrReply> SetXattr(SetXattrRequest request, ServerCallContext context) =>
        ChangeXattrAsync(request.Ino, request.Name, request.Value.ToByteArray(), context);

    /// <inheritdoc/>
    public override Task<SetXattrReply> RemoveXattr(XattrRequest request, ServerCallContext context) =>
        ChangeXattrAsync(request.Ino, request.Name, null, context);

    /// <inheritdoc/>
    public override Task ListXattrs(
        FileRequest request, IServerStreamWriter<XattrNamesPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, volume => volume.UseAsync(request.Ino, async _ =>
        {
            var (error, names) = await volume.Fs.ListXattrsAsync(request.Ino, volume.Cancelled);
            ArchiveFailure.Require(error);
            foreach (var some in names.Chunk(BatchEntries))
            {
                var piece = new XattrNamesPiece();
                piece.Names.AddRange(some.Select(static name => ToBytes(name.Name)));
                await responseStream.WriteAsync(piece, volume.Cancelled);
            }

            return true;
        }));

    // The buffer can be reused once the messages are written.
    private static async Task SendAsync(
        VolumeCall volume, Memory<byte> data, IServerStreamWriter<ContentsPiece> responseStream)
    {
        for (int sent = 0; sent < data.Length; sent += MessageBytes)
        {
            var bytes = data[sent..Math.Min(data.Length, sent + MessageBytes)];
            responseStream.WriteOptions = sent + MessageBytes < data.Length ? Buffered : null;
            await responseStream.WriteAsync(
                new ContentsPiece { Contents = UnsafeByteOperations.UnsafeWrap(bytes) }, volume.Cancelled);
        }
    }

    // Not after a failure, when a canceled device read may still be in flight.
    private static void Recycle(Memory<byte> buffer)
    {
        if (buffer.Length == ContentsPieceBytes && IdleBuffers.Count < MaxIdleBuffers)
            IdleBuffers.Enqueue(buffer);
    }

    private static Memory<byte> BufferFor(ulong bytes)
    {
        const ulong block = FormatConstants.SmallBlockBytes;
        ulong blocks = Math.Clamp((bytes + block - 1) / block, 1, ContentsPieceBytes / block);
        return AlignedBuffer.Create((int)(blocks * block));
    }

    // Returns the file size, or fails the call unless the file has the requested data_version.
    private static ulong RequireVersion(FsError error, in InodeItem item, ReadRequest request)
    {
        ArchiveFailure.Require(error);
        RequireContents(item);
        bool isWanted = request.IsAnyVersion || item.DataVersion == request.DataVersion;
        ArchiveFailure.Require(isWanted ? FsError.None : FsError.Stale);
        return item.Size;
    }

    private Task<SetXattrReply> ChangeXattrAsync(
        ulong ino, ByteString name, byte[]? value, ServerCallContext context) => ChangeAsync(
        context,
        volume => volume.UseAsync(ino, async _ =>
        {
            await ChangeXattrAsync(volume, ino, name, value);
            return new SetXattrReply();
        }));

    private static async Task ChangeXattrAsync(
        VolumeCall volume, ulong ino, ByteString name, byte[]? value, bool mayMiss = false)
    {
        // Archivers of earlier releases restore the lost volume's settings, and would leave the root unfinished.
        if (value is not null && StoredSettings.Includes(ino, name.Span))
            return;
        var error = await volume.Fs.SetXattrAsync(ino, name.Memory, value, XattrMode.Any, volume.Cancelled);
        if (error == FsError.FileTooLarge)
            throw ArchiveFailure.Of(error, "An xattr value is limited to 65535 bytes.", ErrnoMap.TooBig);
        if (error == FsError.NoXattr && mayMiss)
            return;
        ArchiveFailure.Require(error);
        volume.FrontEnd.Caches.DropAttributes(ino);
    }
}
