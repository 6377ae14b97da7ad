using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Transactions;

/// <summary>Which reads move an inode's time of access.</summary>
public enum AccessTimeRule
{
    /// <summary>The first after a change, and one a day: what Linux calls relatime.</summary>
    Relative,

    /// <summary>Every read.</summary>
    Always,

    /// <summary>None.</summary>
    Never,
}

/// <summary>Times of access that reads have moved and that no transaction has yet (engine §6.1).</summary>
/// <remarks>
/// <para>A read must not wait for a transaction, nor make one necessary. So the time stays here, and covers the one of
/// the inode item, until something else changes the inode or the mount stores many of them together.</para>
/// <para>An inode that another mount has changed since keeps what that one stored. Guarded by the mount's gate.</para>
/// </remarks>
public sealed class AccessTimes
{
    /// <summary>So many are stored even if nothing else has changed.</summary>
    public const int ManyInodes = 1 << 14;

    // Reads move no more times until some are stored: bounds memory.
    private const int MaxInodes = 1 << 16;

    private const long DaySec = 86_400;

    private readonly Dictionary<ulong, (Timespec Time, ulong Version)> _times = [];
    private long _changeStamp;

    /// <summary>Grows whenever a read moves a time; read without the gate, too.</summary>
    public long ChangeStamp => Volatile.Read(ref _changeStamp);

    /// <summary>Which reads count.</summary>
    public AccessTimeRule Rule { get; set; }

    /// <summary>Listing a directory moves nothing.</summary>
    public bool IgnoresDirectories { get; set; }

    /// <summary>Inodes with a time here.</summary>
    public int Count => _times.Count;

    /// <summary>Whether the time of access is older than a day, or not newer than the last change.</summary>
    public static bool IsDue(in InodeItem item, in Timespec now) => !IsAfter(item.Atime, item.Mtime)
        || !IsAfter(item.Atime, item.Ctime) || now.Sec.Value - item.Atime.Sec.Value >= DaySec;

    /// <summary>Notes that an inode was read, if that moves its time.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, with the time that is in force.</param>
    /// <param name="now">Time of the read.</param>
    public void Note(ulong ino, in InodeItem item, in Timespec now)
    {
        bool isDue = Rule switch
        {
            AccessTimeRule.Relative => IsDue(item, now),
            AccessTimeRule.Always => true,
            _ => false,
        };
        if (isDue && (_times.Count < MaxInodes || _times.ContainsKey(ino)))
        {
            _times[ino] = (now, item.Version);
            Volatile.Write(ref _changeStamp, _changeStamp + 1);
        }
    }

    /// <summary>Puts the time in force into an inode that was just read from its item.</summary>
    public void Apply(ulong ino, ref InodeItem item)
    {
        if (_times.Count == 0 || !_times.TryGetValue(ino, out var noted))
            return;
        if (item.Version == noted.Version)
            item.Atime = noted.Time;
        else
            _ = _times.Remove(ino);
    }

    /// <summary>Whether an inode has a time here.</summary>
    public bool Has(ulong ino) => _times.ContainsKey(ino);

    /// <summary>The inode's item has the time in force now, or is gone.</summary>
    public void Forget(ulong ino)
    {
        if (_times.Count != 0)
            _ = _times.Remove(ino);
    }

    /// <summary>Lists inodes with a time here, ascending: neighbours are stored together.</summary>
    public ulong[] List()
    {
        ulong[] inos = [.. _times.Keys];
        Array.Sort(inos);
        return inos;
    }

    private static bool IsAfter(in Timespec time, in Timespec other) =>
        time.Sec.Value != other.Sec.Value ? time.Sec.Value > other.Sec.Value : time.Nsec.Value > other.Nsec.Value;
}
