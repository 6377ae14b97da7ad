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
/// <para>A record can be older than a rule, or than the move of its folder. So it also gets the period that any set of
/// rules since its time gives to a path that it has had since. While the folder of such a rule is missing, earlier
/// paths count too.</para>
/// <para>Each period has a <see cref="ClockLog"/> of its own, so a wrong clock expires nothing.</para>
/// </remarks>
/// <param name="volume">The volume.</param>
/// <param name="store">The first store.</param>
/// <param name="fsid">The volume's number in the archive.</param>
/// <param name="now">The start of the cleaning.</param>
/// <param name="period">The archive's retention period.</param>
internal sealed class RuleRetention(
    IArchiveVolume volume, ArchiveView store, ulong fsid, ClockLog.Entry now, TimeSpan period) : IDisposable
{
    private static readonly RetentionLimit Any = new(long.MaxValue, ulong.MaxValue);

    private readonly Dictionary<int, RetentionLimit> _limits = [];
    private readonly RecordedPaths _paths = new(volume, store, fsid);

    // The periods that paths add, for the records of one inode.
    private readonly Dictionary<InodeRecord, int> _extended = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, bool> _hasFolder = [];
    private List<RuleSet> _sets = [];
    private VolumePolicy _policy = new();
    private Dictionary<string, int> _current = [];
    private int _longest;

    /// <summary>The times of the records alone decide.</summary>
    public bool TrustsClock { get; init; }

    /// <summary>The rules whose current period, or removal, replaces the recorded one.</summary>
    public IReadOnlyCollection<string> Shortened { get; init; } = [];

    /// <inheritdoc/>
    public void Dispose() => _paths.Dispose();

    /// <summary>Reads the rules of the volume and of its history, and notes the clock for each period.</summary>
    /// <exception cref="NodeException">A rule cannot be shortened.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        var policy = _policy = await volume.GetPolicyAsync(isFresh: true, cancellationToken);
        if (policy.Fault is { } fault)
            throw new StoreException($"The cleaning has stopped, because an unknown rule may keep files. {fault}");
        _current = policy.Rules.ToDictionary(rule => rule.Name!, rule => rule.KeepDays ?? 0);
        if (await ListRecordedAsync(fsid, cancellationToken) is not { } sets)
        {
            throw new StoreException("Nothing is cleaned. A damaged catalogue part may have rules that keep files. "
                + "Run \"scoutfs-archiver verify\".");
        }

        var recorded = sets.SelectMany(set => set.Policy.Rules).ToList();
        _sets = Distinct([.. sets, new RuleSet(policy, ulong.MaxValue)]);
        if (Shortened.Except(recorded.Select(rule => rule.Name)).Except(_current.Keys).FirstOrDefault() is { } name)
            throw new NodeException($"No rule {name} keeps files, or has kept any. Nothing was cleaned.");
        foreach (int days in recorded.Select(rule => DaysOf(rule.Name, rule.KeepDays!.Value)).Union(_current.Values))
        {
            _longest = Math.Max(_longest, days);
            await LoadAsync(days, cancellationToken);
        }
    }

    /// <summary>Whether the volume's rules may now keep a record for longer than those that were read.</summary>
    public async Task<bool> IsOutdatedAsync(CancellationToken cancellationToken)
    {
        var names = (await volume.GetNamesAsync(cancellationToken)).Shared;
        var policy = await volume.GetPolicyAsync(isFresh: true, cancellationToken);
        var (before, after) = (KeepingOf(_policy), KeepingOf(policy));
        var ended = before.Keys.Except(after.Keys).Select(key => before[key]).ToList();
        return policy.Fault is not null || after.Any(one => KeepsMore(one.Value, before.GetValueOrDefault(one.Key)));

        // The files of a rule that is removed or narrowed fall to the less specific ones.
        bool KeepsMore(DirectoryPolicy rule, DirectoryPolicy? old) => TimeSpan.FromDays(rule.KeepDays!.Value) > period
            && (old is null || old.KeepDays < rule.KeepDays
                || ended.Exists(other => other.KeepDays < rule.KeepDays && names.StartsWith(other.Path, rule.Path)));
    }

    /// <summary>Whether a folder has moved so that other rules may apply to the records that
    /// <see cref="ExtendByPathAsync"/> has seen since the last call.</summary>
    public async Task<bool> HasFolderMovedAsync(CancellationToken end)
    {
        bool hasMoved = false;
        foreach (var (from, to) in await _paths.TakeMovesAsync(end))
        {
            var names = (await volume.GetNamesAsync(end)).Shared;
            hasMoved |= from is null || to is null || _sets.SelectMany(set => set.Policy.Rules).Any(rule =>
                DependsOnMove(rule.Path, from + "/", to + "/", names));
        }

        foreach (var (path, existed) in _hasFolder)
            hasMoved |= existed && !await volume.HasFolderAsync(path, end);
        _hasFolder.Clear();
        return hasMoved;
    }

    /// <summary>Prepares <see cref="LimitOf(InodeRecord)"/> for the records of an inode.</summary>
    public async ValueTask LoadAsync(IReadOnlyList<InodeRecord> records, CancellationToken cancellationToken)
    {
        _extended.Clear();
        foreach (var record in records)
            await LoadAsync(DaysOf(record), cancellationToken);
    }

    /// <summary>Applies the rules by path to records of that inode whose copies would otherwise be deleted.</summary>
    /// <returns>Whether a period has become longer.</returns>
    public async ValueTask<bool> ExtendByPathAsync(IEnumerable<InodeRecord> records, CancellationToken end)
    {
        foreach (var record in records.Where(record => record.Copy is not null && DaysOf(record) < _longest))
        {
            var names = (await volume.GetNamesAsync(end)).Shared;
            var file = record.ToState() with { Size = record.Size, Uid = record.Uid };
            foreach (var policy in PoliciesSince(record.Seq))
            {
                foreach (string? path in await ListPathsAsync(record, policy, end))
                {
                    int days = path is null
                        ? LongestOf(policy)
                        : DaysOf(Placements.Of(policy, [path], file, names));
                    if (days > DaysOf(record))
                        _extended[record] = days;
                }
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

    /// <summary>Moves a limit back for these rules and those in the history of another volume.</summary>
    /// <returns>Null if a damaged part of that history may have rules.</returns>
    public async Task<RetentionLimit?> ExtendAsync(RetentionLimit limit, ulong number, CancellationToken end)
    {
        if (await ListRecordedAsync(number, end) is not { } sets)
            return null;
        int days = sets.SelectMany(set => set.Policy.Rules)
            .Select(rule => Shortened.Contains(rule.Name) ? DaysOf(rule.Name, 0) : rule.KeepDays!.Value)
            .Append(_longest).Max();
        await LoadAsync(days, end);
        return EarlierOf(limit, LimitOf(days));
    }

    // The directory has entered or left a rule's folder, or either of its paths leads to that folder.
    private static bool DependsOnMove(string folder, string from, string to, NameRules names) =>
        names.StartsWith(from, folder) != names.StartsWith(to, folder)
        || names.StartsWith(folder, from) || names.StartsWith(folder, to);

    private static RetentionLimit EarlierOf(RetentionLimit one, RetentionLimit other) =>
        new(Math.Min(one.Time, other.Time), Math.Min(one.Seq, other.Seq));

    private static Dictionary<(string?, string), DirectoryPolicy> KeepingOf(VolumePolicy policy) => policy.Rules
        .Where(rule => rule.KeepDays is not null).ToDictionary(rule => (rule.Name, VolumePolicy.ScopeOf(rule)));

    // Leaves only the rules that keep files, and each such set once, with its last end.
    private static List<RuleSet> Distinct(IEnumerable<RuleSet> sets) =>
    [
        .. from set in sets
           let rules = set.Policy.Rules.Where(rule => rule.KeepDays is not null).ToList()
           where rules.Count > 0
           group new RuleSet(new VolumePolicy { Rules = rules }, set.EndSeq)
               by string.Join('\n', rules.Select(rule => $"{rule.Name} {VolumePolicy.TextOf(rule)}")) into equal
           select equal.MaxBy(set => set.EndSeq),
    ];

    private RetentionLimit LimitOf(int days) => TimeSpan.FromDays(days) > period ? _limits[days] : Any;

    private int DaysOf(InodeRecord record) =>
        !record.ToState().IsFile ? (record.IsGone ? 0 : _longest)
        : _extended.TryGetValue(record, out int longer) ? longer
        : record.Placement is { KeepRule: { } rule } kept ? DaysOf(rule, Lengthen(rule, kept.KeepDays, record.Seq))
        : 0;

    // A rule's longer period also applies to its earlier records, and stays when the rule changes again.
    private int Lengthen(string rule, int days, ulong seq) => PoliciesSince(seq).SelectMany(policy => policy.Rules)
        .Where(one => one.Name == rule).Select(one => one.KeepDays!.Value).Append(days).Max();

    private IEnumerable<VolumePolicy> PoliciesSince(ulong seq) =>
        _sets.Where(set => seq <= set.EndSeq).Select(set => set.Policy);

    private int DaysOf(Placement? placement) =>
        placement is { KeepRule: { } rule, KeepDays: var days } ? DaysOf(rule, days) : 0;

    private int LongestOf(VolumePolicy policy) => policy.Rules.Max(rule => DaysOf(rule.Name, rule.KeepDays!.Value));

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
        _ = await log.AppendAsync(store, key, entry, keep, cancellationToken);
    }

    private async Task<List<string?>> ListPathsAsync(InodeRecord record, VolumePolicy policy, CancellationToken end)
    {
        bool hasFolders = true;
        foreach (var rule in policy.Rules)
        {
            if (!_hasFolder.TryGetValue(rule.Path, out bool exists))
                _hasFolder[rule.Path] = exists = await volume.HasFolderAsync(rule.Path, end);
            hasFolders &= exists;
        }

        List<string?> paths = [];
        foreach (var link in record.Links)
            paths.AddRange(await _paths.ListAllAsync(link, hasFolders ? record.Seq : 0, end));
        return paths;
    }

    // Null: a damaged part may have further rules.
    private async Task<List<RuleSet>?> ListRecordedAsync(ulong number, CancellationToken end) =>
        !await StoreMark.HasPlacementAsync(store, end) ? []
        : await RuleSet.ListAsync(store, number, end) is { } sets ? Distinct(sets)
        : null;
}
