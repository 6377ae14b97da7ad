using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Retention;

/// <summary>Finds the paths of records: through the volume's directories, and through the catalogue for those that
/// are deleted. For one cleaning. Not thread-safe.</summary>
internal sealed class RecordedPaths(IArchiveVolume volume, ArchiveView store, ulong fsid)
{
    private const int MaxCached = 100_000;

    // Renames at different times can make a cycle.
    private const int MaxDepth = 4096;

    // Neighbors are likely to be needed next.
    private const ulong InodesOfRead = 1024;

    private readonly Dictionary<ulong, LinkRecord?> _links = [];
    private readonly Dictionary<ulong, LinkRecord[]> _recorded = [];
    private bool _hasMetDamage;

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

    /// <summary>The paths of an entry under all names that its directories have had. Null stands for unknown ones.
    /// </summary>
    public async Task<List<string?>> ListAllAsync(LinkRecord entry, CancellationToken cancellationToken)
    {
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
            var recorded = await ListRecordedAsync(directory, cancellationToken);
            foreach (var above in recorded.Append(current).DistinctBy(one => (one?.Directory, one?.Name)))
                open.Push((above, path));
        }

        return _hasMetDamage ? [.. paths, null] : paths;
    }

    private async Task<LinkRecord?> FindLinkAsync(ulong directory, CancellationToken end)
    {
        if (_links.TryGetValue(directory, out var known))
            return known;
        if (_links.Count + _recorded.Count > MaxCached)
        {
            _links.Clear();
            _recorded.Clear();
        }

        if (await volume.PeekEachAsync([directory], (_, _) => Task.CompletedTask, end) is [{ Links: [var link, ..] }])
            return _links[directory] = link;
        return _links[directory] = (await ListRecordedAsync(directory, end)).LastOrDefault();
    }

    // The oldest first.
    private async Task<LinkRecord[]> ListRecordedAsync(ulong directory, CancellationToken end)
    {
        if (_recorded.TryGetValue(directory, out var known))
            return known;
        _recorded[directory] = [];
        ulong first = directory - (directory % InodesOfRead);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(
            store, fsid, new KeyRanges([(Math.Max(first, 1), first + InodesOfRead - 1)]), end);
        await foreach (var records in catalogue.ReadInodesAsync(_ => _hasMetDamage = true, end))
        {
            var links = records.Where(one => one.Links.Count > 0 && one.ToState().IsDirectory)
                .Select(one => one.Links[0]).Reverse().DistinctBy(link => (link.Directory, link.Name)).Reverse();
            if (links.ToArray() is [_, ..] some)
                _recorded[records[0].Ino] = some;
        }

        return _recorded[directory];
    }
}
