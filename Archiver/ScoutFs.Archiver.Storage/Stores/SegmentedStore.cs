using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Stores file data that is very large or exceeds the store's size limit as several objects, and presents
/// them as one.</summary>
/// <remarks>
/// <para>Records and tags do not know about it, so each store of an archive can have its own limit. The limit is
/// learned from the first refusal: see <see cref="StoreRetry.UntilItFitsAsync"/>. Splitting needs format 2.</para>
/// <para>A write makes a note in unfinished/, the segments, and last the <see cref="SegmentManifest"/>. Only the note
/// lets cleaning delete segments that no manifest names, so the loss of a manifest destroys no data. A plain object
/// under the same key takes precedence.</para>
/// </remarks>
internal sealed partial class SegmentedStore(IObjectStore inner, TimeProvider time) : ForwardingStore
{
    /// <summary>Copies of this length and more are written in segments, so that they can be resumed.</summary>
    public const long MinResumableBytes = 8L << 30;

    private const string Notes = "unfinished/";

    // The refusal of less than this is not about size.
    private const long MinLimit = 64 << 10;

    private const long LargeSegmentBytes = 1 << 30;
    private const long SmallSegmentBytes = 16 << 20;

    private const int MaxCachedManifests = 1000;

    private static readonly TimeSpan ManifestLifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();

    // For reads of ranges, which then cost one request each.
    private readonly ConcurrentDictionary<string, (SegmentManifest Manifest, long Since)> _manifests = new();

    private readonly RareObjects _rare = new(inner, time);

    // Objects of this length and more are split. Written under _lock.
    private long _limit = MinResumableBytes;

    /// <summary>From which length on a write can be resumed, and the length of its segments.</summary>
    public (long MinBytes, long SegmentBytes) Resumable { get; init; } = (MinResumableBytes, LargeSegmentBytes);

    /// <inheritdoc/>
    public override string Name => inner.Name;

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        IsFileData(key) ? new Writer(this, inner, key, expectedBytes) : inner.Create(key, expectedBytes);

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        if (length is { } bytes && await TryOpenCachedAsync(key, offset, bytes, cancellationToken) is { } stream)
            return stream;
        try
        {
            return await inner.OpenAsync(key, offset, length, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsMissing && IsFileData(key))
        {
            if (await FindManifestAsync(key, cancellationToken) is not { } manifest)
                throw;
            if (_manifests.Count >= MaxCachedManifests)
                _manifests.Clear();
            _manifests[key] = (manifest, time.GetTimestamp());
            long end = Math.Min(manifest.Bytes, offset + length ?? long.MaxValue);
            return new Reader(this, key, manifest, offset, end);
        }
    }

    /// <inheritdoc/>
    /// <remarks>A reader calls this before it reads bad data again, so cached manifests are dropped.</remarks>
    public override Task RequireAvailableAsync(CancellationToken cancellationToken)
    {
        _manifests.Clear();
        return inner.RequireAvailableAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken)
    {
        long? length = await inner.FindLengthAsync(key, cancellationToken);
        return length is null && IsFileData(key) && await FindManifestAsync(key, cancellationToken) is { } manifest
            ? await SumSegmentsAsync(key, manifest.Id, cancellationToken)
            : length;
    }

