using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Scrub;

/// <summary>Receives the progress and the findings of a scrub, one call at a time.</summary>
public interface IScrubObserver
{
    /// <summary>Reports that everything before a position has been verified.</summary>
    /// <param name="position">Where a later scrub can resume.</param>
    /// <param name="blocks">Blocks of 64 KiB verified since the previous call.</param>
    void OnProgress(in ScrubPosition position, int blocks);

    /// <summary>Reports why the scrub cannot continue for now. The next progress ends that state.</summary>
    void OnWaiting(string reason);

    /// <summary>Reports a finding. A resumed scrub may report a block again.</summary>
    ValueTask OnFindingAsync(CorruptBlock block, CancellationToken cancellationToken);
}
