using System;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <content>Writes that continue after an interruption. The first half of their ID is a hash of the key and the
/// lengths, so a listing of the notes finds them. The earlier writer may still be running, so such segments are created
/// exclusively, and a failed write leaves them to cleaning.</content>
internal sealed partial class SegmentedStore
{
    private const int HashDigits = 16;

    // Cleaning deletes segments whose note is two days old.
    private static readonly TimeSpan MaxResumeAge = TimeSpan.FromDays(1);

    // Describes the leading segments that exist. Null: the write cannot be resumable.
    private async Task<SegmentManifest?> FindResumableAsync(string key, long bytes, CancellationToken cancellationToken)
    {
        if (bytes < Resumable.MinBytes || (await StoreMark.ReadAsync(inner, cancellationToken)).Format < 2)
            return null;

        // The interruption may have come during the read-back.
        if (await FindManifestAsync(key, cancellationToken) is { } published && published.Bytes == bytes
            && await SumSegmentsAsync(key, published.Id, cancellationToken) == bytes)
            return published;
        long segmentBytes = await ChooseSegmentBytesAsync(bytes, cancellationToken) ?? Resumable.SegmentBytes;
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(
            $"{key} {segmentBytes} {bytes}")))[..HashDigits];
        var best = new SegmentManifest(Guid.Parse(hash + UniqueIds.New().ToString("n")[HashDigits..]), segmentBytes, 0);
        foreach (var note in await inner.ListAsync(Notes, cancellationToken).ToListAsync(cancellationToken))
        {
            if (!note.Key.StartsWith(Notes + hash, StringComparison.Ordinal)
                || !Guid.TryParseExact(note.Key[Notes.Length..], "N", out var id)
                || (await inner.ReadTextAsync(note.Key, cancellationToken))?.Split(' ') is not [var noted, var text]
                || noted != key || !long.TryParse(text, CultureInfo.InvariantCulture, out long seconds)
                || seconds < (time.GetUtcNow() - MaxResumeAge).ToUnixTimeSeconds())
                continue;
            long stored = await CountLeadingAsync(key, new SegmentManifest(id, segmentBytes, bytes), cancellationToken);
            if (stored > best.Bytes)
                best = best with { Id = id, Bytes = stored };
        }

        // Reading up to the first missing segment may take hours.
        if (best.Bytes > 0)
            await WriteNoteAsync(key, best.Id, cancellationToken);
        return best;
    }

    // Returns 0 if a segment has the wrong length, or if they are cold and so cannot be compared.
    private async Task<long> CountLeadingAsync(string key, SegmentManifest whole, CancellationToken cancellationToken)
    {
        var lengths = await inner.ListAsync(SegmentManifest.FolderOf(key, whole.Id), cancellationToken)
            .ToDictionaryAsync(segment => segment.Key, segment => segment.Bytes, null, cancellationToken);
        long leading = 0;
        for (long at = 0; at < whole.Bytes; at += whole.SegmentBytes)
        {
            if (!lengths.TryGetValue(whole.SegmentOf(key, at / whole.SegmentBytes), out long length))
                continue;
            if (length != Math.Min(whole.SegmentBytes, whole.Bytes - at))
                return 0;

            // The last one is always written, so that this process flushes their directory.
            if (leading == at && at + length < whole.Bytes)
                leading += length;
        }

        return leading > 0 && await inner.IsColdAsync(whole.SegmentOf(key, 0), cancellationToken) ? 0 : leading;
    }

    // An empty last segment, which is deleted last, prevents any other writer from publishing the segments.
    private async Task DropResumableAsync(string key, SegmentManifest whole, CancellationToken cancellationToken)
    {
        if (await inner.FindLengthAsync(SegmentManifest.KeyOf(key), cancellationToken) is not null)
            return;
        await using var last = inner.Create(whole.SegmentOf(key, (whole.Bytes - 1) / whole.SegmentBytes), 0);
        if (await last.TryCompleteNewAsync(cancellationToken))
            await DropSegmentsAsync(key, whole.Id, cancellationToken);
    }
}
