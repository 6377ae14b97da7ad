using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>The copies that one cleaning deletes, including those that earlier ones failed to delete.</summary>
/// <remarks>The list is durable before the catalogue forgets the copies, because nothing else would lead to them. It
/// only proposes copies: each cleaning checks them against the catalogue and the volume.</remarks>
internal sealed class ExpiredCopies(ArchiveView store, ulong fsid)
{
    private const string Ending = ".jsonl";
    private const int LinesOfWrite = 1000;

    private readonly Dictionary<string, (ulong Ino, CopyRecord Copy)> _copies = new(StringComparer.Ordinal);
    private readonly HashSet<string> _inherited = new(StringComparer.Ordinal);
    private readonly List<string> _lists = [];

    /// <summary>The copies with objects of their own.</summary>
    public IEnumerable<(ulong Ino, CopyRecord Copy)> Objects => _copies.Values.Where(file => !file.Copy.IsMember);

    /// <summary>One member of each container that has lost members.</summary>
    public IEnumerable<(ulong Ino, CopyRecord Copy)> Members => _copies.Values.Where(file => file.Copy.IsMember);

    /// <summary>Reads the lists of earlier cleanings.</summary>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        string folder = ArchiveKeys.Expired(fsid);
        await foreach (var (key, _) in store.ListAsync(folder, cancellationToken))
        {
            if (!key.EndsWith(Ending, StringComparison.Ordinal)
                || !Guid.TryParseExact(key[folder.Length..^Ending.Length], "n", out _))
                continue;
            _lists.Add(key);
            try
            {
                using var lines = new StreamReader(await store.OpenAsync(key, 0, null, cancellationToken));
                while (await lines.ReadLineAsync(cancellationToken) is { } line)
                {
                    if (TryParse(line) is { Copy: { } copy } record && IsOwn(copy)
                        && _copies.TryAdd(copy.Key, (record.Ino, copy)))
                        _ = _inherited.Add(copy.Key);
                }
            }
            catch (Exception exception) when (exception is IOException or StoreException { IsLoss: true })
            {
                // Another cleaning has replaced it. If not, the next one reads it.
                _ = _lists.Remove(key);
            }
        }
    }

    /// <summary>Adds a copy that the catalogue is about to forget, unless it belongs to another volume.</summary>
    public void Add(ulong ino, CopyRecord copy)
    {
        if (IsOwn(copy))
            _copies[copy.Key] = (ino, copy);
    }

    /// <summary>Takes an object off an earlier list, because a record still names it.</summary>
    public void Keep(CopyRecord copy)
    {
        if (!copy.IsMember && _inherited.Remove(copy.Key))
            _ = _copies.Remove(copy.Key);
    }

    /// <summary>Replaces the earlier lists by one durable list.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        string[] earlier = [.. _lists];
        _lists.Clear();
        if (_copies.Count > 0)
        {
            _lists.Add($"{ArchiveKeys.Expired(fsid)}{UniqueIds.New():n}{Ending}");
            var lines = _copies.Values.Select(file => JsonSerializer.Serialize(
                new InodeRecord { Ino = file.Ino, Time = 1, Copy = file.Copy }, CatalogueJson.Default.InodeRecord));
            var chunks = lines.Chunk(LinesOfWrite).Select(
                some => Encoding.UTF8.GetBytes(string.Join('\n', some) + "\n"));
            _ = await store.WriteAsync(_lists[0], 0, chunks, mayReplace: true, cancellationToken);
            await store.FlushAsync(cancellationToken);
        }

        foreach (string key in earlier)
            await store.DeleteAsync(key, cancellationToken);
    }

    /// <summary>Saves only the copies that could not be deleted yet.</summary>
    public Task FinishAsync(IEnumerable<(ulong Ino, CopyRecord Copy)> remaining, CancellationToken cancellationToken)
    {
        _copies.Clear();
        foreach (var (ino, copy) in remaining)
            Add(ino, copy);
        return SaveAsync(cancellationToken);
    }

    // The copy of a damaged line stays in the store.
    private static InodeRecord? TryParse(string line) => StoreCalls.TryParse(line, CatalogueJson.Default.InodeRecord);

    private bool IsOwn(CopyRecord copy) => StoreKeys.IsOfContents(copy.Key) && StoreKeys.FsidOf(copy.Key) == fsid;
}
