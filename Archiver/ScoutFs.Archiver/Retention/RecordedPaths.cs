using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Retention;

/// <summary>Finds the paths of records: through the volume's directories, and through the catalogue for those that
/// are deleted. For one cleaning. Not thread-safe.</summary>
internal sealed class RecordedPaths(IArchiveVolume volume, ArchiveView store, ulong fsid) : IDisposable
{
    private const int MaxCached = 100_000;

    // Renames at different times can make a cycle.
    private const int MaxDepth = 4096;

    // Neighbors are likely to be needed next.
    private const ulong InodesOfRead = 1024;

    // The directories that paths have led through since the last check for moves, and those of them that existed.
    private readonly Dictionary<ulong, LinkRecord?> _links = [];
    private readonly HashSet<ulong> _existing = [];
    private readonly Dictionary<ulong, RecordedLink[]> _recorded = [];
    private bool _hasMetDamage;

    // Earlier contents of _links and _existing. Each has whole paths, so it can be checked for moves by itself.
    private ScratchFile? _spilled;
    private int _spillCount;

    /// <summary>With this many directories in memory, the next lookup first moves them to a temporary file.</summary>
    public int MaxLinks { get; init; } = MaxCached;

    /// <summary>The directories in memory.</summary>
    public int LinkCount => _links.Count;

    /// <inheritdoc/>
    public void Dispose() => _spilled?.Dispose();

    /// <summary>The path of an entry; null if a directory on the way is unknown.</summary>
    public async Task<string?> FindAsync(LinkRecord entry, CancellationToken cancellationToken)
    {
        var names = new Stack<string>();
        for (var link = entry; link is not null && names.Count < MaxDepth;)
        {
            names.Push(RecordText.Decode(link.Name));
            if (link.Directory == InodeState.RootIno)
                return "/" + string.Join('/', names);
            link = await FindLinkAsync(link.Directory, cancellationToken);
        }

        return null;
    }

    /// <summary>The paths of an entry under all names that its directories may have had since a seq. Null stands for
    /// unknown ones.</summary>
    public async Task<List<string?>> ListAllAsync(LinkRecord entry, ulong seq, CancellationToken cancellationToken)
    {
        if (_links.Count >= MaxLinks)
            Spill();
        List<string?> paths = [];
        var open = new Stack<(LinkRecord? Link, string Below)>([(entry, "")]);
        for (int steps = 0; open.TryPop(out var next); steps++)
        {
            if (next.Link is not { Directory: var directory } link || steps == MaxDepth)
                return [.. paths, null];
            string path = $"/{RecordText.Decode(link.Name)}{next.Below}";
            if (directory == InodeState.RootIno)
            {
                paths.Add(path);
                continue;
            }

            var current = await FindLinkAsync(directory, cancellationToken);
            var recorded = (await ListRecordedAsync(directory, cancellationToken))
                .Where(one => seq <= one.EndSeq).Select(one => one.Link);
            foreach (var above in recorded.Append(current).DistinctBy(one => (one?.Directory, one?.Name)))
                open.Push((above, path));
        }

        return _hasMetDamage ? [.. paths, null] : paths;
    }

    /// <summary>The old and the new path of each directory that has moved since it was read. Null stands for an unknown
    /// one. Later calls read all directories again.</summary>
    public async Task<List<(string? From, string? To)>> TakeMovesAsync(CancellationToken end)
    {
        List<(string? From, string? To)> moves = [];
        await TakeMovesAsync(moves, end);
        using var spilled = _spilled;
        using var reader = spilled?.ReadFrom(0);
        for (_spilled = null; _spillCount > 0; _spillCount--)
        {
            for (int left = reader!.ReadInt32(); left > 0; left--)
            {
                var (ino, exists, parent) = (reader.ReadUInt64(), reader.ReadBoolean(), reader.ReadUInt64());
                _links[ino] = reader.ReadBoolean() ? new() { Directory = parent, Name = reader.ReadString() } : null;
                _ = exists && _existing.Add(ino);
            }

            await TakeMovesAsync(moves, end);
        }

        return moves;
    }

    private void Spill()
    {
        _spilled ??= new ScratchFile();
        _spilled.Writer.Write(_links.Count);
        foreach (var (ino, link) in _links)
        {
            var writer = _spilled.Writer;
            writer.Write(ino);
            writer.Write(_existing.Contains(ino));
            writer.Write(link?.Directory ?? 0);
            writer.Write(link is not null);
            if (link is not null)
                writer.Write(link.Name);
        }

        _spilled.Writer.Flush();
        _spillCount++;
        _links.Clear();
        _existing.Clear();
    }

    // Checks the directories in memory, and forgets them.
    private async Task TakeMovesAsync(List<(string? From, string? To)> moves, CancellationToken end)
    {
        using var current = new RecordedPaths(volume, store, fsid);
        foreach (ulong[] batch in _existing.Chunk(VolumeQueries.BatchInodes).ToList())
        {
            var found = (await volume.PeekEachAsync(batch, null, end)).ToDictionary(one => one.Inode.Ino);
            foreach (ulong ino in batch)
            {
                var before = _links[ino]!;
                var now = found.GetValueOrDefault(ino) is { Links: [var link, ..] }
                    ? link
                    : await current.FindLinkAsync(ino, end);
                if ((now?.Directory, now?.Name) != (before.Directory, before.Name))
                    moves.Add((await FindAsync(before, end), now is null ? null : await current.FindAsync(now, end)));
            }
        }

        _links.Clear();
        _existing.Clear();
    }

    private async Task<LinkRecord?> FindLinkAsync(ulong directory, CancellationToken end)
    {
        if (_links.TryGetValue(directory, out var known))
            return known;
        if (await volume.PeekEachAsync([directory], null, end) is not [{ Links: [var link, ..] }])
            return _links[directory] = (await ListRecordedAsync(directory, end)).LastOrDefault()?.Link;
        _ = _existing.Add(directory);
        return _links[directory] = link;
    }

    // The oldest first.
    private async Task<RecordedLink[]> ListRecordedAsync(ulong directory, CancellationToken end)
    {
        if (_recorded.TryGetValue(directory, out var known))
            return known;
        if (_recorded.Count > MaxCached)
            _recorded.Clear();
        _recorded[directory] = [];
        ulong first = directory - (directory % InodesOfRead);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(
            store, fsid, new KeyRanges([(Math.Max(first, 1), first + InodesOfRead - 1)]), end);
        await foreach (var records in catalogue.ReadInodesAsync(_ => _hasMetDamage = true, end))
        {
            var links = records.Index().Where(one => one.Item.Links.Count > 0 && one.Item.ToState().IsDirectory)
                .Select(one => new RecordedLink(
                    one.Item.Links[0], records.ElementAtOrDefault(one.Index + 1)?.Seq ?? ulong.MaxValue))
                .Reverse().DistinctBy(one => (one.Link.Directory, one.Link.Name)).Reverse();
            if (links.ToArray() is [_, ..] some)
                _recorded[records[0].Ino] = some;
        }

        return _recorded[directory];
    }

    // A name of a directory, and a seq from which it no longer had it.
    private sealed record RecordedLink(LinkRecord Link, ulong EndSeq);
}
