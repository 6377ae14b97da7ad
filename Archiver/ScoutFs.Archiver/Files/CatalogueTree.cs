using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>A directory tree as the catalogue has it. Of a large one only the directories are in memory.</summary>
internal sealed class CatalogueTree
{
    // A tree of up to this many inodes is kept in memory, which saves up to three passes over the catalogue.
    private const int MaxKept = 100_000;

    private readonly CatalogueScan _catalogue;
    private readonly ulong _top;
    private readonly long _time;
    private readonly long _ignoredDeletions;

    // Below the top.
    private readonly Dictionary<ulong, LinkRecord> _directories = [];

    // The result of the last pass, unless it was too long.
    private List<InodeRecord>? _kept;

    // The inodes that may be in the tree.
    private KeyRanges? _inodes;

    private CatalogueTree(CatalogueScan catalogue, ulong top, long time, long ignoredDeletions) =>
        (_catalogue, _top, _time, _ignoredDeletions) = (catalogue, top, time, ignoredDeletions);

    /// <summary>Finds the directories of a tree.</summary>
    /// <param name="catalogue">The catalogue.</param>
    /// <param name="top">Inode number of the top directory.</param>
    /// <param name="time">The tree as it was then, in seconds since 1970.</param>
    /// <param name="ignoredDeletions">Inodes that were found deleted at or after this time count as present.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<CatalogueTree> FindAsync(
        CatalogueScan catalogue, ulong top, long time, long ignoredDeletions, CancellationToken cancellationToken)
    {
        var tree = new CatalogueTree(catalogue, top, time, ignoredDeletions);

        // A directory with a lower inode number than its parent takes another pass.
        for (int count = -1; count < tree._directories.Count;)
        {
            count = tree._directories.Count;
            tree._kept = [];
            await foreach (var record in tree.ScanAsync(cancellationToken))
            {
                tree._kept = tree._kept?.Count < MaxKept ? tree._kept : null;
                tree._kept?.Add(record);
                if (record.ToState().IsDirectory)
                    _ = tree._directories.TryAdd(record.Ino, record.Links[0]);
            }
        }

        return tree;
    }

    /// <summary>All versions of the entries of one directory, also of its subdirectories, with their names.</summary>
    public static async IAsyncEnumerable<(string Path, ArchivedVersion Version)> ListEntriesAsync(
        CatalogueScan catalogue, ulong directory, NameRules rules, [EnumeratorCancellation] CancellationToken end)
    {
        await using var snapshot = await catalogue.OpenAsync(end);
        var inodes = await snapshot.FindEntriesAsync(directory, end);
        await foreach (var records in catalogue.ReadAsync(snapshot, inodes, end))
        {
            foreach (var version in ArchivedVersion.Of(records, record => record.Links.Any(IsEntry)))
                yield return (rules.ToShown(RecordText.Decode(version.Record.Links.First(IsEntry).Name)), version);
        }

        bool IsEntry(LinkRecord link) => link.Directory == directory;
    }

    /// <summary>The state of each inode below the top, without its links outside the tree.</summary>
    public IAsyncEnumerable<InodeRecord> ReadAsync(CancellationToken cancellationToken) =>
        _kept?.ToAsyncEnumerable() ?? ScanAsync(cancellationToken);

    private async IAsyncEnumerable<InodeRecord> ScanAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ulong? cleanedSeq = null;
        await using var snapshot = await _catalogue.OpenAsync(cancellationToken);
        _inodes ??= await snapshot.FindTreeAsync(_top, cancellationToken);
        await foreach (var records in _catalogue.ReadAsync(snapshot, _inodes, cancellationToken))
        {
            cleanedSeq ??= _catalogue.Clock.FindLastCleaning(Math.Min(_time, _ignoredDeletions));
            if (records[0].Ino != _top && StateOf(records.Where(Counts), cleanedSeq.Value) is { } record)
            {
                // An unfinished restore does not take the name from the directory that it came from.
                yield return RestoreMarker.Of(record.Xattrs) is null ? record : record with { Seq = 0 };
            }
        }

        bool Counts(InodeRecord record) => record.Time <= _time && !(record.IsGone && record.Time >= _ignoredDeletions);
    }

    /// <summary>All versions of everything but directories in the tree, with paths relative to its top, as a
    /// mount with the given rules shows them.</summary>
    public async IAsyncEnumerable<(string Path, ArchivedVersion Version)> ListVersionsAsync(
        NameRules rules, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var snapshot = await _catalogue.OpenAsync(cancellationToken);
        _inodes ??= await snapshot.FindTreeAsync(_top, cancellationToken);
        await foreach (var records in _catalogue.ReadAsync(snapshot, _inodes, cancellationToken))
        {
            foreach (var version in ArchivedVersion.Of(records, record => record.Links.Any(IsInside)))
            {
                if (!version.Inode.IsDirectory)
                    yield return (PathOf(version.Record.Links.First(IsInside), rules), version);
            }
        }
    }

    // A removed hard link counts as a deleted file: it belongs to the tree unless a cleaning has run since. It comes
    // back with the last state that it had.
    private InodeRecord? StateOf(IEnumerable<InodeRecord> records, ulong cleanedSeq)
    {
        InodeRecord? state = null;
        InodeRecord? before = null;
        List<(LinkRecord Link, ulong Seq)> removed = [];
        foreach (var record in records)
        {
            var inside = record.Links.Where(IsInside).ToList();
            if (before is null || record.IsGone || record.Seq <= cleanedSeq)
                removed.Clear();
            else if ((before.Links.Count, record.Links.Count) != (1, 1) && !inside.Except(before.Links).Any())
                removed.AddRange(before.Links.Where(IsInside).Except(inside).Select(link => (link, before.Seq)));
            _ = removed.RemoveAll(name => inside.Contains(name.Link));
            state = inside.Count > 0 ? record : state;
            before = record;
        }

        LinkRecord[] links = [.. (before?.Links ?? []).Where(IsInside), .. removed.Select(name => name.Link)];

        // The seq decides against a file that has taken a removed name since.
        return links.Length == 0
            ? null
            : state! with { Links = links, Seq = removed is [var (_, seq), ..] ? seq : state.Seq };
    }

    private bool IsInside(LinkRecord link) => link.Directory == _top || _directories.ContainsKey(link.Directory);

    /// <summary>The path of an entry relative to the top, as a mount with the given rules shows it.</summary>
    public string PathOf(LinkRecord link, NameRules rules)
    {
        var names = new Stack<string>();
        for (LinkRecord? next = link; next is not null; next = _directories.GetValueOrDefault(next.Directory))
            names.Push(rules.ToShown(RecordText.Decode(next.Name)));
        return string.Join(Path.DirectorySeparatorChar, names);
    }
}
