using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Amazon.S3;
using Amazon.S3.Model;

namespace ScoutFs.Archiver.Stores;

/// <summary>The versions in a bucket.</summary>
internal sealed class S3Versions(S3Store store, IAmazonS3 client, S3Location place) : ObjectVersions(store, Advice)
{
    private const string Advice = "Object Lock protects them, or the credentials lack s3:ListBucketVersions or "
        + "s3:DeleteObjectVersion. A lifecycle rule that expires noncurrent versions frees it.";

    private static readonly string[] LimitWords = ["max", "limit", "exceed", "many"];
    private static readonly string[] OtherCauses = ["token", "auth", "timeout", "digest", "incomplete", "aborted"];

    private readonly S3Store _store = store;
    private readonly S3Listings _listings = new(store, client, place);

    /// <summary>Whether a failure may mean that an object has too many versions. No error code is standard for that.
    /// </summary>
    public static bool MayBeLimit(AmazonS3Exception exception)
    {
        return (Says("version") && LimitWords.Any(Says))
            || (exception.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Conflict && !OtherCauses.Any(Says));

        bool Says(string word) =>
            $"{exception.ErrorCode} {exception.Message}".Contains(word, StringComparison.OrdinalIgnoreCase);
    }

    /// <inheritdoc/>
    protected override IAsyncEnumerable<Entry> ListAsync(string prefix, CancellationToken end) =>
        _listings.ListVersionsAsync(prefix, end).Select(version => new Entry(
            version.Key[place.Prefix.Length..],
            string.IsNullOrEmpty(version.VersionId) ? NullVersion : version.VersionId,
            version.IsLatest != false,
            version.IsDeleteMarker == true,
            version.LastModified?.ToUniversalTime()));

    /// <inheritdoc/>
    protected override Task DeleteAsync(Entry version, CancellationToken end)
    {
        var request = new DeleteObjectRequest
        {
            BucketName = place.Bucket,
            Key = place.Prefix + version.Key,
            VersionId = version.Id,
        };
        return Attempt.CatchAsync(
            () => _store.CallAsync(
                "delete a version of", version.Key, token => client.DeleteObjectAsync(request, token), end),
            exception => exception.InnerException is AmazonS3Exception { StatusCode: HttpStatusCode.NotFound });
    }

    /// <inheritdoc/>
    protected override bool IsRefusal(StoreException exception) => exception.InnerException is AmazonS3Exception
    {
        StatusCode: HttpStatusCode.Forbidden or HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented
            or HttpStatusCode.MethodNotAllowed or HttpStatusCode.Conflict,
    };
}
