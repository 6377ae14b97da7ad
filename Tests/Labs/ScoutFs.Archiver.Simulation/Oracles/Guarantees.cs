using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Testing.Archive;
using Copy = ScoutFs.Archiver.Simulation.Oracles.ManualRecovery.Copy;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>What the archive must have: the data of each offline file, and each version within its retention.</summary>
/// <remarks>Damage excuses only what is unrecoverable at the moment when it is injected. Whatever becomes
/// unrecoverable at another moment was lost by the archiver.</remarks>
internal sealed class Guarantees(Site site)
{
    // The versions that their own volumes had on record at the last review.
    private HashSet<FileVersion> _recorded = [];

    // The records whose copies were readable at the last review.
    private List<(FileVersion Version, ManualRecovery.Line Line)> _readable = [];

    /// <summary>The archive's retention is at least this.</summary>
    public TimeSpan Retention { get; set; }

    /// <summary>The sum of the clock errors that are too small to be detected. Versions may expire so early.</summary>
    public TimeSpan ClockSlack { get; set; }

    /// <summary>Volumes that no longer exist.</summary>
    public HashSet<int> Destroyed { get; private init; } = [];

    /// <summary>Destroyed volumes whose files count as deleted.</summary>
    public HashSet<int> Retired { get; private init; } = [];

    /// <summary>Clones, rollbacks and rebuilds of which the archive cannot know yet.</summary>
    public HashSet<int> Unannounced { get; private init; } = [];

    /// <summary>The versions that must be restorable.</summary>
    public HashSet<FileVersion> Retained { get; private init; } = [];

    public bool HasExcusedLoss => Lost.Count > 0 || Unprotected.Count > 0;

    private Dictionary<FileVersion, DateTimeOffset> LastCurrent { get; init; } = [];

    private HashSet<(int Volume, Copy Copy)> Lost { get; init; } = [];

    // Data whose copy was damaged between a check and the action that relies on that check.
    private HashSet<Content> Unprotected { get; init; } = [];

    // The earlier of two archivers' copies of one version, once damage has destroyed the later. Restores ignore it.
    private HashSet<(int Volume, Copy Copy)> Twins { get; init; } = [];

    public Guarantees CopyFor(Site other) => new(other)
    {
        Retention = Retention,
        ClockSlack = ClockSlack,
        Destroyed = [.. Destroyed],
        Retired = [.. Retired],
        Unannounced = [.. Unannounced],
        Retained = [.. Retained],
        LastCurrent = new(LastCurrent),
        Lost = [.. Lost],
        Unprotected = [.. Unprotected],
        Twins = [.. Twins],
    };

    public void Check() => Review(isExcused: false);

    /// <summary>The files of a destroyed volume count as deleted, now or longer ago than the retention.</summary>
    public void Retire(int volume, bool isImmediate)
    {
        _ = Retired.Add(volume);
        foreach (var version in LastCurrent.Keys.Where(version => isImmediate && version.Volume == volume).ToList())
            LastCurrent[version] = DateTimeOffset.MinValue;
    }

    /// <summary>Changes the medium of a store.</summary>
    public void Damage(Action inject)
    {
        Review(isExcused: false);
        inject();
        Review(isExcused: true);
    }

    /// <summary>Excuses the data of an object that is damaged just after a running process has read it.</summary>
    public void ExcuseRace(string key, SimObject verified)
    {
        if (key.EndsWith(".gz", StringComparison.Ordinal) && !key.Contains("/receipts/", StringComparison.Ordinal))
            Unprotected.UnionWith(ManualRecovery.Read(verified).Select(line => site.Contents[line.Copy.Sha256]));
        else if (key.EndsWith(".map", StringComparison.Ordinal))
            Unprotected.UnionWith(site.Contents.Values.Where(content => content.Packed != content.Bytes));
        else if (ManualRecovery.IsFileData(key))
            Unprotected.UnionWith(site.Contents.Values.Where(one => verified.Bytes.AsSpan().IndexOf(one.Packed) >= 0));
    }

    /// <summary>A file is created from a record. If its copy is already gone, that loses nothing.</summary>
    public void NoteRestore(SimVolume volume, Copy copy)
    {
        if (!IsReadable(copy, site.Contents[copy.Sha256]))
            _ = Lost.Add((volume.Id, copy));
    }

    /// <summary>A copy must be intact and durable, and no rule from before the command's start may expire it.</summary>
    public void CheckRelease(SimInode file, Copy copy, int requiredCount, DateTimeOffset start)
    {
        int count = site.Stores.Count(
            store => ManualRecovery.Locate(store, copy, file.Content!) is { } key && store.IsDurable(key)
                && store.IsRecoverable
                && !(store is { Tape: null, Rule: { } rule } && rule.Since <= start && rule.Expires(key)));
        if (count < requiredCount && !Unprotected.Contains(file.Content!))
        {
            site.Scheduler.Fail(
                "a file was released without its copies",
                $"inode {file.Ino}: {count} of {requiredCount} stores have {copy.Key} intact and lasting");
        }
    }

