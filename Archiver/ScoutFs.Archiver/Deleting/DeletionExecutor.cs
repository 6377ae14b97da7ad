using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Deleting;

/// <summary>The only code that deletes file data and catalogue parts. An instance runs the plans of one cleaning. The
/// static methods delete objects whose contents survive elsewhere, or were never recorded.</summary>
/// <param name="volume">The volume that cleans.</param>
/// <param name="store">The first store.</param>
/// <param name="owner">The proof of that volume's number.</param>
/// <param name="retention">The retention that the plans were made for.</param>
/// <param name="rules">The rules that they were made for.</param>
/// <param name="done">Receives each entry that was carried out.</param>
internal sealed class DeletionExecutor(
    IArchiveVolume volume,
    ArchiveView store,
    OwnershipProof owner,
    ArchiveRetention retention,
    RuleRetention rules,
    Action<Deletion> done)
{
    // A long plan is authorized again after this many entries.
    private const int EntriesOfCheck = 1000;

    /// <inheritdoc cref="ClockLog.FindSeenTime"/>
    public required long SeenTime { get; init; }

    /// <summary>The leases that the plans have allowed for. Any other one stops them.</summary>
    public IReadOnlyList<RestoreLease> KnownLeases { get; set; } = [];

    /// <summary>Deletes catalogue parts whose successors are durable and were read back.</summary>
    public static async Task ReplacePartsAsync(
        ArchiveView store, IReadOnlyList<string> parts, IReadOnlyCollection<string> sources, CancellationToken end)
    {
        await CatalogueProof.MoveReceiptsAsync(store, parts, sources, end);

        // Without receipts, only the tombstones can reveal that a successor was lost before its replication.
        if (store.Set.All.Count > 1 && !await StoreMark.HasProofAsync(store, end))
        {
            await store.FlushAsync(end);
            foreach (string source in sources)
            {
                var range = PartName.Of(source).Range;
                await Tombstones.WriteAsync(
                    store, source, end, parts.Where(part => PartName.Of(part).Range.SharesInodes(range)));
            }
        }

        // An expiry must outlast the line that it cancels.
        await DeleteReplacedAsync(store, sources.OrderBy(source => PartName.Of(source).Range.Last), end);
        await CatalogueProof.WithdrawReceiptsAsync(store, sources, end);
    }

    /// <summary>Makes the successors of some objects durable, and deletes these.</summary>
    public static async Task DeleteReplacedAsync(ArchiveView store, IEnumerable<string> keys, CancellationToken end)
    {
        await store.FlushAsync(end);
        foreach (string key in keys)
            await store.EraseAsync(key, end);
    }

    /// <summary>Deletes what a failed write of the caller has left, if the credentials allow that.</summary>
    public static async Task DiscardUnpublishedAsync(ArchiveView store, IEnumerable<string> keys, CancellationToken end)
    {
        foreach (string key in keys)
            await TryEraseAsync(store, key, end);
    }

    /// <summary>Repeats a deletion in a further store, unless the first one has the object again.</summary>
    public static async Task MirrorAsync(ArchiveStore replica, string key, CancellationToken cancellationToken)
    {
        if (await replica.Set.First.FindLengthAsync(key, cancellationToken) is null)
            await TryEraseAsync(replica, key, cancellationToken);
    }

    /// <summary>Fails if a change of the stores would lose what the administrator has not given up.</summary>
    /// <exception cref="NodeException">It would.</exception>
    public static void RequireRemovable(StoreRemoval plan)
    {
        if (plan is not { Guarded: [var name, ..], Losses.Count: > 0 })
            return;
        throw new NodeException(string.Join('\n', plan.Losses.Concat(plan.Notices).Concat(plan.Mistakes)
            .Append(plan.DescribeRefusal(name))
            .Select(line => NameText.Escape(line))));
    }

    /// <summary>Labels the leaving stores as removed, so that archivers with the old configuration only recall. If one
    /// has archived more since the plan was made, the labels are restored and the change is refused.</summary>
    public static async Task FenceAsync(StoreRemoval plan, IReadOnlyList<string> remaining, CancellationToken end)
    {
        List<(ArchiveStore Store, StoreLabel Label)> fenced = [];
        List<string> notices = [];
        try
        {
            foreach (var store in plan.Fenced)
            {
                var failure = await Attempt.OnStoreAsync(async () =>
                {
                    fenced.Add((store, await StoreLabel.ReadAsync(store, end) ?? store.Label));
                    await StoreLabel.Of(StoreLabel.Removed, remaining).WriteAsync(store, end);
                });
                notices.Add(failure is null
                    ? $"Archivers that still use {store.Name} may stop archiving. Give them the new configuration."
                    : $"Stop all archivers that still use {store.Name}. {failure.Message}");
            }

            if (plan.Fenced.Count > 0)
                await plan.Refresh(end);
            RequireRemovable(plan);
            plan.Notices.AddRange(notices);
        }
        catch
        {
            foreach (var (store, label) in fenced)
                _ = await Attempt.OnStoreAsync(() => label.WriteAsync(store, CancellationToken.None));
            throw;
        }
    }

    /// <summary>Changes the stores of the archive by writing their labels, after it has recorded the losses.</summary>
    public static async Task ChangeStoresAsync(
        StoreRemoval plan,
        StoreSet remaining,
        IEnumerable<(IObjectStore Store, StoreLabel Label)> labels,
        CancellationToken end)
    {
        RequireRemovable(plan);
        foreach (var (number, loss) in plan.Periods)
            await new LostHistory(new UnionStore(remaining.All), number).RecordAsync(loss, end);
        foreach (var (number, name) in plan.Damage)
            await remaining.Damage.RecordAsync(number, name, end);
        foreach (var (one, label) in labels)
            await label.WriteAsync(one, end);
    }

    /// <summary>Fails unless the volume still owns its number, the retention is the same, and no rule keeps more.
    /// </summary>
    public async Task RequireAuthorityAsync(CancellationToken cancellationToken)
    {
        await owner.RequireCurrentAsync(cancellationToken);
        if (await ArchiveRetention.ReadAsync(null, store, cancellationToken) != retention
            || await rules.IsOutdatedAsync(cancellationToken))
            throw new StaleCleaningException();
    }

    /// <summary>Whether copies of the owner, or of an expired volume, may be deleted now. A rebuild or restore that
    /// registers later reads a catalogue that no longer names them.</summary>
    public async Task<bool> MayDeleteAsync(ulong number, CancellationToken cancellationToken)
    {
        await RequireAuthorityAsync(cancellationToken);
        bool isOwn = number == owner.Number;
        return (isOwn || await Retirement.HasExpiredAsync(store, number, cancellationToken))
            && (await DeferredObjects.ListLeasesAsync(volume, store, number, cancellationToken))
                .All(lease => lease.Until <= SeenTime && (!isOwn || KnownLeases.Contains(lease)))
            && (await Retirement.ListUsersAsync(store, number, cancellationToken)).All(user => user == owner.Number);
    }

    /// <summary>Carries out a plan for the objects of one volume, in the first store or in a given further one.
    /// </summary>
    /// <returns>False: a restore or an heir has stopped it.</returns>
    public async Task<bool> RunAsync(IEnumerable<Deletion> plan, CancellationToken end, ArchiveView? replica = null)
    {
        foreach (var entries in plan.Chunk(EntriesOfCheck))
        {
            var numbers = entries.SelectMany(entry => entry.Objects).Select(StoreKeys.FsidOf).Distinct().ToList();
            if (numbers is not [{ } number] || !await MayDeleteAsync(number, end))
                return false;
            foreach (var entry in entries)
            {
                foreach (string key in entry.Objects)
                    await (replica is null ? store.EraseAsync(key, end) : TryEraseAsync(replica, key, end));
                if (replica is null)
                    done(entry);
            }
        }

        return true;
    }

    // An object that may not be deleted only takes space.
    private static Task<bool> TryEraseAsync(ArchiveView store, string key, CancellationToken cancellationToken) =>
        Attempt.UnlessDeniedAsync(() => store.EraseAsync(key, cancellationToken));
}

/// <summary>One entry of a deletion plan.</summary>
/// <param name="Action">"delete"; "repack" or "merge" for a container whose live members have a successor; or "drop"
/// for a surplus copy in a further store.</param>
/// <param name="Key">The object that the entry is about.</param>
/// <param name="Objects">All objects to delete for it, in order.</param>
/// <param name="Copies">The copies that end with it.</param>
/// <param name="Bytes">Their bytes.</param>
internal sealed record Deletion(string Action, string Key, IReadOnlyList<string> Objects, int Copies, long Bytes)
{
    /// <summary>The values of <see cref="Action"/>.</summary>
    public const string Delete = "delete", Repack = "repack", Merge = "merge", Drop = "drop";
}

/// <summary>A restore, a new retention or rule, a moved folder or another cleaning has outdated what a cleaning has
/// read. It starts again.</summary>
internal sealed class StaleCleaningException : Exception;
