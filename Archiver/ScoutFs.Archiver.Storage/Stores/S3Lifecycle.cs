using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Amazon.S3;
using Amazon.S3.Model;

namespace ScoutFs.Archiver.Stores;

/// <summary>Finds out what the lifecycle rules of a bucket will do to the archive. Thread-safe.</summary>
internal sealed class S3Lifecycle(S3Store store, AmazonS3Client client, S3Location place)
{
    // A release asks for every batch of files.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    private volatile Tuple<(string?, string?), long>? _last;

    /// <inheritdoc cref="BucketRule.Judge"/>
    public async Task<(string? Fault, string? Caveat)> JudgeAsync(CancellationToken cancellationToken)
    {
        if (_last is var (known, at) && Stopwatch.GetElapsedTime(at) < Lifetime)
            return known;
        var verdict = await ReadAsync(cancellationToken) is { } rules
            ? BucketRule.Judge(rules, place.Prefix)
            : (await SampleAsync(cancellationToken), "The bucket's lifecycle rules cannot be read. Allow "
                + "s3:GetLifecycleConfiguration, or check that no rule expires current objects of the archive.");
        _last = new(verdict, Stopwatch.GetTimestamp());
        return verdict;
    }

    private static BucketRule? Convert(LifecycleRule rule)
    {
        var predicate = rule.Filter?.LifecycleFilterPredicate;
        var conditions = (predicate as LifecycleAndOperator)?.Operands ?? [predicate!];
        bool deletes = rule.Expiration is { Days: > 0 } or { Date: not null }
            or { Days: 0, ExpiredObjectDeleteMarker: not true };
        bool moves = rule.Transitions?.Exists(move => S3Store.NeedsRestore(move.StorageClass)) == true;

        // The archiver sets no tags, and has objects of all sizes.
        if (rule.Status == LifecycleRuleStatus.Disabled || !(deletes || moves)
            || conditions.OfType<LifecycleTagPredicate>().Any(one => !string.IsNullOrEmpty(one.Tag?.Key)))
            return null;
#pragma warning disable CS0618 // Services still return rules in the first form of the API.
        string? prefix = conditions.OfType<LifecyclePrefixPredicate>().FirstOrDefault()?.Prefix ?? rule.Prefix;
#pragma warning restore CS0618
        return new BucketRule(rule.Id, prefix ?? "", deletes);
    }

    // Null: the service does not show them to these credentials.
    private async Task<List<BucketRule>?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var response = await store.CallAsync(
                "read",
                "the lifecycle rules",
                end => client.GetLifecycleConfigurationAsync(place.Bucket, end),
                cancellationToken);

            // The SDK returns no rules both for status 404, which means that there are none, and for any other XML.
            return response.Configuration?.Rules is [_, ..] rules ? [.. rules.Select(Convert).OfType<BucketRule>()]
                : response.HttpStatusCode == HttpStatusCode.NotFound ? []
                : null;
        }
        catch (StoreException exception) when (exception.InnerException is AmazonS3Exception
        {
            StatusCode: HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                or HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented,
        })
        {
            return null;
        }
    }

    // Most services announce the expiry of an object to anyone who may read it.
    private async Task<string?> SampleAsync(CancellationToken cancellationToken)
    {
        foreach (ulong fsid in await store.ListVolumesAsync(cancellationToken))
        {
            var folders = ObjectKind.All.Where(kind => kind.IsArchivedData).Select(kind => kind.PrefixOf(fsid));
            if (Array.Find(await Task.WhenAll(folders.Distinct().Select(FindFaultAsync)), one => one is not null)
                is { } fault)
                return fault;
        }

        return null;

        async Task<string?> FindFaultAsync(string folder)
        {
            var first = await store.ListAsync(folder, cancellationToken).FirstOrDefaultAsync(cancellationToken);
            return first is { Key: { } key } ? (await store.AssessAsync(key, cancellationToken))?.Fault : null;
        }
    }
}
