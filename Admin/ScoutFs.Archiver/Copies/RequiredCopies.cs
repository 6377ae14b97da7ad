using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Copies;

/// <summary>Verifies the copies that a release requires, for one batch of files. Not thread-safe.</summary>
/// <param name="check">A new round.</param>
/// <param name="repair">For bad copies.</param>
/// <param name="contents">The first store.</param>
/// <param name="fsid">The volume's number in the archive.</param>
internal sealed class RequiredCopies(CopyCheck check, CopyRepair repair, ContentsArchive contents, ulong fsid)
{
    // Pending parts that are read at most. With a longer backlog the data is usually not there either.
    private const int MaxPendingRead = 4;

    // The stores that replication has not caught up with, and the files in the parts that it copies next.
    private Dictionary<ArchiveStore, HashSet<ulong>>? _behind;

    /// <summary>Reads copies until enough have the right checksum. Bad ones are repaired, for next time.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="copy">Its copy.</param>
    /// <param name="policy">The settings for that file.</param>
    /// <param name="report">Told about each bad copy, in words that follow the name of the file.</param>
    /// <param name="cancellationToken">Ends it.</param>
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

        // Where a file is most likely to fail comes first, so that nothing is read in vain.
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
            if (_behind.TryGetValue(store, out var pending) && pending.Contains(ino))
                return waiting;
            var found = await check.InspectAsync(store, copy, isQuick: false, cancellationToken);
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
                findings.Add(await check.InspectAsync(other, copy, isQuick: false, cancellationToken));
            var (faults, _) = await repair.RepairAsync(check, ino, copy, findings, cancellationToken);
            foreach (var (message, _) in faults)
                await report($"has {(check.Stores.All.Count == 1 ? "no good" : "a bad")} copy: {message}");
            return "";
        }
    }

    // The files were described before this, so the parts that name their copies are listed.
    private async Task<Dictionary<ArchiveStore, HashSet<ulong>>> FindBehindAsync(CancellationToken cancellationToken)
    {
        var behind = new Dictionary<ArchiveStore, HashSet<ulong>>();
        foreach (var store in check.Available.Skip(1))
        {
            try
            {
                var pending = await CatalogueReplicas.ListPendingAsync(store, fsid, cancellationToken);
                if (pending.Count == 0)
                    continue;
                behind[store] = [];
                string[] next = [.. pending.Where(part => ArchiveKeys.LevelOf(part) == 0).Take(MaxPendingRead)];
                var records = CatalogueReader.ReadAsync(contents.Store, next, _ => { }, cancellationToken);
                await foreach (var record in records)
                    _ = behind[store].Add(record.Ino);
            }
            catch (StoreException exception) when (exception.IsMissing)
            {
                // A merge has replaced the part.
            }
            catch (Exception exception) when (exception is StoreException or IOException)
            {
                check.LeaveOut(store, exception.Message);
            }
        }

        return behind;
    }
}
