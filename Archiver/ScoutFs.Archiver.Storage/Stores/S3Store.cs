using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace ScoutFs.Archiver.Stores;

/// <summary>A store in a bucket of an S3-compatible service.</summary>
/// <remarks>Large objects use multipart uploads with parts of equal size, which some services require.</remarks>
internal sealed class S3Store : IObjectStore
{
    // How long a restored object stays readable.
    private const int RestoreDays = 7;

    // Whether the service honors If-None-Match is tried with this object, when that begins to pay.
    private const int ProbedCreate = 8;

    private const string NoVersions = "The service reports no ETag for HEAD requests, so each release downloads its "
        + "copies again. Let any proxy pass that header.";

    // Like RequestTimeout, it includes the retries of the SDK.
    private static readonly TimeSpan UploadTimeout = TimeSpan.FromMinutes(30);

    private static readonly string[] ColdClasses = ["GLACIER", "DEEP_ARCHIVE", "GLACIER_IR", "INTELLIGENT_TIERING"];

    private readonly AmazonS3Client _client;
    private readonly S3Location _place;
    private readonly S3Lifecycle _lifecycle;
    private readonly S3Listings _listings;
    private readonly MarkWitness _mark;
    private readonly bool _isSlow;

    // The service has refused If-None-Match.
    private volatile bool _lacksConditions;

    // The service has refused to replace an object because of that header.
    private volatile bool _honorsConditions;

    // Interlocked: the objects that were created with one request.
    private long _createdCount;

    /// <summary>Creates the client, which connects on first use.</summary>
    /// <param name="place">The bucket.</param>
    /// <param name="credentials">Its keys.</param>
    /// <param name="isSlow">A read of file data may wait for a tape.</param>
    public S3Store(S3Location place, AWSCredentials credentials, bool isSlow = false)
    {
        // Credentials and region are explicit, so the SDK must not query the instance metadata service.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        (_place, _isSlow, _mark) = (place, isSlow, new MarkWitness(this));
        var configuration = new AmazonS3Config
        {
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            RetryMode = RequestRetryMode.Standard,
            MaxErrorRetry = 4,
            Timeout = isSlow ? UploadTimeout : TimeSpan.FromMinutes(5),

            // Many other services do not support the newer checksums. File data has its own SHA-256.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (place.Endpoint is { } endpoint)
        {
            configuration.ServiceURL = endpoint.ToString();
            configuration.AuthenticationRegion = place.Region;
            configuration.ForcePathStyle = true;
        }
        else
        {
            configuration.RegionEndpoint = RegionEndpoint.GetBySystemName(place.Region);
        }

        _client = new S3Client(credentials, configuration);
        _lifecycle = new S3Lifecycle(this, _client, place);
        _listings = new S3Listings(this, _client, place);
        Versions = new S3Versions(this, _client, place);
    }

    /// <inheritdoc/>
    public string Name => $"s3://{_place.Bucket}/{_place.Prefix}";

    /// <summary>The versions of its objects.</summary>
    public ObjectVersions Versions { get; }

    /// <inheritdoc cref="ObjectVersions.Notice"/>
    public string? Notice => Versions.Notice;

    /// <summary>Counts its requests and bytes.</summary>
    public StoreTraffic Traffic { get; init; } = new();

    /// <summary>The time limit of a request that neither uploads nor waits for a tape.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How long a download may be silent before the rest is requested again.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Whether all objects of a class can be read only after a restore.</summary>
    public static bool NeedsRestore(S3StorageClass? storage) => storage?.Value is "GLACIER" or "DEEP_ARCHIVE";

    /// <inheritdoc/>
    public IObjectWriter Create(string key, long expectedBytes) => new Writer(this, key, expectedBytes);

    /// <inheritdoc/>
    public async Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken)
    {
        if (length == 0)
            return Stream.Null;
        var range = offset > 0 || length is not null
            ? new ByteRange(offset, length is { } limit ? offset + limit - 1 : long.MaxValue)
            : null;
        var first = await Attempt.OrDefaultAsync(
            () => GetAsync(key, range, null, cancellationToken),
            exception => StatusOf(exception) == HttpStatusCode.RequestedRangeNotSatisfiable);
        if (first is null)
            return Stream.Null;
        _mark.OnOpened(key);
        ReadWitness.OnRead(key, range is not null || first.ContentLength < 0 ? null : Assess(
            key,
            first.ContentLength,
            first.ETag,
            first.Expiration,
            IsCold(first.StorageClass, first.RestoreExpiration, first.RestoreInProgress)));
        return Traffic.CountReads(
            new ResumingStream(first.ResponseStream, ResumeAsync, $"{key} in {Name}", StallTimeout));

        async Task<Stream> ResumeAsync(long done, CancellationToken cancellation)
        {
            long last = first.ContentLength > 0 ? offset + first.ContentLength - 1 : range?.End ?? long.MaxValue;
            return (await GetAsync(key, new ByteRange(offset + done, last), first.ETag, cancellation)).ResponseStream;
        }
    }

