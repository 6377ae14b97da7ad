using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Deletes containers without live members, and repacks or merges those that are more than half dead. For
/// one cleaning.</summary>
/// <remarks>
/// <para>A member is live while a kept record or the volume has its inode and data_version, whichever copy these name:
/// two archivers may have copied it, and a snapshot may name either copy. Versions never return, so a dead member
/// stays dead and every generation of a container has all live members.</para>
/// </remarks>
internal sealed class ContainerCleaner(
    IArchiveVolume volume, ulong fsid, Expiry expiry, BorrowedCopies borrowed, TimeProvider time)
{
    // Their members are in memory during one pass over the catalogue.
    private const int MaxMembersOfPass = 100_000;

    // Space of the members that kept records name, by container. It only selects the containers to examine.
    private readonly Dictionary<string, long> _named = new(StringComparer.Ordinal);

    /// <summary>False: it sees single inodes, so only the containers that have lost members are examined.</summary>
    public bool SeesAllMembers { get; init; }

    /// <summary>Notes all records of an inode, and those that stay.</summary>
    public void See(IEnumerable<InodeRecord> records, IEnumerable<InodeRecord> kept)
    {
        if (!SeesAllMembers)
            return;
        Examine(MembersOf(records));
        foreach (var copy in MembersOf(kept).Distinct())
            _named[copy.Key] += ContainerImage.SpaceOf("", copy.Bytes);
    }

    /// <summary>Notes members that the catalogue has forgotten, so that their containers are examined.</summary>
    public void Examine(IEnumerable<CopyRecord> members)
    {
        foreach (var copy in members)
            _ = _named.TryAdd(copy.Key, 0);
    }

    /// <summary>Cleans the containers of a store, after the catalogue has forgotten the dropped records. It refreshes
    /// the snapshot, and changes its selection.</summary>
    public async Task CleanAsync(ArchiveView store, CatalogueSnapshot catalogue, CancellationToken cancellationToken)
    {
        if (borrowed.IsRestoring)
            return;
        var inventory = new ContainerInventory(store, expiry.ReportDamage);
        var reclaimer = new ContainerReclaimer(store, fsid, expiry.Executor, time)
        {
            MergedBytes = expiry.MergedBytes,
            Skipped = expiry.Result.Remarks.Add,
        };
        var candidates = new List<ContainerCandidate>();
        int memberCount = 0;
        var stored = expiry.IsPartial
            ? _named.Keys.Where(key => StoreKeys.FsidOf(key) == fsid).ToAsyncEnumerable()
                .Select(async (string key, CancellationToken end) => await inventory.FindAsync(key, end))
                .OfType<StoredContainer>()
                .DistinctBy(found => found.First)
            : (await inventory.ListAsync(fsid, cancellationToken)).ToAsyncEnumerable();
        await foreach (var found in stored.WithCancellation(cancellationToken))
        {
            if (!(IsWorthExamining(found) || reclaimer.IsSmallRemainder(found))
                || await inventory.ExamineAsync(found, cancellationToken) is not { } candidate)
                continue;
            candidates.Add(candidate);
            memberCount += candidate.Members.Count;
            if (memberCount >= MaxMembersOfPass)
                await FinishPassAsync();
        }

        await FinishPassAsync();

        async Task FinishPassAsync()
        {
            if (candidates.Count > 0 && await KeepRecordedAsync(catalogue, candidates, cancellationToken)
                && await expiry.Executor.MayDeleteAsync(fsid, cancellationToken))
            {
                foreach (var candidate in candidates)
                    await KeepNeededAsync(candidate, cancellationToken);
                await reclaimer.ReclaimAsync(candidates, cancellationToken);
            }

            candidates.Clear();
            memberCount = 0;
        }
    }

    private static IEnumerable<CopyRecord> MembersOf(IEnumerable<InodeRecord> records) =>
        records.Select(record => record.Copy).OfType<CopyRecord>().Where(copy => copy.IsMember);

    private bool IsWorthExamining(StoredContainer found) => _named.TryGetValue(found.First, out long named)
        ? found.IsWorthExamining(named)
        : ContainerKey.IsMerged(found.First) || found.Written < expiry.AbandonedBefore;

    // The catalogue is listed again, for the records written since. False: some cannot be read.
    private static async Task<bool> KeepRecordedAsync(
        CatalogueSnapshot catalogue, List<ContainerCandidate> candidates, CancellationToken cancellationToken)
    {
        var all = candidates.SelectMany(candidate => candidate.Members, (candidate, member) => (candidate, member));
        var byVersion = all.ToLookup(one => (one.member.Ino, one.member.Version));
        var byData = all.ToLookup(one => (Origin: one.candidate.OriginOf(one.member), one.member.Sha256));
        bool isComplete = true;
        await catalogue.RefreshAsync(KeyRanges.None, cancellationToken);
        var users = await catalogue.FindUsersAsync(
            [.. byData.Select(same => same.Key.Origin).Distinct()], cancellationToken);
        await catalogue.SelectAsync(users.Union(KeyRanges.Of(all.Select(one => one.member.Ino))), cancellationToken);
        await foreach (var records in catalogue.ReadInodesAsync(_ => isComplete = false, cancellationToken))
        {
            foreach (var record in records)
            {
                if (record.Copy is not { } copy)
                    continue;

                // Another inode may have been restored from the member.
                var own = byVersion[(record.Ino, copy.Version)];
                bool isOwn = own.Any(
                    one => one.candidate.OriginOf(one.member) == copy.Key && one.member.Sha256 == copy.Sha256);
                foreach (var (candidate, member) in isOwn ? own : own.Concat(byData[(copy.Key, copy.Sha256)]))
                {
                    _ = candidate.Live.Add(member);
                    _ = candidate.Stores.Add(Placement.Of(records, copy)?.Stores ?? "*");
                }
            }
        }

        return isComplete;
    }

    private async Task KeepNeededAsync(ContainerCandidate candidate, CancellationToken cancellationToken)
    {
        candidate.Live.UnionWith(
            candidate.Members.Where(member => borrowed.Contains(candidate.OriginOf(member), member.Sha256)));
        foreach (var members in candidate.Members.Except(candidate.Live).ToList().Chunk(VolumeQueries.BatchInodes))
        {
            var byIno = members.ToLookup(member => member.Ino);
            var keep = VolumeQueries.Noting((ino, _) => candidate.Live.UnionWith([.. byIno[ino]]));
            var files = await volume.DescribeEachAsync([.. byIno.Select(one => one.Key)], keep, cancellationToken);
            foreach (var file in files)
            {
                candidate.Live.UnionWith(byIno[file.Inode.Ino].Where(member =>
                    member.Version == file.Inode.DataVersion || member.Version == file.Tag?.Copy?.Version
                    || (file.Inode.OfflineBlocks > 0 && member.Version == file.Released?.Version)
                    || UntaggedCopies.IsUntagged(file)));
            }
        }
    }
}
