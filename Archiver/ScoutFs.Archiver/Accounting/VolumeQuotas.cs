using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Accounting;

/// <summary>Reads and changes the quota rules of a volume.</summary>
/// <remarks>The volume checks only the matching rule with the highest priority. So that a write has to obey all quotas,
/// each exceeded one gets a second rule with the highest priority, for as long as it is exceeded.</remarks>
internal sealed class VolumeQuotas(IArchiveVolume volume)
{
    /// <summary>The longest time from a write to its effect on a quota, while the archivers keep up: a poll, a commit,
    /// and the age of a node's totals and of its verdict. A second rule needs another poll.</summary>
    public static readonly TimeSpan Lag = TimeSpan.FromSeconds(40);

    /// <summary>All quotas, with what counts against them.</summary>
    public async Task<IReadOnlyList<(Quota Quota, UsageTotal Used)>> ListAsync(CancellationToken cancellationToken) =>
        await MeasureAsync(await ReadRulesAsync(cancellationToken), cancellationToken);

    /// <summary>Adds a quota, or changes its limit. The volume is never without one of the two.</summary>
    public async Task SetAsync(Quota quota, CancellationToken cancellationToken)
    {
        if (!(await volume.GetPolicyAsync(isFresh: true, cancellationToken)).Counted.Contains(quota.Kind))
            await volume.SetXattrAsync(InodeState.RootIno, VolumePolicy.XattrOf(quota.Kind), [], cancellationToken);
        var rules = await ReadRulesAsync(cancellationToken);
        if (!rules.Contains(quota.Rule))
            await volume.AddQuotaRuleAsync(QuotaText.Of(quota.Rule), cancellationToken);
        await RemoveAsync(
            rules, old => old != quota && (old.Kind, old.Id) == (quota.Kind, quota.Id), cancellationToken);
        await EnforceAsync(cancellationToken);
    }

    /// <summary>Removes the quota of an ID. Its files are still counted.</summary>
    public async Task RemoveAsync(TotalKind kind, ulong id, CancellationToken cancellationToken) => await RemoveAsync(
        await ReadRulesAsync(cancellationToken), old => (old.Kind, old.Id) == (kind, id), cancellationToken);

    /// <summary>Adds the second rules that are needed, and removes the others.</summary>
    public async Task EnforceAsync(CancellationToken cancellationToken)
    {
        var rules = await ReadRulesAsync(cancellationToken);
        bool canOverlap = rules.Where(rule => rule.Operation == QuotaOperation.Write)
            .Select(rule => Quota.Of(rule)?.Kind).Distinct().Count() > 1;
        var needed = (await MeasureAsync(canOverlap ? rules : [], cancellationToken))
            .Where(one => (ulong)one.Used.Bytes >= one.Quota.LimitBytes)
            .Select(one => one.Quota.BlockingRule)
            .ToList();
        foreach (var rule in rules.Where(rule => Quota.Of(rule)?.BlockingRule == rule).Except(needed))
            await volume.RemoveQuotaRuleAsync(QuotaText.Of(rule), cancellationToken);

        // Another process may add the same rule.
        foreach (var rule in needed.Except(rules))
        {
            var failure = await Attempt.CatchAsync(
                () => volume.AddQuotaRuleAsync(QuotaText.Of(rule), cancellationToken), VolumeCallException.IsOfInode);
            if (failure is not null && !(await ReadRulesAsync(cancellationToken)).Contains(rule))
                throw failure;
        }
    }

    /// <summary>A message for each rule for which nothing counts, and whether it is the archiver's own.</summary>
    public async Task<IReadOnlyList<(string Message, bool IsOwn)>> ListIdleAsync(CancellationToken cancellationToken)
    {
        var rules = (await ReadRulesAsync(cancellationToken)).ToLookup(rule => Quota.Of(rule)?.Kind);
        var idle = new List<(string, bool)>();
        foreach (var kind in VolumePolicy.QuotaKinds.Where(kind => rules.Contains(kind)))
        {
            if (!(await volume.GetPolicyAsync(isFresh: true, cancellationToken)).Counted.Contains(kind))
            {
                idle.Add((
                    $"Nothing counts for the quotas of {kind.ToWord()}s. Set one of them again with \"scoutfs-archiver "
                    + "quota set\".",
                    true));
            }
        }

        var others = rules[null].ToList();
        if (others.Count == 0)
            return idle;
        await foreach (var (name, _, _) in volume.ListTotalsAsync(cancellationToken)
            .Where(total => total.Count > 0).TakeWhile(_ => others.Count > 0))
        {
            _ = others.RemoveAll(rule => Matches(rule.First, name.First) && Matches(rule.Second, name.Second)
                && Matches(rule.Third, name.Third));
        }

        idle.AddRange(others.Select(rule => (
            $"No file counts for the quota rule on the total {TextOf(rule.First)}.{TextOf(rule.Second)}."
            + $"{TextOf(rule.Third)}, so it limits nothing. \"scoutfs-archiver quota set\" adds a quota that counts.",
            false)));
        return idle;

        static bool IsFixed(QuotaNumber number) => number.Source == QuotaSource.Literal || number.IsSelecting;

        static bool Matches(QuotaNumber number, ulong value) => !IsFixed(number) || number.Value == value;

        static string TextOf(QuotaNumber number) => IsFixed(number) ? $"{number.Value}" : "*";
    }

    private async Task<List<QuotaRule>> ReadRulesAsync(CancellationToken cancellationToken) =>
        [.. (await volume.ListQuotaRulesAsync(cancellationToken)).Select(QuotaText.Parse)];

    private async Task RemoveAsync(List<QuotaRule> rules, Func<Quota, bool> matches, CancellationToken end)
    {
        foreach (var rule in rules.Where(rule => Quota.Of(rule) is { } quota && matches(quota)))
            await volume.RemoveQuotaRuleAsync(QuotaText.Of(rule), end);
    }

    private async Task<List<(Quota Quota, UsageTotal Used)>> MeasureAsync(List<QuotaRule> rules, CancellationToken end)
    {
        var quotas = rules.Where(rule => rule.Priority == 0).Select(Quota.Of).OfType<Quota>().ToList();
        if (quotas.Count == 0)
            return [];
        var totals = (await volume.ListUsageAsync(TotalKind.Project, end).ToListAsync(end))
            .ToLookup(total => (total.Kind, total.Id));
        return [.. quotas.OrderBy(quota => (quota.Kind, quota.Id))
            .Select(quota => (quota, totals[(quota.Kind, quota.Id)].FirstOrDefault()))];
    }
}
