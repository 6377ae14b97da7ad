using System;
using System.Buffers;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <summary>Reads the data of a Stage call, from its messages or from the client's shared buffer.</summary>
internal static class StageStream
{
    private const int ChunkBytes = 1 << 20;

    /// <summary>Passes the data on in chunks, until one is not staged completely.</summary>
    /// <param name="pieces">Positioned at its first message.</param>
    /// <param name="stage">Stages a chunk at an offset in the call's data, and returns the bytes staged.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<StageReply> ReadAsync(
        IAsyncStreamReader<StagePiece> pieces,
        Func<ulong, ReadOnlyMemory<byte>, Task<int>> stage,
        CancellationToken cancellationToken)
    {
        var (first, reply) = (pieces.Current, new StageReply());
        if (first.SharedBuffer is null)
        {
            while (await StageAsync(pieces.Current.Contents.Memory) && await pieces.MoveNext(cancellationToken))
            {
                // Each iteration stages one message.
            }

            return reply;
        }

        if (first.SharedBytes > SharedBuffer.MaxBytes || !first.Contents.IsEmpty)
            throw ArchiveFailure.Of(FsError.Invalid, "A shared buffer replaces contents, and has up to 8 MiB.");
        using var shared = SharedBuffer.TryOpen(first.SharedBuffer);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        while (shared is not null && reply.Bytes < first.SharedBytes)
        {
            var chunk = buffer.AsMemory(0, (int)Math.Min(ChunkBytes, first.SharedBytes - reply.Bytes));
            try
            {
                shared.Read(chunk.Span, (long)reply.Bytes);
            }
            catch (IOException exception)
            {
                throw ArchiveFailure.Of(FsError.Invalid, exception.Message);
            }

            if (!await StageAsync(chunk))
                break;
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return reply;

        async Task<bool> StageAsync(ReadOnlyMemory<byte> bytes)
        {
            int staged = await stage(reply.Bytes, bytes);
            reply.Bytes += (ulong)staged;
            return staged == bytes.Length;
        }
    }
}
