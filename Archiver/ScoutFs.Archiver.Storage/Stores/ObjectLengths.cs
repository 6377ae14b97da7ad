using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Decides whether an object has the length that its record states.</summary>
/// <remarks>An encrypted store computes lengths without reading the age header. It reports too many bytes for an object
/// that another program has encrypted to further recipients, so a read of the end decides then.</remarks>
internal static class ObjectLengths
{
    /// <summary>Compares the length that the store has reported, or null, with the expected one.</summary>
    public static async Task<bool> HasLengthAsync(
        this IObjectStore store, string key, long? reported, long expected, CancellationToken end)
    {
        if (!(reported > expected))
            return reported == expected;
        if (!ObjectKind.Data.Has(key) || await store.ReadTextAsync(SegmentManifest.KeyOf(key), end) is not { } text
            || SegmentManifest.TryParse(text) is not { } manifest)
            return await EndsAtAsync(store, key, expected, end);
        for (long number = 0, left = expected; left > 0; number++, left -= manifest.SegmentBytes)
        {
            if (!await EndsAtAsync(store, manifest.SegmentOf(key, number), Math.Min(left, manifest.SegmentBytes), end))
                return false;
        }

        return manifest.Bytes == expected;
    }

    private static Task<bool> EndsAtAsync(IObjectStore store, string key, long length, CancellationToken end) =>
        Attempt.OrDefaultAsync(
            async () =>
            {
                long offset = Math.Max(0, length - 1);
                await using var stream = await store.OpenAsync(key, offset, 2, end);
                return offset + await stream.ReadAtLeastAsync(new byte[2], 2, throwOnEndOfStream: false, end) == length;
            },
            exception => exception is StoreException { IsLoss: true } or StoreException { IsCold: true });
}
