using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Stores;

/// <summary>An enabled lifecycle rule that deletes current objects, or moves them to a class that needs a restore.
/// </summary>
/// <param name="Id">Its name.</param>
/// <param name="Prefix">What the keys of its objects begin with, from the root of the bucket.</param>
/// <param name="Deletes">It deletes them; otherwise it moves them.</param>
internal sealed record BucketRule(string Id, string Prefix, bool Deletes)
{
    /// <summary>What some rules mean for the store with a prefix: see <see cref="Assessment"/>.</summary>
    public static (string? Fault, string? Caveat) Judge(IReadOnlyList<BucketRule> rules, string storePrefix)
    {
        var deleting = rules.FirstOrDefault(rule => rule.Deletes && rule.ListKinds(storePrefix).Any());
        var moving = rules.FirstOrDefault(
            rule => !rule.Deletes && rule.ListKinds(storePrefix).Any(kind => !kind.MayBeCold));
        return (
            deleting is null ? null : DescribeExpiry(deleting.Id, "objects of the archive"),
            moving is null ? null : $"The bucket's lifecycle rule \"{moving.Id}\" can move the catalogue to a cold "
                + $"class, which stops the archiver. Limit it to the prefix {storePrefix}volumes/FSID/contents/.");
    }

    /// <summary>The fault of objects that a rule will delete.</summary>
    public static string DescribeExpiry(string? id, string objects) =>
        $"The bucket's lifecycle rule \"{id}\" will delete {objects}, even if released files have no other copy. "
        + "Remove that rule, or let it expire only noncurrent versions.";

    private IEnumerable<ObjectKind> ListKinds(string storePrefix)
    {
        if (storePrefix.StartsWith(Prefix, StringComparison.Ordinal))
            return ObjectKind.All;
        if (!Prefix.StartsWith(storePrefix, StringComparison.Ordinal))
            return [];

        // A prefix may end within an FSID.
        string own = Prefix[storePrefix.Length..];
        return ObjectKind.Below(
            own.StartsWith(StoreKeys.Volumes, StringComparison.Ordinal) && own.Length < StoreKeys.OfVolume(0).Length
                ? StoreKeys.Volumes
                : own);
    }
}
