using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>Deletes containers without live members, and repacks those that are more than half dead. For one
/// cleaning.</summary>
/// <remarks>
/// <para>A member is live while a kept record or the volume has its inode and data_version, whichever copy these name:
/// two archivers may have copied it, and a snapshot may name either copy. Versions never return, so a dead member
/// stays dead and every generation of a container has all live members.</para>
/// <para>Repacking changes no record and no tag (<see cref="ContainerKey"/>). A generation is deleted only after a
/// later one was read back and is durable, so neither a crash nor a second cleaner can remove the last one.</para>
/// </remarks>
internal sealed class ContainerCleaner(
    IArchiveVolume volume, ulong fsid, RetentionLimit limit, BorrowedCopies borrowed, TimeProvider time)
{
    // A container that no record names may belong to a batch in progress.
    private static readonly TimeSpan InProgress = TimeSpan.FromDays(2);

    // Their members are in memory during one pass over the catalogue.
    private const int MaxMembersOfPass = 500_000;

    // Space of the members that kept records name, by container. It only selects the containers to examine.
    private readonly Dictionary<string, long> _named = new(StringComparer.Ordinal);
    private readonly List<string> _damage = [];

    /// <summary>Only counts.</summary>
    public bool IsDry { get; init; }

    /// <summary>A message for each container that cannot be judged.</summary>
    public IReadOnlyList<string> Damage => _damage;

    /// <summary>Notes all records of an inode, and those that stay.</summary>
    public void See(IEnumerable<InodeRecord> records, IEnumerable<InodeRecord> kept)
    {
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

    /// <summary>Cleans the containers of a store, after the catalogue has forgotten the dropped records.</summary>
    public async Task CleanAsync(IObjectStore store, CleanResult result, CancellationToken cancellationToken)
    {
        if (borrowed.IsRestoring)
            return;
        var containers = new ContainerStore(store);
        var candidates = new List<Candidate>();
        int memberCount = 0;
        foreach (var found in await ListAsync(store, cancellationToken))
        {
            if (!IsWorthExamining(found) || await ExamineAsync(store, found, cancellationToken) is not { } candidate)
                continue;
            candidates.Add(candidate);
            memberCount += candidate.Members.Count;
            if (memberCount >= MaxMembersOfPass)
                await FinishPassAsync();
        }

        await FinishPassAsync();

        async Task FinishPassAsync()
        {
            // A rebuild or restore that registers after these checks reads the catalogue without the dropped records.
            if (candidates.Count > 0 && await KeepRecordedAsync(store, candidates, cancellationToken)
                && !await VolumeRecord.HasHeirsAsync(store, fsid, cancellationToken))
            {
                result.IsPostponed |= await borrowed.IsOutdatedAsync(cancellationToken);
                foreach (var candidate in candidates.Where(_ => !result.IsPostponed))
                    await ReclaimAsync(store, containers, candidate, result, cancellationToken);
            }

            candidates.Clear();
            memberCount = 0;
        }
    }

    private static IEnumerable<CopyRecord> MembersOf(IEnumerable<InodeRecord> records) =>
        records.Select(record => record.Copy).OfType<CopyRecord>().Where(copy => copy.IsMember);

    private static long SpaceOf(IEnumerable<MemberRecord> members) =>
        members.Sum(member => ContainerImage.SpaceOf(member.Name, member.Bytes));

    private async Task<IEnumerable<Stored>> ListAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        var all = new Dictionary<string, Stored>(StringComparer.Ordinal);
        foreach (string folder in new[] { ContainerKey.Containers(fsid), ContainerKey.Indexes(fsid) })
        {
            await foreach (var found in store.ListAsync(folder, cancellationToken))
            {
                if (ContainerKey.TryParse(found.Key) is not var (first, generation, written))
                    continue;
                if (!all.TryGetValue(first, out var stored))
                    all[first] = stored = new Stored(first, written);
                if (folder == ContainerKey.Containers(fsid))
                    stored.Lengths[generation] = found.Bytes;
                _ = stored.Generations.Add(generation);
            }
        }

        return all.Values;
    }

    private bool IsWorthExamining(Stored found) => _named.TryGetValue(found.First, out long named)
        ? found.Generations.Count > 1 || named == 0 || named * 2 < found.Lengths.Values.Sum()
        : time.GetUtcNow() - found.Written > InProgress;

    private async Task<Candidate?> ExamineAsync(IObjectStore store, Stored found, CancellationToken cancellationToken)
    {
        // The earliest one is what readers get. Later ones may be from an interrupted cleaning, and unverified.
        int generation = found.Lengths.Count > 0 ? found.Lengths.Keys.Min() : found.Generations.Min();
        string key = ContainerKey.WithGeneration(found.First, generation);
        try
        {
            var members = await new ContainerStore(store).ReadIndexAsync(key, cancellationToken);

            // A truncated gzip stream ends without an error.
            if (!found.Lengths.TryGetValue(generation, out long length)
                || length == SpaceOf(members) + ContainerImage.EndBytes)
                return new Candidate(found, key, members);
            throw new DamagedCopyException($"The length of {key} in {store.Name} does not match its index.");
        }
        catch (Exception exception) when (exception is DamagedCopyException or StoreException { IsMissing: true })
        {
            // Another cleaner may have deleted both since they were listed.
            if (await store.FindLengthAsync(key, cancellationToken) is not null)
                _damage.Add($"{exception.Message} The container is not cleaned until both are restored from a backup.");
            return null;
        }
    }

    // The catalogue is listed again, for the records written since. False: some cannot be read.
    private async Task<bool> KeepRecordedAsync(
        IObjectStore store, List<Candidate> candidates, CancellationToken cancellationToken)
    {
        var all = candidates.SelectMany(candidate => candidate.Members, (candidate, member) => (candidate, member));
        var byVersion = all.ToLookup(one => (one.member.Ino, one.member.Version));
        var byData = all.ToLookup(one => (one.candidate.Stored.First, one.member.Sha256));
        bool isComplete = true;
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, fsid, cancellationToken);
        await foreach (var records in catalogue.ReadInodesAsync(_ => isComplete = false, cancellationToken))
        {
            foreach (var record in InodeHistory.Of(records, borrowed.Holds(records) ? RetentionLimit.None : limit).Kept)
            {
                if (record.Copy is not { } copy)
                    continue;

                // Another inode may have been restored from the member.
                var own = byVersion[(record.Ino, copy.Version)];
                bool isOwn = own.Any(one => one.candidate.Stored.First == copy.Key && one.member.Sha256 == copy.Sha256);
                foreach (var (candidate, member) in isOwn ? own : own.Concat(byData[(copy.Key, copy.Sha256)]))
                    _ = candidate.Live.Add(member);
            }
        }

        return isComplete;
    }

    private async Task KeepNeededAsync(Candidate candidate, CancellationToken cancellationToken)
    {
        foreach (var members in candidate.Members.Except(candidate.Live).ToList().Chunk(ChangeArchiver.BatchInodes))
        {
            var byIno = members.ToLookup(member => member.Ino);
            var files = await volume.DescribeEachAsync([.. byIno.Select(one => one.Key)], KeepAsync, cancellationToken);
            foreach (var file in files)
            {
                candidate.Live.UnionWith(byIno[file.Inode.Ino].Where(member =>
                    member.Version == file.Inode.DataVersion || member.Version == file.Tag?.Copy?.Version
                    || (file.Inode.OfflineBlocks > 0 && member.Version == file.Released?.Version)
                    || UntaggedCopies.IsUntagged(file)));
            }

            Task KeepAsync(ulong ino, Exception exception)
            {
                candidate.Live.UnionWith(byIno[ino]);
                return Task.CompletedTask;
            }
        }
    }

    private async Task ReclaimAsync(
        IObjectStore store,
        ContainerStore containers,
        Candidate candidate,
        CleanResult result,
        CancellationToken cancellationToken)
    {
        candidate.Live.UnionWith(
            candidate.Members.Where(member => borrowed.Contains(candidate.Stored.First, member.Sha256)));
        await KeepNeededAsync(candidate, cancellationToken);
        var (stored, live) = (candidate.Stored, candidate.Members.Where(candidate.Live.Contains).ToList());
        if (live.Count > 0)
        {
            int next = stored.Generations.Max() + 1;
            bool isWorthIt = stored.Generations.Count > 1 || SpaceOf(live) * 2 < SpaceOf(candidate.Members);
            if (!isWorthIt || next > ContainerKey.LastGeneration || stored.Lengths.Count == 0)
                return;
            string key = ContainerKey.WithGeneration(stored.First, next);
            if (!IsDry && !await RepackAsync(store, containers, candidate.Key, key, live, cancellationToken))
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
    private static async Task<bool> RepackAsync(
        IObjectStore store,
        ContainerStore containers,
        string from,
        string to,
        List<MemberRecord> live,
        CancellationToken cancellationToken)
    {
        if (await store.IsColdAsync(from, cancellationToken))
            return false;
        ContainerImage source;
        try
        {
            source = await containers.ReadAsync(from, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsCold || exception.IsMissing)
        {
            return false;
        }

        var files = new List<(MemberRecord, ReadOnlyMemory<byte>)>(live.Count);
        foreach (var member in live)
        {
            if (source.Find(member.Offset, member.Bytes, member.Sha256) is not { } data)
                return false;
            files.Add((member, data));
        }

        // Another cleaner has begun it.
        if (await store.FindLengthAsync(ContainerKey.IndexOf(to), cancellationToken) is not null)
            return false;
        var (image, index) = ContainerImage.Build(files);
        try
        {
            await containers.WriteAsync(to, image, index, readsBack: true, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsConflict)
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
    }

    // What a store has of one container.
    private sealed record Stored(string First, DateTimeOffset Written)
    {
        // Those with a tar file or an index.
        public SortedSet<int> Generations { get; } = [];

        public Dictionary<int, long> Lengths { get; } = [];
    }

    private sealed record Candidate(Stored Stored, string Key, IReadOnlyList<MemberRecord> Members)
    {
        public HashSet<MemberRecord> Live { get; } = [];
    }
}
