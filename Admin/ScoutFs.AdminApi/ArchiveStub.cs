using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.AdminApi;

/// <summary>The generated client of archive.proto, with the streaming of file data. Thread-safe.</summary>
/// <remarks>Pass the generated methods to <see cref="CallAsync"/> or <see cref="ListAsync"/>. A failed call then throws
/// <see cref="NodeAdminException"/>, or the exception chosen with <see cref="WithErrors"/>. A canceled call throws
/// <see cref="OperationCanceledException"/>. Calls have no timeout, because they may wait for a commit.</remarks>
public sealed class ArchiveStub : VolumeArchive.VolumeArchiveClient
{
    private const int PieceBytes = 1 << 20;

    private readonly AdminChannel _channel;
    private readonly Func<NodeAdminException, Exception> _translate;

    /// <summary>Called by <see cref="NodeAdminClient"/>.</summary>
    internal ArchiveStub(AdminChannel channel, Func<NodeAdminException, Exception> translate)
        : base(channel.Calls) => (_channel, _translate) = (channel, translate);

    /// <summary>Returns a stub on the same connection that throws the caller's own exceptions.</summary>
    public ArchiveStub WithErrors(Func<NodeAdminException, Exception> translate) => new(_channel, translate);

    /// <summary>Decodes a name or path from a response, escaping bytes that are not valid UTF-8.</summary>
    public static string ToText(ByteString name) => NameText.Decode(name.Span);

    /// <summary>Encodes a name or path for a request.</summary>
    public ByteString ToName(string name) => ToName(name, _translate);

    /// <inheritdoc cref="ToName(string)"/>
    public static ByteString ToName(string name, Func<NodeAdminException, Exception> translate) =>
        NameText.TryEncode(name, out byte[] bytes)
            ? UnsafeByteOperations.UnsafeWrap(bytes)
            : throw translate(new(StatusCode.InvalidArgument, $"'{NameText.Readable(name)}' is not a valid name."));

