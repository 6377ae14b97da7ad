using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Decides where the inodes of a rebuild go, and creates each directory when it is first needed. Thread-safe
/// after <see cref="PlaceTwinsAsync"/>.</summary>
/// <remarks>A place depends only on the catalogue, so every run and every node chooses the same. An inode whose parent
/// is not in the catalogue, or whose name another inode has taken, is placed in "lost+found" under its inode number.
/// If the lost volume had that name, whose permissions may be wide, the directory gets a number appended.</remarks>
internal sealed class RebuildTree(
    IArchiveVolume volume, InodeRestorer restorer, RebuildResult result, Action<string> report) : IDisposable
{
    /// <summary>The directory of inodes without a place.</summary>
    public const string Lost = "lost+found";

    private const ulong RootIno = InodeState.RootIno;
    private const uint DirectoryMode = 0x41c0;
    private const int MaxRecent = 100_000;

    // New inode numbers of recently used directories, by their old ones.
    private readonly ConcurrentDictionary<ulong, ulong> _recent = new();

    // The entries of the lost volume's root that begin like Lost.
    private readonly HashSet<string> _taken = new(StringComparer.OrdinalIgnoreCase);

    // Guards the creation of directories, the new numbers in the table, and _missCount.
    private readonly SemaphoreSlim _mutex = new(1);
    private long _missCount;
    private bool _hasPlacedTwins;

    /// <summary>All directories.</summary>
    public DirectoryTable Directories { get; } = new();

    /// <summary>Which inode has each name.</summary>
    public NameConflictResolver Names { get; } = new();

    /// <summary>Creates the inodes.</summary>
    public CaseTwins Twins { get; } = new(volume, restorer);

    /// <summary>What an earlier run has finished.</summary>
    public FinishedDirectories Finished { get; init; } = new(volume, report);

    /// <summary>Reads the state of all inodes, in up to three passes.</summary>
    /// <param name="states">One record of each inode, ascending.</param>
    /// <param name="see">Receives each of them once.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task ReadAsync(
        IAsyncEnumerable<InodeRecord> states, Action<InodeRecord> see, CancellationToken cancellationToken)
    {
        using var hashes = new ScratchSort<ulong>(
            Comparer<ulong>.Default, (writer, hash) => writer.Write(hash), reader => reader.ReadUInt64());
        await foreach (var record in states.WithCancellation(cancellationToken))
        {
            see(record);
            foreach (var link in record.Links)
            {
                hashes.Add(NameConflictResolver.FoldedHashOf(link), sizeof(ulong));
                if (link.Directory == RootIno && link.Name.StartsWith(Lost, StringComparison.OrdinalIgnoreCase))
                    _ = _taken.Add(link.Name);
            }

            if (record.ToState().IsDirectory)
                Directories.Add(record);
        }

        Directories.Seal();
        if (Directories.Find(RootIno) is { } root)
            await Finished.InspectRootAsync(root, cancellationToken);
        Names.SeeSorted(hashes.Read(), cancellationToken);
        if (Names.AnyContested)
        {
            await foreach (var record in states.WithCancellation(cancellationToken))
                Names.Register(record);
        }

        byte[]? lostCase = Directories.Find(RootIno)?.Xattrs?.GetValueOrDefault(VolumeNames.CaseXattr);
        var rules = (await volume.GetNamesAsync(cancellationToken)).Shared;
        await Twins.FindAsync(Names, states, VolumeNames.IgnoresCase(lostCase) ?? rules.IgnoresCase);
    }

    /// <summary>Creates the names that differ only in case, once, before any other: their order matters.</summary>
    public async Task PlaceTwinsAsync(CancellationToken cancellationToken)
    {
        if (_hasPlacedTwins)
            return;
        await PlaceTwinsInAsync(RootIno, RootIno, cancellationToken);
        foreach (ulong directory in Names.TwinDirectories.Order())
            _ = await MakeDirectoryAsync(directory, cancellationToken);
        _hasPlacedTwins = true;
    }

    /// <summary>Finds or creates a directory and its ancestors.</summary>
    /// <returns>Its new inode number; null if the catalogue does not have it.</returns>
    public async ValueTask<ulong?> MakeDirectoryAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (_recent.TryGetValue(ino, out ulong known))
            return known;
        using var held = await _mutex.HoldAsync(cancellationToken);
        foreach (var next in ListMissing(ino))
        {
            var (parent, name) = next.Links is [var link, ..] && Names.Holds(next, link)
                && FindMade(link.Directory) is { } above
                    ? new FileName(above, RecordText.Decode(link.Name))
                    : await FindLostPlaceAsync(next, cancellationToken);
            await Finished.RequireUnremovedAsync(
                new(parent, name), next, () => PathOf(next.Links[0]), cancellationToken);
            var (made, isNew, _) = await CreateDirectoryAsync(parent, name, next, cancellationToken);
            if (!isNew)
                await Finished.InspectAsync(made, next, cancellationToken);
            Directories.SetMade(next.Ino, made);
            await PlaceTwinsInAsync(next.Ino, made, cancellationToken);
            if (isNew)
                result.Make(0);
            else
                result.Find();
        }

        if (++_missCount % MaxRecent == 0)
            _recent.Clear();
        return FindMade(ino) is { } found ? _recent[ino] = found : null;
    }

    /// <summary>The new directory and the name for a link that an inode holds.</summary>
    public async Task<FileName> FindPlaceAsync(
        InodeRecord record, LinkRecord? link, CancellationToken cancellationToken) =>
        link is not null && await MakeDirectoryAsync(link.Directory, cancellationToken) is { } directory
            ? new(directory, RecordText.Decode(link.Name))
            : await FindLostPlaceAsync(record, cancellationToken);

    /// <summary>Restores the times of a finished directory in which this run has created an entry. The next run would
    /// otherwise take its mtime for a user's change, so an interruption does not cancel this.</summary>
    /// <remarks><see cref="InodeRebuild.DescribeDirectoryAsync"/> retries a failure, and reports it.</remarks>
    public async Task RestoreTimesAsync(ulong ino)
    {
        if (!Finished.IsRepeat || FindMade(ino) is not { } made || !Finished.MayBeUnchanged(made)
            || Directories.Find(ino) is not { } record)
            return;
        _ = await Attempt.CatchAsync(
            async () =>
            {
                if (await Finished.FindAsync(made, record, CancellationToken.None) is { } found
                    && found.Mtime != record.Mtime)
                    await restorer.RestoreTimesAsync(found, record, CancellationToken.None);
            },
            VolumeCallException.IsOfInode);
    }

    /// <summary>The path of a link on the lost volume.</summary>
    public string PathOf(LinkRecord link)
    {
        var names = new Stack<string>();
        var seen = new HashSet<ulong>();
        for (LinkRecord? next = link; next is not null && seen.Add(next.Directory);)
        {
            names.Push(RecordText.Decode(next.Name));
            next = Directories.Find(next.Directory)?.Links is [var above, ..] ? above : null;
        }

        return string.Join('/', names);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Directories.Dispose();
        _mutex.Dispose();
    }

    private ulong? FindMade(ulong ino) => ino == RootIno ? RootIno : Directories.FindMade(ino);

    // Ancestors first. There is no recursion, so any depth works.
    private Stack<InodeRecord> ListMissing(ulong ino)
    {
        var chain = new Stack<InodeRecord>();
        var seen = new HashSet<ulong>();
        while (FindMade(ino) is null && Directories.Find(ino) is { } next)
        {
            if (!seen.Add(ino))
            {
                // Records from different times form a cycle. Its lowest inode goes to lost+found.
                ulong lowest = chain.Select(one => one.Ino).TakeWhile(other => other != next.Ino).Append(ino).Min();
                while (chain.Peek().Ino != lowest)
                    _ = chain.Pop();
                break;
            }

            chain.Push(next);
            ino = next.Links is [var link, ..] ? link.Directory : RootIno;
        }

        return chain;
    }

    // In a directory that has changed, each name is checked when its inode is created.
    private async Task PlaceTwinsInAsync(ulong directory, ulong made, CancellationToken cancellation)
    {
        await Twins.PlaceAsync(
            directory,
            made,
            record => FindMade(record.Ino) is null && !Finished.HasChanged(made) ? record : null,
            (link, notice) => report($"{PathOf(link)}: {notice}"),
            cancellation);
        if (Names.TwinDirectories.Contains(directory))
            await RestoreTimesAsync(directory);
    }

    private async Task<MadeInode> CreateDirectoryAsync(
        ulong parent, string name, InodeRecord record, CancellationToken cancellationToken)
    {
        try
        {
            return await Twins.CreateAsync(record, [new(parent, name)], cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            throw new VolumeCallException(
                exception.Fault, $"Cannot create the directory {name}: {exception.Message}", exception);
        }
    }

    private async Task<FileName> FindLostPlaceAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        var lost = new InodeRecord { Ino = 0, Time = 0, Mode = DirectoryMode };
        string name = Lost;
        for (int number = 2; _taken.Contains(name); number++)
            name = $"{Lost}.{number}";
        var (directory, _, _) = await CreateDirectoryAsync(RootIno, name, lost, cancellationToken);
        var place = new FileName(directory, record.Ino.ToString(CultureInfo.InvariantCulture));
        await Finished.ReportMissingAsync(place, $"{name}/{place.Name}", cancellationToken);
        return place;
    }
}
