using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>Checks copies in the stores that were available when it began, and repairs them from each other.
/// Thread-safe.</summary>
/// <remarks>An outage of the first store is thrown. Another store that fails is left out from then on.</remarks>
internal sealed class CopyCheck
{
    private readonly ContentsArchive _contents;
    private readonly BandwidthLimit? _limit;
    private readonly ConcurrentDictionary<ArchiveStore, string> _unavailable;
    private readonly ConcurrentDictionary<ArchiveStore, ContentsArchive> _rounds = new();
    private readonly ConcurrentDictionary<(ArchiveStore, string), bool> _indexes = new();

    // The last container that was asked about in each store, and whether it is cold.
    private readonly ConcurrentDictionary<ArchiveStore, (string Key, bool IsCold)> _cold = new();

    // The same, with the checksums of its members; none if it has the wrong length.
    private readonly ConcurrentDictionary<ArchiveStore, (string Key, HashSet<string> Members)> _wholeContainers = new();

    // The same on tape, with its verdict.
    private readonly ConcurrentDictionary<ArchiveStore,
    (string Key, HashSet<string> Members, CopyFinding Finding)> _taped = new();

    // Parallel repairs of one container would each write all of it.
    private readonly ConcurrentDictionary<(ArchiveStore, string), Task> _repairs = new();

    private CopyCheck(
        ContentsArchive contents, BandwidthLimit? limit, ConcurrentDictionary<ArchiveStore, string> away) =>
        (_contents, _limit, _unavailable) = (contents, limit, away);

    /// <summary>Copies that a read would warm are checked only by their length, too.</summary>
    public bool SparesCold { get; init; }

    /// <summary>All stores.</summary>
    public StoreSet Stores => _contents.Store.Set;

    /// <summary>The stores that are left out, with the reason.</summary>
    public IReadOnlyDictionary<ArchiveStore, string> Unavailable => _unavailable;

    /// <summary>The others, in their order.</summary>
    public IEnumerable<ArchiveStore> Available => Stores.All.Where(store => !_unavailable.ContainsKey(store));

