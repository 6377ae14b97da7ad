using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The seq at which a rebuild finished. Any later change means that the volume is in use, where another
/// rebuild would bring back deleted files and reset directories.</summary>
/// <remarks>The mark of an interrupted rebuild has no seq, so that rebuild can always be completed.</remarks>
internal static class RebuildMark
{
    private const string InProgress = "in progress", Incomplete = "incomplete ";

    /// <summary>Makes the volume's changes durable, and notes that the rebuild has ended. One that is not
    /// complete may be repeated.</summary>
    public static async Task SetAsync(
        IArchiveVolume volume, ArchiveView store, ulong number, bool isComplete, CancellationToken cancellationToken)
    {
        ulong committed = await volume.CommitAsync(cancellationToken);

        // Another node's open transaction can keep the committed seq below that of our own changes.
        ulong seq = await volume.ListUncommittedAsync(committed, cancellationToken)
            .Select(change => change.Seq)
            .Append(committed)
            .MaxAsync(cancellationToken: cancellationToken);

        // The note of a failure would be a later change, and forbid the repetition that it asks for.
        store.Set.Failures.IsWorkDone |= isComplete;
        await store.WriteDurablyAsync(KeyOf(number), $"{(isComplete ? "" : Incomplete)}{seq}", cancellationToken);
    }

    /// <summary>Notes that a rebuild is in progress.</summary>
    public static Task ClearAsync(ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        store.WriteDurablyAsync(KeyOf(number), InProgress, cancellationToken);

    /// <summary>A seq by which a rebuild has made all its changes; 0: there was none. The greatest value: it has not
    /// ended.</summary>
    public static async Task<ulong> FindEndAsync(ArchiveView store, ulong number, CancellationToken cancellationToken)
    {
        string? text = await store.ReadTextAsync(KeyOf(number), cancellationToken);
        return text == InProgress ? ulong.MaxValue
            : ulong.TryParse(text?.Split(' ')[^1], CultureInfo.InvariantCulture, out ulong seq) ? seq
            : 0;
    }

    /// <summary>Whether a rebuild has begun to create files in a volume.</summary>
    public static async Task<bool> ExistsAsync(ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        await store.FindLengthAsync(KeyOf(number), cancellationToken) is not null;

    /// <summary>Whether a rebuild is running or was interrupted.</summary>
    public static async Task<bool> IsInProgressAsync(
        ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        await store.ReadTextAsync(KeyOf(number), cancellationToken) == InProgress;

    /// <summary>Whether a rebuild has finished, and the volume has changed since.</summary>
    public static async Task<bool> IsUsedSinceAsync(
        IArchiveVolume volume, ArchiveView store, ulong number, CancellationToken cancellationToken)
    {
        string? text = await store.ReadTextAsync(KeyOf(number), cancellationToken);
        if (!ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong seq))
            return false;
        ulong committed = await volume.CommitAsync(cancellationToken);
        return await volume.ListChangesFromAsync(seq + 1, committed, cancellationToken)
            .AnyAsync(change => change.Seq > seq, cancellationToken);
    }

    private static string KeyOf(ulong number) => StoreKeys.OfVolume(number) + "rebuilt";
}
