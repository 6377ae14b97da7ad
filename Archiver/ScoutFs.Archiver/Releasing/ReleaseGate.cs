using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Releasing;

/// <summary>The only code that releases file data. It releases a file only if the required copies of exactly
/// that version count. For one batch of files. Thread-safe.</summary>
/// <param name="volume">The volume.</param>
/// <param name="stores">Says which stores are available. What it has read before does not count.</param>
/// <param name="contents">The first store.</param>
/// <param name="backlog">What replication has yet to copy.</param>
internal sealed class ReleaseGate(
    IArchiveVolume volume, CopyCheck stores, ContentsArchive contents, ReplicationBacklog backlog)
{
    private readonly ConcurrentDictionary<(ulong Ino, string Sha256), bool> _verified = new();
    private readonly ConcurrentDictionary<ArchiveStore, bool> _counted = new();
    private readonly CopyCheck _check = stores.NewRound();
    private readonly CopyCheck _sparing = stores.SparingCold();

    // The stores that replication has not caught up with, and the files in each part that they lack.
    private SharedLoad<Dictionary<ArchiveStore, IReadOnlyList<HashSet<ulong>>>>? _behind;

    // Interlocked: flags of ReleaseObstacles.
    private int _obstacles;

    /// <summary>It only predicts: it reads no file data, repairs nothing, and lets no file be released.</summary>
    public bool IsDry { get; init; }

    /// <summary>What has kept files from being released.</summary>
    public ReleaseObstacles Obstacles => (ReleaseObstacles)Volatile.Read(ref _obstacles);

    /// <inheritdoc cref="CopyCheck.Expect"/>
    public void Expect(IEnumerable<CopyRecord> copies) => _sparing.Expect(copies);

    /// <summary>Checks copies until enough are verified. Bad ones are repaired, for next time.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="copy">Its copy.</param>
    /// <param name="recorded">The placement that replication knows.</param>
    /// <param name="policy">The settings for that file.</param>
    /// <param name="report">Receives a message for each bad copy, worded to follow the file's name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Why the file must stay online, or empty if that was reported; null when it may be released.</returns>
    public async Task<string?> WhyNotReleaseAsync(
        ulong ino,
        CopyRecord copy,
        Placement? recorded,
        ReleaseSettings policy,
        Func<string, Task> report,
        CancellationToken cancellationToken)
    {
        if (policy.FindConflict(_check.Stores) is { } conflict)
            return conflict;
        int required = policy.RequiredCopies(_check.Stores);
        var placed = _check.Stores.Holding(policy.Placement).ToList();
        var behind = await LazyInitializer.EnsureInitialized(ref _behind, () => new(FindBehindAsync))
            .GetAsync(cancellationToken);
        var available = _check.Available.Intersect(placed).ToList();

        // Check the stores that are most likely to fail first, to avoid needless reads.
        var left = new Queue<ArchiveStore>(placed.OrderBy(store =>
            !available.Contains(store) ? 0
            : required < available.Count && !IsNamed(store) ? 3
            : behind.ContainsKey(store) ? 1
            : 2));
        var (good, obstacles) = (0, ReleaseObstacles.None);
        while ((good < required || left.Any(IsNamed)) && left.TryDequeue(out var store))
        {
            if (await WhyNotCountAsync(store) is not { } reason)
            {
                good++;
                _counted[store] = true;
            }
            else if (IsNamed(store) || good + left.Count < required)
            {
                _ = Interlocked.Or(ref _obstacles, (int)obstacles);
                return reason;
            }
        }

        if (good < Math.Max(required, 1))
            return $"It needs {required} copies, and there are fewer stores.";
        if (!IsDry)
            _verified[(ino, copy.Sha256)] = true;
        return null;

        bool IsNamed(ArchiveStore store) => policy.Stores.Contains(store.Label.Name);

        string Delay(ReleaseObstacles obstacle, string reason)
        {
            obstacles |= obstacle;
            return reason;
        }

        async Task<string?> WhyNotCountAsync(ArchiveStore store)
        {
            // Data arrives before its records, without which that store alone could not rebuild the file.
            string waiting = $"Replication to the store \"{store.Label.Name}\" has not reached it yet.";
            if (behind.TryGetValue(store, out var pending) && pending.Any(part => part.Contains(ino)))
                return Delay(ReleaseObstacles.Replication, waiting);
            var found = IsDry
                ? await _sparing.PredictAsync(store, copy, cancellationToken)
                : await _sparing.VouchAsync(store, copy, cancellationToken);
            if (found.State == CopyState.Good)
                return null;
            if (found.State is CopyState.Cold or CopyState.Refused)
                return Delay(found.IsPending ? ReleaseObstacles.Medium : ReleaseObstacles.None, found.Message);
            if (found.State == CopyState.Unavailable)
            {
                return Delay(
                    ReleaseObstacles.Outage,
                    $"It needs a copy in the store \"{store.Label.Name}\", which is unavailable: {found.Message}");
            }

            if (IsDry)
                return $"It needs a copy in the store \"{store.Label.Name}\". {found.Message}";

            // A wider rule has not reached its record yet.
            if (!Placement.Includes(recorded, store.Label))
            {
                _ = await _check.RepairAsync(store, copy, cancellationToken);
                return Delay(ReleaseObstacles.Replication, waiting);
            }

            if (behind.ContainsKey(store) && !await contents.ForStore(store).IsThereAsync(copy, cancellationToken))
                return Delay(ReleaseObstacles.Replication, waiting);

            // Other stores may have the same damage.
            var findings = new List<CopyFinding> { found };
            foreach (var other in _check.Available.Intersect(_check.Stores.Holding(recorded))
                .Except([store, .. behind.Keys]))
                findings.Add(await _sparing.InspectAsync(other, copy, isQuick: false, cancellationToken));
            var repair = new CopyRepair(volume, backlog.Number, contents);
            var (faults, _) = await repair.RepairAsync(_check, ino, copy, findings, cancellationToken);
            foreach (var (message, _) in faults)
                await report($"has {(_check.Stores.All.Count == 1 ? "no good" : "a bad")} copy: {message}");
            return "";
        }
    }

    /// <summary>Reads the copy of a corrupt file in its stores. One good copy allows its release.</summary>
    public async Task<IReadOnlyList<CopyFinding>> InspectForCorruptAsync(
        ulong ino, CopyRecord copy, Placement? placement, CancellationToken cancellationToken)
    {
        var findings = await _check.InspectAsync(copy, placement, isQuick: false, cancellationToken);
        findings = await findings.ToAsyncEnumerable().Select(async (found, end) =>
            found.State == CopyState.Good ? await _check.VouchAsync(found.Store, copy, end) : found)
            .ToListAsync(cancellationToken);
        foreach (var found in findings.Where(found => found.State == CopyState.Good))
            _verified[(ino, copy.Sha256)] = _counted[found.Store] = true;
        if (findings.Any(found => found.State == CopyState.Bad))
            _check.Stores.Damage.Suspect(ino, copy);
        return findings;
    }

    /// <summary>Releases files whose copies this gate has verified.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    public async Task<IReadOnlyDictionary<ulong, VolumeCallException>> ReleaseAsync(
        IReadOnlyCollection<FileRelease> files, CancellationToken cancellationToken)
    {
        if (!files.All(file => file.Copy.Version == file.Inode.DataVersion
            && _verified.TryRemove((file.Inode.Ino, file.Copy.Sha256), out _)))
            throw new InvalidOperationException("A file was about to be released without a verified copy.");

        // An interrupted repair leaves a copy that is intact, but not durable.
        if (files.Count > 0)
        {
            await Task.WhenAll(
                _check.Stores.All.Where(_counted.ContainsKey).Select(store => store.FlushAsync(cancellationToken)));
        }

        // "init" may have changed the stores since this process began.
        if (files.Count > 0 && await _check.Stores.First.FindLabelFaultAsync(cancellationToken) is { } fault)
            throw new StoreException(fault);
        return await volume.ReleaseAsync(files, cancellationToken);
    }

    // The files were described before this, so the parts that name their copies are listed.
    private async Task<Dictionary<ArchiveStore, IReadOnlyList<HashSet<ulong>>>> FindBehindAsync(
        CancellationToken cancellationToken)
    {
        var behind = new Dictionary<ArchiveStore, IReadOnlyList<HashSet<ulong>>>();
        foreach (var store in _check.Available.Skip(1))
        {
            try
            {
                if (await backlog.ListAsync(store, cancellationToken) is { Count: > 0 } pending)
                    behind[store] = pending;
            }
            catch (Exception exception) when (exception is StoreException or IOException)
            {
                _check.Omit(store, exception.Message);
            }
        }

        return behind;
    }
}
