using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Retention;

/// <summary>Says for how long rules keep records beyond the archive's retention period. For one cleaning. Not
/// thread-safe.</summary>
/// <remarks>
/// <para>A file's record has its own period, so no change of a rule shortens it. All other inodes get the longest
/// period of any rule that the catalogue still knows, because the paths of old files lead through them.</para>
/// <para>A file can be deleted before an archiver has applied a new rule or the move of its folder. So a record also
/// gets the period that the current rules give to its path.</para>
/// <para>Each period has a <see cref="ClockLog"/> of its own, so a wrong clock expires nothing.</para>
/// </remarks>
/// <param name="volume">The volume.</param>
/// <param name="store">The first store.</param>
/// <param name="fsid">The volume's number in the archive.</param>
/// <param name="now">The start of the cleaning.</param>
/// <param name="period">The archive's retention period.</param>
internal sealed class RuleRetention(
    IArchiveVolume volume, ArchiveView store, ulong fsid, ClockLog.Entry now, TimeSpan period)
{
    private static readonly RetentionLimit Any = new(long.MaxValue, ulong.MaxValue);

    private readonly Dictionary<int, RetentionLimit> _limits = [];
    private readonly RecordedPaths _paths = new(volume, store, fsid);

    // The periods that the current rules add, for the records of one inode.
    private readonly Dictionary<InodeRecord, int> _extended = new(ReferenceEqualityComparer.Instance);
    private VolumePolicy _policy = new();
    private Dictionary<string, int> _current = [];
    private int _longest;

    /// <summary>The times of the records alone decide.</summary>
    public bool TrustsClock { get; init; }

    /// <summary>The rules whose current period, or removal, replaces the recorded one.</summary>
    public IReadOnlyCollection<string> Shortened { get; init; } = [];

    /// <summary>Reads the rules of the volume and of its history, and notes the clock for each period.</summary>
    /// <exception cref="NodeException">A rule cannot be shortened.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        var policy = _policy = await volume.GetPolicyAsync(isFresh: true, cancellationToken);
        if (Shortened.Count > 0 && policy.Fault is { } fault)
            throw new NodeException(fault);
        _current = policy.Rules.ToDictionary(rule => rule.Name!, rule => rule.KeepDays ?? 0);
        var (recorded, _) = await ListRecordedAsync(fsid, cancellationToken);
        if (Shortened.Except(recorded.Select(rule => rule.Name)).Except(_current.Keys).FirstOrDefault() is { } name)
            throw new NodeException($"No rule {name} keeps files, or has kept any. Nothing was cleaned.");
        foreach (int days in recorded.Select(rule => DaysOf(rule.Name, rule.KeepDays!.Value)).Union(_current.Values))
        {
            _longest = Math.Max(_longest, days);
            await LoadAsync(days, cancellationToken);
        }
    }

    /// <summary>Prepares <see cref="LimitOf(InodeRecord)"/> for the records of an inode.</summary>
    public async ValueTask LoadAsync(IReadOnlyList<InodeRecord> records, CancellationToken cancellationToken)
    {
        _extended.Clear();
        foreach (var record in records)
            await LoadAsync(DaysOf(record), cancellationToken);
    }

    /// <summary>Applies the current rules to records of that inode whose copies would otherwise be deleted.</summary>
    /// <returns>Whether a period has become longer.</returns>
    public async ValueTask<bool> ExtendByPathAsync(IEnumerable<InodeRecord> records, CancellationToken end)
    {
        int most = _current.Values.DefaultIfEmpty().Max();
        foreach (var record in records.Where(record => record.Copy is not null && DaysOf(record) < most))
        {
            var names = (await volume.GetNamesAsync(end)).Shared;
            var file = record.ToState() with { Size = record.Size, Uid = record.Uid };
            foreach (var link in record.Links)
            {
                int days = await _paths.FindAsync(link, end) is not { } path
                    ? most
                    : Placements.Of(_policy, [path], file, names)?.KeepDays ?? 0;
                if (days > DaysOf(record))
                    _extended[record] = days;
            }
        }

        return _extended.Count > 0;
    }

    /// <summary>Where the period of a record begins, if that is before the archive's.</summary>
    public RetentionLimit LimitOf(InodeRecord record) => LimitOf(DaysOf(record));

    /// <summary>By how much that period is longer than the archive's.</summary>
    public long ExtraSecondsOf(InodeRecord record) =>
        Math.Max(0, (long)(TimeSpan.FromDays(DaysOf(record)) - period).TotalSeconds);

    /// <summary>Moves a limit back to the start of the longest period.</summary>
    public RetentionLimit Extend(RetentionLimit limit) => EarlierOf(limit, LimitOf(_longest));

    /// <summary>Moves a limit back for the rules in the history of another volume.</summary>
    public async Task<RetentionLimit> ExtendAsync(RetentionLimit limit, ulong number, CancellationToken end)
    {
        var (recorded, isComplete) = await ListRecordedAsync(number, end);
        int days = recorded.Select(rule => Shortened.Contains(rule.Name) ? DaysOf(rule.Name, 0) : rule.KeepDays!.Value)
            .Append(isComplete ? 0 : _longest).Max();
        await LoadAsync(days, end);
        return EarlierOf(limit, LimitOf(days));
    }

    private static RetentionLimit EarlierOf(RetentionLimit one, RetentionLimit other) =>
        new(Math.Min(one.Time, other.Time), Math.Min(one.Seq, other.Seq));

    private RetentionLimit LimitOf(int days) => TimeSpan.FromDays(days) > period ? _limits[days] : Any;

    private int DaysOf(InodeRecord record) =>
        !record.ToState().IsFile ? (record.IsGone ? 0 : _longest)
        : _extended.TryGetValue(record, out int longer) ? longer
        : record.Placement is { KeepRule: { } rule, KeepDays: var days } ? DaysOf(rule, days)
        : 0;

    private int DaysOf(string? rule, int recorded) =>
        Math.Max(_current.GetValueOrDefault(rule!), Shortened.Contains(rule) ? 0 : recorded);

    private async ValueTask LoadAsync(int days, CancellationToken cancellationToken)
    {
        var keep = TimeSpan.FromDays(days);
        if (keep <= period || _limits.ContainsKey(days))
            return;
        var (key, entry) = ($"{ObjectKind.RuleClock.PrefixOf(fsid)}{days}", now with { IsCleaning = false });
        var log = await ClockLog.ReadAsync(store, key, cancellationToken);
        var limit = log.With(entry, keep).FindLimit(keep);
        _limits[days] = TrustsClock ? limit with { Seq = ulong.MaxValue } : limit;
        await log.AppendAsync(store, key, entry, keep, cancellationToken);
    }

    // The records of the root directory have the rules of their time.
    private async Task<(List<DirectoryPolicy> Rules, bool IsComplete)> ListRecordedAsync(
        ulong number, CancellationToken end)
    {
        if (!await StoreMark.HasPlacementAsync(store, end))
            return ([], true);
        bool isComplete = true;
        await using var root = await CatalogueSnapshot.TakeAsync(
            store, number, KeyRanges.Of([InodeState.RootIno]), end);
        var rules = await root.ReadInodesAsync(_ => isComplete = false, end).SelectMany(records => records)
            .SelectMany(record => record.Xattrs is null ? [] : VolumePolicy.Parse(record.Xattrs).Rules)
            .Where(rule => rule.KeepDays is not null).DistinctBy(rule => (rule.Name, rule.KeepDays)).ToListAsync(end);
        return (rules, isComplete);
    }
}
