using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Contents;

/// <summary>Writes and reads the containers of one store. Nothing is cached. Thread-safe.</summary>
internal sealed class ContainerStore(IObjectStore store)
{
    /// <summary>Writes a container and its index. They are durable after the next flush.</summary>
    /// <param name="key">Its key.</param>
    /// <param name="image">The container.</param>
    /// <param name="index">Its members.</param>
    /// <param name="readsBack">The container is read once and compared.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="repaired">The keys whose objects may be replaced, because the image has all their intact data.
    /// </param>
    /// <exception cref="StoreException"><c>IsConflict</c>: another container has the key.</exception>
    public async Task WriteAsync(
        string key,
        ContainerImage image,
        IReadOnlyList<MemberRecord> index,
        bool readsBack,
        CancellationToken cancellationToken,
        IReadOnlyCollection<string>? repaired = null)
    {
        // The index first: cleaning cannot judge a container without one.
        byte[] lines = Compress(index);
        await StoreRetry.OnceAsync(() => PutAsync(ContainerKey.IndexOf(key), lines));
        await StoreRetry.OnceAsync(() => PutAsync(key, image.Bytes));
        try
        {
            if (readsBack)
            {
                await StoreRetry.OnceAsync(CompareAsync);
                return;
            }
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // The store makes its objects cold immediately.
            if (await store.FindLengthAsync(key, cancellationToken) != image.Bytes.Length)
                throw Differs();
        }

        await UnverifiedCopies.AddAsync(store, key, cancellationToken);

        async Task PutAsync(string name, ReadOnlyMemory<byte> bytes)
        {
            await using var writer = store.Create(name, bytes.Length);
            await writer.WriteAsync(bytes, cancellationToken);
            if (repaired?.Contains(name) == true)
                await writer.CompleteAsync(cancellationToken);
            else if (!await writer.TryCompleteNewAsync(cancellationToken) && !await HasAsync(name, bytes))
                throw new StoreException($"{name} in {store.Name} exists, with other data.") { IsConflict = true };
        }

        async Task CompareAsync()
        {
            if (!await HasAsync(key, image.Bytes))
                throw Differs();
        }

        async Task<bool> HasAsync(string name, ReadOnlyMemory<byte> bytes)
        {
            byte[] buffer = ArrayPool<byte>.Shared.Rent(ContainerImage.MaxBytes);
            try
            {
                int length = await FillAsync(name, 0, null, buffer, cancellationToken);
                return buffer.AsSpan(0, length).SequenceEqual(bytes.Span);
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }

        StoreException Differs() => new($"{key} in {store.Name} differs from what was just written. Check the store.");
    }

    /// <summary>Reads one generation of a container.</summary>
    public async Task<ContainerImage> ReadAsync(string key, CancellationToken cancellationToken)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(ContainerImage.MaxBytes);
        try
        {
            int length = await FillAsync(key, 0, null, buffer, cancellationToken);
            return new ContainerImage(buffer.AsSpan(0, length).ToArray());
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Reads the container of a copy, whether or not it was repacked.</summary>
    public async Task<ContainerImage> ReadCurrentAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        for (int generation = 0; ; generation++)
        {
            try
            {
                return await ReadAsync(ContainerKey.WithGeneration(copy.Key, generation), cancellationToken);
            }
            catch (StoreException exception) when (exception.IsMissing)
            {
                if (generation == ContainerKey.LastGeneration)
                    throw new StoreException($"The container {copy.Key} is missing in {store.Name}.", true, exception);
            }
        }
    }

    /// <summary>Reads and verifies one member, with a range request unless its container was repacked.</summary>
    /// <exception cref="DamagedCopyException">It is not what was copied.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadMemberAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (copy.Bytes > ContainerImage.MaxBytes || copy.Offset > ContainerImage.MaxBytes)
            throw Damaged(copy);
        byte[] data = new byte[copy.Bytes];
        try
        {
            int length = await FillAsync(copy.Key, (long)copy.Offset, data.Length, data, cancellationToken);
            return length == data.Length && ContentsPiece.HashOf(data) == copy.Sha256 ? data : throw Damaged(copy);
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            return Extract(await ReadCurrentAsync(copy, cancellationToken), copy);
        }
        catch (StoreException exception) when (!exception.IsCold)
        {
            // S3 rejects a range past the end of a truncated object.
            if (await store.FindLengthAsync(copy.Key, cancellationToken) < (long)(copy.Offset + copy.Bytes))
                throw Damaged(copy);
            throw;
        }
    }

    /// <summary>The verified data of a member.</summary>
    /// <exception cref="DamagedCopyException">It is not what was copied.</exception>
    public ReadOnlyMemory<byte> Extract(ContainerImage image, CopyRecord copy) =>
        image.Find(copy.Offset, copy.Bytes, copy.Sha256) ?? throw Damaged(copy);

    /// <summary>The generation of a container that readers get; null when there is none.</summary>
    public async Task<StoredObject?> FindCurrentAsync(string container, CancellationToken cancellationToken)
    {
        for (int generation = 0; generation <= ContainerKey.LastGeneration; generation++)
        {
            string key = ContainerKey.WithGeneration(container, generation);
            if (await store.FindLengthAsync(key, cancellationToken) is { } length)
                return new StoredObject(key, length);
        }

        return null;
    }

    /// <summary>Reads the index of one generation of a container.</summary>
    /// <exception cref="DamagedCopyException">It is not a complete index.</exception>
    public async Task<IReadOnlyList<MemberRecord>> ReadIndexAsync(string container, CancellationToken cancellationToken)
    {
        string key = ContainerKey.IndexOf(container);
        await using var stream = await store.OpenAsync(key, 0, null, cancellationToken);
        using var lines = new StreamReader(new GZipStream(stream, CompressionMode.Decompress));
        var index = new List<MemberRecord>();
        try
        {
            while (await lines.ReadLineAsync(cancellationToken) is { } line)
            {
                index.Add(JsonSerializer.Deserialize(line, CatalogueJson.Default.MemberRecord)
                    ?? throw new JsonException("The line is not a member."));
            }
        }
        catch (Exception exception) when (exception is JsonException or InvalidDataException)
        {
            throw new DamagedCopyException($"{key} in {store.Name} is damaged: {exception.Message}");
        }

        return index;
    }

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

    private DamagedCopyException Damaged(CopyRecord copy) =>
        new($"The member at offset {copy.Offset} of {copy.Key} in {store.Name} does not match its checksum.");

    private async Task<int> FillAsync(
        string key, long offset, long? length, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = await store.OpenAsync(key, offset, length, cancellationToken);
            return await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
        }
        catch (IOException exception)
        {
            throw new StoreException($"{key} in {store.Name} cannot be read: {exception.Message}", inner: exception);
        }
    }
}
