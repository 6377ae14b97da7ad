using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Releasing;

/// <summary>Verifies the copies that a release requires, for one batch of files. Not thread-safe.</summary>
/// <param name="check">A new round.</param>
/// <param name="repair">For bad copies.</param>
/// <param name="contents">The first store.</param>
/// <param name="backlog">What replication has yet to copy.</param>
internal sealed class RequiredCopies(
    CopyCheck check, CopyRepair repair, ContentsArchive contents, ReplicationBacklog backlog)
{
    private readonly CopyCheck _sparing = check.SparingCold();

    // The stores that replication has not caught up with, and the files in each part that they lack.
    private Dictionary<ArchiveStore, IReadOnlyList<HashSet<ulong>>>? _behind;

    /// <summary>Checks copies until enough are verified. Bad ones are repaired, for next time.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="copy">Its copy.</param>
    /// <param name="policy">The settings for that file.</param>
    /// <param name="report">Receives a message for each bad copy, worded to follow the file's name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Why the file must stay online, or empty if that was reported; null when it may be released.</returns>
    public async Task<string?> WhyNotReleaseAsync(
        ulong ino,
        CopyRecord copy,
        ReleaseSettings policy,
        Func<string, Task> report,
        CancellationToken cancellationToken)
    {
        _behind ??= await FindBehindAsync(cancellationToken);
        var available = check.Available.ToList();

        // Check the stores that are most likely to fail first, to avoid needless reads.
        var left = new Queue<ArchiveStore>(check.Stores.All.OrderBy(store =>
            !available.Contains(store) ? 0
            : policy.Copies < available.Count && !IsNamed(store) ? 3
            : _behind.ContainsKey(store) ? 1
            : 2));
        int good = 0;
        while ((good < policy.Copies || left.Any(IsNamed)) && left.TryDequeue(out var store))
        {
            if (await WhyNotCountAsync(store) is not { } reason)
                good++;
            else if (IsNamed(store) || good + left.Count < policy.Copies)
                return reason;
        }

        return good >= policy.Copies ? null : $"It needs {policy.Copies} copies, and there are fewer stores.";

        bool IsNamed(ArchiveStore store) => policy.Stores.Contains(store.Label.Name);

        async Task<string?> WhyNotCountAsync(ArchiveStore store)
        {
            // Data arrives before its records, without which that store alone could not rebuild the file.
            string waiting = $"Replication to the store \"{store.Label.Name}\" has not reached it yet.";
            if (_behind.TryGetValue(store, out var pending) && pending.Any(part => part.Contains(ino)))
                return waiting;
            var found = await _sparing.VouchAsync(store, copy, cancellationToken);
            if (found.State == CopyState.Good)
                return null;
            if (found.State == CopyState.Cold)
                return found.Message;
            if (found.State == CopyState.Unavailable)
                return $"It needs a copy in the store \"{store.Label.Name}\", which is unavailable: {found.Message}";
            if (_behind.ContainsKey(store) && !await contents.ForStore(store).IsThereAsync(copy, cancellationToken))
                return waiting;

            // Other stores may have the same damage.
            var findings = new List<CopyFinding> { found };
            foreach (var other in check.Available.Except(_behind.Keys).Where(other => other != store))
                findings.Add(await _sparing.InspectAsync(other, copy, isQuick: false, cancellationToken));
            var (faults, _) = await repair.RepairAsync(check, ino, copy, findings, cancellationToken);
            foreach (var (message, _) in faults)
                await report($"has {(check.Stores.All.Count == 1 ? "no good" : "a bad")} copy: {message}");
            return "";
        }
    }

    // The files were described before this, so the parts that name their copies are listed.
    private async Task<Dictionary<ArchiveStore, IReadOnlyList<HashSet<ulong>>>> FindBehindAsync(
        CancellationToken cancellationToken)
    {
        var behind = new Dictionary<ArchiveStore, IReadOnlyList<HashSet<ulong>>>();
        foreach (var store in check.Available.Skip(1))
        {
            try
            {
                if (await backlog.ListAsync(store, cancellationToken) is { Count: > 0 } pending)
                    behind[store] = pending;
            }
            catch (Exception exception) when (exception is StoreException or IOException)
            {
                check.Omit(store, exception.Message);
            }
        }

        return behind;
    }
}
