using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Frees the space of dead members, and merges containers that have little left.</summary>
/// <remarks>Neither changes a record or a tag (<see cref="ContainerKey"/>). A tar file is deleted only after its
/// successor was read back and is durable, so neither a crash nor a second cleaner can remove the last one. If they
/// cause a container to be merged twice, both results keep its live members, and either forward is right.</remarks>
internal sealed class ContainerReclaimer(ArchiveView store, ulong fsid, DeletionExecutor executor, TimeProvider time)
{
    // A merged container is never merged again, so fewer sources wait for more.
    private const int MinSources = 4;

    // A reader has the index in memory.
    private const int MaxMergedMembers = 16_000;

    private readonly ContainerStore _containers = new(store);

    // The source that the last write could not read.
    private ContainerCandidate? _unreadable;

    /// <summary>The greatest length of a merged container; 0: the archive's format has none.</summary>
    public long MergedBytes { get; init; }

    /// <summary>Receives the reason why a container keeps its dead members.</summary>
    public required Action<string> Skipped { get; init; }

    /// <summary>Whether repacking has left so little of a container that it can be merged.</summary>
    public bool IsSmallRemainder(StoredContainer stored) =>
        stored.Generations.Min > 0 && stored.Lengths.Values.Sum() * MinSources < MergedBytes;

    /// <summary>Deletes, repacks or merges the containers of one pass, whose live members are known.</summary>
    public async Task ReclaimAsync(IReadOnlyList<ContainerCandidate> candidates, CancellationToken cancellationToken)
    {
        // These need no space, and make room for the others.
        var dead = new List<Deletion>();
        foreach (var candidate in candidates.Where(one => one.Live.Count == 0))
            dead.Add(await PlanAsync(Deletion.Delete, candidate, cancellationToken));
        _ = await executor.RunAsync(dead, cancellationToken);

        // A store gets whole containers. Members without a record are recorded soon, or die.
        foreach (var same in candidates.Where(one => one.Live.Count > 0)
            .GroupBy(one => string.Join(',', one.Stores.DefaultIfEmpty("*"))))
            await CompactAsync(same, cancellationToken);
    }

    private async Task CompactAsync(IEnumerable<ContainerCandidate> candidates, CancellationToken cancellationToken)
    {
        var group = new List<ContainerCandidate>();
        var (bytes, count) = (0L, 0);
        foreach (var candidate in candidates.OrderBy(one => one.Stored.First, StringComparer.Ordinal))
        {
            long space = ContainerImage.SpaceOf(candidate.Live) + ContainerImage.EndBytes;
            if (!IsSparse(candidate, space) || await store.IsColdAsync(candidate.Key, cancellationToken))
            {
                await RepackAsync(candidate, cancellationToken);
                continue;
            }

            if (bytes + space > MergedBytes || count + candidate.Live.Count > MaxMergedMembers)
            {
                await MergeAsync(group, cancellationToken);
                (group, bytes, count) = ([], 0, 0);
            }

            group.Add(candidate);
            (bytes, count) = (bytes + space, count + candidate.Live.Count);
        }

        await MergeAsync(group, cancellationToken);
    }

    private bool IsSparse(ContainerCandidate candidate, long liveBytes) =>
        candidate.Stored is { Generations.Count: 1, Lengths.Count: 1 } stored && !ContainerKey.IsMerged(stored.First)
        && (stored.Generations.Min > 0 || candidate.IsMostlyDead)
        && candidate.Live.Count is > 0 and <= MaxMergedMembers / MinSources && liveBytes * MinSources <= MergedBytes;

    private async Task MergeAsync(List<ContainerCandidate> sources, CancellationToken cancellationToken)
    {
        bool isMerged;
        do
        {
            _unreadable = null;
            isMerged = sources.Count >= MinSources && await TryMergeAsync(sources, cancellationToken);
        }
        while (_unreadable is not null && sources.Remove(_unreadable));

        var plan = new List<Deletion>();
        foreach (var source in sources)
        {
            if (isMerged)
                plan.Add(await PlanAsync(Deletion.Merge, source, cancellationToken));
            else
                await RepackAsync(source, cancellationToken);
        }

        _ = await executor.RunAsync(plan, cancellationToken);
    }

