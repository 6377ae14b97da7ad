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
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Merges sorted catalogue parts, so that all records of an inode are adjacent.</summary>
internal static class CatalogueReader
{
    private const int MaxAttempts = 10;

    /// <summary>Reads the records of the parts without duplicates, ordered by inode number and seq.</summary>
    /// <remarks>Of two states of an inode with the same seq, the later one is current and comes last.</remarks>
    /// <exception cref="StoreException">A part is corrupt or missing.</exception>
    public static IAsyncEnumerable<InodeRecord> ReadAsync(
        IObjectStore store, IReadOnlyList<string> segments, CancellationToken cancellationToken) =>
        ReadAsync(store, segments, skip: null, cancellationToken);

    /// <summary>Reads the records, but reports corruption to <paramref name="skip"/>, if given, and
    /// continues.</summary>
    public static IAsyncEnumerable<InodeRecord> ReadAsync(
        IObjectStore store,
        IReadOnlyList<string> segments,
        Action<CatalogueError>? skip,
        CancellationToken cancellationToken) => MergeAsync(
        store.Name, segments, async part => await FetchAsync(store, part, cancellationToken), skip, cancellationToken);

    /// <summary>Reads the records of parts that <paramref name="fetch"/> opens.</summary>
    public static async IAsyncEnumerable<InodeRecord> MergeAsync(
        string storeName,
        IReadOnlyList<string> segments,
        Func<string, Task<Stream>> fetch,
        Action<CatalogueError>? skip,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var open = new List<IAsyncEnumerator<InodeRecord>>();
        var next = new PriorityQueue<IAsyncEnumerator<InodeRecord>, (ulong, ulong, long, ulong)>();
        try
        {
            foreach (string segment in segments)
            {
                open.Add(ReadOneAsync(storeName, segment, fetch, skip, cancellationToken)
                    .GetAsyncEnumerator(cancellationToken));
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
    public static IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadInodesAsync(
        IObjectStore store,
        IReadOnlyList<string> segments,
        Action<CatalogueError>? skip,
        CancellationToken cancellationToken) => GroupAsync(ReadAsync(store, segments, skip, cancellationToken));

    /// <summary>Groups ordered records by inode.</summary>
    public static async IAsyncEnumerable<IReadOnlyList<InodeRecord>> GroupAsync(IAsyncEnumerable<InodeRecord> records)
    {
        var ofOne = new List<InodeRecord>();
        await foreach (var record in records)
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

    /// <summary>Lists the keys of all parts of a volume's catalogue. Together they have every record that existed when
    /// the call began, but another process may replace them at any time: see <see cref="UsePartsAsync"/>.</summary>
    public static async Task<IReadOnlyList<string>> ListAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken)
    {
        // A listing is not atomic, and can miss both a part and the one that replaces it. The next listing then has a
        // new merged part. Parts of level 0 replace nothing.
        var parts = await ListOnceAsync(store, fsid, cancellationToken);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var again = await ListOnceAsync(store, fsid, cancellationToken);
            if (again.Except(parts).All(part => ArchiveKeys.LevelOf(part) == 0))
                return parts;
            parts = again;
        }

        throw KeepsChanging(store);
    }

    /// <summary>Lists the parts quickly. During a merge the result may lack records.</summary>
    public static async Task<IReadOnlyList<string>> ListOnceAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        await store.ListAsync(ArchiveKeys.Catalogue(fsid), cancellationToken)
            .Select(found => found.Key)
            .Order(StringComparer.Ordinal)
            .ToListAsync(cancellationToken);

    /// <summary>Lists the parts and works on them. Both are repeated if the work fails after another process has
    /// replaced a part.</summary>
    public static async Task<T> UsePartsAsync<T>(
        IObjectStore store, ulong fsid, Func<IReadOnlyList<string>, Task<T>> work, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var parts = await ListAsync(store, fsid, cancellationToken);
            try
            {
                return await work(parts);
            }
            catch (Exception exception) when (exception is StoreException or DamagedCopyException or IOException)
            {
                // Not only as a missing object: a file server fails the read of a deleted file with ESTALE.
                if (!await IsAnyReplacedAsync(store, fsid, parts, cancellationToken))
                    throw;
            }
        }

        throw KeepsChanging(store);
    }

    /// <summary>Whether a store no longer has one of the parts.</summary>
    public static async Task<bool> IsAnyReplacedAsync(
        IObjectStore store, ulong fsid, IEnumerable<string> parts, CancellationToken cancellationToken) =>
        parts.Except(await ListOnceAsync(store, fsid, cancellationToken)).Any();

    /// <summary>Downloads a part into a temporary file.</summary>
    /// <remarks>A merge reads each part slowly, and the service would close idle connections.</remarks>
    public static async Task<FileStream> FetchAsync(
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
            await file.FlushAsync(cancellationToken);
            file.Position = 0;
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    private static StoreException KeepsChanging(IObjectStore store) => new(
        $"Other archivers merged the catalogue in {store.Name} {MaxAttempts} times while it was being read. Try "
        + "again.");

    private static (ulong Ino, ulong Seq, long Time, ulong Version) PlaceOf(InodeRecord record) =>
        (record.Ino, record.Seq, record.Time, record.Copy?.Version ?? 0);

    private static async IAsyncEnumerable<InodeRecord> ReadOneAsync(
        string storeName,
        string segment,
        Func<string, Task<Stream>> fetch,
        Action<CatalogueError>? skip,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var part = await fetch(segment);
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
                Skip($"Line {number} of {segment} in {storeName} is damaged and skipped: {exception.Message}");
                continue;
            }
            catch (InvalidDataException exception) when (skip is not null)
            {
                Skip($"{segment} in {storeName} is damaged and skipped from line {number} on: {exception.Message}");
                yield break;
            }
            catch (Exception exception) when (exception is JsonException or InvalidDataException or IOException)
            {
                throw new StoreException(
                    $"{segment} in {storeName} is damaged: {exception.Message} Restore it from a backup of the "
                    + "archive; without it the volume cannot be rebuilt as it was.",
                    inner: exception);
            }

            yield return record;
        }

        void Skip(string message) => skip?.Invoke(new CatalogueError(segment, message));
    }
}
