using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>A store that keeps space for cleaning, which must write before it can delete. Thread-safe.</summary>
/// <remarks>The space is an object of an eighth of the archive's size, within limits. A full store empties it for any
/// write except that of new file data, and takes no such data until it is back.</remarks>
internal sealed class ReserveStore(
    IObjectStore inner, (long MinBytes, long MaxBytes) size, TimeProvider time) : ForwardingStore
{
    private const string Key = StoreKeys.Reserve;
    private const long MaxBufferedBytes = 64 << 20;
    private const int Share = 8;
    private const int ChunkBytes = 64 << 10;

    // Bounds the listing that measures the archive.
    private const int MaxListed = 16_000;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private Check? _check;

    // Interlocked: how much may be written before the archive is measured again.
    private long _allowance;

    /// <inheritdoc/>
    public override string Name => inner.Name;

    /// <summary>Whether the store is full, and has given up its reserve.</summary>
    public async Task<bool> IsSpentAsync(CancellationToken cancellationToken) =>
        size.MaxBytes > 0 && await inner.IsReserveSpentAsync(cancellationToken);

    /// <summary>Creates or enlarges the reserve. It fails if there is none, and no space for one.</summary>
    public Task RequireAsync(CancellationToken cancellationToken) =>
        BeginCheck()?.Work.WaitAsync(cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes)
    {
        bool isNewData = (ObjectKind.Data.Has(key) || ObjectKind.Map.Has(key))
            && ContainerKey.TryParse(key)?.Generation is null or 0 && !ContainerKey.IsMerged(key);
        _ = Interlocked.Add(ref _allowance, -expectedBytes);
        return size.MaxBytes == 0 || (!isNewData && expectedBytes > MaxBufferedBytes)
            ? inner.Create(key, expectedBytes)
            : isNewData ? base.Create(key, expectedBytes)
            : new BufferedWriter(PublishAsync);

        Task<bool> PublishAsync(ScratchFile bytes, bool mayReplace, CancellationToken end) =>
            inner.SpendingReserveAsync(
            () => inner.WriteAsync(key, bytes.Length, bytes.ReadChunks(), mayReplace, end),
            end,
            () => Interlocked.Exchange(ref _allowance, -1));
    }

    /// <inheritdoc/>
    public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        inner.AssessAsync(key, cancellationToken);

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(inner);

    /// <inheritdoc/>
    protected override async ValueTask WriteAsync(
        IObjectWriter writer, string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        // Data need not wait while a reserve is enlarged. Its records do.
        if (BeginCheck() is { Work.IsCompletedSuccessfully: false } check)
            await await Task.WhenAny(check.Work, check.Found).WaitAsync(cancellationToken);
        await writer.WriteAsync(bytes, cancellationToken);
    }

    // Neither compression nor deduplication may shrink it.
    private static IEnumerable<byte[]> Fill(long length)
    {
        var noise = new Random(UniqueIds.New().GetHashCode());
        for (; length > 0; length -= ChunkBytes)
        {
            byte[] chunk = new byte[Math.Min(length, ChunkBytes)];
            noise.NextBytes(chunk);
            yield return chunk;
        }
    }

    // Returns the current check; null if the store keeps no reserve.
    private Check? BeginCheck()
    {
        lock (_lock)
        {
            bool isDue = _check is not var (work, _, began) || (work.IsCompleted
                && (work.IsFaulted || Volatile.Read(ref _allowance) < 0 || time.GetElapsedTime(began) > CheckInterval));
            if (!isDue || size.MaxBytes == 0)
                return _check;
            var found = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var keeping = Task.Run(() => KeepAsync(found, CancellationToken.None), CancellationToken.None);
            return _check = new Check(keeping, found.Task, time.GetTimestamp());
        }
    }

    private async Task KeepAsync(TaskCompletionSource exists, CancellationToken cancellationToken)
    {
        long length = await inner.FindLengthAsync(Key, cancellationToken) ?? 0, used = 0;
        if (length > 0)
            exists.SetResult();
        if (length > 0 && Volatile.Read(ref _allowance) > 0)
            return;
        if (length < size.MaxBytes)
        {
            await foreach (var found in inner.ListAsync(StoreKeys.Volumes, cancellationToken)
                .TakeWhile(_ => used < size.MaxBytes * Share))
                used += Math.Max(found.Bytes, size.MaxBytes * Share / MaxListed);
        }

        long wanted = Math.Clamp(1L << (int)long.Log2(used / Share), size.MinBytes, size.MaxBytes);
        _ = Interlocked.Exchange(ref _allowance, Math.Max(length, wanted) * Share);
        try
        {
            _ = wanted <= length
                || await inner.WriteAsync(Key, wanted, Fill(wanted), mayReplace: true, cancellationToken);
        }
        catch (StoreException exception) when (length > 0 || !exception.IsFull)
        {
            // The caller's own write may still succeed.
        }
        catch (StoreException)
        {
            if (!await inner.IsReserveSpentAsync(cancellationToken))
                await inner.WriteTextAsync(Key, "", cancellationToken);
            throw;
        }
    }

    // Found completes as soon as the work has found a reserve.
    private sealed record Check(Task Work, Task Found, long Began);
}
