using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Divides the queue among drives, so that the files of a directory stay together. Not thread-safe.</summary>
internal sealed class WritePlan(TapeSettings settings) : IDisposable
{
    private const int MaxTurnCount = 20_000;

    // In this time a drive transfers the default of TapeSettings.StreamBytes.
    private const double MinMountSeconds = 0.04;

    private readonly ScratchSort<string> _queue = new(
        StringComparer.Ordinal, (writer, line) => writer.Write(line), reader => reader.ReadString());

    private long _bytes;

    /// <summary>Adds a marker. A map or an index sorts beside its data.</summary>
    public void Add(BundleEntry marker)
    {
        string line = $"{TapeKeys.DirectoryOf(marker)}{StoreKeys.FsidOf(marker.Key):x16}"
            + $"{string.Join('/', ObjectKind.NamesOf(marker.Key))}\n{TapeKeys.NameOf(marker)}";
        _queue.Add(line, 2 * line.Length);
        _bytes += marker.Bytes;
    }

    /// <summary>The number of drives that are worth a mount each.</summary>
    public int CountStreams(int driveCount, double mountSeconds) => (int)Math.Clamp(
        _bytes / (settings.StreamBytes * Math.Max(1, mountSeconds / MinMountSeconds)),
        1,
        Math.Max(1, Math.Min(driveCount, settings.MaxWriters)));

    /// <summary>The markers of each turn. There is at least one, which may be empty.</summary>
    public IEnumerable<(List<BundleEntry> Markers, bool IsLast)> Divide(int streamCount)
    {
        // All streams end at about the same time.
        double turns = streamCount * Math.Max(1, Math.Ceiling((double)_bytes / streamCount / settings.TurnBytes));
        double target = Math.Max(1, _bytes / turns);
        var (batch, bytes, directoryBytes, goal) = (new List<BundleEntry>(), 0L, 0L, target);
        foreach (var marker in _queue.Read().Select(line => TapeKeys.TryParse(TapeKeys.Queue + line.Split('\n')[1])!))
        {
            bool continues = batch is [.., var last] && TapeKeys.DirectoryOf(marker) == TapeKeys.DirectoryOf(last)
                && TapeKeys.DirectoryOf(marker) != TapeKeys.NoDirectory;

            // A directory is divided only if it is more than the share of one turn. Otherwise a turn ends at the
            // boundary that is nearest to its goal, if the next directory is like the last.
            bool isDue = continues ? bytes >= goal && directoryBytes >= target : bytes + (directoryBytes / 2) >= goal;
            directoryBytes = continues ? directoryBytes : 0;
            if (batch.Count == MaxTurnCount || (isDue && turns > 1 && batch is not []))
            {
                yield return (batch, false);
                (batch, directoryBytes, goal) = ([], 0, (Math.Round(bytes / target) + 1) * target);
            }

            batch.Add(marker);
            (bytes, directoryBytes) = (bytes + marker.Bytes, directoryBytes + marker.Bytes);
        }

        yield return (batch, true);
    }

    /// <inheritdoc/>
    public void Dispose() => _queue.Dispose();
}
