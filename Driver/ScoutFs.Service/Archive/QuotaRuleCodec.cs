using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <summary>Converts quota rules between their on-disk and protobuf forms.</summary>
internal static class QuotaRuleCodec
{
    private const int Names = 3;
    private const byte Selected = 1;
    private const byte OfCount = 1;

    /// <summary>Converts a rule to its on-disk form.</summary>
    /// <exception cref="Grpc.Core.RpcException">The rule is malformed. The engine checks its consistency.</exception>
    public static QuotaRuleItem Parse(QuotaRule rule)
    {
        if (rule.Names.Count != Names || rule.Priority > byte.MaxValue || rule.Operation > byte.MaxValue)
            throw ArchiveFailure.Of(FsError.Invalid, "A rule needs three names and a priority from 0 to 255.");
        var item = new QuotaRuleItem
        {
            Limit = rule.Limit,
            Prio = (byte)rule.Priority,
            Op = (byte)rule.Operation,
            RuleFlags = rule.IsOfCount ? OfCount : (byte)0,
        };
        for (int i = 0; i < Names; i++)
        {
            var name = rule.Names[i];
            item.NameVal[i] = name.Value;
            item.NameSource[i] = name.Source <= byte.MaxValue ? (byte)name.Source : byte.MaxValue;
            item.NameFlags[i] = name.IsSelected ? Selected : (byte)0;
        }

        return item;
    }

    /// <summary>Converts a stored rule to its protobuf form.</summary>
    public static QuotaRule Format(in QuotaRuleItem item)
    {
        var rule = new QuotaRule
        {
            Priority = item.Prio,
            Operation = item.Op,
            Limit = item.Limit,
            IsOfCount = (item.RuleFlags & OfCount) != 0,
        };
        for (int i = 0; i < Names; i++)
        {
            rule.Names.Add(new QuotaName
            {
                Value = item.NameVal[i],
                Source = item.NameSource[i],
                IsSelected = (item.NameFlags[i] & Selected) != 0,
            });
        }

        return rule;
    }
}
