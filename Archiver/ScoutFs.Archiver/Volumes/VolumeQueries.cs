using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Queries of a volume that one unreadable inode does not fail.</summary>
internal static class VolumeQueries
{
    /// <summary>How many inodes are described with one call.</summary>
    public const int BatchInodes = 200;

    /// <summary>The seq up to which changes are durable.</summary>
    public static async Task<ulong> GetCommittedSeqAsync(this IArchiveVolume volume, CancellationToken end) =>
        (await volume.GetSpaceAsync(end)).CommittedSeq;

    /// <summary>Makes the changes of this mount durable, and returns the seq up to which changes are durable.</summary>
    public static async Task<ulong> CommitAsync(this IArchiveVolume volume, CancellationToken cancellationToken)
    {
        await volume.SyncAsync(cancellationToken);
        return await volume.GetCommittedSeqAsync(cancellationToken);
    }

    /// <summary>The changes from a seq up to a recently committed one, and then the uncommitted ones.</summary>
    public static IAsyncEnumerable<ChangedInode> ListChangesFromAsync(
        this IArchiveVolume volume, ulong first, ulong committed, CancellationToken end) =>
        volume.ListChangesAsync(first, committed, end).Concat(volume.ListUncommittedAsync(committed, end));

    /// <summary>The inode number and type that a record has.</summary>
    public static InodeState ToState(this InodeRecord record) => new() { Ino = record.Ino, Mode = record.Mode };

    /// <summary>Describes inodes. Those that the volume refuses to describe go to <paramref name="fail"/>.</summary>
    public static Task<IReadOnlyList<InodeDescription>> DescribeEachAsync(
        this IArchiveVolume volume,
        IReadOnlyCollection<ulong> inos,
        Func<ulong, Exception, Task>? fail,
        CancellationToken cancellationToken) => QueryEachAsync(volume.DescribeAsync, inos, fail, cancellationToken);

    /// <summary>Like <see cref="DescribeEachAsync"/>, but with <see cref="IArchiveVolume.PeekAsync"/>.</summary>
    public static Task<IReadOnlyList<InodeDescription>> PeekEachAsync(
        this IArchiveVolume volume,
        IReadOnlyCollection<ulong> inos,
        Func<ulong, Exception, Task>? fail,
        CancellationToken cancellationToken) => QueryEachAsync(volume.PeekAsync, inos, fail, cancellationToken);

    /// <summary>Adapts a synchronous receiver of the inodes that cannot be described.</summary>
    public static Func<ulong, Exception, Task> Noting(Action<ulong, Exception> note) => (ino, exception) =>
    {
        note(ino, exception);
        return Task.CompletedTask;
    };

    /// <summary>The numbers of all inodes, ascending, in batches.</summary>
    /// <param name="volume">The volume.</param>
    /// <param name="committedSeq">A recently committed seq.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    public static async IAsyncEnumerable<ulong[]> ListAllInodesAsync(
        this IArchiveVolume volume, ulong committedSeq, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var groups = await volume.ListGroupsAsync(committedSeq, cancellationToken);
        var all = volume.ListInodesOfAsync(groups, 0, ulong.MaxValue, toleratesCorruption: false, cancellationToken);
        await foreach (ulong[] inos in all)
            yield return inos;
    }

    /// <summary>The inode groups that are in use. This reads the whole change feed.</summary>
    public static async Task<SortedSet<ulong>> ListGroupsAsync(
        this IArchiveVolume volume, ulong committedSeq, CancellationToken cancellationToken)
    {
        var groups = new SortedSet<ulong>();
        await foreach (var change in volume.ListChangesAsync(0, ulong.MaxValue, cancellationToken)
            .Concat(volume.ListUncommittedAsync(committedSeq, cancellationToken)))
            _ = groups.Add(change.Ino / InodeCensus.InodesOfGroup);
        return groups;
    }

    /// <summary>The numbers of those groups' inodes in an inclusive range, ascending, in batches.</summary>
    public static async IAsyncEnumerable<ulong[]> ListInodesOfAsync(
        this IArchiveVolume volume,
        SortedSet<ulong> groups,
        ulong low,
        ulong high,
        bool toleratesCorruption,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var inRange = groups.GetViewBetween(low / InodeCensus.InodesOfGroup, high / InodeCensus.InodesOfGroup);
        foreach (ulong group in inRange)
        {
            var all = await ListGroupAsync(group * InodeCensus.InodesOfGroup);
            foreach (ulong[] inos in all.Where(ino => ino >= low && ino <= high).Order().Chunk(BatchInodes))
                yield return inos;
        }

        async Task<IEnumerable<ulong>> ListGroupAsync(ulong first)
        {
            try
            {
                return await volume.ListInodesAsync(first, cancellationToken);
            }
            catch (VolumeCallException exception) when (toleratesCorruption && exception.Fault == VolumeFault.Refused)
            {
                // The group has a corrupt leaf. Describing each number shows which inodes exist and are readable.
                return Enumerable.Sequence(Math.Max(first, 1), first + InodeCensus.InodesOfGroup - 1, 1UL);
            }
        }
    }

    private static async Task<IReadOnlyList<InodeDescription>> QueryEachAsync(
        Func<IReadOnlyCollection<ulong>, CancellationToken, Task<IReadOnlyList<InodeDescription>>> query,
        IReadOnlyCollection<ulong> inos,
        Func<ulong, Exception, Task>? fail,
        CancellationToken cancellationToken)
    {
        try
        {
            return await query(inos, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused)
        {
            // The failure of a batch does not say which inode caused it.
        }

        var found = new List<InodeDescription>(inos.Count);
        foreach (ulong ino in inos)
        {
            try
            {
                found.AddRange(await query([ino], cancellationToken));
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused)
            {
                await (fail?.Invoke(ino, exception) ?? Task.CompletedTask);
            }
        }

        return found;
    }

    /// <summary>An inode for a message: its number, and a path if it has one.</summary>
    public static async Task<string> NameAsync(
        this IArchiveVolume volume, ulong ino, CancellationToken cancellationToken) =>
        await volume.TryFindPathAsync(ino, cancellationToken) is { } path ? $"Inode {ino} ({path})" : $"Inode {ino}";

    /// <summary>A path of an inode from the root of the volume; null if it has none or the volume fails.</summary>
    public static async Task<string?> TryFindPathAsync(
        this IArchiveVolume volume, ulong ino, CancellationToken cancellationToken)
    {
        // The number is enough to report the original failure.
        var paths = await Attempt.OrDefaultAsync(
            () => volume.ListPathsAsync(ino, cancellationToken), exception => exception is VolumeCallException);
        return paths is [var path, ..] ? path : null;
    }
}
