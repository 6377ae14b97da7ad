using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>A catalogue part in a temporary file, compared with the length and checksum in its name. It can be read
/// any number of times, also concurrently.</summary>
/// <remarks>A merge reads each part slowly, and the service would close idle connections.</remarks>
internal sealed class FetchedPart : IAsyncDisposable
{
    private readonly FileStream _file;
    private readonly string _key;
    private readonly string _storeName;
    private readonly PartName _name;
    private long _bytes;
    private string? _fault;

    private FetchedPart(FileStream file, string key, string storeName) =>
        (_file, _key, _storeName, _name) = (file, key, storeName, PartName.Of(key));

    /// <summary>It has a checksum, and matches it.</summary>
    public bool IsVerified => _name.Hash is not null && _fault is null;

    /// <summary>Why a part cannot have a length; null: it can.</summary>
    public static string? FindLengthFault(PartName name, long bytes) => name.Bytes switch
    {
        null when bytes == 0 => "It is empty.",
        { } right when right != bytes =>
            string.Create(CultureInfo.InvariantCulture, $"It has {bytes} bytes instead of {right}."),
        _ => null,
    };

    /// <summary>Downloads a part.</summary>
    public static async Task<FetchedPart> FetchAsync(IObjectStore store, string key, CancellationToken cancellation)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose | FileOptions.Asynchronous,
            BufferSize = 0,
        };

        // The temporary file contains the names and attributes of all users' files.
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var part = new FetchedPart(
            new FileStream(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), options), key, store.Name);
        try
        {
            await using (var stream = await store.OpenAsync(key, 0, null, cancellation))
                await stream.CopyToAsync(part._file, cancellation);
            (part._bytes, part._file.Position) = (part._file.Length, 0);
            part._fault = FindLengthFault(part._name, part._bytes);
            if (part._fault is null && part._name.Hash is { } hash
                && hash != PartName.HashOf(await SHA256.HashDataAsync(part._file, cancellation)))
                part._fault = "It does not match its checksum.";

            // A gateway may have answered in place of the store.
            if (part._fault is not null)
                await store.RequireAvailableAsync(cancellation);
            return part;
        }
        catch
        {
            await part.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads the records. Of a truncated part these are the first ones, and of a corrupt one none, because
    /// gzip spreads a wrong byte to later records.</summary>
    /// <param name="skip">Receives the damage; null: it is thrown as a <see cref="StoreException"/>.</param>
    /// <param name="cancellationToken">Cancels the reading.</param>
    public async IAsyncEnumerable<InodeRecord> ReadAsync(
        Action<CatalogueGap>? skip, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (_fault is not null)
        {
            Report(_fault);
            if (_bytes >= _name.Bytes)
                yield break;
        }

        await using var gzip = new GZipStream(new Cursor(_file), CompressionMode.Decompress);
        await using var text = new CountingStream(gzip);
        using var lines = new StreamReader(text, Encoding.UTF8);
        for (long number = 1; ; number++)
        {
            InodeRecord record;
            try
            {
                if (await lines.ReadLineAsync(cancellationToken) is not { } line)
                    break;
                record = JsonSerializer.Deserialize(line, CatalogueJson.Default.InodeRecord)
                    ?? throw new JsonException("The line is not a record.");
            }
            catch (Exception exception) when (exception is JsonException or InvalidDataException)
            {
                if (_fault is null)
                    Report($"Line {number} cannot be read: {exception.Message}");
                if (exception is InvalidDataException)
                    yield break;
                continue;
            }

            yield return record;
        }

        if (_fault is null && _name.Hash is null && !await EndsWithLengthAsync(text.Count, cancellationToken))
            Report("It is truncated.");

        void Report(string fault)
        {
            var gap = CatalogueGap.OfDamage(_storeName, _key, _name.Range, fault);
            if (skip is null)
                throw new StoreException($"{gap.Message} Run \"scoutfs-archiver verify\".");
            skip(gap);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _file.DisposeAsync();

    // GZipStream takes a truncated stream for a complete one, which ends with the length of its text.
    private async Task<bool> EndsWithLengthAsync(long textBytes, CancellationToken cancellationToken)
    {
        byte[] trailer = new byte[sizeof(uint)];
        long offset = Math.Max(0, _bytes - trailer.Length);
        return await RandomAccess.ReadAsync(_file.SafeFileHandle, trailer, offset, cancellationToken) == trailer.Length
            && textBytes > 0 && BinaryPrimitives.ReadUInt32LittleEndian(trailer) == unchecked((uint)textBytes);
    }

    // Reads a file at a position of its own, and leaves it open.
    private sealed class Cursor(FileStream file) : ReadOnlyStream
    {
        private long _offsetBytes;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await RandomAccess.ReadAsync(file.SafeFileHandle, buffer, _offsetBytes, cancellationToken);
            _offsetBytes += count;
            return count;
        }
    }

    private sealed class CountingStream(Stream inner) : ReadOnlyStream
    {
        public long Count { get; private set; }

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await inner.ReadAsync(buffer, cancellationToken);
            Count += count;
            return count;
        }
    }
}
