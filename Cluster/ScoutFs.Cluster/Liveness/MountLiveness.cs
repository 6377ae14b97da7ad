using System;
using ScoutFs.Cluster.Context;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Where a mount stands with the leader.</summary>
internal enum MountPhase
{
    /// <summary>It led an earlier term, and has not recorded that it stopped.</summary>
    FormerLeader,

    /// <summary>It has yet to report its locks to this leader.</summary>
    Recovering,

    /// <summary>It is connected.</summary>
    Connected,

    /// <summary>It has lost its connection, or never completed its greeting.</summary>
    Disconnected,

    /// <summary>It is being fenced and reclaimed.</summary>
    Leaving,
}

/// <summary>What the leader does about a mount. No verdict replaces a fence.</summary>
internal enum LivenessVerdict
{
    /// <summary>Nothing. Refused connections do not count against the mount.</summary>
    Wait,

    /// <summary>It fences the mount once <see cref="ExitDetector"/> finds its process gone.</summary>
    FenceIfExited,

    /// <summary>It fences the mount.</summary>
    Fence,
}

/// <summary>What is known about a mount at one moment.</summary>
/// <param name="IsDead">See <see cref="IFencing.IsDead"/>.</param>
/// <param name="IsDeadWithoutClaim">See <see cref="IFencing.IsDeadWithoutClaim"/>.</param>
/// <param name="IsConnected">It is connected to the leader.</param>
/// <param name="HasSlot">It has a quorum slot. A former leader has none once another mount has taken it.</param>
/// <param name="AreOthersMissing">Another mount is neither connected nor leaving.</param>
/// <param name="IsSilent">See <see cref="VoterLiveness.IsSilent"/>.</param>
/// <param name="MayPulse">See <see cref="DiskWitness.MayBeRunning"/>.</param>
internal readonly record struct LivenessEvidence(
    bool IsDead, bool IsDeadWithoutClaim, bool IsConnected, bool HasSlot, bool AreOthersMissing, bool IsSilent = false,
    bool MayPulse = false);

/// <summary>A leader's record of one mount.</summary>
/// <param name="Phase">Its phase.</param>
/// <param name="Since">When the phase began, on a clock that stops during storage faults.</param>
/// <param name="JoinedAt">Timestamp at which the leader first saw it.</param>
internal readonly record struct MountLiveness(MountPhase Phase, TimeSpan Since, long JoinedAt = 0)
{
    /// <summary>The record after an observation. A mount that is leaving never returns.</summary>
    public MountLiveness Enter(MountPhase phase, TimeSpan now) =>
        Phase == phase || Phase == MountPhase.Leaving ? this : new(phase, now, JoinedAt);

    /// <summary>Decides whether to wait for the mount. A pure function.</summary>
    public LivenessVerdict Judge(LivenessEvidence evidence, TimeSpan now, NodeTiming timing)
    {
        var waited = now - Since;
        bool isDue = Phase switch
        {
            // A silent leader cannot learn of its successor, except through the disk. A stall that the heartbeat
            // timeout tolerates must not get it fenced because another node called an election.
            MountPhase.FormerLeader => evidence.IsDead || (evidence.IsSilent && !evidence.MayPulse)
                || waited >= (evidence.HasSlot ? timing.Heartbeat : timing.StepDown),

            // A mount that was wrongly confirmed dead needs time to find this leader and refute the confirmation.
            MountPhase.Recovering => waited >= timing.Recovery
                || (waited >= timing.ConfirmedRecovery ? evidence.IsDead : evidence.IsDeadWithoutClaim),
            MountPhase.Disconnected => waited >= timing.Reconnect || evidence.IsDead,
            _ => false,
        };

        // A mount without a slot cannot show through the disk that it runs. If others are missing too, a firewall is
        // the likelier cause of refused connections.
        bool isWatched = Phase is MountPhase.Recovering or MountPhase.Disconnected
            ? !evidence.IsConnected && (evidence.HasSlot || !evidence.AreOthersMissing)
            : Phase == MountPhase.FormerLeader;
        return isDue ? LivenessVerdict.Fence : isWatched ? LivenessVerdict.FenceIfExited : LivenessVerdict.Wait;
    }
}
