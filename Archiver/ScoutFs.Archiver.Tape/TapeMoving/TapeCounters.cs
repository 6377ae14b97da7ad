using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The traffic of this process with tape drives.</summary>
internal sealed class TapeCounters(MoverReport report)
{
    /// <summary>Bytes that were read from tape.</summary>
    public Metric Read { get; } = report.Counter("tape_read_bytes", "Bytes read from tape, including read-back.");

    /// <summary>Bytes that were written to tape.</summary>
    public Metric Written { get; } = report.Counter("tape_written_bytes", "Bytes written to tape.");
}
