using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Finds what a store has of its containers.</summary>
/// <param name="store">The store.</param>
/// <param name="damaged">Receives a message for each container that cannot be judged.</param>
internal sealed class ContainerInventory(ArchiveView store, Action<string> damaged)
{
    /// <summary>Lists all containers of a volume.</summary>
    public async Task<IEnumerable<StoredContainer>> ListAsync(ulong fsid, CancellationToken cancellationToken)
    {
        var all = new Dictionary<string, StoredContainer>(StringComparer.Ordinal);
        foreach (string folder in new[] { ContainerKey.Containers(fsid), ContainerKey.Indexes(fsid) })
        {
            await foreach (var found in store.ListAsync(folder, cancellationToken))
            {
                if (ContainerKey.TryParse(found.Key) is not var (first, generation, written))
                    continue;
                if (!all.TryGetValue(first, out var stored))
                    all[first] = stored = new StoredContainer(first, written);
                if (folder == ContainerKey.Containers(fsid))
                    stored.Lengths[generation] = found.Bytes;
                _ = stored.Generations.Add(generation);
            }
        }

        return all.Values;
    }

    /// <summary>Finds one container, or the one that it was merged into, without a listing; null if the store has
    /// nothing of it.</summary>
    public async Task<StoredContainer?> FindAsync(string container, CancellationToken cancellationToken)
    {
        if (ContainerKey.TryParse(container) is not var (first, _, written))
            return null;
        var stored = new StoredContainer(first, written);
        for (int generation = 0; generation <= ContainerKey.LastGeneration; generation++)
        {
            string key = ContainerKey.WithGeneration(first, generation);
            if (await store.FindLengthAsync(key, cancellationToken) is { } length)
                stored.Lengths[generation] = length;
            else if (await store.FindLengthAsync(ContainerKey.IndexOf(key), cancellationToken) is null)
                continue;
            _ = stored.Generations.Add(generation);
        }

        if (stored.Generations.Count > 0)
            return stored;
        string? merged = await new ContainerStore(store).ReadForwardAsync(first, cancellationToken);
        return merged is null ? null : await FindAsync(merged, cancellationToken);
    }

    /// <summary>Reads the index of a container; null if it is gone or damaged.</summary>
    public async Task<ContainerCandidate?> ExamineAsync(StoredContainer found, CancellationToken cancellationToken)
    {
        // The earliest one is what readers get. Later ones may be from an interrupted cleaning, and unverified.
        int generation = found.Lengths.Count > 0 ? found.Lengths.Keys.Min() : found.Generations.Min();
        string key = ContainerKey.WithGeneration(found.First, generation);
        try
        {
            var members = await new ContainerStore(store).ReadIndexAsync(key, cancellationToken);

            // A truncated gzip stream ends without an error.
            if (!found.Lengths.TryGetValue(generation, out long length)
                || length == ContainerImage.SpaceOf(members) + ContainerImage.EndBytes)
                return new ContainerCandidate(found, key, members);
            throw new DamagedCopyException($"The length of {key} in {store.Name} does not match its index.");
        }
        catch (Exception exception) when (ArchiveReader.IsLoss(exception))
        {
            // Another cleaner may have deleted both since they were listed.
            if (await store.FindLengthAsync(key, cancellationToken) is not null)
                damaged($"{exception.Message} The container is not cleaned until both are restored from a backup.");
            return null;
        }
    }
}

/// <summary>What a store has of one container.</summary>
/// <param name="First">The key that records and tags name.</param>
/// <param name="Written">When it was first written.</param>
internal sealed record StoredContainer(string First, DateTimeOffset Written)
{
    /// <summary>The generations with a tar file or an index.</summary>
    public SortedSet<int> Generations { get; } = [];

    /// <summary>The length of each tar file, by generation.</summary>
    public Dictionary<int, long> Lengths { get; } = [];

    /// <summary>Whether cleaning may change it, given the space of the members that records name.</summary>
    public bool IsWorthExamining(long namedBytes) =>
        Generations.Count > 1 || namedBytes == 0 || namedBytes * 2 < Lengths.Values.Sum();
}

/// <summary>A container that a cleaning examines.</summary>
/// <param name="Stored">What the store has of it.</param>
/// <param name="Key">The generation that readers get.</param>
/// <param name="Members">The index of that generation.</param>
internal sealed record ContainerCandidate(StoredContainer Stored, string Key, IReadOnlyList<MemberRecord> Members)
{
    /// <summary>The members that must stay.</summary>
    public HashSet<MemberRecord> Live { get; } = [];

    /// <summary>The same in their order.</summary>
    public IEnumerable<MemberRecord> LiveMembers => Members.Where(Live.Contains);

    /// <summary>More than half of its space is dead.</summary>
    public bool IsMostlyDead => ContainerImage.SpaceOf(Live) * 2 < ContainerImage.SpaceOf(Members);

    /// <summary>The container that records name for a member.</summary>
    public string OriginOf(MemberRecord member) => member.Origin ?? Stored.First;
}
