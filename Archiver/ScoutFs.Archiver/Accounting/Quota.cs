using System.Linq;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Accounting;

/// <summary>A limit on the length of all files of a user, group or project, online or not.</summary>
/// <param name="Kind">One of <see cref="VolumePolicy.QuotaKinds"/>.</param>
/// <param name="Id">The UID, GID or project ID.</param>
/// <param name="LimitBytes">Writes fail from this total on.</param>
internal sealed record Quota(TotalKind Kind, ulong Id, ulong LimitBytes)
{
    /// <summary>Its rule on the volume. Any other rule has precedence.</summary>
    public QuotaRule Rule => new()
    {
        Priority = 0,
        Operation = QuotaOperation.Write,
        First = new(QuotaSource.Literal, (ulong)Kind),
        Second = new(Source, Id, IsSelecting: true),
        Third = new(QuotaSource.Literal),
        Limit = LimitBytes,
    };

    /// <summary>Its rule with precedence over all others.</summary>
    public QuotaRule BlockingRule => Rule with { Priority = byte.MaxValue };

    private QuotaSource Source => Kind switch
    {
        TotalKind.User => QuotaSource.User,
        TotalKind.Group => QuotaSource.Group,
        _ => QuotaSource.Project,
    };

    /// <summary>The quota of either rule; null for any other.</summary>
    public static Quota? Of(QuotaRule rule) => VolumePolicy.QuotaKinds
        .Select(kind => new Quota(kind, rule.Second.Value, rule.Limit))
        .FirstOrDefault(quota => quota.Rule == rule || quota.BlockingRule == rule);
}
