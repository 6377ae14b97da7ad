using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Quota;

/// <summary>A position in the list of quota rules. Agents store it as two numbers.</summary>
/// <param name="Hash">The hash of the rule at this position.</param>
/// <param name="Collision">The collision number among rules with this hash.</param>
public readonly record struct QuotaRulePosition(ulong Hash, ulong Collision);

/// <summary>Lists quota rules in storage order.</summary>
/// <param name="from">The position at which to start.</param>
/// <param name="rules">Receives up to <paramref name="limit"/> rules.</param>
/// <param name="limit">The maximum number of rules.</param>
public struct ListRulesOperation(QuotaRulePosition from, List<QuotaRuleItem> rules, int limit) : IOperation
{
    private static readonly ItemKey Last = Keys.QuotaRule(ulong.MaxValue, ulong.MaxValue);

    private ItemKey _at = Keys.QuotaRule(from.Hash, from.Collision);

    /// <summary>None; Unsupported on a volume of format version 1, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The position after the last rule returned.</summary>
    public readonly QuotaRulePosition Next => new(_at.Second, _at.Third);

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (context.Volume.FormatVersion < 2)
        {
            Error = FsError.Unsupported;
            return true;
        }

        if (!context.Lock(LockRange.Quota, LockMode.Read, out var quotaLock))
            return false;
        while (rules.Count < limit)
        {
            if (!context.Next(quotaLock, _at, Last, out bool isFound, out var key, out var value))
                return false;
            if (!isFound)
                return true;
            if (value.Length != Disk.SizeOf<QuotaRuleItem>())
            {
                Error = FsError.Corrupt;
                return true;
            }

            rules.Add(Disk.Ref<QuotaRuleItem>(value));
            _at = Keys.QuotaRule(key.Second, key.Third + 1);
        }

        return true;
    }
}
