namespace ScoutFs.Volume.Offline.Repair;

/// <summary>Receives the progress and the findings of a repair, one call at a time.</summary>
/// <remarks>An exception aborts the repair and leaves the volume unchanged.</remarks>
public interface IRepairObserver
{
    /// <summary>Reports progress.</summary>
    /// <param name="phase">What the repair is doing.</param>
    /// <param name="done">Units of this phase that are finished.</param>
    /// <param name="total">All its units; 0 if unknown.</param>
    void OnProgress(string phase, long done, long total)
    {
    }

    /// <summary>Reports that the finished steps of an interrupted run are skipped.</summary>
    void OnResumed(int doneSteps, int totalSteps)
    {
    }

    /// <summary>Reports an affected inode, in ascending order. A lost one is reported for each known name.</summary>
    void OnFile(AffectedFile file)
    {
    }

    /// <summary>All files have been reported, and the volume is about to switch to the new device. This is the time
    /// to make the report durable.</summary>
    /// <param name="report">The summary, whose outcome holds only if the switch succeeds.</param>
    void OnCommitting(RepairReport report)
    {
    }
}
