using System;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;

namespace ScoutFs.Archiver.Stores;

/// <summary>Reads and writes objects that are age files.</summary>
internal static class AgeObjects
{
    /// <summary>Opens a range of an object's plaintext, in one round trip.</summary>
    /// <remarks>Headers are not cached, because a read must prove that the medium has all that it needs.</remarks>
    /// <exception cref="InvalidDataException">Here or from the stream: it is damaged, or for another key.</exception>
    public static async Task<Stream> DecryptAsync(
        this IObjectStore store, string key, AgeIdentity identity, long offset, long? length, CancellationToken end)
    {
        if (await TryDecryptAsync(store, key, identity, AgeHeader.Bytes, offset, length, end) is { } usual)
            return usual;

        // Another program may have written it, for further recipients.
        byte[] start = new byte[AgeHeader.MaxBytes];
        await using (var stream = await store.OpenAsync(key, 0, start.Length, end))
            _ = await stream.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, end);
        return AgeHeader.FindLength(start) is { } bytes
            && await TryDecryptAsync(store, key, identity, bytes, offset, length, end) is { } other
                ? other
                : throw new InvalidDataException("it has no valid age header");
    }

    /// <summary>Reads a small object of text; null if it is lost, damaged or for another key.</summary>
    public static Task<string?> TryDecryptTextAsync(
        this IObjectStore store, string key, AgeIdentity identity, CancellationToken cancellationToken) =>
        Attempt.OrDefaultAsync(
            async () =>
            {
                using var reader = new StreamReader(
                    await store.DecryptAsync(key, identity, 0, null, cancellationToken));
                return await reader.ReadToEndAsync(cancellationToken);
            },
            exception => exception is InvalidDataException or StoreException { IsLoss: true });

    /// <summary>Writes or replaces one. It is durable after the next flush.</summary>
    public static async Task EncryptTextAsync(
        this IObjectStore store, string key, byte[] recipient, string text, CancellationToken cancellationToken)
    {
        await using var writer = new AgeWriter(store, key, text.Length, recipient);
        await writer.WriteAsync(Encoding.UTF8.GetBytes(text), cancellationToken);
        await writer.CompleteAsync(cancellationToken);
    }

    // Returns null if the header has another length.
    private static async Task<Stream?> TryDecryptAsync(
        IObjectStore store,
        string key,
        AgeIdentity identity,
        int headerBytes,
        long offset,
        long? length,
        CancellationToken end)
    {
        var range = AgeReader.StoredRangeOf(offset, length);
        bool isAtStart = range.Offset == AgeHeader.Bytes;
        var head = OpenAsync(0, headerBytes + (isAtStart ? range.Length : 0));
        var body = isAtStart ? head : OpenAsync(range.Offset - AgeHeader.Bytes + headerBytes, range.Length);
        AgeReader? reader = null;
        try
        {
            var streams = await Task.WhenAll(head, body);
            byte[] header = new byte[headerBytes];
            int count = await streams[0].ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false, end);
            if (count == headerBytes && AgeHeader.FindLength(header) != count)
            {
                await streams[1].DisposeAsync();
                return null;
            }

            reader = new AgeReader(streams[1], AgeHeader.Read(identity, key, header.AsSpan(0, count)), offset, length);
            await reader.BeginAsync(end);
            return reader;
        }
        catch when (body.IsCompletedSuccessfully)
        {
            await (reader ?? await body).DisposeAsync();
            throw;
        }
        finally
        {
            if (!isAtStart && head.IsCompletedSuccessfully)
                await (await head).DisposeAsync();
        }

        async Task<Stream> OpenAsync(long from, long? bytes) => await store.OpenAsync(key, from, bytes, end);
    }
}
