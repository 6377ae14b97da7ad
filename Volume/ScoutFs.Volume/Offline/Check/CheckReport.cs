using System.Collections.Generic;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>The result of a check. The value is the process exit code.</summary>
public enum CheckResult
{
    /// <summary>No errors were found. There may be warnings.</summary>
    Clean = 0,

    /// <summary>The volume violates the format.</summary>
    Findings = 1,

    /// <summary>No result: the volume changed during the check, or the devices could not be read as a volume.</summary>
    CouldNotCheck = 2,
}

/// <summary>Options of a check.</summary>
public sealed record CheckOptions
{
    /// <summary>Size of the block cache in bytes, at least 4 MiB.</summary>
    public long CacheBytes { get; init; } = OfflineVolume.DefaultCacheBytes;

    /// <summary>Maximum number of findings kept per invariant. Further findings are only counted.</summary>
    public int MaxFindingsPerInvariant { get; init; } = 100;

    /// <summary>Seed of the fingerprint keys: random for each run, fixed in tests.</summary>
    public ulong Seed { get; init; } = 1;
}

/// <summary>Progress of a check.</summary>
/// <param name="Phase">Human-readable name of the current phase.</param>
/// <param name="BlocksDone">Metadata blocks verified so far.</param>
/// <param name="BlocksTotal">Estimated number of metadata blocks in use, or 0 if unknown.</param>
/// <param name="Items">Items seen so far.</param>
/// <param name="Findings">Findings so far, warnings included.</param>
public readonly record struct CheckProgress(string Phase, long BlocksDone, long BlocksTotal, long Items, long Findings);

/// <summary>Result of checking a volume.</summary>
public sealed class CheckReport : IFindingSink
{
    private readonly int _maxPerInvariant;
    private readonly List<Finding> _findings = [];
    private readonly List<string> _notChecked = [];
    private readonly List<string> _notes = [];
    private readonly SortedDictionary<string, long> _errors = new(InvariantOrder.Instance);
    private readonly SortedDictionary<string, long> _warnings = new(InvariantOrder.Instance);
    private readonly SortedDictionary<string, long> _statistics = new(System.StringComparer.Ordinal);
    private bool _isMismatched;

    /// <summary>Creates an empty report.</summary>
    public CheckReport(int maxFindingsPerInvariant) => _maxPerInvariant = maxFindingsPerInvariant;

    /// <summary>The findings that were kept, in the order they were found.</summary>
    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>Errors found, by invariant.</summary>
    public IReadOnlyDictionary<string, long> Errors => _errors;

    /// <summary>Warnings found, by invariant.</summary>
    public IReadOnlyDictionary<string, long> Warnings => _warnings;

    /// <summary>Messages that state what could not be checked and why.</summary>
    public IReadOnlyList<string> NotChecked => _notChecked;

    /// <summary>Informational messages that are not findings.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Counts of blocks, items by kind, and inodes.</summary>
    public IReadOnlyDictionary<string, long> Statistics => _statistics;

    /// <summary>Number of errors.</summary>
    public long ErrorCount { get; private set; }

    /// <summary>Number of warnings.</summary>
    public long WarningCount { get; private set; }

    /// <summary>The volume changed during the check, so the findings are unreliable.</summary>
    public bool VolumeChanged { get; internal set; }

    /// <summary>The overall result.</summary>
    public CheckResult Result => VolumeChanged || (_isMismatched && ErrorCount == 0)
        ? CheckResult.CouldNotCheck
        : ErrorCount > 0 ? CheckResult.Findings : CheckResult.Clean;

    /// <summary>Records why the two devices are not a pair. Consistent metadata then does not make the volume clean.
    /// </summary>
    public void AddMismatch(string message)
    {
        _isMismatched = true;
        AddNotChecked($"The data device. {message}");
    }

    /// <inheritdoc/>
    public void Report(
        string invariant,
        string structure,
        string where,
        string what,
        FindingSeverity severity = FindingSeverity.Error)
    {
        bool isError = severity == FindingSeverity.Error;
        var counts = isError ? _errors : _warnings;
        long count = counts.GetValueOrDefault(invariant) + 1;
        counts[invariant] = count;
        ErrorCount += isError ? 1 : 0;
        WarningCount += isError ? 0 : 1;
        if (count > _maxPerInvariant)
            return;
        _findings.Add(new Finding(
            invariant, severity, structure, where, what, Invariants.MeaningOf(invariant, severity)));
    }

    /// <summary>Records that something could not be checked and why. Ignores duplicates.</summary>
    internal void AddNotChecked(string message)
    {
        if (!_notChecked.Contains(message))
            _notChecked.Add(message);
    }

    /// <summary>Records an informational message.</summary>
    internal void AddNote(string message) => _notes.Add(message);

    /// <summary>Sets a statistic.</summary>
    internal void SetStatistic(string name, long value) => _statistics[name] = value;

    // Sorts numerically, so that I9 precedes I10.
    private sealed class InvariantOrder : IComparer<string>
    {
        public static readonly InvariantOrder Instance = new();

        public int Compare(string? x, string? y)
        {
            int byLength = (x?.Length ?? 0).CompareTo(y?.Length ?? 0);
            return byLength != 0 ? byLength : string.CompareOrdinal(x, y);
        }
    }
}
