using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Lists the entries that follow a file, in the orders in which programs read a tree. Not thread-safe.
/// </summary>
internal sealed class FolderOrders(IArchiveVolume volume, TimeProvider time)
{
    /// <summary>A larger directory counts as empty. The cache holds at most twice as many entries.</summary>
    public const int MaxEntries = 200_000;

    private const int MaxDepth = 256;

    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<(ulong Folder, Order Order), List<Entry>> _listings = [];
    private readonly Dictionary<ulong, ulong> _parents = [];
    private long _since = time.GetTimestamp();
    private int _entryCount;

    /// <summary>How a program sorts a directory.</summary>
    internal enum Sorting
    {
        /// <summary>Not at all, as tar, find and robocopy.</summary>
        Listed,

        /// <summary>By inode number, as GNU cp.</summary>
        Inode,

        /// <summary>By name, as rsync.</summary>
        Name,

        /// <summary>By name without case, as shells and file managers.</summary>
        FoldedName,
    }

    /// <summary>All orders.</summary>
    public static IReadOnlyList<Order> All { get; } =
    [
        .. from isFilesFirst in (bool[])[false, true]
           from sorting in Enum.GetValues<Sorting>()
           select new Order(sorting, isFilesFirst),
    ];

    /// <summary>Finds where a file is; null if it has no name.</summary>
    public async Task<Place?> FindAsync(InodeDescription file, CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_since) > Lifetime)
            Clear();
        var folders = new List<ulong>();
        for (ulong at = file.Links is [var link, ..] ? link.Directory : 0; at != 0 && folders.Count < MaxDepth;)
        {
            folders.Insert(0, at);
            if (at == InodeState.RootIno)
                return new Place([.. folders], file.Inode.Ino, IsFolder: false);
            if (!_parents.TryGetValue(at, out ulong parent))
            {
                var found = await volume.PeekAsync([at], cancellationToken);
                _parents[at] = parent = found is [{ Links: [var up, ..] }] ? up.Directory : 0;
            }

            at = parent;
        }

        return null;
    }

    /// <summary>The number of entries in a file's directory.</summary>
    public async Task<int> CountAsync(Place place, CancellationToken cancellationToken) =>
        (await ListAsync(place.Folders[^1], default, cancellationToken)).Count;

    /// <summary>Lists what follows a file.</summary>
    /// <param name="start">The file.</param>
    /// <param name="top">The index in its folders of the tree to stay in; null: only the files of its directory.
    /// </param>
    /// <param name="order">The order.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    public async IAsyncEnumerable<Place> ListAfterAsync(
        Place start, int? top, Order order, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (folders, after) = (start.Folders, (ulong?)start.Ino);
        while (folders.Length > (top ?? (start.Folders.Length - 1)))
        {
            var entries = await ListAsync(folders[^1], order, cancellationToken);
            int next = after is { } ino ? entries.FindIndex(entry => entry.Ino == ino) + 1 : 0;
            if (after is not null && next == 0)
                yield break;
            for (; next < entries.Count && !(entries[next].IsFolder && top is not null); next++)
            {
                if (!entries[next].IsFolder)
                    yield return new Place(folders, entries[next].Ino, IsFolder: false);
            }

            if (next < entries.Count)
                yield return new Place(folders, entries[next].Ino, IsFolder: true);
            (folders, after) = next < entries.Count
                ? ([.. folders, entries[next].Ino], null)
                : (folders[..^1], (ulong?)folders[^1]);
        }
    }

    private void Clear()
    {
        _listings.Clear();
        _parents.Clear();
        (_since, _entryCount) = (time.GetTimestamp(), 0);
    }

    private async Task<List<Entry>> ListAsync(ulong folder, Order order, CancellationToken cancellationToken)
    {
        if (_listings.TryGetValue((folder, order), out var entries))
            return entries;
        if (order == default)
        {
            entries = await volume.ListDirectoryAsync(folder, cancellationToken)
                .Select(entry => new Entry(entry.Ino, entry.Name, entry.IsDirectory))
                .Take(MaxEntries + 1).ToListAsync(cancellationToken);
            entries = entries.Count > MaxEntries ? [] : entries;
            if ((_entryCount += entries.Count + 1) > 2 * MaxEntries)
                Clear();
            return _listings[(folder, order)] = entries;
        }

        var groups = (await ListAsync(folder, default, cancellationToken))
            .OrderBy(entry => order.IsFilesFirst && entry.IsFolder);
        return _listings[(folder, order)] = [.. order.Sorting switch
        {
            Sorting.Inode => groups.ThenBy(entry => entry.Ino),
            Sorting.Name => groups.ThenBy(entry => entry.Name, StringComparer.Ordinal),
            Sorting.FoldedName => groups.ThenBy(entry => entry.Name, StringComparer.OrdinalIgnoreCase),
            _ => groups,
        }];
    }

    /// <summary>The order of a traversal.</summary>
    /// <param name="Sorting">That of each directory.</param>
    /// <param name="IsFilesFirst">Subdirectories come after the files.</param>
    internal readonly record struct Order(Sorting Sorting, bool IsFilesFirst);

    /// <summary>An entry of the tree.</summary>
    /// <param name="Folders">The directories above it, from the root.</param>
    /// <param name="Ino">Its inode number.</param>
    /// <param name="IsFolder">It is a directory.</param>
    internal sealed record Place(ulong[] Folders, ulong Ino, bool IsFolder);

    private sealed record Entry(ulong Ino, string Name, bool IsFolder);
}
