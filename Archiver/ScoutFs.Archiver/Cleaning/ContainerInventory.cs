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
                || await store.HasLengthAsync(key, length, ContainerImage.LengthOf(members), cancellationToken))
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
