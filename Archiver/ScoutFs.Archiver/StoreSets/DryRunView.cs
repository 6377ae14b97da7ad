using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>A store as it would be after some changes, which stay in a temporary file. Thread-safe.</summary>
/// <remarks>Of new file data it keeps only the length.</remarks>
internal sealed class DryRunView(ArchiveView store, ScratchFile written) : ArchiveView(store.Set)
{
    // Null: deleted.
    private readonly ConcurrentDictionary<string, (long Offset, long Bytes)?> _changes = new(StringComparer.Ordinal);

    // The same keys without the deleted ones, of which there may be millions.
    private readonly ConcurrentDictionary<string, long> _added = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public override string Name => store.Name;

    /// <inheritdoc/>
    public override bool IsDryRun => true;

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        new BufferedWriter(async (bytes, mayReplace, end) =>
        {
            if (!mayReplace && await FindLengthAsync(key, end) is not null)
                return false;
            lock (_changes)
            {
                long offset = written.Length;
                foreach (byte[] chunk in StoreKeys.IsOfContents(key) ? [] : bytes.ReadChunks())
                    written.Append(chunk);
                (_changes[key], _added[key]) = ((offset, bytes.Length), bytes.Length);
            }

            return true;
        });

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken) =>
        !_changes.TryGetValue(key, out var change) ? await store.OpenAsync(key, offset, length, cancellationToken)
        : change is var (start, bytes) && !StoreKeys.IsOfContents(key)
            ? written.Open((start + offset, Math.Min(length ?? bytes, bytes - offset)))
            : throw new StoreException($"{key} is missing in {Name}.", isMissing: true);

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        _changes.TryGetValue(key, out var change) ? change?.Bytes : await store.FindLengthAsync(key, cancellationToken);

    /// <inheritdoc/>
    public override IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
        store.ListAsync(folder, cancellationToken).Where(found => !_changes.ContainsKey(found.Key)).Concat(
            _added.Where(one => one.Key.StartsWith(folder, StringComparison.Ordinal))
                .Select(one => new StoredObject(one.Key, one.Value)).ToAsyncEnumerable());

    /// <inheritdoc/>
    public override Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        EraseAsync(key, cancellationToken);

    /// <inheritdoc/>
    public override Task EraseAsync(string key, CancellationToken cancellationToken)
    {
        _changes[key] = null;
        _ = _added.TryRemove(key, out _);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        store.AssessAsync(key, cancellationToken);

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(store);
}
