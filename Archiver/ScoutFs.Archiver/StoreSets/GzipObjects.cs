using System;
using System.Buffers.Binary;
using System.IO;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Checks and copies catalogue parts and container indexes, by the checksum in their name, or else by
/// the one that gzip keeps in them.</summary>
internal static class GzipObjects
{
    private const int BufferBytes = 1 << 16;

    // Header and trailer of gzip. The last four bytes are the length of the uncompressed data.
    private const int MinBytes = 18;

    /// <summary>Reads an object and returns its SHA-256.</summary>
    /// <exception cref="DamagedCopyException">It is damaged or truncated.</exception>
    /// <exception cref="StoreException">It is missing, or the store is unavailable.</exception>
    public static async Task<byte[]> VerifyAsync(IObjectStore store, string key, CancellationToken cancellationToken)
    {
        long length = await store.FindLengthAsync(key, cancellationToken)
            ?? throw new StoreException($"{key} is missing in {store.Name}.", isMissing: true);
        if (PartName.TryParse(key) is { Hash: { } expected })
        {
            byte[] hash = await store.ReadHashedAsync(key, null, cancellationToken);
            if (PartName.HashOf(hash) == expected)
                return hash;
        }
        else if (length >= MinBytes)
        {
            try
            {
                var (hash, bytes) = await DecompressAsync(store, key, cancellationToken);

                // GZipStream takes a truncated stream for a complete one. See ObjectLengths for the margin.
                long start = Math.Max(0, length - sizeof(uint) - AgeHeader.MaxBytes);
                byte[] tail = new byte[length - start];
                await using var end = await store.OpenAsync(key, start, tail.Length, cancellationToken);
                int count = await end.ReadAtLeastAsync(tail, tail.Length, throwOnEndOfStream: false, cancellationToken);
                if (bytes > 0 && count >= sizeof(uint) && unchecked((uint)bytes)
                    == BinaryPrimitives.ReadUInt32LittleEndian(tail.AsSpan(count - sizeof(uint))))
                    return hash;
            }
            catch (Exception exception) when (exception is InvalidDataException or IOException)
            {
                // Damage, unless a gateway has answered.
            }
        }

        await store.RequireAvailableAsync(cancellationToken);
        throw new DamagedCopyException($"{key} in {store.Name} is damaged.");
    }

    /// <summary>Whether a store has an object undamaged.</summary>
    public static async Task<bool> IsIntactAsync(IObjectStore store, string key, CancellationToken cancellationToken) =>
        await Attempt.CatchAsync(() => VerifyAsync(store, key, cancellationToken), ArchiveReader.IsLoss) is null;

    /// <summary>Copies an object that <see cref="VerifyAsync"/> has returned a hash for, and reads it back.</summary>
    public static async Task CopyAsync(
        IObjectStore source, IObjectStore target, string key, byte[] hash, CancellationToken cancellationToken)
    {
        using var copied = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var buffer = BufferPool.Shared.Rent(BufferBytes);
        await using var writer = target.Create(key, 0);
        await using (var stream = await source.OpenAsync(key, 0, null, cancellationToken))
        {
            for (int count; (count = await stream.ReadAsync(buffer.Memory, cancellationToken)) > 0;)
            {
                copied.AppendData(buffer.Array, 0, count);
                await writer.WriteAsync(buffer.Memory[..count], cancellationToken);
            }
        }

        if (!copied.GetHashAndReset().AsSpan().SequenceEqual(hash))
            throw new DamagedCopyException($"Two reads of {key} in {source.Name} returned different data.");

        // A part that arrives after another replicator has removed its tombstone would be copied back as lost.
        if (await source.FindLengthAsync(key, cancellationToken) is null)
            throw new StoreException($"{key} was deleted in {source.Name} while it was copied.", isMissing: true);
        await writer.CompleteAsync(cancellationToken);

        await target.FlushAsync(cancellationToken);
        if (!await IsIntactAsync(target, key, cancellationToken))
        {
            throw new DamagedCopyException(
                $"{target.Name} acknowledged the write of {key}, but does not return it intact.");
        }
    }

    private static async Task<(byte[] Hash, long Bytes)> DecompressAsync(
        IObjectStore store, string key, CancellationToken cancellationToken)
    {
        using var sha256 = SHA256.Create();
        await using var stream = await store.OpenAsync(key, 0, null, cancellationToken);
        await using var hashed = new CryptoStream(stream, sha256, CryptoStreamMode.Read, leaveOpen: true);
        await using var gzip = new GZipStream(hashed, CompressionMode.Decompress, leaveOpen: true);
        using var buffer = BufferPool.Shared.Rent(BufferBytes);
        long bytes = 0;
        for (int count; (count = await gzip.ReadAsync(buffer.Memory, cancellationToken)) > 0;)
            bytes += count;
        await hashed.CopyToAsync(Stream.Null, cancellationToken);
        return (sha256.Hash!, bytes);
    }
}
