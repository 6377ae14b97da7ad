using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>What a node did during one interval.</summary>
public sealed class VolumeActivity
{
    internal VolumeActivity(Json sample)
    {
        MountPoint = sample["mountPoint"].Text;
        Time = sample["timeMs"].Time;
        Duration = SpanOf(sample["durationNs"]);
        Message = sample["message"].Text;
        Operations = sample["operations"].Number;
        ReadBytes = sample["readBytes"].Number;
        WrittenBytes = sample["writtenBytes"].Number;
        Processes = [.. sample["processes"].Items.Select(item => new ProcessActivity(item))];
        Locks = [.. sample["locks"].Items.Select(item => new LockActivity(item))];
        Latencies = [.. sample["latencies"].Items.Select(item => new Latency(item))];
        UntrackedOperations = sample["untrackedOperations"].Number;
        UntrackedLockWaits = sample["untrackedLockWaits"].Number;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>The end of the interval.</summary>
    public DateTime? Time { get; }

    /// <summary>The length of the interval.</summary>
    public TimeSpan Duration { get; }

    /// <summary>What is wrong with the node, or empty.</summary>
    public string Message { get; }

    /// <summary>Requests from the OS.</summary>
    public ulong Operations { get; }

    /// <summary>Bytes of file data read.</summary>
    public ulong ReadBytes { get; }

    /// <summary>Bytes of file data written.</summary>
    public ulong WrittenBytes { get; }

    /// <summary>The processes whose requests took the most time.</summary>
    public IReadOnlyList<ProcessActivity> Processes { get; }

    /// <summary>The cluster locks with the longest waits.</summary>
    public IReadOnlyList<LockActivity> Locks { get; }

    /// <summary>The latencies of all kinds of requests and waits that occurred.</summary>
    public IReadOnlyList<Latency> Latencies { get; }

    /// <summary>Requests that are missing from Processes because there were too many callers.</summary>
    public ulong UntrackedOperations { get; }

    /// <summary>Waits that are missing from Locks because there were too many inodes.</summary>
    public ulong UntrackedLockWaits { get; }

    internal static TimeSpan SpanOf(Json nanoseconds) => TimeSpan.FromTicks(nanoseconds.Signed / 100);
}

/// <summary>The requests of one process.</summary>
public sealed class ProcessActivity
{
    private readonly Json _item;

    internal ProcessActivity(Json item) => _item = item;

    /// <summary>The PID; 0 for the kernel.</summary>
    public int ProcessId => (int)_item["processId"].Signed;

    /// <summary>Its name; empty if it could not be found.</summary>
    public string Name => _item["name"].Text;

    /// <summary>The number of requests.</summary>
    public ulong Operations => _item["operations"].Number;

    /// <summary>Bytes of file data read.</summary>
    public ulong ReadBytes => _item["readBytes"].Number;

    /// <summary>Bytes of file data written.</summary>
    public ulong WrittenBytes => _item["writtenBytes"].Number;

    /// <summary>The time that the requests took.</summary>
    public TimeSpan Total => VolumeActivity.SpanOf(_item["totalNs"]);

    /// <inheritdoc/>
    public override string ToString() => FormattableString.Invariant($"{Name} ({ProcessId})");
}

/// <summary>The waits for one cluster lock.</summary>
public sealed class LockActivity
{
    private readonly Json _item;

    internal LockActivity(Json item) => _item = item;

    /// <summary>What the lock covers.</summary>
    public string Covers => _item["covers"].Text;

    /// <summary>Waits that ended.</summary>
    public ulong Waits => _item["waits"].Number;

    /// <summary>The time of those waits.</summary>
    public TimeSpan Total => VolumeActivity.SpanOf(_item["totalNs"]);

    /// <summary>Waits in progress.</summary>
    public ulong Waiting => _item["waiting"].Number;

    /// <summary>The longest wait of either kind.</summary>
    public TimeSpan Longest => VolumeActivity.SpanOf(_item["longestNs"]);

    /// <summary>Up to three inodes that operations waited longest for.</summary>
    public IReadOnlyList<ulong> Inos => [.. _item["files"].Items.Select(file => file["ino"].Number)];

    /// <summary>Their paths, in the same order; empty where none was found.</summary>
    public IReadOnlyList<string> Paths => [.. _item["files"].Items.Select(file => file["path"].Text)];

    /// <inheritdoc/>
    public override string ToString() => Paths.FirstOrDefault(path => path.Length > 0) ?? Covers;
}

/// <summary>The latency of one kind of request or wait.</summary>
public sealed class Latency
{
    private readonly Json _item;

    internal Latency(Json item) => _item = item;

    /// <summary>operation, commit, lock_wait, device_io or recall.</summary>
    public string Kind => _item["kind"].Text;

    /// <summary>The operation, such as "lookup" or "meta flush"; otherwise empty.</summary>
    public string Name => _item["name"].Text;

    /// <summary>How many ended in the interval.</summary>
    public ulong Count => _item["count"].Number;

    /// <summary>The time that they took.</summary>
    public TimeSpan Total => VolumeActivity.SpanOf(_item["totalNs"]);

    /// <summary>An estimate of the median.</summary>
    public TimeSpan P50 => VolumeActivity.SpanOf(_item["p50Ns"]);

    /// <summary>An estimate of the 99th percentile.</summary>
    public TimeSpan P99 => VolumeActivity.SpanOf(_item["p99Ns"]);

    /// <inheritdoc/>
    public override string ToString() => $"{Kind} {Name}".TrimEnd();
}
