using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Azure.Storage.Blobs.Models;

namespace ScoutFs.Archiver.Stores;

/// <summary>The versions in a container of Azure Blob Storage, which has no delete markers.</summary>
/// <param name="store">The medium.</param>
/// <param name="service">Its container.</param>
/// <param name="root">What the names of all its blobs begin with.</param>
internal sealed class AzureVersions(IObjectStore store, AzureConnection service, string root)
    : ObjectVersions(store, Advice)
{
    private const string Advice = "they are immutable, or the credentials may not delete versions (the role Storage "
        + "Blob Data Owner, or x in a SAS token). A lifecycle rule that deletes previous versions frees it.";

    /// <inheritdoc/>
    protected override IAsyncEnumerable<Entry> ListAsync(string prefix, CancellationToken end) =>
        service.ListAsync(prefix, new() { Prefix = root + prefix, States = BlobStates.Version }, end)
            .Where(blob => !string.IsNullOrEmpty(blob.VersionId))
            .Select(blob => new Entry(
                blob.Name[root.Length..],
                blob.VersionId,
                blob.IsLatestVersion == true,
                IsMarker: false,
                blob.Properties.LastModified?.UtcDateTime));

    /// <inheritdoc/>
    protected override Task DeleteAsync(Entry version, CancellationToken end) =>
        Attempt.UnlessMissingAsync(() => service.CallAsync(
            "delete a version of",
            version.Key,
            (container, token) => container.GetBlobClient(root + version.Key).WithVersion(version.Id)
                .DeleteAsync(cancellationToken: token),
            end));

    /// <inheritdoc/>
    protected override bool IsRefusal(StoreException exception) => exception.IsDenied;
}
