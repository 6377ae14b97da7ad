using System;
using System.Collections.Generic;
using System.Formats.Tar;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Contents;

/// <summary>Streams one container and its index into a store. For one use.</summary>
/// <param name="store">The store.</param>
/// <param name="key">The container.</param>
/// <param name="readsBack">The container is read once and compared.</param>
internal sealed class ContainerWriter(ArchiveView store, string key, bool readsBack)
{
    private const int ChunkBytes = 1 << 20;

    // Of the tar file; null until all of it was produced.
    private byte[]? _hash;
    private long _bytes;

    /// <summary>The keys whose objects may be replaced, because the new container has all their intact data.</summary>
    public IReadOnlyCollection<string> Repaired { get; init; } = [];

    /// <summary>The checksums of the members for which the caller has supplied zeros.</summary>
    public HashSet<string> Lost { get; } = [];

    /// <summary>Writes both objects. They are durable after the next flush.</summary>
    /// <param name="files">The members. A retry enumerates them again. If that throws, no tar file is published.
    /// </param>
    /// <param name="spaceBytes">The approximate space of the members.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The index: the members in the same order, with their offsets.</returns>
    /// <exception cref="StoreException"><c>IsConflict</c>: another container has the key.</exception>
    public async Task<IReadOnlyList<MemberRecord>> WriteAsync(
        IAsyncEnumerable<(MemberRecord Member, ReadOnlyMemory<byte> Data)> files,
        long spaceBytes,
        CancellationToken cancellationToken)
    {
        var index = await StoreRetry.OnceAsync(async () =>
        {
            await using var writer = store.Create(key, spaceBytes + ContainerImage.EndBytes);
            var members = await WriteTarAsync(writer, files, cancellationToken);

            // The index is durable first: cleaning cannot judge a container without one.
            await StoreRetry.OnceAsync(() => WriteIndexAsync(Compress(members), cancellationToken));
            await PublishAsync(writer, key, _hash!, cancellationToken);
            return members;
        });
        try
        {
            if (readsBack)
            {
                var before = await StoreRetry.OnceAsync(async () =>
                {
                    var found = store.Evidence is null ? null : await store.AssessAsync(key, cancellationToken);
                    return await HasAsync(key, _hash!, cancellationToken) ? found : throw Differs();
                });
                var intact = index.Select(member => member.Sha256).Except(Lost);
                if (store.Evidence is { } evidence)
                    await evidence.RecordAsync(key, before, intact, cancellationToken);
                if (Lost.Count == 0)
                    return index;
            }
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // The store makes its objects cold immediately.
            if (await store.FindLengthAsync(key, cancellationToken) != _bytes)
                throw Differs();
        }

        await (Lost.Count > 0 && store.MayBeCold
            ? UnverifiedCopies.AddBadAsync(store, key, cancellationToken)
            : UnverifiedCopies.AddAsync(store, key, cancellationToken));
        return index;

        StoreException Differs() => new($"{key} in {store.Name} differs from what was just written. Check the store.");
    }

    /// <summary>Whether a failed write may have left a tar file with other bytes than it sent.</summary>
    public async Task<bool> MayHaveLeftDamageAsync(CancellationToken cancellationToken) =>
        _hash is { } hash
        && !await Attempt.OrDefaultAsync(
            () => HasAsync(key, hash, cancellationToken), cause => cause is StoreException);

    private static byte[] Compress(IEnumerable<MemberRecord> index)
    {
        using var text = new MemoryStream();
        foreach (var member in index)
        {
            JsonSerializer.Serialize(text, member, CatalogueJson.Default.MemberRecord);
            text.WriteByte((byte)'\n');
        }

        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
            text.WriteTo(gzip);
        return compressed.ToArray();
    }

    private async Task<List<MemberRecord>> WriteTarAsync(
        IObjectWriter writer,
        IAsyncEnumerable<(MemberRecord Member, ReadOnlyMemory<byte> Data)> files,
        CancellationToken cancellationToken)
    {
        var index = new List<MemberRecord>();
        long sent = 0;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var chunk = new MemoryStream();
        await using (var tar = new TarWriter(chunk, TarEntryFormat.Gnu, leaveOpen: true))
        {
            await foreach (var (member, data) in files.WithCancellation(cancellationToken))
            {
                Append(tar, member, data);
                if (chunk.Length >= ChunkBytes)
                    await SendAsync();
            }
        }

        await SendAsync();
        (_hash, _bytes) = (hash.GetHashAndReset(), sent);
        return index;

        void Append(TarWriter tar, MemberRecord member, ReadOnlyMemory<byte> data)
        {
            var array = MemoryMarshal.TryGetArray(data, out var segment) ? segment : data.ToArray();
            using var stream = new MemoryStream(array.Array!, array.Offset, array.Count, writable: false);
            tar.WriteEntry(ContainerImage.EntryOf(member, stream));
            index.Add(member with { Offset = (ulong)(sent + chunk.Length - ContainerImage.RoundUp(data.Length)) });
        }

        async Task SendAsync()
        {
            var bytes = chunk.GetBuffer().AsMemory(0, (int)chunk.Length);
            hash.AppendData(bytes.Span);
            await writer.WriteAsync(bytes, cancellationToken);
            sent += bytes.Length;
            chunk.SetLength(0);
        }
    }

    private async Task WriteIndexAsync(byte[] lines, CancellationToken cancellationToken)
    {
        string name = ContainerKey.IndexOf(key);
        await using var writer = store.Create(name, lines.Length);
        await writer.WriteAsync(lines, cancellationToken);
        await PublishAsync(writer, name, SHA256.HashData(lines), cancellationToken);

        // The tar file is in another directory, so a power failure could otherwise keep it and lose the index.
        await store.FlushAsync(cancellationToken);
    }

    private async Task PublishAsync(IObjectWriter writer, string name, byte[] hash, CancellationToken cancellation)
    {
        if (Repaired.Contains(name))
            await writer.CompleteAsync(cancellation);
        else if (!await writer.TryCompleteNewAsync(cancellation) && !await HasAsync(name, hash, cancellation))
            throw new StoreException($"{name} in {store.Name} exists, with other data.") { IsConflict = true };
    }

    private async Task<bool> HasAsync(string name, byte[] expected, CancellationToken cancellationToken) =>
        (await store.ReadHashedAsync(name, null, cancellationToken)).SequenceEqual(expected);
}