    /// <inheritdoc/>
    public async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken)
    {
        if (await TryHeadAsync(key, cancellationToken) is { } found)
            return found.ContentLength;

        // A response to HEAD has no error code, so a gateway's 404 looks the same. One to GET has.
        using var response = await Attempt.UnlessMissingAsync(() => GetAsync(key, null, null, cancellationToken));
        return response?.ContentLength;
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
        _listings.ListObjectsAsync(folder, cancellationToken)
            .Select(found => new StoredObject(found.Key[_place.Prefix.Length..], found.Size ?? 0)
            {
                NeedsRestore = NeedsRestore(found.StorageClass),
            });

    /// <inheritdoc/>
    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        var request = new DeleteObjectRequest { BucketName = _place.Bucket, Key = _place.Prefix + key };
        var done = await CallAsync("delete", key, end => _client.DeleteObjectAsync(request, end), cancellationToken);

        // An earlier version of a damaged object may be intact.
        if (string.Equals(done.DeleteMarker, "true", StringComparison.OrdinalIgnoreCase)
            && (StoreKeys.DamagedOf(key) is not { } aside || await FindLengthAsync(aside, cancellationToken) is null))
            await Versions.PurgeAsync(key, cancellationToken);
    }

    /// <inheritdoc/>
    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task RequireAvailableAsync(CancellationToken cancellationToken) => _mark.RequireAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        if (ReadWitness.Find(key) is { } seen)
            return seen;
        if (await TryHeadAsync(key, cancellationToken) is not { } head)
            return null;
        bool isCold = IsCold(head.StorageClass, head.RestoreExpiration, head.RestoreInProgress);
        var found = Assess(key, head.ContentLength, head.ETag, head.Expiration, isCold);
        if (key != StoreMark.Key)
            return found;
        var (fault, caveat) = await _lifecycle.JudgeAsync(cancellationToken);
        return found with
        {
            Fault = fault ?? found.Fault,
            IsExpiring = fault is not null || found.IsExpiring,
            Caveat = found.Version is null ? $"{caveat} {NoVersions}".TrimStart() : caveat,
        };
    }

    /// <inheritdoc/>
    public async Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        var found = await TryHeadAsync(key, cancellationToken);
        var request = new RestoreObjectRequest { BucketName = _place.Bucket, Key = _place.Prefix + key };

        // The archive tiers of Intelligent-Tiering refuse a lifetime, and take an empty request.
        if (found?.StorageClass != S3StorageClass.IntelligentTiering)
            request.Days = RestoreDays;
        try
        {
            _ = await CallAsync("restore", key, end => _client.RestoreObjectAsync(request, end), cancellationToken);
        }
        catch (StoreException exception) when ((exception.InnerException as AmazonS3Exception)?.ErrorCode
            is "RestoreAlreadyInProgress" or "ObjectAlreadyInActiveTierError" or "InvalidObjectState")
        {
            // It is being restored, or needs no restore.
        }
    }

    /// <inheritdoc/>
    public async Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken)
    {
        await Versions.SweepAsync(before, cancellationToken);
        var uploads = await _listings.ListUploadsAsync(cancellationToken).Where(IsOwn).ToListAsync(cancellationToken);
        foreach (var upload in uploads)
        {
            // Some services do not report when a multipart upload was initiated.
            var begun = upload.Initiated ?? await _listings.ListPartsAsync(upload, cancellationToken)
                .Select(part => part.LastModified).MinAsync(null, cancellationToken);
            if (begun?.ToUniversalTime() < before)
                _ = await AbortAsync(upload.Key, upload.UploadId, cancellationToken);
        }

        // Other programs may share the bucket. Only contents and the catalogue are large enough for parts.
        bool IsOwn(MultipartUpload upload) => upload.Key.StartsWith(_place.Prefix, StringComparison.Ordinal)
            && StoreKeys.FsidOf(upload.Key[_place.Prefix.Length..]) is not null;
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    /// <summary>Makes a request within a time limit, and converts its failures.</summary>
    public async Task<T> CallAsync<T>(
        string action,
        string key,
        Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken,
        TimeSpan? timeout = null)
    {
        // The SDK's own timeout ends with the headers, and it reads some bodies without the token.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        end.CancelAfter(timeout ?? RequestTimeout);
        Traffic.CountRequest();
        try
        {
            return await call(end.Token).WaitAsync(end.Token);
        }
        catch (AmazonS3Exception exception)
        {
            string reason = exception.ErrorCode switch
            {
                "NoSuchBucket" => $"there is no bucket {_place.Bucket}",
                "InvalidAccessKeyId" or "SignatureDoesNotMatch" => "the service rejects the credentials",
                "AccessDenied" => "the credentials lack the permission",
                "MaxVersionsExceeded" => "it has too many versions. Delete its noncurrent ones, or raise the limit",
                "InvalidObjectState" => "it is in a cold storage class",
                "PermanentRedirect" or "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException"
                    or "MovedPermanently" or "Moved" =>
                    $"the bucket is not in the region {_place.Region}. Give its region to \"init\" with --region, or "
                    + $"as s3.region in the configuration. The service says: {exception.Message}",
                _ => exception.Message,
            };
            string code = exception.ErrorCode ?? exception.StatusCode.ToString();
            throw new StoreException(
                $"Cannot {action} {key} in {Name}: {reason} ({code}).", code == "NoSuchKey", exception)
            {
                IsCold = code == "InvalidObjectState",
                MayBeVersionLimit = S3Versions.MayBeLimit(exception),
                IsDenied = code == "AccessDenied",
                IsFull = exception.StatusCode == HttpStatusCode.InsufficientStorage
                    || code.Contains("Quota", StringComparison.Ordinal),
                IsTooLarge = code == "EntityTooLarge" || exception.StatusCode == HttpStatusCode.RequestEntityTooLarge,
            };
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The SDK passes on whatever its parsers throw at a response that is not from S3.
            cancellationToken.ThrowIfCancellationRequested();
            string place = _place.Endpoint?.ToString() ?? $"Amazon S3 in {_place.Region}";
            throw new StoreException(
                $"Cannot {action} {key} in {Name}: no valid response from {place}: "
                + (end.IsCancellationRequested ? "The request timed out." : exception.GetBaseException().Message),
                inner: exception);
        }
    }

    private static bool IsCold(S3StorageClass? storage, DateTime? restoredUntil, bool? isRestoring) =>
        ColdClasses.Contains(storage?.Value) && (restoredUntil is null || isRestoring == true);

    private static Assessment Assess(string key, long bytes, string? etag, Expiration? expiry, bool isCold) => new(
        bytes,
        etag is { Length: > 0 } ? etag : null,
        expiry is null ? null : BucketRule.DescribeExpiry(expiry.RuleId, $"{key} on {expiry.ExpiryDate:yyyy-MM-dd}"))
    {
        IsCold = isCold,
        IsChecksummed = true,
        IsExpiring = expiry is not null,
    };

    private static HttpStatusCode? StatusOf(Exception exception) =>
        (exception.InnerException as AmazonS3Exception)?.StatusCode;

    private async Task<GetObjectMetadataResponse?> TryHeadAsync(string key, CancellationToken cancellationToken)
    {
        var request = new GetObjectMetadataRequest { BucketName = _place.Bucket, Key = _place.Prefix + key };
        return await Attempt.OrDefaultAsync(
            () => CallAsync("find", key, end => _client.GetObjectMetadataAsync(request, end), cancellationToken),
            exception => StatusOf(exception) is HttpStatusCode.NotFound);
    }

    // The request gets the value of If-None-Match. Services other than Amazon's may refuse that header or silently
    // ignore it, so they are asked for the key first, until a repeated request has shown that they honor it.
    private async Task<bool> TryCreateAsync(
        string key, bool isRepeatable, Func<string?, Task> send, CancellationToken cancellationToken)
    {
        bool isTrusted = !_lacksConditions && (_place.Endpoint is null || (isRepeatable && _honorsConditions));
        if (!isTrusted && await TryHeadAsync(key, cancellationToken) is not null)
            return false;
        string? condition = _lacksConditions ? null : "*";
        try
        {
            await send(condition);
            if (!isTrusted && isRepeatable && condition is not null
                && Interlocked.Increment(ref _createdCount) == ProbedCreate)
            {
                _honorsConditions = await Attempt.OnStoreAsync(() => send(condition)) is { } refusal
                    && StatusOf(refusal) == HttpStatusCode.PreconditionFailed;
            }

            return true;
        }
        catch (StoreException exception) when (StatusOf(exception) == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
        catch (StoreException exception) when (condition is not null && !isTrusted && !exception.IsTooLarge
            && StatusOf(exception) is HttpStatusCode.NotImplemented or HttpStatusCode.BadRequest)
        {
            // If the header was not the cause, this fails too.
            await send(null);
            _lacksConditions = true;
            return true;
        }
    }

    private async Task<GetObjectResponse> GetAsync(
        string key, ByteRange? range, string? etag, CancellationToken cancellationToken)
    {
        var request = new GetObjectRequest
        {
            BucketName = _place.Bucket,
            Key = _place.Prefix + key,
            ByteRange = range,
            EtagToMatch = etag,
        };
        try
        {
            var timeout = _isSlow && ObjectKind.Find(key) is { MayBeCold: true } ? UploadTimeout : RequestTimeout;
            var response = await CallAsync(
                "read", key, end => _client.GetObjectAsync(request, end), cancellationToken, timeout);
            if (range is not { Start: > 0 } || response.HttpStatusCode == HttpStatusCode.PartialContent)
                return response;
            response.Dispose();
            throw new StoreException($"Cannot read {key} in {Name}: the response is not the requested range.");
        }
        catch (StoreException exception) when (exception.IsMissing && key != StoreMark.Key)
        {
            await RequireAvailableAsync(cancellationToken);
            throw;
        }
    }

    private Task<AbortMultipartUploadResponse> AbortAsync(
        string key, string uploadId, CancellationToken cancellationToken)
    {
        var request = new AbortMultipartUploadRequest { BucketName = _place.Bucket, Key = key, UploadId = uploadId };
        return CallAsync(
            "drop parts of", key, end => _client.AbortMultipartUploadAsync(request, end), cancellationToken);
    }

    // S3 acknowledges an upload without a body. A gateway's page with status 200 has stored nothing.
    private async Task<T> UploadAsync<T>(
        string key, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
        where T : AmazonWebServiceResponse
    {
        var response = await CallAsync("write", key, call, cancellationToken, UploadTimeout);
        return response.ContentLength <= 0
            ? response
            : throw new StoreException($"Cannot write {key} in {Name}: the response is not from an S3 service.");
    }

    private sealed class Writer(S3Store store, string key, long expectedBytes) : PartWriter(expectedBytes)
    {
        private const int MaxCreateAttempts = 5;

        private static readonly TimeSpan ConflictBackoff = TimeSpan.FromMilliseconds(100);

        private readonly string _bucket = store._place.Bucket;
        private readonly string _fullKey = store._place.Prefix + key;
        private string? _uploadId;

        public override async Task CompleteAsync(CancellationToken cancellationToken)
        {
            await EndPartsAsync(cancellationToken);
            await PublishAsync(null, cancellationToken);
        }

        public override async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken)
        {
            await EndPartsAsync(cancellationToken);
            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    return await store.TryCreateAsync(
                        key,
                        _uploadId is null,
                        condition => PublishAsync(condition, cancellationToken),
                        cancellationToken);
                }
                catch (StoreException exception) when (StatusOf(exception) == HttpStatusCode.Conflict)
                {
                    // Another request for the key was in flight. The SDK does not retry this status.
                    await Task.Delay(ConflictBackoff * attempt, cancellationToken);
                    if (await store.TryHeadAsync(key, cancellationToken) is not null)
                        return false;

                    // A conflict ends a multipart upload, and only the caller has the data for a new one.
                    if (_uploadId is not null || attempt == MaxCreateAttempts)
                        throw;
                }
            }
        }

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            if (_uploadId is null)
                return;
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(10));

            // If this fails, cleaning aborts the upload later.
            await ((Task)store.AbortAsync(_fullKey, _uploadId, timeout.Token))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        protected override async Task BeginAsync(CancellationToken cancellationToken)
        {
            var begin = new InitiateMultipartUploadRequest { BucketName = _bucket, Key = _fullKey };
            var begun = await store.CallAsync(
                "begin", key, end => store._client.InitiateMultipartUploadAsync(begin, end), cancellationToken);
            _uploadId = begun.UploadId;
        }

        protected override async Task<string> SendPartAsync(int number, Stream body, string md5, CancellationToken end)
        {
            store.Traffic.CountWritten(body.Length);
            var request = new UploadPartRequest
            {
                BucketName = _bucket,
                Key = _fullKey,
                UploadId = _uploadId,
                PartNumber = number,
                PartSize = body.Length,
                InputStream = body,
                MD5Digest = md5,
                UseChunkEncoding = false,
            };
            return (await store.UploadAsync(key, token => store._client.UploadPartAsync(request, token), end)).ETag;
        }

        private async Task PublishAsync(string? ifNoneMatch, CancellationToken cancellationToken)
        {
            if (_uploadId is null)
            {
                var whole = new PutObjectRequest
                {
                    BucketName = _bucket,
                    Key = _fullKey,
                    AutoCloseStream = false,
                    ContentType = "application/octet-stream",
                    UseChunkEncoding = false,
                    IfNoneMatch = ifNoneMatch,
                };
                var stored = await Whole!.SendAsync((body, md5) =>
                {
                    (whole.InputStream, whole.MD5Digest) = (body, md5);
                    store.Traffic.CountWritten(body.Length);
                    return store.UploadAsync(
                        key, end => store._client.PutObjectAsync(whole, end), cancellationToken);
                });
                store.Versions.OnWritten(stored.VersionId);
                return;
            }

            var request = new CompleteMultipartUploadRequest
            {
                BucketName = _bucket,
                Key = _fullKey,
                UploadId = _uploadId,
                PartETags = [.. Parts.Select((etag, index) => new PartETag(index + 1, etag))],
                IfNoneMatch = ifNoneMatch,
            };
            _ = await store.CallAsync(
                "complete",
                key,
                end => store._client.CompleteMultipartUploadAsync(request, end),
                cancellationToken,
                UploadTimeout);
            _uploadId = null;
        }
    }
}
