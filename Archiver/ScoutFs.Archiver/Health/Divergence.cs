using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Health;

/// <summary>Finds out whether a volume has diverged from its catalogue, or shares its archive with a running clone.
/// </summary>
internal static class Divergence
{
    private const int WatchSeconds = 12;

    /// <summary>A message for each problem. It takes seconds if an archiver of another number has been running just
    /// now: only a new heartbeat tells a clone from this volume before a rollback.</summary>
    public static async Task<IReadOnlyList<string>> ListProblemsAsync(
        ArchiveView store, ulong fsid, VolumeEpoch epoch, TimeProvider time, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        if (epoch.Earlier is not null)
        {
            problems.Add(
                "The volume was rolled back, has diverged from a clone, is a copy, or was retired. If it was only "
                + "moved, run \"scoutfs-archiver adopt\". Otherwise no catalogue describes it, and its copies "
                + "are not safe from cleaning, until \"scoutfs-archiver run\" has started on it. Do not start it on a "
                + "snapshot that you only read.");
        }

        var recent = new List<(ulong Number, string Name, MoverRecord Record)>();
        long now = time.GetUtcNow().ToUnixTimeSeconds();
        var numbers = await store.ListVolumesAsync(cancellationToken);
        foreach (ulong number in numbers.Where(number => number != epoch.Number && VolumeRecord.AreKin(fsid, number)))
        {
            recent.AddRange(
                from mover in (await MoverGroup.ReadAllAsync(store, number, cancellationToken)).Movers
                where !mover.Value.HasEnded && Math.Abs(now - mover.Value.Time) < MoverGroup.Timeout.TotalSeconds
                select (number, mover.Key, mover.Value));
        }

        for (int second = 0; second < WatchSeconds && recent.Count > 0; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            foreach (var (number, name, record) in recent)
            {
                var (_, later) = await MoverGroup.ReadAllAsync(store, number, cancellationToken);
                if (later.GetValueOrDefault(name) is not { HasEnded: false } next || next.Beat == record.Beat)
                    continue;
                problems.Add(
                    $"The archiver {name} on {record.Host} archives a clone of this volume into the same archive, as "
                    + $"{number:x16}. Their data is kept apart, but copies that they share are never cleaned. Either "
                    + "may be the original. Stop the archiver of the other, and \"scoutfs-archiver retire\" it.");
                return problems;
            }
        }

        return problems;
    }
}