    /// <inheritdoc/>
    public override async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        await inner.DeleteAsync(key, cancellationToken);
        if (!IsFileData(key) || await FindManifestAsync(key, cancellationToken) is not { } manifest)
            return;
        await WriteDeletionNoteAsync(key, manifest.Id, cancellationToken);
        await inner.DeleteAsync(SegmentManifest.KeyOf(key), cancellationToken);
        await DropSegmentsAsync(key, manifest.Id, cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        var plain = await inner.AssessAsync(key, cancellationToken);
        if (plain is not null || !IsFileData(key) || await FindManifestAsync(key, cancellationToken) is not { } manifest
            || await inner.AssessAsync(SegmentManifest.KeyOf(key), cancellationToken) is not { } whole)
            return plain;

        whole = whole with { Bytes = 0 };
        for (long number = 0; number * manifest.SegmentBytes < manifest.Bytes; number++)
        {
            if (await inner.AssessAsync(manifest.SegmentOf(key, number), cancellationToken) is not { } segment)
                return null;
            whole = whole.And(segment);
            string? digest = whole.Version is null
                ? null
                : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(whole.Version)));
            whole = whole with { Bytes = whole.Bytes + segment.Bytes, Version = digest };
        }

        return whole;
    }

    /// <inheritdoc/>
    public override async Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        foreach (string own in await FindSegmentsAsync(key, cancellationToken) ?? [key])
            await inner.RequestRestoreAsync(own, cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<string>> LocateAsync(string key, CancellationToken cancellationToken)
    {
        var places = new List<string>();
        var segments = await FindSegmentsAsync(key, cancellationToken);
        foreach (string own in segments?.Append(SegmentManifest.KeyOf(key)) ?? [key])
            places.AddRange(await inner.LocateAsync(own, cancellationToken));
        return places;
    }

    /// <inheritdoc/>
    public override async Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken)
    {
        foreach (var note in await inner.ListAsync(Notes, cancellationToken).ToListAsync(cancellationToken))
        {
            if (!Guid.TryParseExact(note.Key[Notes.Length..], "N", out var id)
                || (await inner.ReadTextAsync(note.Key, cancellationToken))?.Split(' ') is not [var key, var text]
                || !IsFileData(key) || !long.TryParse(text, CultureInfo.InvariantCulture, out long seconds)
                || seconds >= (before - DateTime.UnixEpoch).TotalSeconds)
                continue;

            // An unreadable manifest may name these segments.
            string? stored = await inner.ReadTextAsync(SegmentManifest.KeyOf(key), cancellationToken);
            var manifest = stored is null ? null : SegmentManifest.TryParse(stored);
            if (stored is not null && manifest is null)
                continue;
            await (manifest?.Id == id
                ? inner.DiscardAsync(note.Key, cancellationToken)
                : DropSegmentsAsync(key, id, cancellationToken));
        }

        await inner.DropUnfinishedAsync(before, cancellationToken);
    }

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(inner);

    private static bool IsFileData(string key) => StoreKeys.IsOfContents(key)
        && ObjectKind.Data.Has(key) && !key.EndsWith(".tar", StringComparison.Ordinal);

    // Null: the object is not split.
    private async Task<List<string>?> FindSegmentsAsync(string key, CancellationToken end) =>
        IsFileData(key) && await FindManifestAsync(key, end) is { } manifest
        && await inner.FindLengthAsync(key, end) is null
            ? await inner.ListAsync(SegmentManifest.FolderOf(key, manifest.Id), end).Select(one => one.Key)
                .ToListAsync(end)
            : null;

    private async Task<Stream?> TryOpenCachedAsync(
        string key, long offset, long length, CancellationToken cancellationToken)
    {
        if (!_manifests.TryGetValue(key, out var cached) || time.GetElapsedTime(cached.Since) > ManifestLifetime)
            return null;
        var (number, start) = Math.DivRem(offset, cached.Manifest.SegmentBytes);
        if (start + length > cached.Manifest.SegmentBytes || offset + length > cached.Manifest.Bytes)
            return null;
        var stream = await Attempt.UnlessMissingAsync(
            () => inner.OpenAsync(cached.Manifest.SegmentOf(key, number), start, length, cancellationToken));
        if (stream is null)
            _ = _manifests.TryRemove(key, out _);
        return stream;
    }

    // Null: the object is not to be split.
    private async Task<long?> ChooseSegmentBytesAsync(long expectedBytes, CancellationToken cancellationToken)
    {
        long limit = Volatile.Read(ref _limit);
        if (expectedBytes < limit || (await StoreMark.ReadAsync(inner, cancellationToken)).Format < 2)
            return null;
        return limit > LargeSegmentBytes ? LargeSegmentBytes
            : limit > SmallSegmentBytes ? SmallSegmentBytes
            : limit / 4;
    }

    private void LowerLimit(long refusedBytes)
    {
        lock (_lock)
            Volatile.Write(ref _limit, Math.Clamp(refusedBytes, MinLimit, _limit));
    }

    private async Task<SegmentManifest?> FindManifestAsync(string key, CancellationToken cancellationToken)
    {
        if (await inner.ReadTextAsync(SegmentManifest.KeyOf(key), cancellationToken) is not { } text)
            return null;
        var manifest = SegmentManifest.TryParse(text);

        // It may be a gateway's web page.
        if (manifest is null)
            await inner.RequireAvailableAsync(cancellationToken);
        return manifest;
    }

    private async Task<bool> HasManifestAsync(string key, CancellationToken cancellationToken) =>
        await _rare.MayHaveAsync(SegmentManifest.KeyOf(key), cancellationToken)
        && await FindManifestAsync(key, cancellationToken) is not null;

    private async Task<long> SumSegmentsAsync(string key, Guid id, CancellationToken cancellationToken) =>
        await inner.ListAsync(SegmentManifest.FolderOf(key, id), cancellationToken)
            .Where(segment => SegmentManifest.IsSegment(segment.Key))
            .Select(segment => segment.Bytes)
            .SumAsync(cancellationToken);

    private Task WriteNoteAsync(string key, Guid id, CancellationToken cancellationToken) =>
        WriteNoteAsync(key, id, time.GetUtcNow(), cancellationToken);

    // The note of segments that are about to be deleted is too old for any write to resume them.
    private Task WriteDeletionNoteAsync(string key, Guid id, CancellationToken cancellationToken) =>
        WriteNoteAsync(key, id, time.GetUtcNow() - (1.5 * MaxResumeAge), cancellationToken);

    private Task WriteNoteAsync(string key, Guid id, DateTimeOffset at, CancellationToken cancellationToken) =>
        inner.WriteTextAsync(
            $"{Notes}{id:n}",
            $"{key} {at.ToUnixTimeSeconds()}\n",
            cancellationToken);

    private async Task DropSegmentsAsync(string key, Guid id, CancellationToken cancellationToken)
    {
        var segments = inner.ListAsync(SegmentManifest.FolderOf(key, id), cancellationToken);
        foreach (var segment in await segments.OrderBy(one => one.Key, StringComparer.Ordinal)
            .ToListAsync(cancellationToken))
            await inner.DiscardAsync(segment.Key, cancellationToken);
        await inner.DiscardAsync($"{Notes}{id:n}", cancellationToken);
    }

    // Each step is durable before the next makes something depend on it, or deletes what it replaces.
    private async Task<bool> TryPublishAsync(
        string key, SegmentManifest manifest, bool mayReplace, CancellationToken cancellationToken)
    {
        await inner.FlushAsync(cancellationToken);
        if (await SumSegmentsAsync(key, manifest.Id, cancellationToken) != manifest.Bytes)
            throw new StoreException($"{Name} acknowledged the segments of {key}, but does not have them all.");
        if (!mayReplace
            && await inner.TryWriteNewTextAsync(SegmentManifest.KeyOf(key), manifest.ToText(), cancellationToken))
        {
            await inner.FlushAsync(cancellationToken);
            await inner.DiscardAsync($"{Notes}{manifest.Id:n}", cancellationToken);
            return true;
        }

        // An unreadable manifest leads to no copy, so it may always be replaced. Its segments stay.
        var old = await FindManifestAsync(key, cancellationToken);
        if (old is not null && !mayReplace)
            return false;
        if (old is not null)
            await WriteDeletionNoteAsync(key, old.Id, cancellationToken);
        await inner.WriteDurablyAsync(SegmentManifest.KeyOf(key), manifest.ToText(), cancellationToken);
        await inner.DiscardAsync($"{Notes}{manifest.Id:n}", cancellationToken);
        if (mayReplace)
            await inner.DiscardAsync(key, cancellationToken);
        if (old is not null && await FindManifestAsync(key, cancellationToken) == manifest)
            await DropSegmentsAsync(key, old.Id, cancellationToken);
        return true;
    }

    private async Task<Stream> OpenSegmentAsync(
        string key, SegmentManifest manifest, long position, long length, CancellationToken cancellationToken)
    {
        var (number, offset) = Math.DivRem(position, manifest.SegmentBytes);
        try
        {
            return await inner.OpenAsync(manifest.SegmentOf(key, number), offset, length, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            if (await FindManifestAsync(key, cancellationToken) is { } now && now != manifest)
                throw new StoreException($"{key} in {Name} was replaced while it was being read.", inner: exception);
            throw;
        }
    }

    private sealed class Reader(SegmentedStore store, string key, SegmentManifest manifest, long position, long end)
        : ReadOnlyStream
    {
        private Stream _segment = Null;
        private long _left;

        // A truncated segment ends the stream, as the end of a truncated object does.
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (position >= end)
                return 0;
            if (_left == 0)
            {
                long length = Math.Min(end - position, manifest.SegmentBytes - (position % manifest.SegmentBytes));
                await _segment.DisposeAsync();
                _segment = await store.OpenSegmentAsync(key, manifest, position, length, cancellationToken);
                _left = length;
            }

            int count = await _segment.ReadAsync(buffer[..(int)Math.Min(buffer.Length, _left)], cancellationToken);
            (position, _left) = (position + count, _left - count);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                _segment.Dispose();
            base.Dispose(disposing);
        }
    }

    private sealed class Writer(SegmentedStore store, IObjectStore inner, string key, long expectedBytes)
        : IObjectWriter
    {
        private IObjectWriter? _object;

        // Of the segments so far; null: the object is not split.
        private SegmentManifest? _manifest;
        private bool _isPublishing;

        // Other writers may use the same segments.
        private bool _isResumable;
        private bool _hasOthersBytes;

        public async Task<long> ResumeAsync(CancellationToken cancellationToken)
        {
            _manifest = await store.FindResumableAsync(key, expectedBytes, cancellationToken);
            (_isResumable, _hasOthersBytes) = (_manifest is not null, _manifest?.Bytes > 0);
            return _manifest?.Bytes ?? 0;
        }

        public Task AbortAsync(CancellationToken cancellationToken) =>
            _isResumable && _manifest is { Bytes: > 0 } && _manifest.Bytes < expectedBytes
                ? store.DropResumableAsync(key, _manifest with { Bytes = expectedBytes }, cancellationToken)
                : Task.CompletedTask;

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            try
            {
                if (_object is null && _manifest is null)
                {
                    if (await store.ChooseSegmentBytesAsync(expectedBytes, cancellationToken) is { } segmentBytes)
                        _manifest = new SegmentManifest(UniqueIds.New(), segmentBytes, 0);
                    else
                        _object = inner.Create(key, expectedBytes);
                }

                if (_manifest is null)
                    await _object!.WriteAsync(bytes, cancellationToken);
                while (_manifest is not null && !bytes.IsEmpty)
                    bytes = bytes[await WriteSegmentAsync(_manifest, bytes, cancellationToken)..];
            }
            catch (StoreException exception) when (exception.IsTooLarge)
            {
                store.LowerLimit(_manifest?.SegmentBytes ?? expectedBytes);
                throw;
            }
        }

        public Task CompleteAsync(CancellationToken cancellationToken) =>
            PublishAsync(mayReplace: true, cancellationToken);

        // The key is taken by a plain object as well as by a manifest.
        public async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
            (_manifest is null
                ? !await store.HasManifestAsync(key, cancellationToken)
                : await inner.FindLengthAsync(key, cancellationToken) is null)
            && await PublishAsync(mayReplace: false, cancellationToken)
            && !_hasOthersBytes;

        public async ValueTask DisposeAsync()
        {
            if (_object is not null)
                await _object.DisposeAsync();

            // A failed write of the manifest may have taken effect. Cleaning decides that, and finishes this.
            if (_manifest is null || _isPublishing || _isResumable)
                return;
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(10));
            await store.DropSegmentsAsync(key, _manifest.Id, timeout.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        private async Task<bool> PublishAsync(bool mayReplace, CancellationToken cancellationToken)
        {
            try
            {
                if (_manifest is { Bytes: > 0 })
                    await EndSegmentAsync(cancellationToken);
                else if (mayReplace)
                    await (_object ??= inner.Create(key, expectedBytes)).CompleteAsync(cancellationToken);
                else
                    return await (_object ??= inner.Create(key, expectedBytes)).TryCompleteNewAsync(cancellationToken);
            }
            catch (StoreException exception) when (exception.IsTooLarge)
            {
                store.LowerLimit(_manifest?.SegmentBytes ?? expectedBytes);
                throw;
            }

            _isPublishing = true;
            if (_manifest is { Bytes: > 0 })
                _isPublishing = await store.TryPublishAsync(key, _manifest, mayReplace, cancellationToken);
            _ = store._manifests.TryRemove(key, out _);
            store._rare.Clear();
            return _isPublishing;
        }

        private async Task EndSegmentAsync(CancellationToken cancellationToken)
        {
            if (_object is null)
                return;
            if (_isResumable)
                _hasOthersBytes |= !await _object.TryCompleteNewAsync(cancellationToken);
            else
                await _object.CompleteAsync(cancellationToken);
            await _object.DisposeAsync();
            _object = null;
        }

        private async Task<int> WriteSegmentAsync(
            SegmentManifest written, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            var (number, offset) = Math.DivRem(written.Bytes, written.SegmentBytes);
            if (offset == 0)
            {
                await EndSegmentAsync(cancellationToken);

                // Renewed for each segment, since the whole may take days.
                await store.WriteNoteAsync(key, written.Id, cancellationToken);
                _object = inner.Create(written.SegmentOf(key, number), written.SegmentBytes);
            }

            int count = (int)Math.Min(bytes.Length, written.SegmentBytes - offset);
            await _object!.WriteAsync(bytes[..count], cancellationToken);
            _manifest = written with { Bytes = written.Bytes + count };
            return count;
        }
    }
}
