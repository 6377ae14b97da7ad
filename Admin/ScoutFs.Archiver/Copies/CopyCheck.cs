using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Copies;

/// <summary>Checks copies in the stores that were available when it began, and repairs them from each other.
/// Thread-safe.</summary>
/// <remarks>A failure of the first store is thrown. Another store that fails is left out from then on.</remarks>
internal sealed class CopyCheck
{
    private readonly ContentsArchive _contents;
    private readonly BandwidthLimit? _limit;
    private readonly ConcurrentDictionary<ArchiveStore, string> _unavailable;
    private readonly ConcurrentDictionary<ArchiveStore, ContentsArchive> _rounds = new();
    private readonly ConcurrentDictionary<(ArchiveStore, string), bool> _indexes = new();

    // Parallel repairs of one container would each write all of it.
    private readonly ConcurrentDictionary<(ArchiveStore, string), Task> _repairs = new();

    private CopyCheck(
        ContentsArchive contents,
        StoreSet stores,
        BandwidthLimit? limit,
        ConcurrentDictionary<ArchiveStore, string> unavailable) =>
        (_contents, Stores, _limit, _unavailable) = (contents, stores, limit, unavailable);

    /// <summary>All stores.</summary>
    public StoreSet Stores { get; }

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
        var check = new CopyCheck(contents, StoreSet.Of(contents.Store), limit, new());
        await Task.WhenAll(check.Stores.All.Skip(1).Select(async store =>
        {
            if (await store.CheckAsync(cancellationToken) is { } fault)
                check.Omit(store, fault);
        }));
        return check;
    }

    /// <summary>The same check without what it has read: within a round each container is read only once.</summary>
    public CopyCheck NewRound() => new(_contents, Stores, _limit, _unavailable);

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
        catch (Exception exception) when (exception is StoreException or IOException && !store.IsFirst)
        {
            // One unreadable object does not make its store unavailable.
            if (await store.CheckAsync(cancellationToken) is not null)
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

    private async Task<CopyFinding> ReadAsync(
        ArchiveStore store, CopyRecord copy, bool isQuick, CancellationToken cancellationToken)
    {
        var contents = _rounds.GetOrAdd(
            store,
            one => _contents.ForStore(_limit is null ? one : new ThrottledStore(one, _limit, false)).ForOneRound());
        var there = new CopyFinding(store, CopyState.Good);
        try
        {
            if (!isQuick)
            {
                return await contents.FindFaultAsync(copy, cancellationToken) is { } fault
                    ? new CopyFinding(store, CopyState.Bad, fault)
                    : there;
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
