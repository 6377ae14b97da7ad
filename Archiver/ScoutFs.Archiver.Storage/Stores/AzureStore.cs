using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Azure;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>A store in a container of Azure Blob Storage. Each object is a block blob.</summary>
internal sealed class AzureStore : ITieredStore
{
    private static readonly TimeSpan UploadTimeout = TimeSpan.FromMinutes(30);

    private readonly AzureConnection _service;
    private readonly MarkWitness _mark;
    private readonly string _prefix;

    /// <summary>Creates the client, which connects on first use.</summary>
    public AzureStore(AzureConnection service)
    {
        (_service, _mark) = (service, new MarkWitness(this));
        _prefix = $"{new BlobUriBuilder(service.Place.Url).BlobName?.Trim('/')}/".TrimStart('/');
        Versions = new AzureVersions(this, service, _prefix);
    }

    /// <summary>The versions of its objects.</summary>
    public ObjectVersions Versions { get; }

    /// <inheritdoc cref="ObjectVersions.Notice"/>
    public string? Notice => Versions.Notice;

    /// <inheritdoc/>
    public string Name => $"{_service.Place.Url}";

    /// <summary>How long a download may be silent before the rest is requested again.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <inheritdoc/>
    public IObjectWriter Create(string key, long expectedBytes) => new Writer(this, key, expectedBytes);

