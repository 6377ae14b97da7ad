using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Archiving;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Archives inodes now, without their quiet time. A mover finds them done when it reaches them.</summary>
internal sealed class FileArchiving(
    IArchiveVolume volume, VolumeEpoch epoch, ChangeArchiver archiver, ContentsArchive contents, ExcludedPaths excluded)
    : IFileOperation
{
    private const int ParallelCount = 8;

    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        // The root is recorded as the parent of the others.
        var before = inodes.Where(found => found.Inode.Ino != InodeState.RootIno)
            .ToDictionary(found => found.Inode.Ino);
        var repaired = await RepairAsync(before.Values, cancellationToken);
        ulong committed = await volume.CommitAsync(cancellationToken);
        ulong reached = await epoch.ReachAsync(committed, committed, cancellationToken);
        var positions = new ChangePositions();
        await archiver.ArchiveNowAsync(
            epoch.Number, positions, before.Keys.Select(ino => new ChangedInode(reached, ino)), cancellationToken);

        // What changed after the commit was passed over, and is archived as a file that keeps changing is.
        var after = await DescribeAsync(before.Keys, cancellationToken);
        var failed = positions.ListFailed();
        var busy = after.Values
            .Where(now => now.Inode.MetaSeq > reached && !failed.ContainsKey(now.Inode.Ino) && !IsCopied(now))
            .Select(now => new ChangedInode(now.Inode.MetaSeq, now.Inode.Ino))
            .ToList();
        if (busy.Count > 0)
        {
            _ = await archiver.ArchiveBusyAsync(epoch.Number, positions, busy, MarkAsync, cancellationToken);
            after = await DescribeAsync(before.Keys, cancellationToken);
        }

        await epoch.MarkRecordsAsync(cancellationToken);
        var causes = positions.ListCauses().ToDictionary(file => file.Ino, file => file.Cause);
        foreach (var (ino, old) in before.Where(file => causes.ContainsKey(file.Key)))
            contents.Store.Set.Failures.NoteFile(old.Inode, causes[ino]);
        foreach (var (ino, old) in before)
        {
            if (causes.TryGetValue(ino, out string? cause))
                finish(ino, FileResult.Failed(cause));
            else if (repaired.TryGetValue(ino, out var repair))
                finish(ino, repair);
            else if (old.Inode.IsFile)
                finish(ino, after.TryGetValue(ino, out var now) ? await EvaluateAsync(old, now) : FileResult.Deleted);
        }

        bool IsCopied(InodeDescription now) => HasCopy(now, before[now.Inode.Ino].Inode.DataVersion);

        async Task<FileResult> EvaluateAsync(InodeDescription old, InodeDescription now)
        {
            if (IsCopied(now) || (old.Inode.Size == 0 && now.Tag is not null))
                return old.Tag?.Record == now.Tag?.Record ? FileResult.Unchanged : FileResult.Done;
            var plan = await excluded.PlanAsync(volume, now, cancellationToken);
            return plan.Step switch
            {
                FileStep.Exclude => FileResult.Skipped(plan.Reason),
                FileStep.Leave => FileResult.Failed(plan.Reason),
                _ => FileResult.Failed("It changed while it was being copied. Repeat the command when it is idle."),
            };
        }
    }

    // A later version will do: it includes what was written before the command.
    private static bool HasCopy(InodeDescription file, ulong version) =>
        InodeRecords.TagOf(file) is { Copy: { } copy, IsBorrowed: false } && copy.Version >= version;

    // A file whose copy is missing from the first store must not be reported as archived. Checksums are for "verify".
    private async Task<IReadOnlyDictionary<ulong, FileResult>> RepairAsync(
        IEnumerable<InodeDescription> files, CancellationToken cancellationToken)
    {
        var results = new ConcurrentDictionary<ulong, FileResult>();
        var copied = files.Where(file => HasCopy(file, file.Inode.DataVersion)).ToList();
        if (copied.Count == 0)
            return results;
        var check = await CopyCheck.BeginAsync(contents, null, cancellationToken);
        var repair = new CopyRepair(volume, epoch.Number, contents);
        await Parallel.ForEachAsync(
            copied, Concurrency.Of(ParallelCount, cancellationToken), async (file, cancellation) =>
        {
            var copy = InodeRecords.TagOf(file)!.Copy!;
            var found = await check.InspectAsync(check.Stores.First, copy, isQuick: true, cancellation);
            var (faults, _) = await repair.RepairAsync(check, file.Inode.Ino, copy, [found], cancellation);
            foreach (var (message, isRepaired) in faults)
                results[file.Inode.Ino] = isRepaired ? FileResult.Done : FileResult.Failed(message);
        });
        return results;
    }

    private async Task<Dictionary<ulong, InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken) =>
        (await volume.DescribeAsync(inos, cancellationToken)).ToDictionary(found => found.Inode.Ino);

    private async Task MarkAsync(CancellationToken cancellationToken) =>
        await epoch.MarkAsync(await volume.CommitAsync(cancellationToken), cancellationToken);
}