    /// <summary>Finds out which stores are available.</summary>
    /// <param name="contents">The first store.</param>
    /// <param name="limit">A limit for the checks, besides those of the stores.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<CopyCheck> BeginAsync(
        ContentsArchive contents, BandwidthLimit? limit, CancellationToken cancellationToken)
    {
        var check = new CopyCheck(contents, limit, new());
        await Task.WhenAll(check.Stores.All.Skip(1).Select(async store =>
        {
            if (await store.CheckAsync(cancellationToken) is { } fault)
                check.Omit(store, fault);
        }));
        return check;
    }

    /// <summary>The same check without what it has read: within a round each container is read only once.</summary>
    public CopyCheck NewRound() => new(_contents, _limit, _unavailable) { SparesCold = SparesCold };

    /// <summary>A new round that <see cref="SparesCold"/>.</summary>
    public CopyCheck SparingCold() => new(_contents, _limit, _unavailable) { SparesCold = true };

    /// <summary>Stops using a store.</summary>
    public void Omit(ArchiveStore store, string reason) => _unavailable[store] = reason;

    /// <summary>Checks a copy in one store, by its checksum or only by its length.</summary>
    public async Task<CopyFinding> InspectAsync(
        ArchiveStore store, CopyRecord copy, bool isQuick, CancellationToken cancellationToken)
    {
        if (_unavailable.TryGetValue(store, out string? reason))
            return new CopyFinding(store, CopyState.Unavailable, reason);
        try
        {
            return await ReadAsync(store, copy, isQuick, cancellationToken);
        }
        catch (Exception exception) when (exception is StoreException or IOException && Stores.All.Count > 1)
        {
            // One unreadable object does not make its store unavailable.
            bool isAway = await store.CheckAsync(cancellationToken) is not null;
            if (isAway && store.IsFirst)
                throw;
            if (isAway)
                Omit(store, exception.Message);
            return new CopyFinding(store, CopyState.Unavailable, exception.Message);
        }
    }

    /// <summary>Checks a copy in all available stores; with several, also the index of its container.</summary>
    public async Task<IReadOnlyList<CopyFinding>> InspectAsync(
        CopyRecord copy, bool isQuick, CancellationToken cancellationToken)
    {
        var findings = new List<CopyFinding>();
        foreach (var store in Available)
        {
            var finding = await InspectAsync(store, copy, isQuick, cancellationToken);
            if (finding.State == CopyState.Good && copy.IsMember && Stores.All.Count > 1
                && _indexes.TryAdd((store, copy.Key), true) && !await HasIndexAsync(store, copy, cancellationToken))
            {
                finding = new CopyFinding(
                    store, CopyState.Bad, $"The index of {copy.Key} in {store.Name} is missing or damaged.");
            }

            findings.Add(finding);
        }

        return findings;
    }

    /// <summary>Checks a copy for a release. A cold one is good without being read if it was verified before. Otherwise
    /// it is read, or its restore is requested.</summary>
    public async Task<CopyFinding> VouchAsync(ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!store.IsTape)
            return await VouchForDataAsync(store, copy, cancellationToken);

        // One verdict stands for all members of a container.
        if (_taped.TryGetValue(store, out var known) && known.Key == copy.Key && known.Members.Contains(copy.Sha256))
            return known.Finding;
        _ = _wholeContainers.TryRemove(store, out _);
        var found = await VouchForDataAsync(store, copy, cancellationToken);
        if (found.State != CopyState.Good)
            return found;
        try
        {
            if (await _contents.ForStore(store).FindPlacementFaultAsync(copy, cancellationToken) is { } fault)
                found = new(
                    store, CopyState.Cold, $"Its copy in the store \"{store.Label.Name}\" does not count. {fault}");
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            return new CopyFinding(store, CopyState.Unavailable, exception.Message);
        }

        if (_wholeContainers.TryGetValue(store, out var whole))
            _taped[store] = (copy.Key, whole.Members, found);
        return found;
    }

    /// <summary>Turns the finding of a cold copy into a fault if that copy was found bad before.</summary>
    public async Task<CopyFinding> RecallDamageAsync(CopyFinding found, CopyRecord copy, CancellationToken end) =>
        found.State == CopyState.Cold
        && await UnverifiedCopies.WasBadAsync(found.Store, await FindKeyAsync(found.Store, copy, end), end)
            ? new CopyFinding(
                found.Store,
                CopyState.Unavailable,
                $"{copy.Key} in {found.Store.Name} was found damaged, and is cold now. Recall it, and verify again.")
            : found;

    /// <summary>Replaces a bad copy from the other stores, durably.</summary>
    /// <returns><see cref="CopyState.Bad"/> when no store has a good one.</returns>
    public async Task<CopyFinding> RepairAsync(ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (Stores.All.Count == 1)
            return new CopyFinding(store, CopyState.Bad);
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            // The repair for another member has most likely repaired this one.
            if (copy.IsMember && _repairs.GetOrAdd((store, copy.Key), own.Task) is var first && first != own.Task)
            {
                await first.WaitAsync(cancellationToken);
                if (await _contents.ForStore(store).FindFaultAsync(copy, cancellationToken) is null)
                    return new CopyFinding(store, CopyState.Good);
            }

            var lost = await new CopyTransfer(_contents, readsBack: true).CopyAsync(store, [copy], cancellationToken);
            await store.FlushAsync(cancellationToken);
            if (lost.Count == 0 && !copy.IsMember)
                await UnverifiedCopies.ClearBadAsync(store, copy.Key, cancellationToken);
            return new CopyFinding(store, lost.Count == 0 ? CopyState.Good : CopyState.Bad);
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            return new CopyFinding(store, CopyState.Unavailable, exception.Message);
        }
        finally
        {
            own.SetResult();
        }
    }

    private static async Task<bool> HasIndexAsync(
        ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken) =>
        await new ContainerStore(store).FindCurrentAsync(copy.Key, cancellationToken) is not { } current
        || await ContainerTransfer.FindIndexAsync(store, current.Key, cancellationToken) is not null
        || await store.FindLengthAsync(current.Key, cancellationToken) is null;

    private async Task<CopyFinding> VouchForDataAsync(
        ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken)
    {
        var found = await InspectAsync(store, copy, isQuick: false, cancellationToken);
        if (found.State != CopyState.Cold)
        {
            store.Restores.Remove(copy.Key);
            return found;
        }

        try
        {
            if (await WasVerifiedAsync(store, copy, cancellationToken))
                return new CopyFinding(store, CopyState.Good);
            found = await new CopyCheck(_contents, _limit, _unavailable)
                .InspectAsync(store, copy, isQuick: false, cancellationToken);
            if (found.State != CopyState.Cold)
                store.Restores.Remove(copy.Key);
            else if (store.Restores.TryAdd(copy.Key))
                await _contents.ForStore(store).RequestRestoreAsync(copy, cancellationToken);
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            store.Restores.Remove(copy.Key);
            return new CopyFinding(store, CopyState.Unavailable, exception.Message);
        }

        return found.State != CopyState.Cold ? found : found with
        {
            Message = $"Its copy in {store.Name} is cold, and was not verified before. It is restored to be checked.",
        };
    }

    // Earlier releases wrote no notes, so the setting counts too.
    private async Task<bool> WasVerifiedAsync(ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken)
    {
        string key = await FindKeyAsync(store, copy, cancellationToken);
        if (!_contents.ReadsBack || await UnverifiedCopies.ContainsAsync(store, key, cancellationToken))
            return false;

        if (!copy.IsMember)
            return true;

        // Only its index tells whether a container has the member, and its whole length. An encrypted one that lacks
        // a byte of its padding has lost its last chunk.
        if (!_wholeContainers.TryGetValue(store, out var known) || known.Key != key)
        {
            var index = await ContainerTransfer.FindIndexAsync(store, key, cancellationToken) ?? [];
            bool isWhole = await store.FindLengthAsync(key, cancellationToken)
                == ContainerImage.SpaceOf(index) + ContainerImage.EndBytes;
            _wholeContainers[store] = known = (key, isWhole ? [.. index.Select(member => member.Sha256)] : []);
        }

        return known.Members.Contains(copy.Sha256);
    }

    // If its repair fails, a damaged object must not count for a release after it has gone cold.
    private async Task DistrustAsync(ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (store.MayBeCold && await _contents.ForStore(store).IsThereAsync(copy, cancellationToken))
        {
            string key = await FindKeyAsync(store, copy, cancellationToken);
            await UnverifiedCopies.AddBadAsync(store, key, cancellationToken);
        }
    }

    private async Task<string> FindKeyAsync(ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken) =>
        (await _contents.ForStore(store).FindKeysAsync(copy, cancellationToken))[0];

    private async Task<bool> IsColdAsync(ArchiveStore store, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!store.MayBeCold)
            return false;
        if (!_cold.TryGetValue(store, out var known) || known.Key != copy.Key)
        {
            string key = await FindKeyAsync(store, copy, cancellationToken);
            _cold[store] = known = (copy.Key, await store.IsColdAsync(key, cancellationToken));
        }

        return known.IsCold;
    }

    private async Task<CopyFinding> ReadAsync(
        ArchiveStore store, CopyRecord copy, bool isQuick, CancellationToken cancellationToken)
    {
        var contents = _rounds.GetOrAdd(
            store,
            one =>
                _contents.ForStore(
                    _limit is null ? one : new ThrottledStore(Stores, one, _limit, false)).ForOneRound());
        var there = new CopyFinding(store, CopyState.Good);
        if (!isQuick && SparesCold && await IsColdAsync(store, copy, cancellationToken))
            (there, isQuick) = (new CopyFinding(store, CopyState.Cold, $"{copy.Key} in {store.Name} is cold."), true);
        try
        {
            if (!isQuick)
            {
                if (await contents.FindFaultAsync(copy, cancellationToken) is not { } fault)
                    return there;

                // The damage is the fault to report.
                _ = await Attempt.OnStoreAsync(() => DistrustAsync(store, copy, cancellationToken));
                return new CopyFinding(store, CopyState.Bad, fault);
            }
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            there = new CopyFinding(store, CopyState.Cold, exception.Message);
        }

        return await contents.IsThereAsync(copy, cancellationToken)
            ? there
            : new CopyFinding(store, CopyState.Bad, $"{copy.Key} is missing in {store.Name}.");
    }
}