    /// <inheritdoc/>
    public async Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken)
    {
        var first = length == 0 ? null : await Attempt.OrDefaultAsync(
            () => GetAsync(key, new HttpRange(offset, length), null, cancellationToken),
            exception => AzureConnection.CodeOf(exception) == "InvalidRange");
        if (first is null)
            return Stream.Null;
        _mark.OnOpened(key);
        return _service.Traffic.CountReads(
            new ResumingStream(BodyOf(first), ResumeAsync, $"{key} in {Name}", StallTimeout));

        async Task<Stream> ResumeAsync(long done, CancellationToken end) => done == first.Details.ContentLength
            ? Stream.Null
            : BodyOf(await Attempt.UnlessMissingAsync(
                () => GetAsync(key, new HttpRange(offset + done, length - done), first.Details.ETag, end))
                ?? throw new StoreException($"{key} in {Name} was deleted while it was being read."));
    }

    /// <inheritdoc/>
    public async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        (await FindAsync(key, cancellationToken))?.Bytes;

    /// <inheritdoc/>
    public async Task<BlobState?> FindAsync(string key, CancellationToken cancellationToken)
    {
        var response = await Attempt.UnlessMissingAsync(
            () => CallAsync("find", key, (blob, end) => blob.GetPropertiesAsync(null, end), cancellationToken));
        if (response?.Value is not { } found)
            return null;
        return new BlobState(
            found.ContentLength,
            string.Concat($"{found.ETag}".Where(char.IsAsciiLetterOrDigit)),
            Enum.TryParse(found.AccessTier, out BlobTier tier) && !found.AccessTierInferred ? tier : BlobTier.Hot,
            found.AccessTierChangedOn > found.LastModified ? found.AccessTierChangedOn : found.LastModified)
        {
            IsPending = found.ArchiveStatus is not null || found.BlobCopyStatus == CopyStatus.Pending,
            HasFailed = found.BlobCopyStatus is CopyStatus.Failed or CopyStatus.Aborted,
            Expires = found.ExpiresOn == default ? null : found.ExpiresOn,
        };
    }

    /// <inheritdoc/>
    public async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        if (await FindAsync(key, cancellationToken) is not { } found)
            return null;
        string? fault = found.Expires is { } expiry
            ? $"Azure will delete {key} on {expiry:yyyy-MM-dd}. Remove the blob's expiry time."
            : null;
        return new Assessment(found.Bytes, found.Version is "" ? null : found.Version, fault)
        {
            IsCold = found.Tier != BlobTier.Hot,
            IsChecksummed = true,
            IsExpiring = fault is not null,
            Caveat = "The account's lifecycle rules cannot be read through the Blob service. Check in the Azure portal "
                + "that no rule deletes current blobs of the archive.",
        };
    }

    /// <inheritdoc/>
    /// <remarks>An account with a hierarchical namespace also lists its directories.</remarks>
    public IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
        _service.ListAsync(folder, new() { Prefix = _prefix + folder, Traits = BlobTraits.Metadata }, cancellationToken)
            .Where(blob => blob.Metadata?.ContainsKey("hdi_isfolder") != true)
            .Select(found => new StoredObject(found.Name[_prefix.Length..], found.Properties.ContentLength ?? 0)
            {
                NeedsRestore = found.Properties.AccessTier == AccessTier.Archive,
            });

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        Attempt.UnlessMissingAsync(() => CallAsync(
            "delete",
            key,
            (blob, end) => blob.DeleteAsync(DeleteSnapshotsOption.IncludeSnapshots, null, end),
            cancellationToken));

    /// <inheritdoc/>
    public Task SetTierAsync(string key, BlobTier tier, CancellationToken cancellationToken) =>
        CallAsync("move", key, (blob, end) => blob.SetAccessTierAsync($"{tier}", null, null, end), cancellationToken);

    /// <inheritdoc/>
    public Task BeginCopyAsync(string key, string version, string target, CancellationToken cancellationToken)
    {
        var options = new BlobCopyFromUriOptions
        {
            AccessTier = AccessTier.Hot,
            RehydratePriority = RehydratePriority.Standard,
            SourceConditions = new() { IfMatch = new ETag($"\"{version}\"") },
            DestinationConditions = new() { IfNoneMatch = ETag.All },
        };
        return Attempt.CatchAsync(
            () => _service.CallAsync(
                "rehydrate",
                key,
                (container, end) => container.GetBlobClient(_prefix + target)
                    .StartCopyFromUriAsync(container.GetBlobClient(_prefix + key).Uri, options, end),
                cancellationToken),
            exception => IsTaken(exception) || AzureConnection.CodeOf(exception) == "PendingCopyOperation");
    }

    /// <inheritdoc/>
    public Task RequireAvailableAsync(CancellationToken cancellationToken) => _mark.RequireAsync(cancellationToken);

    /// <summary>Rehydrates the object itself. <see cref="TieredStore"/> prefers a copy.</summary>
    public Task RequestRestoreAsync(string key, CancellationToken cancellationToken) =>
        SetTierAsync(key, BlobTier.Hot, cancellationToken);

    /// <summary>Deletes old versions. Azure itself drops uncommitted blocks after a week.</summary>
    public Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) =>
        Versions.SweepAsync(before, cancellationToken);

    /// <inheritdoc/>
    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Does nothing: the SDK shares its connections.</summary>
    public void Dispose()
    {
    }

    private static bool IsTaken(Exception exception) =>
        AzureConnection.CodeOf(exception) is "BlobAlreadyExists" or "ConditionNotMet" or "TargetConditionNotMet";

    // The SDK resumes a broken download itself, and then throws the failures of those requests.
    private static Stream BodyOf(BlobDownloadStreamingResult result) => ReadOnlyStream.Of(result, async (buffer, end) =>
    {
        try
        {
            return await result.Content.ReadAsync(buffer, end);
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or OutOfMemoryException))
        {
            throw new IOException("The download was interrupted.");
        }
    });

    private async Task<BlobDownloadStreamingResult> GetAsync(
        string key, HttpRange range, ETag? version, CancellationToken cancellationToken)
    {
        var options = new BlobDownloadOptions { Range = range, Conditions = new() { IfMatch = version } };
        return await CallAsync(
            "read", key, (blob, end) => blob.DownloadStreamingAsync(options, end), cancellationToken);
    }

    private async Task<T> CallAsync<T>(
        string action,
        string key,
        Func<BlockBlobClient, CancellationToken, Task<T>> call,
        CancellationToken cancellationToken,
        TimeSpan? timeout = null)
    {
        try
        {
            return await _service.CallAsync(
                action,
                key,
                (container, end) => call(container.GetBlockBlobClient(_prefix + key), end),
                cancellationToken,
                timeout);
        }
        catch (StoreException exception) when (exception.IsMissing && key != StoreMark.Key)
        {
            await RequireAvailableAsync(cancellationToken);
            throw;
        }
    }

    // An immutable container must not become an archive. A SAS token may not read its policy, so this tries it out.
    private async Task RequireRewritableAsync(CancellationToken cancellationToken)
    {
        string probe = $"{StoreKeys.Probe}{UniqueIds.New():n}";
        await this.WriteTextAsync(probe, "written\n", cancellationToken);
        await this.WriteTextAsync(probe, "rewritten\n", cancellationToken);
        _ = await this.DiscardAsync(probe, cancellationToken);
    }

    private sealed class Writer(AzureStore store, string key, long expectedBytes) : PartWriter(expectedBytes)
    {
        // All writers of a blob share its uncommitted blocks.
        private readonly Guid _id = UniqueIds.New();

        // An archived blob takes no blocks. Whether that is a failure depends on how the write ends.
        private volatile StoreException? _refusal;

        public override async Task CompleteAsync(CancellationToken cancellationToken)
        {
            try
            {
                await PublishAsync(null, cancellationToken);
            }
            catch (StoreException exception) when (exception.IsCold)
            {
                // Deleting it first could lose the pieces that only it has intact. A repair from the online file
                // takes another key after a conflict.
                await store.RequestRestoreAsync(key, cancellationToken);
                string message = $"{exception.Message} It is being rehydrated, and can then be replaced.";
                throw new StoreException(message) { IsCold = true, IsConflict = true };
            }
        }

        public override async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken)
        {
            try
            {
                await PublishAsync(new() { IfNoneMatch = ETag.All }, cancellationToken);
                return true;
            }
            catch (StoreException exception) when (IsTaken(exception) || exception.IsCold
                || AzureConnection.CodeOf(exception) == "InvalidBlockList")
            {
                // The commit of another writer discards the blocks of this one.
                if (IsTaken(exception) || await store.FindAsync(key, cancellationToken) is not null)
                    return false;
                throw;
            }
        }

        protected override async Task<string> SendPartAsync(int number, Stream body, string md5, CancellationToken end)
        {
            string id = Convert.ToBase64String(Encoding.ASCII.GetBytes($"{_id:n}{number:d7}"));
            store._service.Traffic.CountWritten(_refusal is null ? body.Length : 0);
            var options = new BlockBlobStageBlockOptions { TransferValidation = ValidationOf(md5) };
            try
            {
                if (_refusal is null)
                    _ = await SendAsync((blob, token) => blob.StageBlockAsync(id, body, options, token), end);
            }
            catch (StoreException exception) when (exception.IsCold)
            {
                _refusal = exception;
            }

            return id;
        }

        private static UploadTransferValidationOptions ValidationOf(string md5) => new()
        {
            ChecksumAlgorithm = StorageChecksumAlgorithm.MD5,
            PrecalculatedChecksum = Convert.FromBase64String(md5),
        };

        private Task<T> SendAsync<T>(Func<BlockBlobClient, CancellationToken, Task<T>> call, CancellationToken end) =>
            store.CallAsync("write", key, call, end, UploadTimeout);

        private async Task PublishAsync(BlobRequestConditions? conditions, CancellationToken cancellationToken)
        {
            await EndPartsAsync(cancellationToken);
            if (_refusal is not null)
                throw _refusal;
            if (key == StoreMark.Key)
                await store.RequireRewritableAsync(cancellationToken);

            // Premium accounts refuse any tier.
            var tier = store._service.Place.Tier is null ? default(AccessTier?) : AccessTier.Hot;
            if (Whole is null)
            {
                var list = new CommitBlockListOptions { Conditions = conditions, AccessTier = tier };
                _ = await SendAsync((blob, end) => blob.CommitBlockListAsync(Parts, list, end), cancellationToken);
                return;
            }

            var done = await Whole.SendAsync((body, md5) =>
            {
                store._service.Traffic.CountWritten(body.Length);
                var options = new BlobUploadOptions
                {
                    Conditions = conditions,
                    AccessTier = tier,
                    HttpHeaders = new() { ContentHash = Convert.FromBase64String(md5) },
                };
                return SendAsync((blob, end) => blob.UploadAsync(body, options, end), cancellationToken);
            });
            store.Versions.OnWritten(done.Value.VersionId);
        }
    }
}
