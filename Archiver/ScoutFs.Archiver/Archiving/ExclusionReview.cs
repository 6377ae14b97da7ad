using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Archiving;

/// <summary>Queues files that are no longer excluded. Not thread-safe.</summary>
/// <remarks>Neither new patterns or rules nor the rename of a directory change a file, so the change feed does not list
/// it. Changing its tag does.</remarks>
internal sealed class ExclusionReview(
    IArchiveVolume volume, ArchiveView store, MoverGroup group, IReadOnlyList<string> patterns, MoverReport report)
{
    // The note that files were archived while the volume had no release index.
    private const string Unindexed = "unindexed";

    private readonly ExcludedPaths _excluded = new(patterns);
    private readonly string _policy = "exclude\n" + string.Concat(
        patterns.Order(StringComparer.Ordinal).Select(line => line + "\n"));

    // The rules about copies at the last two reviews; null: unknown. An archiver may have followed the earlier ones
    // during the first review after a change.
    private (string? Before, string? Last) _rules;

    // Another archiver had other patterns when the last ApplyPolicyAsync began.
    private bool _isDisputed;

    /// <summary>Whether <see cref="GatewayFlags.NoCopy"/> excludes files too.</summary>
    public bool ServesGateway { get; init; }

    /// <summary>The archivers have begun or ceased to agree on the patterns, so <see cref="ApplyPolicyAsync"/> must
    /// follow.</summary>
    public bool HasAgreementChanged => group.ExcludesDiffer != _isDisputed;

    /// <summary>Whether <see cref="ReviewAsync"/> must follow now: after a change of the rules or of the agreement, and
    /// at intervals if the rename of a directory can end an exclusion.</summary>
    public async Task<bool> IsDueAsync(bool isTime, CancellationToken cancellationToken)
    {
        var policy = await volume.GetPolicyAsync(isFresh: true, cancellationToken);
        string rules = string.Concat(policy.Rules.Where(rule => rule.IsCopied is not null).Select(VolumePolicy.TextOf));
        bool isDue = rules != _rules.Last || (isTime && (_excluded.NeedsPaths || rules != "" || _rules.Before != ""));
        if (isDue)
            _rules = (_rules.Last ?? rules, rules);
        return isDue || HasAgreementChanged;
    }

    /// <summary>Checks all archived files if the patterns or name rules are new. That also finds excluded files that
    /// are not in the index: those of an older archiver, and of a volume of format version 1, where new rules count
    /// too. After that version is raised, it finds the copied files that the release index lacks.</summary>
    public async Task ApplyPolicyAsync(ulong fsid, ChangePositions positions, CancellationToken cancellationToken)
    {
        // An archiver with other patterns goes on excluding files, so this check must not count once it has stopped.
        _isDisputed = group.ExcludesDiffer;
        bool ignoresCase = (await volume.GetNamesAsync(cancellationToken)).Shared.IgnoresCase;
        string policy = (ServesGateway ? "versitygw\n" : "") + (ignoresCase ? "ignore case\n" : "") + _policy
            + (volume.HasIndex ? "" : _rules.Before + _rules.Last) + (_isDisputed ? "\ndisputed\n" : "");
        bool wasUnindexed = (await volume.ListNotesAsync(cancellationToken)).Contains(Unindexed);
        if (!volume.HasIndex && !wasUnindexed)
            await volume.ChangeNotesAsync(Unindexed, [], cancellationToken);
        bool isRaised = volume.HasIndex && wasUnindexed;
        if (!isRaised && await store.ReadTextAsync(ArchiveKeys.Policy(fsid), cancellationToken) == policy)
            return;
        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
        var archived = volume.ListChangesAsync(1, committed, cancellationToken)
            .Where(change => positions.IsDone(change.Ino, change.Seq))
            .Select(change => change.Ino);
        await RequeueAsync(archived, LacksIndexEntry, areListedAsExcluded: false, cancellationToken);
        await store.WriteTextAsync(ArchiveKeys.Policy(fsid), policy, cancellationToken);
        if (isRaised)
            await volume.ChangeNotesAsync(null, [Unindexed], cancellationToken);

        // A file that was just recalled lacks it too, but the change feed must index that one as just used.
        bool LacksIndexEntry(InodeDescription file) =>
            file is { Tag.Copy: not null, HasReleasableData: true, IsIndexed: false }
            && positions.IsDone(file.Inode.Ino, file.Inode.MetaSeq);
    }

    /// <summary>Checks the excluded files of the given shards.</summary>
    public Task ReviewAsync(IReadOnlySet<int> shards, CancellationToken cancellationToken) => RequeueAsync(
        volume.ListExcludedAsync(cancellationToken)
            .Where(ino => shards.Contains(ShardAssignment.ShardOf(ino)))
            .Where(MayHaveLeftAsync),
        needsRecord: _ => false,
        areListedAsExcluded: true,
        cancellationToken);

    // Cheaper than a description, which waits for writers.
    private async ValueTask<bool> MayHaveLeftAsync(ulong ino, CancellationToken cancellationToken)
    {
        try
        {
            var paths = await volume.ListPathsAsync(ino, cancellationToken);
            var rules = (await volume.GetNamesAsync(cancellationToken)).Shared;
            return !_excluded.Covers([.. paths.Select(path => path[(path.LastIndexOf('/') + 1)..])], paths, rules);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            return true;
        }
    }

    // Queues the files that need a copy, a record or an entry among the excluded, and removes outdated entries.
    private async Task RequeueAsync(
        IAsyncEnumerable<ulong> inos,
        Predicate<InodeDescription> needsRecord,
        bool areListedAsExcluded,
        CancellationToken cancellationToken)
    {
        bool isChanged = false;
        await foreach (ulong[] batch in inos.Chunk(VolumeQueries.BatchInodes).WithCancellation(cancellationToken))
        {
            var changes = new List<TagChange>();
            foreach (var file in await volume.DescribeEachAsync(batch, WarnAsync, cancellationToken))
            {
                try
                {
                    var step = (await _excluded.PlanAsync(volume, file, cancellationToken)).Step;
                    if (step == FileStep.Copy || (step == FileStep.Exclude && !file.IsIndexed)
                        || (step == FileStep.Record && needsRecord(file)))
                        changes.Add(InodeRecords.Requeue(file));
                    else if (step != FileStep.Exclude && areListedAsExcluded)
                        await volume.RemoveXattrAsync(file.Inode.Ino, ReleaseIndex.Excluded, cancellationToken);
                }
                catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
                {
                    await WarnAsync(file.Inode.Ino, exception);
                }
            }

            if (changes.Count == 0)
                continue;
            isChanged = true;
            foreach (var (ino, exception) in await volume.SetTagsAsync(changes, cancellationToken))
                await WarnAsync(ino, exception);
        }

        if (isChanged)
            await volume.SyncAsync(cancellationToken);

        async Task WarnAsync(ulong ino, Exception exception)
        {
            if (exception is VolumeCallException { Fault: VolumeFault.Lost })
                throw exception;
            if (exception is not VolumeCallException { Fault: VolumeFault.Gone })
                report.Warn($"{await volume.NameAsync(ino, cancellationToken)}: {exception.Message}");
        }
    }
}
