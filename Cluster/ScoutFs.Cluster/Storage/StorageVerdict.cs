using System;
using System.Globalization;
using System.Linq;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Storage;

/// <summary>What one round of storage reports says about a node whose I/O hangs or fails.</summary>
/// <param name="IsDispensable">Other nodes have proven that they can continue without this one.</param>
/// <param name="IsArrayDown">Other nodes have the fault too, and none has proven its storage.</param>
/// <param name="Notice">A message that names the host or the array, and what happens next.</param>
internal readonly record struct StorageVerdict(bool IsDispensable, bool IsArrayDown, string Notice)
{
    /// <summary>Evaluates the responses to a node's report.</summary>
    /// <param name="own">The node's report.</param>
    /// <param name="replies">The slots that it asked; the report is null where none arrived.</param>
    /// <param name="slots">Bit n: the volume has quorum slot n.</param>
    /// <param name="timeout">See <c>NodeTiming.Storage</c>.</param>
    public static StorageVerdict Of(
        StorageReport own, (QuorumSlot Slot, StorageReport? Report)[] replies, ushort slots, TimeSpan timeout)
    {
        var healthy = replies.Where(static reply => reply.Report is { IsVerified: true }).ToArray();
        var failing = replies.Where(static reply => reply.Report is { Fault.Length: > 0 }).ToArray();
        if (healthy.Length == 0 && failing.Length > 0)
        {
            return new(false, true, $"The array is unavailable: {own.Fault}, and the storage of "
                + $"{failing[0].Slot.AddressText} fails too. All nodes wait until it returns, and none is fenced. "
                + "Check the array and the fabric.");
        }

        if (healthy.Length == 0)
        {
            return new(false, false, $"The storage fails: {own.Fault}. No other node has confirmed that its storage "
                + "works, so calls wait. Check this host's paths and the array.");
        }

        // A leader that gives way needs a successor. Any other node needs only a leader that can fence it.
        bool isDispensable = healthy.Length >= QuorumMember.VotesNeeded(slots)
            || healthy.Any(static reply => reply.Report!.IsLeader);
        string next = !isDispensable ? "Too few of the other nodes could elect a leader, so calls wait."
            : timeout == TimeSpan.Zero ? "Calls wait, because storage_timeout_ms is 0."
            : string.Create(
                CultureInfo.InvariantCulture,
                $"This node isolates itself if that lasts for {timeout.TotalSeconds:0} seconds (storage_timeout_ms).");
        return new(isDispensable, false, $"This host has lost its storage: {own.Fault}, but the storage of "
            + $"{healthy[0].Slot.AddressText} works. {next} Check this host's paths to the array.");
    }
}
