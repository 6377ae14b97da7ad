using System;
using System.Globalization;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>The state of a volume's archiving.</summary>
public sealed class ArchiverStatus
{
    internal ArchiverStatus(Json status)
    {
        MountPoint = status["volume"].Text;
        Fsid = status["fsid"].Text;
        Archive = status["archive"].Text;
        UsedPercent = double.Parse(status["used_percent"].Text, CultureInfo.InvariantCulture);
        OpenChanges = status["open_changes"].Number;
        Movers = [.. status["movers"].Items.Select(mover => mover.Text)];
        ReleaseRefused = status["release_refused"].Text;
        OldestChange = TimeSpan.FromSeconds(status["oldest_change_seconds"].Signed);
        FailedCount = status["failed_count"].Number;
        FailedFiles = [.. status["failed"].Items.Select(file => $"{file["path"].Text}: {file["cause"].Text}")];
        IsHealthy = status["healthy"].IsTrue;
        Problems = [.. status["problems"].Items.Select(problem => problem.Text)];
        ProblemCodes = [.. status["problem_details"].Items.Select(problem => problem["code"].Text)];
        UncopiedBytes = status["uncopied_bytes"].Number;
        ExcludedBytes = status["excluded_bytes"].Number;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>The volume's FSID.</summary>
    public string Fsid { get; }

    /// <summary>The first store.</summary>
    public string Archive { get; }

    /// <summary>How full the data device is.</summary>
    public double UsedPercent { get; }

    /// <summary>Changed files that no archiver has reached yet.</summary>
    public ulong OpenChanges { get; }

    /// <summary>Names of the running archivers.</summary>
    public string[] Movers { get; }

    /// <summary>Why no file is released; empty if files are.</summary>
    public string ReleaseRefused { get; }

    /// <summary>Age of the oldest change that is not archived.</summary>
    public TimeSpan OldestChange { get; }

    /// <summary>How many files could not be archived.</summary>
    public ulong FailedCount { get; }

    /// <summary>The first of these, each with its cause.</summary>
    public string[] FailedFiles { get; }

    /// <summary>Nothing needs attention.</summary>
    public bool IsHealthy { get; }

    /// <summary>What needs attention.</summary>
    public string[] Problems { get; }

    /// <summary>The stable code of each of these.</summary>
    public string[] ProblemCodes { get; }

    /// <summary>The length of the files that should have a copy, and have none.</summary>
    public ulong UncopiedBytes { get; }

    /// <summary>The length of the excluded files that have none.</summary>
    public ulong ExcludedBytes { get; }
}
