using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Frees the space of dead members.</summary>
/// <remarks>
/// <para>Repacking changes no record and no tag (<see cref="ContainerKey"/>). A generation is deleted only after a
/// later one was read back and is durable, so neither a crash nor a second cleaner can remove the last one.</para>
/// </remarks>
internal sealed class ContainerReclaimer(IObjectStore store)
{
    /// <summary>Only counts.</summary>
    public bool IsDry { get; init; }

    /// <summary>Deletes or repacks the containers of one pass, whose live members are known.</summary>
    public async Task ReclaimAsync(
        IReadOnlyList<ContainerCandidate> candidates, CleanResult result, CancellationToken cancellationToken)
    {
        foreach (var candidate in candidates)
            await ReclaimOneAsync(candidate, result, cancellationToken);
    }

    private async Task ReclaimOneAsync(
        ContainerCandidate candidate, CleanResult result, CancellationToken cancellationToken)
    {
        var (stored, live) = (candidate.Stored, candidate.Members.Where(candidate.Live.Contains).ToList());
        if (live.Count > 0)
        {
            int next = stored.Generations.Max() + 1;
            bool isWorthIt = stored.Generations.Count > 1
                || ContainerImage.SpaceOf(live) * 2 < ContainerImage.SpaceOf(candidate.Members);
            if (!isWorthIt || next > ContainerKey.LastGeneration || stored.Lengths.Count == 0)
                return;
            string key = ContainerKey.WithGeneration(stored.First, next);
            if (!IsDry && !await RepackAsync(candidate.Key, key, live, cancellationToken))
                return;
            result.RepackedCount++;
        }

        result.ForgottenCount += candidate.Members.Count - live.Count;
        result.BytesForgotten += candidate.Members.Except(live).Sum(member => (long)member.Bytes);
        if (IsDry)
            return;

        // The earliest one last, or a crash could leave readers with an unverified one.
        foreach (int generation in stored.Generations.Reverse())
        {
            string key = ContainerKey.WithGeneration(stored.First, generation);
            await store.DeleteAsync(key, cancellationToken);
            await store.DeleteAsync(ContainerKey.IndexOf(key), cancellationToken);
        }
    }

    // False: the container stays as it is. Verifying reports what is wrong with its members.
    private async Task<bool> RepackAsync(
        string from,
        string to,
        List<MemberRecord> live,
        CancellationToken cancellationToken)
    {
        if (await store.IsColdAsync(from, cancellationToken))
            return false;

        // Another cleaner has begun it.
        if (await store.FindLengthAsync(ContainerKey.IndexOf(to), cancellationToken) is not null)
            return false;
        bool isRead = false;
        try
        {
            _ = await new ContainerWriter(store, to, readsBack: true)
                .WriteAsync(ReadAsync(), ContainerImage.SpaceOf(live), cancellationToken);
        }
        catch (DamagedCopyException)
        {
            return false;
        }
        catch (StoreException exception) when (exception.IsConflict
            || (!isRead && (exception.IsCold || exception.IsMissing)))
        {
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
            isRead = false;
            string first = ContainerKey.WithGeneration(from, 0);
            await using var source = new ContainerCursor(store, first, from);
            foreach (var member in live)
                yield return (member, await source.ReadAsync(member.ToCopy(first), cancellationToken));
            isRead = true;
        }
    }
}
