using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;

namespace ScoutFs.Volume.Transactions;

/// <summary>Determines which reads update an inode's atime.</summary>
public enum AccessTimeRule
{
    /// <summary>The first read after a change, and otherwise one read per day (relatime).</summary>
    Relative,

    /// <summary>Every read (strictatime).</summary>
    Always,

    /// <summary>No read (noatime).</summary>
    Never,
}

/// <summary>Holds the atime updates that are not yet part of any transaction.</summary>
/// <remarks>
/// <para>A read must neither wait for a transaction nor require one. The new atime therefore stays in memory and
/// overrides the one in the inode item, until another operation modifies the inode or the mount stores the pending
/// atimes in a batch.</para>
/// <para>If another mount has modified the inode since the read, the pending atime is discarded. Guarded by the mount
/// lock.</para>
/// </remarks>
/// <param name="stamps">Advanced when the atime of an inode changes.</param>
public sealed class AccessTimes(InodeStamps stamps)
{
    /// <summary>This many pending atimes are stored even if nothing else has changed.</summary>
    public const int ManyInodes = 1 << 14;

    // Bounds memory. At this limit, reads of further inodes do not update atime until some pending ones are stored.
    private const int MaxInodes = 1 << 16;

    private const long DaySec = 86_400;

    private readonly Dictionary<ulong, (Timespec Time, ulong Version)> _times = [];
    private long _changeStamp;

    /// <summary>Increases whenever a read updates an atime. May be read without the mount lock.</summary>
    public long ChangeStamp => Volatile.Read(ref _changeStamp);

    /// <summary>Which reads update atime.</summary>
    public AccessTimeRule Rule { get; set; }

    /// <summary>Whether readdir leaves atime unchanged (nodiratime).</summary>
    public bool IgnoresDirectories { get; set; }

    /// <summary>The number of inodes with a pending atime.</summary>
    public int Count => _times.Count;

    /// <summary>Whether the atime is at least a day old, or not newer than the mtime or ctime.</summary>
    public static bool IsDue(in InodeItem item, in Timespec now) => !IsAfter(item.Atime, item.Mtime)
        || !IsAfter(item.Atime, item.Ctime) || now.Sec.Value - item.Atime.Sec.Value >= DaySec;

    /// <summary>Whether the rule requires a read to update the atime. May be called without the mount lock.</summary>
    public bool MustUpdate(in InodeItem item, in Timespec now) =>
        Rule == AccessTimeRule.Always || (Rule == AccessTimeRule.Relative && IsDue(item, now));

    /// <summary>Records a read, updating the inode's pending atime if the rule requires it.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, with any pending atime applied.</param>
    /// <param name="now">Time of the read.</param>
    public void Note(ulong ino, in InodeItem item, in Timespec now)
    {
        if (MustUpdate(item, now) && (_times.Count < MaxInodes || _times.ContainsKey(ino)))
        {
            _times[ino] = (now, item.Version);
            stamps.Advance(ino);
            Volatile.Write(ref _changeStamp, _changeStamp + 1);
        }
    }

    /// <summary>Applies any pending atime to an inode that was just read from its item.</summary>
    public void Apply(ulong ino, ref InodeItem item)
    {
        if (_times.Count == 0 || !_times.TryGetValue(ino, out var noted))
            return;
        if (item.Version == noted.Version)
            item.Atime = noted.Time;
        else
            _ = _times.Remove(ino);
    }

    /// <summary>Whether an inode has a pending atime.</summary>
    public bool Has(ulong ino) => _times.ContainsKey(ino);

    /// <summary>Drops a pending atime after it was stored in the inode item or the inode was deleted.</summary>
    public void Forget(ulong ino)
    {
        if (_times.Count != 0 && _times.Remove(ino))
            stamps.Advance(ino);
    }

    /// <summary>Lists the inodes with a pending atime in ascending order, so that adjacent inodes are stored
    /// together.</summary>
    public ulong[] List()
    {
        ulong[] inos = [.. _times.Keys];
        Array.Sort(inos);
        return inos;
    }

    private static bool IsAfter(in Timespec time, in Timespec other) =>
        time.Sec.Value != other.Sec.Value ? time.Sec.Value > other.Sec.Value : time.Nsec.Value > other.Nsec.Value;
}