    public bool IsExcused(Content content) => Unprotected.Contains(content);

    /// <remarks>A restored file gets its own copy in its tag, while its release note still names the borrowed one.
    /// </remarks>
    public bool CanRecall(SimInode file) =>
        (FindCopy(file) is { } copy && IsReadable(copy, file.Content!))
        || (file.Tag?.Copy is { } own && own.Version == file.State.DataVersion
            && IsReadable(ManualRecovery.CopyOf(own), file.Content!));

    private static Copy? FindCopy(SimInode file) =>
        (file.FindReleaseNote(file.State.DataVersion) ?? file.Tag)?.Copy is { } copy
            ? ManualRecovery.CopyOf(copy)
            : null;

    private bool IsReadable(Copy copy, Content content) =>
        site.Media.Any(store => ManualRecovery.Locate(store, copy, content) is not null);

    private void Review(bool isExcused)
    {
        foreach (var volume in site.Volumes.Where(volume => !Destroyed.Contains(volume.Id)))
            ReviewOfflineFiles(volume, isExcused || Unannounced.Contains(volume.Id));
        ExpireVersions();
        ReviewVersions(isExcused);
    }

    private void ReviewOfflineFiles(SimVolume volume, bool isExcused)
    {
        foreach (var file in volume.Inodes.Values.Concat(volume.Committed.Values))
        {
            if (file.Offline == 0 || CanRecall(file) || Unprotected.Contains(file.Content!))
                continue;
            if (FindCopy(file) is not { } copy || (Lost.Add((volume.Id, copy)) && !isExcused))
            {
                site.Scheduler.Fail(
                    "an offline file has no copy",
                    $"volume {volume.Id}, inode {file.Ino}, {file.Content}, {FindCopy(file)?.Key}");
            }
        }
    }

    private void ExpireVersions()
    {
        var now = site.Scheduler.Now;
        var current = new HashSet<FileVersion>();
        foreach (var volume in site.Volumes.Where(volume => !Retired.Contains(volume.Id)))
        {
            foreach (var file in volume.Inodes.Values.Concat(volume.Committed.Values))
            {
                if (file.Content is not null)
                    _ = current.Add(new FileVersion(volume.Id, file.Ino, file.Content));
            }
        }

        foreach (var version in current)
            LastCurrent[version] = now;

        // Records have whole seconds, and an archiver may see a change some seconds before it is committed.
        var limit = now - Retention + ClockSlack + TimeSpan.FromMinutes(1);
        foreach (var (version, time) in LastCurrent)
        {
            if (time < limit && !current.Contains(version) && LastCurrent.Remove(version))
                _ = Retained.Remove(version);
        }
    }

    private void ReviewVersions(bool isExcused)
    {
        var restorable = new HashSet<(ulong, Content)>();
        var recorded = new HashSet<FileVersion>();
        if (isExcused)
            ExcuseTwins();
        _readable = [];
        foreach (var store in site.Media)
        {
            foreach (var (part, line) in ManualRecovery.ListRecords(store))
            {
                if (!site.Contents.TryGetValue(line.Copy.Sha256, out var content) || !IsReadable(line.Copy, content))
                    continue;
                _ = restorable.Add((line.Ino, content));
                var version = new FileVersion(store[part]!.Volume, line.Ino, content);
                _ = recorded.Add(version);
                _readable.Add((version, line));
                if (store == site.Stores[0] && store.IsDurable(part) && LastCurrent.ContainsKey(version)
                    && !Unannounced.Contains(version.Volume) && !Twins.Contains((version.Volume, line.Copy)))
                    _ = Retained.Add(version);
            }
        }

        // The record of a clone or a rebuild, which expires on its own, does not make up for one that damage destroys.
        if (isExcused)
            _ = Retained.RemoveWhere(version => _recorded.Contains(version) && !recorded.Contains(version));
        _recorded = recorded;
        foreach (var version in Retained.Where(version => !restorable.Contains((version.Ino, version.Content))))
        {
            if (Retained.Remove(version) && !isExcused && !Unprotected.Contains(version.Content))
            {
                site.Scheduler.Fail(
                    "a retained version is lost",
                    $"{version}, current at {LastCurrent[version]:MM-dd HH:mm:ss}, retention {Retention.Days} days");
            }
        }
    }

    private void ExcuseTwins()
    {
        foreach (var records in _readable.GroupBy(one => (one.Version, one.Line.Version), one => one.Line))
        {
            var (version, last) = (records.Key.Item1, records.MaxBy(line => (line.Seq, line.Time))!);
            if (records.All(line => line.Copy == last.Copy) || IsReadable(last.Copy, version.Content)
                || !site.Media.Any(store => ManualRecovery.ListRecords(store).Exists(one => one.Line == last)))
                continue;
            Twins.UnionWith(records.Where(line => line.Copy != last.Copy).Select(line => (version.Volume, line.Copy)));
            _ = Retained.Remove(version);
        }
    }

    internal readonly record struct FileVersion(int Volume, ulong Ino, Content Content);
}
