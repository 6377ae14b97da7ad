using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Amazon.S3;
using Amazon.S3.Model;

namespace ScoutFs.Archiver.Stores;

/// <summary>The paged listings of a bucket. Their keys include the store's prefix. Thread-safe.</summary>
/// <remarks>IsTruncated decides whether a listing continues. Without a marker, it does so after its last item.
/// </remarks>
internal sealed class S3Listings(S3Store store, IAmazonS3 client, S3Location place)
{
    private const int FullPage = 1000;

    /// <summary>The objects in a folder of the store.</summary>
    public IAsyncEnumerable<S3Object> ListObjectsAsync(string folder, CancellationToken end) => Paging.ReadAsync(
        $"{folder} in {store.Name}",
        async at =>
        {
            var page = await FetchObjectsAsync(folder, at, end);

            // The SDK takes any well-formed web page for an empty list, and some services send no more than that.
            if (page is { IsTruncated: null, S3Objects: null or [] })
            {
                await store.RequireAvailableAsync(end);
                page = await FetchObjectsAsync(folder, at, end);
            }

            return PageOf(
                at, page.S3Objects, page.IsTruncated, new(null, page.NextContinuationToken), one => new(one.Key, null));
        },
        found => found.Key);

    /// <summary>The versions and delete markers of the keys with a prefix, key by key.</summary>
    public IAsyncEnumerable<S3ObjectVersion> ListVersionsAsync(
        string prefix, CancellationToken end) => Paging.ReadAsync(
        $"the versions of {prefix} in {store.Name}",
        async at =>
        {
            var request = new ListVersionsRequest
            {
                BucketName = place.Bucket,
                Prefix = place.Prefix + prefix,
                KeyMarker = at.Key,
                VersionIdMarker = at.Token,
            };
            var page = await store.CallAsync(
                "list the versions of", prefix, token => client.ListVersionsAsync(request, token), end);

            // Some services list the delete markers of a page apart from its versions, so its last item is unknown.
            var versions = page.Versions?.OrderBy(version => version.Key, StringComparer.Ordinal).ToList();
            var next = new Paging.Marker(page.NextKeyMarker, page.NextVersionIdMarker);
            return PageOf(at, versions, page.IsTruncated, next, _ => default);
        },
        version => $"{version.Key} {version.VersionId}");

    /// <summary>The unfinished multipart uploads.</summary>
    public IAsyncEnumerable<MultipartUpload> ListUploadsAsync(CancellationToken end) => Paging.ReadAsync(
        $"the uploads in {store.Name}",
        async at =>
        {
            var request = new ListMultipartUploadsRequest
            {
                BucketName = place.Bucket,
                Prefix = place.Prefix,
                KeyMarker = at.Key,
                UploadIdMarker = at.Token,
            };
            var page = await store.CallAsync(
                "list", "uploads", token => client.ListMultipartUploadsAsync(request, token), end);
            var next = new Paging.Marker(page.NextKeyMarker, page.NextUploadIdMarker);
            return PageOf(at, page.MultipartUploads, page.IsTruncated, next, one => new(one.Key, one.UploadId));
        },
        upload => $"{upload.Key} {upload.UploadId}");

    /// <summary>The parts of an upload.</summary>
    public IAsyncEnumerable<PartDetail> ListPartsAsync(
        MultipartUpload upload, CancellationToken end) => Paging.ReadAsync(
        $"the parts of {upload.Key} in {store.Name}",
        async at =>
        {
            var request = new ListPartsRequest
            {
                BucketName = place.Bucket,
                Key = upload.Key,
                UploadId = upload.UploadId,
                PartNumberMarker = at.Token,
            };
            var page = await store.CallAsync(
                "list parts of", upload.Key, token => client.ListPartsAsync(request, token), end);
            var next = new Paging.Marker(null, page.NextPartNumberMarker > 0 ? $"{page.NextPartNumberMarker}" : null);
            return PageOf(at, page.Parts, page.IsTruncated, next, one => new(null, $"{one.PartNumber}"));
        },
        part => $"{part.PartNumber}");

    // Without IsTruncated, a full page does not end a listing, and neither does a later page that says nothing.
    private static Paging.Page<T> PageOf<T>(
        Paging.Marker at, List<T>? items, bool? isTruncated, Paging.Marker next, Func<T, Paging.Marker> after) => new(
        items ??= [],
        isTruncated ?? (next != default || items.Count == FullPage || (at.Token is not null && items is [])),
        next == default && items is [.., var last] ? after(last) : next);

    private Task<ListObjectsV2Response> FetchObjectsAsync(string folder, Paging.Marker at, CancellationToken end)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = place.Bucket,
            Prefix = place.Prefix + folder,
            StartAfter = at.Key,
            ContinuationToken = at.Token,
        };
        return store.CallAsync("list", folder, token => client.ListObjectsV2Async(request, token), end);
    }
}
