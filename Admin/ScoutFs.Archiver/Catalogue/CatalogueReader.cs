using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Merges sorted catalogue parts, so that all records of an inode are adjacent.</summary>
internal static class CatalogueReader
{
    /// <summary>Reads the records of the parts without duplicates, ordered by inode number and seq.</summary>
    /// <remarks>Of two states of an inode with the same seq, the later one is current and comes last.</remarks>
    /// <exception cref="StoreException">A part is corrupt or missing.</exception>
    public static IAsyncEnumerable<InodeRecord> ReadAsync(
        IObjectStore store, IReadOnlyList<string> segments, CancellationToken cancellationToken) =>
        ReadAsync(store, segments, skip: null, cancellationToken);

    /// <summary>Reads the records, but reports corruption to <paramref name="skip"/>, if given, and
    /// continues.</summary>
    public static async IAsyncEnumerable<InodeRecord> ReadAsync(
        IObjectStore store,
        IReadOnlyList<string> segments,
        Action<CatalogueError>? skip,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var open = new List<IAsyncEnumerator<InodeRecord>>();
        var next = new PriorityQueue<IAsyncEnumerator<InodeRecord>, (ulong, ulong, long, ulong)>();
        try
        {
            foreach (string segment in segments)
            {
                open.Add(
                    ReadOneAsync(store, segment, skip, cancellationToken).GetAsyncEnumerator(cancellationToken));
                await AdvanceAsync(open[^1]);
            }

            // Records with the same sort key differ if two archivers have each put the file into a container.
            var last = default((ulong, ulong, long, ulong));
            var keys = new HashSet<string?>();
            while (next.TryDequeue(out var source, out var place))
            {
                if (place != last)
                    keys.Clear();
                if (keys.Add(source.Current.Copy?.Key))
                    yield return source.Current;
                last = place;
                await AdvanceAsync(source);
            }
        }
        finally
        {
            foreach (var source in open)
                await source.DisposeAsync();
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<InodeRecord> source)
        {
            if (await source.MoveNextAsync())
                next.Enqueue(source, PlaceOf(source.Current));
        }
    }

    /// <summary>Reads all records, grouped by inode.</summary>
    public static async IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadInodesAsync(
        IObjectStore store,
        IReadOnlyList<string> segments,
        Action<CatalogueError>? skip,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var ofOne = new List<InodeRecord>();
        await foreach (var record in ReadAsync(store, segments, skip, cancellationToken))
        {
            if (ofOne.Count > 0 && ofOne[0].Ino != record.Ino)
            {
                yield return ofOne;
                ofOne = [];
            }

            ofOne.Add(record);
        }

        if (ofOne.Count > 0)
            yield return ofOne;
    }

    /// <summary>Lists the keys of all parts of a volume's catalogue.</summary>
    public static async Task<IReadOnlyList<string>> ListAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken)
    {
        var segments = new List<string>();
        await foreach (var found in store.ListAsync(ArchiveKeys.Catalogue(fsid), cancellationToken))
            segments.Add(found.Key);
        return [.. segments.Order(StringComparer.Ordinal)];
    }

    private static (ulong Ino, ulong Seq, long Time, ulong Version) PlaceOf(InodeRecord record) =>
        (record.Ino, record.Seq, record.Time, record.Copy?.Version ?? 0);

    private static async IAsyncEnumerable<InodeRecord> ReadOneAsync(
        IObjectStore store,
        string segment,
        Action<CatalogueError>? skip,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Download first: a merge reads each part slowly, and the service would close idle connections.
        await using var part = await FetchAsync(store, segment, cancellationToken);
        using var lines = new StreamReader(new GZipStream(part, CompressionMode.Decompress), Encoding.UTF8);
        for (long number = 1; ; number++)
        {
            InodeRecord record;
            try
            {
                if (await lines.ReadLineAsync(cancellationToken) is not { } line)
                    yield break;
                record = JsonSerializer.Deserialize(line, CatalogueJson.Default.InodeRecord)
                    ?? throw new JsonException("The line is not a record.");
            }
            catch (JsonException exception) when (skip is not null)
            {
                Skip($"Line {number} of {segment} in {store.Name} is damaged and skipped: {exception.Message}");
                continue;
            }
            catch (InvalidDataException exception) when (skip is not null)
            {
                Skip($"{segment} in {store.Name} is damaged and skipped from line {number} on: {exception.Message}");
                yield break;
            }
            catch (Exception exception) when (exception is JsonException or InvalidDataException or IOException)
            {
                throw new StoreException(
                    $"{segment} in {store.Name} is damaged: {exception.Message} Restore it from a backup of the "
                    + "archive; without it the volume cannot be rebuilt as it was.",
                    inner: exception);
            }

            yield return record;
        }

        void Skip(string message) => skip?.Invoke(new CatalogueError(segment, message));
    }

    private static async Task<Stream> FetchAsync(
        IObjectStore store, string segment, CancellationToken cancellationToken)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose | FileOptions.Asynchronous,
        };

        // The temporary file contains the names and attributes of all users' files.
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), options);
        try
        {
            await using var stream = await store.OpenAsync(segment, 0, null, cancellationToken);
            await stream.CopyToAsync(file, cancellationToken);
            file.Position = 0;
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }
}