    /// <summary>Makes a unary call.</summary>
    public async Task<TReply> CallAsync<TRequest, TReply>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TReply>> method,
        TRequest request,
        CancellationToken cancellationToken)
    {
        using var call = method(request, new CallOptions(cancellationToken: cancellationToken));
        return await TranslateAsync(call.ResponseAsync, cancellationToken);
    }

    /// <summary>Makes a server-streaming call when the enumeration starts, and lists the entries of its chunks.
    /// </summary>
    public async IAsyncEnumerable<TEntry> ListAsync<TRequest, TPiece, TEntry>(
        Func<TRequest, CallOptions, AsyncServerStreamingCall<TPiece>> method,
        TRequest request,
        Func<TPiece, IEnumerable<TEntry>> entriesOf,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var call = method(request, new CallOptions(cancellationToken: cancellationToken));
        while (await TranslateAsync(call.ResponseStream.MoveNext(cancellationToken), cancellationToken))
        {
            foreach (var entry in entriesOf(call.ResponseStream.Current))
                yield return entry;
        }
    }

    /// <summary>Resolves a "/"-separated path, relative to the volume root, to an inode number.</summary>
    public async Task<ulong> FindFileAsync(string path, CancellationToken cancellationToken) =>
        (await CallAsync(FindFileAsync, new FindFileRequest { Path = ToName(path) }, cancellationToken)).Ino;

    /// <summary>Streams file data in offset order.</summary>
    public IAsyncEnumerable<ContentsPiece> ReadContentsAsync(
        ReadRequest request, CancellationToken cancellationToken) =>
        ListAsync(ReadContents, request, static piece => new[] { piece }, cancellationToken);

    /// <summary>As <see cref="ReadContentsAsync"/>, through a <see cref="SharedBuffer"/> where that is faster. Each
    /// chunk is valid until the next one is requested.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBytesAsync(
        ReadRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Small enough to stay in the CPU's cache until the caller has copied it.
        const int ChunkBytes = 1 << 18;
        var shared = request.Length is >= PieceBytes and <= SharedBuffer.MaxBytes
            ? _channel.SharedBuffers.Rent()
            : null;
        byte[] chunk = ArrayPool<byte>.Shared.Rent(shared is null ? 0 : ChunkBytes);
        try
        {
            long at = 0;
            await foreach (var piece in ReadContentsAsync(
                new ReadRequest(request) { SharedBuffer = shared?.Id }, cancellationToken))
            {
                yield return piece.Contents.Memory;
                at += piece.Contents.Length;
                for (long end = at + piece.SharedBytes; at < end;)
                {
                    var bytes = chunk.AsMemory(0, (int)Math.Min(ChunkBytes, end - at));
                    shared!.Read(bytes.Span, at);
                    at += bytes.Length;
                    yield return bytes;
                }
            }

            if (shared is not null)
                _channel.SharedBuffers.Return(shared);
            shared = null;
        }
        finally
        {
            shared?.Dispose();
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    /// <summary>Stages archived data into offline blocks.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="dataVersion">The data_version that the data belongs to.</param>
    /// <param name="offset">Byte offset; must be block-aligned.</param>
    /// <param name="contents">Read to its end, which must be a block boundary or EOF.</param>
    /// <param name="cancellationToken">Cancels the call; data that is already staged remains.</param>
    /// <param name="staged">Receives the number of bytes sent so far.</param>
    /// <returns>The number of bytes staged.</returns>
    public async Task<ulong> StageAsync(
        ulong ino,
        ulong dataVersion,
        ulong offset,
        Stream contents,
        CancellationToken cancellationToken,
        IProgress<ulong>? staged = null)
    {
        ulong done = 0;
        while (staged is null && contents is MemoryStream memory && memory.TryGetBuffer(out var all)
            && memory.Length - memory.Position >= PieceBytes)
        {
            var bytes = all.AsMemory((int)memory.Position);
            bytes = bytes[..Math.Min(bytes.Length, SharedBuffer.MaxBytes)];
            var piece = new StagePiece { Ino = ino, DataVersion = dataVersion, Offset = offset + done };
            ulong count = await StageSharedAsync(piece, bytes, cancellationToken);
            if (count == 0)
                break;
            (done, memory.Position) = (done + count, memory.Position + (long)count);
            if (count < (ulong)bytes.Length || memory.Position == memory.Length)
                return done;
        }

        using var call = Stage(new CallOptions(cancellationToken: cancellationToken));
        byte[] buffer = new byte[StageBufferBytes(contents)];
        ulong sent = 0;
        int length;
        bool isTaken;
        do
        {
            length = await contents.ReadAtLeastAsync(
                buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);

            // The buffer can be reused once the chunk has been written.
            var piece = new StagePiece { Contents = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length)) };
            if (sent == 0)
                (piece.Ino, piece.DataVersion, piece.Offset) = (ino, dataVersion, offset + done);
            isTaken = await IsTakenAsync(call.RequestStream.WriteAsync(piece, cancellationToken));
            sent += (ulong)length;
            if (isTaken)
                staged?.Report(sent);
        }
        while (isTaken && length == buffer.Length);

        if (isTaken)
            _ = await IsTakenAsync(call.RequestStream.CompleteAsync());
        return done + (await TranslateAsync(call.ResponseAsync, cancellationToken)).Bytes;
    }

    /// <summary>Creates an inode that gets its names only when it is complete.</summary>
    /// <param name="inode">The inode and its first name.</param>
    /// <param name="links">Its further names.</param>
    /// <param name="complete">Completes the inode with this number. If it throws, the node deletes the inode.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<CreateInodeReply> CreateInodeAtomicallyAsync(
        CreateInodeRequest inode,
        IEnumerable<LinkInodeRequest> links,
        Func<ulong, Task> complete,
        CancellationToken cancellationToken)
    {
        const int PieceLinks = 1000;
        var pieces = links.Chunk(PieceLinks).Select(some => new AtomicInodePiece { Links = { some } }).ToList();
        using var call = CreateInodeAtomically(new CallOptions(cancellationToken: cancellationToken));
        await SendAsync(new AtomicInodePiece { Inode = inode });
        _ = await ReceiveAsync();
        var reply = call.ResponseStream.Current;
        if (reply.IsNew)
        {
            await complete(reply.Ino);
            foreach (var piece in pieces.Append(new AtomicInodePiece { IsComplete = true }))
                await SendAsync(piece);
        }

        _ = await IsTakenAsync(call.RequestStream.CompleteAsync());
        while (await ReceiveAsync())
            reply = call.ResponseStream.Current;
        return reply;

        Task SendAsync(AtomicInodePiece piece) => IsTakenAsync(call.RequestStream.WriteAsync(piece, cancellationToken));

        ValueTask<bool> ReceiveAsync() =>
            TranslateAsync(call.ResponseStream.MoveNext(cancellationToken), cancellationToken);
    }

    // Whole blocks that extend past the end of the stream, so that a short file is sent as one chunk.
    private static int StageBufferBytes(Stream contents)
    {
        const long block = 4096;
        return contents.CanSeek
            ? (int)Math.Min(PieceBytes, (((contents.Length - contents.Position) / block) + 1) * block)
            : PieceBytes;
    }

    // Returns 0 if the data must be streamed instead.
    private async Task<ulong> StageSharedAsync(
        StagePiece piece, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var shared = _channel.SharedBuffers.Rent();
        try
        {
            if (shared is null || !shared.TryWrite(bytes.Span, 0))
                return 0;
            (piece.SharedBuffer, piece.SharedBytes) = (shared.Id, (uint)bytes.Length);
            using var call = Stage(new CallOptions(cancellationToken: cancellationToken));
            if (await IsTakenAsync(call.RequestStream.WriteAsync(piece, cancellationToken)))
                _ = await IsTakenAsync(call.RequestStream.CompleteAsync());
            ulong count = (await TranslateAsync(call.ResponseAsync, cancellationToken)).Bytes;
            _channel.SharedBuffers.Return(shared);
            shared = null;
            return count;
        }
        finally
        {
            shared?.Dispose();
        }
    }

    // Returns false if the node responded before the stream was complete; the response has the reason.
    private static async Task<bool> IsTakenAsync(Task sending)
    {
        try
        {
            await sending;
            return true;
        }
        catch (Exception exception) when (exception is InvalidOperationException or RpcException or IOException)
        {
            return false;
        }
    }

    private async ValueTask<T> TranslateAsync<T>(Task<T> response, CancellationToken cancellationToken)
    {
        try
        {
            return await response;
        }
        catch (RpcException exception)
        {
            var failure = _channel.Failure(exception, cancellationToken);
            throw failure is NodeAdminException refusal ? _translate(refusal) : failure;
        }
    }
}
