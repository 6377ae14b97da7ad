using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Amazon.S3;
using Amazon.S3.Model;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Frees the space that a versioned bucket keeps for what the archiver has deleted or rewritten. Thread-safe.
/// </summary>
/// <remarks>The versions of data and catalogue objects that another program has deleted or overwritten stay: they are
/// what versioning is there to protect.</remarks>
internal sealed class S3Versions(S3Store store, IAmazonS3 client, S3Location place)
{
    private const int ParallelCount = 8;

    // Bounds memory. An archiver writes about 17,000 heartbeats a day.
    private const int MaxDropped = 200_000;

    // The ID of a version from a time without versioning.
    private const string NullVersion = "null";

    private volatile bool _isVersioned;
    private volatile string? _notice;

    /// <summary>A warning that versions could not be deleted; null: that has not happened.</summary>
    public string? Notice => _notice;

    /// <summary>Deletes all versions of an object that has just got a delete marker.</summary>
    public Task PurgeAsync(string key, CancellationToken cancellationToken) => TryAsync(async () =>
    {
        _isVersioned = true;

        // The key sorts before all others that begin with it.
        string full = place.Prefix + key;
        var versions = await ListAsync(full, cancellationToken).SelectMany(page => page.Versions ?? [])
            .TakeWhile(version => version.Key == full)
            .ToListAsync(cancellationToken);
        if (versions.Find(version => version.IsLatest == true) is not { IsDeleteMarker: true } marker)
            return;

        // The marker last, or an earlier version would become current.
        foreach (var version in versions.Where(version => version != marker))
            await DeleteAsync(version, cancellationToken);

        // While versioning is suspended, an object that is written now has the same ID as the marker.
        if (marker.VersionId != NullVersion)
            await DeleteAsync(marker, cancellationToken);
    });

    /// <summary>Deletes the noncurrent versions of heartbeats and other state that were written before a time.
    /// </summary>
    /// <remarks>A cleaning deletes objects first, which shows whether the bucket is versioned.</remarks>
    public Task DropStateAsync(DateTime before, CancellationToken cancellationToken) => TryAsync(async () =>
    {
        if (!_isVersioned)
            return;
        var old = ListAsync(place.Prefix + StoreKeys.Volumes, cancellationToken)
            .SelectMany(page => page.CommonPrefixes ?? [])
            .Select(folder => StoreKeys.FsidOf(folder[place.Prefix.Length..]))
            .SelectMany(fsid => fsid is { } one ? [StoreKeys.OfVolume(one), StoreKeys.Movers(one)] : NoFolders())
            .SelectMany(folder => ListAsync(place.Prefix + folder, cancellationToken))
            .SelectMany(page => page.Versions ?? [])
            .Where(version => version.IsLatest == false && version.LastModified?.ToUniversalTime() < before);

        // Some services cannot continue a listing after a version that was deleted.
        await Parallel.ForEachAsync(
            await old.Take(MaxDropped).ToListAsync(cancellationToken),
            Concurrency.Of(ParallelCount, cancellationToken),
            async (version, end) => await DeleteAsync(version, end));

        static string[] NoFolders() => [];
    });

    private async Task TryAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (StoreException exception) when (exception.InnerException is AmazonS3Exception
        {
            StatusCode: HttpStatusCode.Forbidden or HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented,
        })
        {
            _notice = $"The bucket of {store.Name} is versioned, and keeps the space of deleted objects: Object Lock "
                + "protects them, or the credentials lack s3:ListBucketVersions or s3:DeleteObjectVersion. A "
                + "lifecycle rule that expires noncurrent versions frees it.";
        }
    }

    // Only the objects and folders that are directly below the prefix.
    private async IAsyncEnumerable<ListVersionsResponse> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ListVersionsRequest { BucketName = place.Bucket, Prefix = prefix, Delimiter = "/" };
        while (true)
        {
            var page = await store.CallAsync(
                "list the versions of", prefix, end => client.ListVersionsAsync(request, end), cancellationToken);
            yield return page;
            var next = (page.NextKeyMarker, page.NextVersionIdMarker);
            if (page.IsTruncated != true || next == (request.KeyMarker, request.VersionIdMarker))
                yield break;
            (request.KeyMarker, request.VersionIdMarker) = next;
        }
    }

    private async Task DeleteAsync(S3ObjectVersion version, CancellationToken cancellationToken)
    {
        var request = new DeleteObjectRequest
        {
            BucketName = place.Bucket,
            Key = version.Key,
            VersionId = version.VersionId,
        };
        try
        {
            _ = await store.CallAsync(
                "delete a version of", version.Key, end => client.DeleteObjectAsync(request, end), cancellationToken);
        }
        catch (StoreException exception)
            when (exception.InnerException is AmazonS3Exception { StatusCode: HttpStatusCode.NotFound })
        {
            // Another archiver has deleted it.
        }
    }
}
