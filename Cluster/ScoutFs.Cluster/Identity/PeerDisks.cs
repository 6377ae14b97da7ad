using System;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Identity;

/// <summary>What a node knows about the disks of the node in another quorum slot.</summary>
internal enum DiskVerdict
{
    /// <summary>The first request has not ended.</summary>
    Unasked,

    /// <summary>No node has responded.</summary>
    Silent,

    /// <summary>A node responds, but no comparison has succeeded yet.</summary>
    Pending,

    /// <summary>It has the same two disks.</summary>
    Same,

    /// <summary>It runs the kernel module or an earlier release, and cannot compare disks.</summary>
    Unprovable,

    /// <summary>At least one disk differs.</summary>
    Different,
}

/// <summary>The state of <see cref="DiskProof"/> for one other quorum slot, guarded by that object's lock.</summary>
/// <param name="slot">The slot.</param>
internal sealed class PeerDisks(QuorumSlot slot)
{
    /// <summary>The slot.</summary>
    public QuorumSlot Slot => slot;

    /// <summary>The last result.</summary>
    public DiskVerdict Verdict { get; set; }

    /// <summary>When <see cref="Verdict"/> last changed.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>The mount that the verdict is about; 0: unknown.</summary>
    public ulong Rid { get; set; }

    /// <summary>The disks that differ.</summary>
    public VolumeDisks Different { get; set; }

    /// <summary>Why a comparison is pending, as a clause.</summary>
    public string Fault { get; set; } = "";

    /// <summary>The term of its latest heartbeats, with the times of the first and the last; null: none.</summary>
    public (ulong Term, TimeSpan First, TimeSpan Last)? Heartbeats { get; set; }

    /// <summary>Completed to request another comparison.</summary>
    public TaskCompletionSource Wanted { get; set; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether election messages may pass.</summary>
    public bool IsTrusted => Verdict is DiskVerdict.Same or DiskVerdict.Unprovable;
}
