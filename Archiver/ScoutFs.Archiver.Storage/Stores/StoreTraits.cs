using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>How a kind of store behaves, as far as its users must adapt. The defaults suit disks and buckets.</summary>
internal sealed record StoreTraits
{
    /// <summary>How long the request for a restore lasts. The slowest one takes two days.</summary>
    public TimeSpan RestoreLifetime { get; init; } = TimeSpan.FromDays(2);

    /// <summary>How often a reader repeats its request, in case that has failed or expired.</summary>
    public TimeSpan RestoreInterval { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>How much restored data it holds at a time; null: all.</summary>
    public long? CacheBytes { get; init; }

    /// <summary>It restores in the order of its media, within minutes and without a fee.</summary>
    public bool IsSequential { get; init; }

    /// <summary>Its objects are on media that have barcodes and states.</summary>
    public bool HasRemovableMedia { get; init; }

    /// <summary>It reads each object back by itself: see <see cref="Assessment.IsReadBack"/>.</summary>
    public bool RecordsOwnReads { get; init; }

    /// <summary>It compares that with the very bytes that its caller has written, because it encrypts nothing.
    /// </summary>
    public bool VerifiesWrites { get; init; }
}
