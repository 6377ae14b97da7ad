using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Deletes the copies in one further store that their <see cref="Placement"/> no longer gives it. Only an
/// administrator starts this. For one run.</summary>
/// <remarks>Both this store's catalogue and the first store's must say so, or replication would not bring a copy back
/// for a wider rule. For a current file, the rules of this moment must say so too, because its record may be outdated.
/// The copy must count in every store of its placement.</remarks>
internal sealed class SurplusCopies(
    IArchiveVolume volume, ArchiveView first, ArchiveStore replica, ulong fsid, Expiry expiry, Action<Deletion>? listed)
{
    private const int InodesOfStep = 2000;
    private const string Shared = "They share a container with copies that belong there.";

    private readonly ContentsArchive _contents = new(volume, first.Set.First, readsBack: true);
    private readonly ContainerStore _containers = new(replica);

    // The containers with a surplus member, and whether the store has them.
    private readonly Dictionary<string, bool> _candidates = new(StringComparer.Ordinal);

    // The containers, and the objects that other inodes use, which must stay.
    private readonly HashSet<string> _kept = new(StringComparer.Ordinal);

    // The files whose current data is in an object or a container that has not been decided yet.
    private readonly Dictionary<string, List<ulong>> _files = new(StringComparer.Ordinal);
    private List<string> _rules = [];
    private string? _obstacle;
    private bool _hasShared;

    /// <summary>Deletes them, or in a dry run lists them.</summary>
    public async Task DropAsync(CancellationToken cancellationToken)
    {
        expiry.Result.Phase = $"Looking for surplus copies in {replica.Name}";
        _rules = ListRules(await volume.GetPolicyAsync(isFresh: true, cancellationToken));
        _obstacle = await replica.CheckAsync(cancellationToken);
        if (_obstacle is null && await StoreMark.HasPlacementAsync(first, cancellationToken))
        {
            await FindKeptAsync(cancellationToken);
            await using var catalogue = await CatalogueSnapshot.TakeAsync(replica, fsid, cancellationToken);
            var surplus = catalogue.ReadInodesAsync(Refuse, cancellationToken).Where(one => ListSurplus(one).Any());
            await foreach (var inodes in surplus.Chunk(InodesOfStep))
                await ExamineAsync(inodes, cancellationToken);
            await FindKeptAsync(cancellationToken);
            await DropContainersAsync(cancellationToken);
        }

        expiry.Result.KeepsSurplus |= _obstacle is not null;
        if (_obstacle is not null)
            expiry.Result.Remarks.Add($"Surplus copies stay in the store \"{replica.Label.Name}\". {_obstacle}");
        else if (_hasShared)
            expiry.Result.Remarks.Add($"Surplus copies stay in the store \"{replica.Label.Name}\". {Shared}");
    }

    private static void Refuse(CatalogueGap gap) => throw CatalogueCleaner.Refusal(gap);

    private static List<string> ListRules(VolumePolicy policy) =>
    [
        .. from rule in policy.Rules
           where rule.PlacedIn is not null
           select $"{VolumePolicy.ScopeOf(rule)} {Placement.TextOf(rule.PlacedIn!)}",
    ];

    private static IEnumerable<CopyRecord> CopiesOf(IReadOnlyList<InodeRecord> records) =>
        records.Reverse().Select(record => record.Copy).OfType<CopyRecord>().DistinctBy(copy => copy.Key);

    private IEnumerable<CopyRecord> ListSurplus(IReadOnlyList<InodeRecord> records) => CopiesOf(records).Where(copy =>
        !Placement.Includes(Placement.Of(records, copy), replica.Label) && StoreKeys.FsidOf(copy.Key) == fsid
        && StoreKeys.IsOfContents(copy.Key) && (copy.IsMember || ArchiveKeys.InoOf(copy.Key) == records[0].Ino));

    private async Task FindKeptAsync(CancellationToken end)
    {
        foreach (var store in new[] { first, replica })
        {
            await using var catalogue = await CatalogueSnapshot.TakeAsync(store, fsid, end);
            await foreach (var records in catalogue.ReadInodesAsync(Refuse, end))
            {
                _kept.UnionWith(CopiesOf(records).Except(ListSurplus(records))
                    .Where(copy => copy.IsMember || ArchiveKeys.InoOf(copy.Key) != records[0].Ino)
                    .Select(copy => copy.Key));
            }
        }
    }

    private async Task ExamineAsync(IReadOnlyList<InodeRecord>[] inodes, CancellationToken end)
    {
        var theirs = inodes.SelectMany(ListSurplus).Select(copy => copy.Key).ToHashSet();
        var range = KeyRanges.Of(inodes.Select(records => records[0].Ino));
        await using var catalogue = await CatalogueSnapshot.TakeAsync(first, fsid, range, end);
        var copies = await catalogue.ReadInodesAsync(Refuse, end)
            .SelectMany(
                ListSurplus, (records, copy) => (records[0].Ino, Copy: copy, Placement: Placement.Of(records, copy)!))
            .Where(one => theirs.Contains(one.Copy.Key)).OrderBy(one => one.Copy.Key, StringComparer.Ordinal)
            .ToListAsync(end);
        var check = (await CopyCheck.BeginAsync(_contents, null, end)).SparingCold();
        check.Expect(copies.Select(one => one.Copy));
        foreach (var (ino, copy, placement) in copies)
        {
            if (!await HasAsync(copy, end) || _kept.Contains(copy.Key))
                continue;
            string? obstacle = await FindNewRuleAsync(ino, copy, placement, end)
                ?? await FindObstacleAsync(check, copy, placement, end);
            if (obstacle is not null)
                (_obstacle, _) = (obstacle, _kept.Add(copy.Key));
            else if (!copy.IsMember)
                await DeleteAsync(copy.Key, [copy.Key], copy.Keys, (long)copy.Bytes, end);
            if (obstacle is not null || !copy.IsMember)
                _ = _files.Remove(copy.Key);
        }
    }

    private async Task<bool> HasAsync(CopyRecord copy, CancellationToken end) =>
        !copy.IsMember ? await replica.FindLengthAsync(copy.Key, end) is not null
        : _candidates.TryGetValue(copy.Key, out bool isThere) ? isThere
        : _candidates[copy.Key] = await _containers.FindCurrentAsync(copy.Key, end) is not null;

    private async Task<string?> FindNewRuleAsync(ulong ino, CopyRecord copy, Placement recorded, CancellationToken end)
    {
        string? fault = null;
        var found = await volume.PeekEachAsync([ino], VolumeQueries.Noting((_, cause) => fault = cause.Message), end);
        if (found is not [var file] || (file.Inode.DataVersion != copy.Version && file.Tag?.Copy?.Key != copy.Key))
            return fault;
        if (!_files.TryAdd(copy.Key, [ino]))
            _files[copy.Key].Add(ino);
        var placements = await Placements.FindAsync(volume, found, end);
        return first.Set.Holding(placements.GetValueOrDefault(ino))
            .FirstOrDefault(store => !Placement.Includes(recorded, store.Label)) is { Label.Name: var name }
            ? await DescribeNewPlaceAsync(ino, name, end)
            : null;
    }

    // A copy is deleted long after its rules were applied: when it is verified, or all members of its container are.
    private async Task<string?> FindRuleChangeAsync(IEnumerable<string> origins, CancellationToken end)
    {
        var policy = await volume.GetPolicyAsync(isFresh: true, end);
        if (await volume.FindLostPlacementAsync(policy, end) is { } name)
            return $"The folder of the rule {name} does not exist. Set the rule again, or remove it.";
        if (!_rules.SequenceEqual(ListRules(policy)))
            return "A rule with --stores has changed. Repeat the command.";

        // A file or a folder above it may have moved.
        var names = (await volume.GetNamesAsync(end)).Shared;
        var inos = origins.SelectMany(key => _files.GetValueOrDefault(key) ?? []).Distinct();
        foreach (ulong[] batch in inos.Chunk(VolumeQueries.BatchInodes))
        {
            string? fault = null;
            var files = await volume.PeekEachAsync(
                batch, VolumeQueries.Noting((_, cause) => fault = cause.Message), end);
            var above = await Ancestors.FindAsync(volume, files, end);
            if (files.FirstOrDefault(
                file => Placement.Includes(Placements.Of(policy, file, above, names), replica.Label)) is { } moved)
                return await DescribeNewPlaceAsync(moved.Inode.Ino, replica.Label.Name, end);
            if (fault is not null)
                return fault;
        }

        return null;
    }

    private async Task<string> DescribeNewPlaceAsync(ulong ino, string store, CancellationToken end) =>
        $"{await volume.NameAsync(ino, end)} now belongs in \"{store}\", which the archiver has not recorded yet. "
        + "Repeat the command when \"scoutfs-archiver usage\" says that all changes are counted.";

    private async Task<string?> FindObstacleAsync(
        CopyCheck check, CopyRecord copy, Placement placement, CancellationToken end)
    {
        var stores = first.Set.Holding(placement).ToList();
        if (placement.Stores!.Split(' ').Except(stores.Select(store => store.Label.Name)).FirstOrDefault() is { } name)
            return $"They belong in the store \"{name}\", which the archive does not have.";
        foreach (var store in stores.Where(_ => !first.IsDryRun))
        {
            if (await check.VouchAsync(store, copy, end) is not { State: not CopyState.Good } found)
                continue;
            if (found.State == CopyState.Bad)
                await first.Set.Damage.RecordAsync(fsid, DamageLedger.BadCopies, end);
            return $"{found.Message} Run \"scoutfs-archiver verify\", and repeat the command.";
        }

        return null;
    }

    private async Task DropContainersAsync(CancellationToken end)
    {
        var dropped = new HashSet<string>(StringComparer.Ordinal);
        _hasShared = _candidates.Any(one => one.Value && _kept.Contains(one.Key));
        foreach (string container in _candidates.Keys.Where(key => _candidates[key] && !_kept.Contains(key)))
        {
            // Readers get the first of these, so it goes last.
            foreach (string key in await _containers.ListKeysAsync(container, end).Reverse().ToListAsync(end))
            {
                if (await replica.FindLengthAsync(key, end) is not { } bytes || !dropped.Add(key))
                    continue;
                var origins = !ContainerKey.IsMerged(key) ? [container]
                    : (await ContainerTransfer.FindIndexAsync(replica, key, end))?.Select(one => one.Origin!).ToList();
                if (origins?.Exists(_kept.Contains) == false)
                    await DeleteAsync(key, origins, [key, ContainerKey.IndexOf(key)], bytes, end);
                else
                    _hasShared = true;
            }
        }
    }

    private async Task DeleteAsync(
        string key, List<string> origins, IReadOnlyList<string> objects, long bytes, CancellationToken end)
    {
        var entry = new Deletion(Deletion.Drop, $"{key} in {replica.Label.Name}", objects, 0, bytes);
        if (await FindRuleChangeAsync(origins, end) is { } change)
        {
            _obstacle = change;
        }
        else if (!(first.IsDryRun
            ? await expiry.Executor.MayDeleteAsync(fsid, end)
            : await expiry.Executor.RunAsync([entry], end, replica)))
        {
            _obstacle = "A restore, a clone or a rebuild may use them.";
        }
        else if (!first.IsDryRun && await replica.FindLengthAsync(key, end) is not null)
        {
            _obstacle = "It does not allow deleting them.";
        }
        else
        {
            expiry.Result.Surplus = (expiry.Result.Surplus.Count + 1, expiry.Result.Surplus.Bytes + bytes);
            listed?.Invoke(entry);
        }
    }
}