    private async Task<bool> TryMergeAsync(List<ContainerCandidate> sources, CancellationToken cancellationToken)
    {
        string key = ContainerKey.NewMerged(fsid, time.GetUtcNow());
        try
        {
            if (!await TryWriteAsync(sources, key, cancellationToken))
                return false;
        }
        catch (StoreException)
        {
            // It would stay as long as its members, although it may have failed its read-back.
            await DeletionExecutor.DiscardUnpublishedAsync(store, [key, ContainerKey.IndexOf(key)], cancellationToken);
            throw;
        }

        foreach (var source in sources)
            await _containers.WriteForwardAsync(source.Stored.First, key, cancellationToken);
        await store.FlushAsync(cancellationToken);
        foreach (string first in sources.Select(source => source.Stored.First))
        {
            if (await _containers.ReadForwardAsync(first, cancellationToken) != key)
                return false;
        }

        return true;
    }

    private async Task RepackAsync(ContainerCandidate candidate, CancellationToken cancellationToken)
    {
        var stored = candidate.Stored;
        int next = stored.Generations.Max + 1;
        bool isWorthIt = stored.Generations.Count > 1 || candidate.IsMostlyDead;
        if (!isWorthIt || next > ContainerKey.LastGeneration || stored.Lengths.Count == 0)
            return;

        // If the index exists, another cleaner has begun it.
        string key = ContainerKey.WithGeneration(stored.First, next);
        if (await store.IsColdAsync(candidate.Key, cancellationToken)
            || await store.FindLengthAsync(ContainerKey.IndexOf(key), cancellationToken) is not null
            || !await TryWriteAsync([candidate], key, cancellationToken))
            return;
        _ = await executor.RunAsync(
            [await PlanAsync(Deletion.Repack, candidate, cancellationToken)], cancellationToken);
    }

    private async Task<Deletion> PlanAsync(
        string action, ContainerCandidate candidate, CancellationToken cancellationToken)
    {
        // The earliest one last, or a crash could leave readers with an unverified one.
        var objects = candidate.Stored.Generations.Reverse()
            .Select(generation => ContainerKey.WithGeneration(candidate.Stored.First, generation))
            .SelectMany(key => new[] { key, ContainerKey.IndexOf(key) }).ToList();
        var dead = candidate.Members.Except(candidate.Live).ToList();
        var ended = dead.Select(member => member.Origin).Except(candidate.Live.Select(member => member.Origin));
        foreach (string origin in ended.OfType<string>())
        {
            // What a repair has brought back since may have other members.
            if (await _containers.ReadForwardAsync(origin, cancellationToken) == candidate.Stored.First)
                objects.Add(ContainerKey.ForwardOf(origin));

            // This leaves a tombstone for the stores that have not merged it.
            if (await store.FindLengthAsync(origin, cancellationToken) is null)
                objects.Add(origin);
        }

        return new Deletion(action, candidate.Key, objects, dead.Count, dead.Sum(member => (long)member.Bytes));
    }

    // False: the sources stay as they are. Verifying reports what is wrong with their members.
    private async Task<bool> TryWriteAsync(
        List<ContainerCandidate> sources, string to, CancellationToken cancellationToken)
    {
        ContainerCandidate? reading = null;
        try
        {
            _ = await new ContainerWriter(store, to, readsBack: !store.IsDryRun).WriteAsync(
                ReadAsync(), sources.Sum(source => ContainerImage.SpaceOf(source.Live)), cancellationToken);
        }
        catch (Exception exception) when (exception is DamagedCopyException
            || (reading is not null && exception is StoreException and ({ IsCold: true } or { IsLoss: true })))
        {
            if (exception is DamagedCopyException or StoreException { IsUnreadable: true })
                await store.Set.Damage.RecordAsync(fsid, DamageLedger.BadCopies, cancellationToken);
            _unreadable = reading;
            return false;
        }
        catch (StoreException exception) when (exception.IsConflict || exception.IsFull)
        {
            if (exception.IsFull)
                Skipped($"{store.Name} has no space to repack containers. Add space, and run \"clean --full\".");
            return false;
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            // Another cleaner has taken it for the remains of an interrupted cleaning, and replaced it.
            if (await store.FindLengthAsync(ContainerKey.IndexOf(to), cancellationToken) is null)
                return false;
            throw;
        }

        await store.FlushAsync(cancellationToken);
        return true;

        async IAsyncEnumerable<(MemberRecord, ReadOnlyMemory<byte>)> ReadAsync()
        {
            foreach (var source in sources)
            {
                reading = source;
                await using var cursor = new ContainerCursor(store, source.Stored.First, source.Key);
                foreach (var member in source.LiveMembers)
                {
                    yield return (
                        member with { Origin = ContainerKey.IsMerged(to) ? source.OriginOf(member) : null },
                        store.IsDryRun
                            ? new byte[member.Bytes]
                            : await cursor.ReadAsync(member.ToCopy(source.Stored.First), cancellationToken));
                }
            }

            reading = null;
        }
    }
}
