using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Reads and writes the <see cref="EpochMarker"/> of a volume.</summary>
internal static class VolumeMarkers
{
    /// <summary>The greatest marker for this archive; zeros when there is none.</summary>
    public static async Task<EpochMarker> FindMarkAsync(this IArchiveVolume volume, CancellationToken cancellation) =>
        (await ListAsync(volume, cancellation)).DefaultIfEmpty().MaxBy(mark => (mark.Life, mark.Seq));

    /// <summary>Sets a marker, removes lesser ones, and waits until the change is durable.</summary>
    public static async Task SetMarkAsync(this IArchiveVolume volume, EpochMarker mark, CancellationToken cancellation)
    {
        var lesser = (await ListAsync(volume, cancellation)).Where(other => other.IsBefore(mark));
        await volume.ChangeNotesAsync(mark.ToNote(), lesser.Select(other => other.ToNote()), cancellation);
    }

    /// <summary>Whether the volume was declared a copy after it got a marker, which is thus its original's.</summary>
    public static async Task<bool> IsInheritedAsync(
        this IArchiveVolume volume, EpochMarker mark, CancellationToken cancellation) =>
        mark.Seq > 0 && (await volume.ListNotesAsync(cancellation)).Any(note =>
            note.StartsWith(RootNotes.Copy, StringComparison.Ordinal)
            && ulong.TryParse(note.AsSpan(RootNotes.Copy.Length), CultureInfo.InvariantCulture, out ulong seq)
            && mark.Seq < seq);

    private static async Task<IEnumerable<EpochMarker>> ListAsync(IArchiveVolume volume, CancellationToken end) =>
        (await volume.ListNotesAsync(end)).Select(EpochMarker.TryParse).OfType<EpochMarker>();
}
