using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Contents;

/// <summary>Streams the pieces of a copy to and from a store, and computes their checksums on the way.</summary>
internal static class PieceTransfer
{
    private const int ParallelRanges = 4;
    private const int CheckBytes = 1 << 20;

    /// <summary>Writes ranges of a file to an object, without publishing it.</summary>
    /// <param name="places">The range of each piece.</param>
    /// <param name="read">Reads the file at an offset.</param>
    /// <param name="write">Appends to the object.</param>
    /// <returns>The pieces, and the checksum of the object.</returns>
    public static async Task<(List<ContentsPiece> Pieces, string Sha256)> WriteAsync(
        IReadOnlyList<FileExtent> places, Func<ulong, Memory<byte>, Task> read, Func<Memory<byte>, Task> write)
    {
        var pieces = new List<ContentsPiece>(places.Count);
        using var ofPiece = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var whole = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        ulong start = 0;
        await ReadAhead.FanOutAsync(
            places.SelectMany(StepsOf),
            (int)Math.Min(ReadAhead.StepBytes, places.Select(place => place.Length).DefaultIfEmpty().Max()),
            (step, buffer) => read(step.Offset, buffer[..step.Length]),
            (step, buffer) => write(buffer[..step.Length]),
            (step, buffer) =>
            {
                var place = places[pieces.Count];
                ofPiece.AppendData(buffer.Span[..step.Length]);
                if (step.Offset + (ulong)step.Length == place.End)
                {
                    pieces.Add(new ContentsPiece(place.Offset, place.Length, start, Finish(ofPiece)));
                    start += place.Length;
                }

                return Task.CompletedTask;
            },
            (step, buffer) =>
            {
                // With a single piece, its checksum is that of the whole object.
                if (places.Count > 1)
                    whole.AppendData(buffer.Span[..step.Length]);
                return Task.CompletedTask;
            });
        return (pieces, pieces is [var only] ? only.Sha256 : Finish(whole));
    }

    /// <summary>Whether an object consists of exactly these pieces.</summary>
    /// <param name="store">Its store.</param>
    /// <param name="copy">Its record.</param>
    /// <param name="pieces">Its map.</param>
    /// <param name="checksWhole">Also verify the checksum of the object, which rules out parallel ranges.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<bool> MatchesAsync(
        ArchiveView store,
        CopyRecord copy,
        IReadOnlyList<ContentsPiece> pieces,
        bool checksWhole,
        CancellationToken cancellationToken)
    {
        if (checksWhole || pieces.Count < ParallelRanges)
        {
            await using var stream = await store.OpenAsync(copy.Key, 0, null, cancellationToken);
            return await MatchesAsync(stream, pieces, checksWhole ? copy.Sha256 : null, cancellationToken);
        }

        if (await store.FindLengthAsync(copy.Key, cancellationToken) is { } length
            && !await store.HasLengthAsync(copy.Key, length, (long)copy.Bytes, cancellationToken))
            return false;
        bool matches = true;
        await Parallel.ForEachAsync(
            pieces.Chunk((pieces.Count + ParallelRanges - 1) / ParallelRanges),
            new ParallelOptions { MaxDegreeOfParallelism = ParallelRanges, CancellationToken = cancellationToken },
            async (range, end) =>
            {
                await using var stream = await store.OpenAsync(
                    copy.Key, (long)range[0].Start, range.Sum(piece => (long)piece.Length), end);
                if (!await MatchesAsync(stream, range, null, end))
                    matches = false;
            });
        return matches;
    }

    private static async Task<bool> MatchesAsync(
        Stream stream, IReadOnlyList<ContentsPiece> pieces, string? sha256, CancellationToken cancellationToken)
    {
        using var buffer = BufferPool.Shared.Rent(CheckBytes);
        using var ofPiece = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var whole = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var piece in pieces)
        {
            for (ulong done = 0; done < piece.Length; done += CheckBytes)
            {
                var bytes = buffer.Memory[..(int)Math.Min(CheckBytes, piece.Length - done)];
                if (await stream.ReadAtLeastAsync(bytes, bytes.Length, false, cancellationToken) < bytes.Length)
                    return false;
                var hashing = sha256 is null
                    ? Task.CompletedTask
                    : Task.Run(() => whole.AppendData(bytes.Span), CancellationToken.None);
                ofPiece.AppendData(bytes.Span);
                await hashing;
            }

            if (Finish(ofPiece) != piece.Sha256)
                return false;
        }

        return await stream.ReadAsync(buffer.Memory[..1], cancellationToken) == 0
            && (sha256 is null || Finish(whole) == sha256);
    }

    private static string Finish(IncrementalHash hash) => Convert.ToHexStringLower(hash.GetHashAndReset());

    private static IEnumerable<(ulong Offset, int Length)> StepsOf(FileExtent place)
    {
        for (ulong at = place.Offset; at < place.End; at += ReadAhead.StepBytes)
            yield return (at, (int)Math.Min(ReadAhead.StepBytes, place.End - at));
    }
}
