using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Driver;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Converts quota rules to and from the ioctl structure.</summary>
internal static class KernelQuotaRule
{
    private const int Names = 3;

    /// <summary>Converts from the ioctl structure.</summary>
    public static QuotaRule Format(in ArchiveQuotaRule stored)
    {
        var rule = new QuotaRule
        {
            Priority = stored.Prio,
            Operation = stored.Op,
            Limit = stored.Limit,
            IsOfCount = (stored.RuleFlags & 1) != 0,
        };
        for (int i = 0; i < Names; i++)
        {
            rule.Names.Add(new QuotaName
            {
                Value = stored.NameValue[i],
                Source = stored.NameSource[i],
                IsSelected = (stored.NameFlags[i] & 1) != 0,
            });
        }

        return rule;
    }

    /// <summary>Converts to the ioctl structure. The rule must have three names.</summary>
    public static ArchiveQuotaRule Parse(QuotaRule rule)
    {
        var stored = new ArchiveQuotaRule
        {
            Prio = (byte)rule.Priority,
            Op = (byte)rule.Operation,
            Limit = rule.Limit,
            RuleFlags = rule.IsOfCount ? (byte)1 : (byte)0,
        };
        for (int i = 0; i < Names; i++)
        {
            stored.NameValue[i] = rule.Names[i].Value;
            stored.NameSource[i] = (byte)rule.Names[i].Source;
            stored.NameFlags[i] = rule.Names[i].IsSelected ? (byte)1 : (byte)0;
        }

        return stored;
    }
}
