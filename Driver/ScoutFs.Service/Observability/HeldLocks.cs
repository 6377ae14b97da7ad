using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Observability;

/// <summary>Describes the cluster locks of a mount in human-readable form.</summary>
internal static class HeldLocks
{
    /// <summary>Lists the held locks in key order.</summary>
    /// <param name="mount">The mount; null if it does not exist yet.</param>
    public static IEnumerable<HeldLock> List(Mount? mount)
    {
        if (mount is null)
            return [];

        // The mount-wide lock blocks all operations, so only copy here and format later.
        (LockRange Range, LockMode Mode, int Users, bool IsWanted)[] held;
        lock (mount.Gate)
        {
            held =
            [
                .. mount.Locks.All.Where(static one => one.Mode != LockMode.Null)
                    .Select(static one => (one.Range, one.Mode, one.CountUsers, one.IsContended)),
            ];
        }

        return held.OrderBy(static one => one.Range.Start).Select(static one => new HeldLock
        {
            Covers = Describe(one.Range),
            Mode = (HeldMode)one.Mode,
            Users = (uint)one.Users,
            IsWanted = one.IsWanted,
        });
    }

    /// <summary>Describes the key range that a lock covers.</summary>
    public static string Describe(in LockRange range)
    {
        var (start, end) = (range.Start, range.End);
        return start.Zone switch
        {
            KeyZone.Fs => Span("inodes", start.First, end.First),
            KeyZone.InodeIndex when start.Type == KeyType.MetaSeq => Span("feed of changes", start.Second, end.Second),
            KeyZone.InodeIndex => Span("feed of new contents", start.Second, end.Second),
            KeyZone.Orphan => "removed files",
            KeyZone.Quota => "quota rules",
            KeyZone.XattrTotal => "totals",
            KeyZone.XattrIndex => "index of attributes",
            KeyZone.Lock => "renames between directories",
            _ => string.Create(CultureInfo.InvariantCulture, $"zone {start.Zone}"),
        };
    }

    private static string Span(string what, ulong first, ulong last) =>
        string.Create(CultureInfo.InvariantCulture, $"{what} {first} to {last}");
}
