using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Archiver.Stores;

/// <summary>Moves file data to a cheaper tier, and reads archived objects through temporary copies.</summary>
/// <remarks>
/// <para>New data stays hot until a later cleaning, so it is verified without a fee or a rehydration, and no failed
/// write is billed for a minimum period.</para>
/// <para>Rehydrating an object itself would end its minimum period early, and a lifecycle rule could archive it again
/// before it is read. The key of a temporary copy has the object's version, so it never stands for other data.</para>
/// </remarks>
/// <param name="blobs">The medium.</param>
/// <param name="tier">Where file data belongs.</param>
/// <param name="time">The clock.</param>
internal sealed class TieredStore(ITieredStore blobs, BlobTier tier, TimeProvider time) : OwningStore(blobs)
{
    private const string Moving = "tiering/";
    private const string Rehydrated = "rehydrated/";
    private const int ParallelCount = 16;
    private const int MaxPerCall = 10_000;

    private static readonly TimeSpan HotTime = TimeSpan.FromDays(2);
    private static readonly TimeSpan CopyLifetime = TimeSpan.FromDays(7);

    private volatile string? _notice;

    /// <inheritdoc/>
    public override string? Notice => _notice is null ? blobs.Notice : $"{_notice} {blobs.Notice}".TrimEnd();

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        try
        {
            return await blobs.OpenAsync(key, offset, length, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // The loss of the temporary copy says nothing about the object.
            if (await blobs.FindAsync(key, cancellationToken) is { } found
                && await HasCopyAsync(key, found, cancellationToken)
                && await Attempt.UnlessMissingAsync(
                    () => blobs.OpenAsync(CopyOf(key, found), offset, length, cancellationToken)) is { } stream)
                return stream;
            throw;
        }
    }

    /// <inheritdoc/>
    public override async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        var found = IsData(key) ? await blobs.FindAsync(key, cancellationToken) : null;
        await blobs.DeleteAsync(key, cancellationToken);
        int days = found?.Tier switch { BlobTier.Cool => 30, BlobTier.Cold => 90, BlobTier.Archive => 180, _ => 0 };
        if (days > 0 && time.GetUtcNow() < found!.Changed.AddDays(days))
        {
            _notice = $"{Name} bills the {found.Tier} tier for at least {days} days, and younger copies were deleted. "
                + "Keeping them for that time would cost the same: see clean.keepDays.";
        }
    }

    /// <inheritdoc/>
    public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        blobs.AssessAsync(key, cancellationToken);

    /// <inheritdoc/>
    public override async Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        if (await blobs.FindAsync(key, cancellationToken) is not { Tier: BlobTier.Archive, IsPending: false } found)
            return;
        if (ObjectKind.Find(key) is { MayBeCold: false })
        {
            await blobs.RequestRestoreAsync(key, cancellationToken);
            return;
        }

        if (await blobs.FindAsync(CopyOf(key, found), cancellationToken) is { } copy)
        {
            if (copy.IsPending || IsUsable(copy, found))
                return;
            await blobs.DeleteAsync(CopyOf(key, found), cancellationToken);
        }

        if (await Attempt.UnlessDeniedAsync(
            () => blobs.BeginCopyAsync(key, found.Version, CopyOf(key, found), cancellationToken)))
            return;

        // Some credentials cannot be the source of such a copy. The recall matters more than the fee.
        await blobs.RequestRestoreAsync(key, cancellationToken);
        await ScheduleMoveAsync(key, CopyLifetime, cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<bool> MaintainAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Moves come first, because each rehydrated copy costs a request in every pass.
            return await RunBatchAsync(Moving, MoveAsync, cancellationToken)
                || await RunBatchAsync(Rehydrated, ExpireAsync, cancellationToken);
        }
        catch (StoreException exception)
        {
            _notice = $"Some data stays in the hot tier until the next cleaning. {exception.Message} Check azure.tier.";
            return false;
        }
    }

    /// <inheritdoc/>
    protected override Task OnStoredAsync(string key, CancellationToken cancellationToken) =>
        ScheduleMoveAsync(key, HotTime, cancellationToken);

    private static bool IsData(string key) => ObjectKind.Find(key) is { IsMadeCold: true };

    private static string CopyOf(string key, BlobState found) => $"{Rehydrated}{key}.{found.Version}";

    private static bool IsUsable(BlobState copy, BlobState original) => copy.IsReadable && copy.Bytes == original.Bytes;

    private async Task<bool> HasCopyAsync(string key, BlobState found, CancellationToken cancellationToken) =>
        await blobs.FindAsync(CopyOf(key, found), cancellationToken) is { } copy && IsUsable(copy, found);

    // These notes save cleaning a listing of all data.
    private Task ScheduleMoveAsync(string key, TimeSpan delay, CancellationToken cancellationToken) =>
        tier != BlobTier.Hot && IsData(key)
            ? blobs.WriteTextAsync(
                $"{Moving}{(time.GetUtcNow() + delay).ToUnixTimeSeconds()}/{key}", "", cancellationToken)
            : Task.CompletedTask;

    // Returns whether it has stopped at the limit.
    private async Task<bool> RunBatchAsync(
        string folder, Func<string, CancellationToken, Task<bool>> remove, CancellationToken cancellationToken)
    {
        int count = 0;
        await foreach (var some in blobs.ListAsync(folder, cancellationToken).Chunk(ParallelCount))
        {
            count += (await Task.WhenAll(some.Select(one => remove(one.Key, cancellationToken)))).Count(done => done);
            if (count >= MaxPerCall)
                return true;
        }

        return false;
    }

    private async Task<bool> ExpireAsync(string copy, CancellationToken cancellationToken) =>
        (await blobs.FindAsync(copy, cancellationToken))?.Changed + CopyLifetime < time.GetUtcNow()
        && await blobs.DiscardAsync(copy, cancellationToken);

    private async Task<bool> MoveAsync(string note, CancellationToken cancellationToken)
    {
        if (ObjectKind.NamesOf(note) is not [var text, .. var names]
            || string.Join('/', names) is not { } key || !IsData(key)
            || !long.TryParse(text, CultureInfo.InvariantCulture, out long seconds))
            return false;

        // A clock that was ahead wrote this note. The delay starts again, since a recall may still need the object.
        if (seconds > ClockSkew.LatestAt(time.GetUtcNow() + CopyLifetime).ToUnixTimeSeconds())
        {
            await ScheduleMoveAsync(key, HotTime, cancellationToken);
            return await blobs.DiscardAsync(note, cancellationToken);
        }

        if (seconds > time.GetUtcNow().ToUnixTimeSeconds())
            return false;
        if ((await blobs.FindAsync(key, cancellationToken))?.Tier < tier)
        {
            _ = await Attempt.CatchAsync(
                () => blobs.SetTierAsync(key, tier, cancellationToken),
                exception => exception is StoreException { IsMissing: true });
        }

        return await blobs.DiscardAsync(note, cancellationToken);
    }
}
