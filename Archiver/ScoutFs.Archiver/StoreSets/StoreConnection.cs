using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Connects to a store on first use, so that the archiver can start while the store is unavailable. No call
/// reaches a store that does not hold the expected archive. Thread-safe.</summary>
internal sealed class StoreConnection(string location, string? archiveId, Func<IObjectStore> open) : ForwardingStore
{
    private IObjectStore? _store;

    /// <inheritdoc/>
    public override string Name => location;

    /// <inheritdoc/>
    public override string? Notice => Volatile.Read(ref _store)?.Notice;

    /// <summary>Reads the mark again, and fails unless it is that of the archive.</summary>
    public async Task RequireArchiveAsync(CancellationToken cancellationToken) =>
        await RequireMarkAsync(await GetInnerAsync(cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        base.Create(ObjectKind.RequireKnown(key), expectedBytes);

    /// <summary>Disconnects.</summary>
    public void Close() => Interlocked.Exchange(ref _store, null)?.Dispose();

    /// <inheritdoc/>
    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

    /// <inheritdoc/>
    protected override async ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _store) is { } connected)
            return connected;
        var store = open();
        try
        {
            await RequireMarkAsync(store, cancellationToken);
            return Interlocked.CompareExchange(ref _store, store, null) ?? store;
        }
        finally
        {
            if (!ReferenceEquals(Volatile.Read(ref _store), store))
                store.Dispose();
        }
    }

    private async Task RequireMarkAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        if (archiveId is null)
            return;

        // Not "missing": an empty mount point proves nothing about the object that the caller wants.
        var mark = await StoreMark.FindAsync(store, cancellationToken) ?? throw new StoreException(
            $"There is no archive in {location}. Mount its disk. If the store is new or was replaced, run "
            + $"\"scoutfs-archiver init\". {StoreMark.LostCacheAdvice}");

        if (mark.Id != archiveId)
        {
            throw new StoreException(
                $"{location} holds the archive {mark.Id}, not {archiveId}. Mount the right disk, or correct the "
                + "configuration.");
        }
    }
}
