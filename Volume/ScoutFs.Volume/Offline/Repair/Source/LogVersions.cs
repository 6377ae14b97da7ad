using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Reads and orders the versions of log trees items, of which each commit leaves one in a free block.
/// </summary>
internal static class LogVersions
{
    /// <summary>The log trees items in a valid block of any kind.</summary>
    public static IReadOnlyList<LogTrees> In(ReadOnlySpan<byte> bytes) =>
        LeafSummary.IsLeafOf(bytes, KeyZone.LogTrees, KeyZone.LogTrees) ? In(new BtreeBlock(bytes)) : [];

    /// <summary>The items in a leaf of logs_root.</summary>
    public static IReadOnlyList<LogTrees> In(BtreeBlock leaf)
    {
        var logs = new List<LogTrees>();
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
        {
            if (leaf.Item(at).ValLen == Disk.SizeOf<LogTrees>())
                logs.Add(Disk.Ref<LogTrees>(leaf.Value(leaf.Item(at))));
        }

        return logs;
    }

    /// <summary>The freeing items in a valid block of any kind. Each stands for a log tree that is merged.</summary>
    public static IReadOnlyList<LogMergeFreeing> FreeingsIn(ReadOnlySpan<byte> bytes)
    {
        if (!LeafSummary.IsLeafOf(bytes, KeyZone.MergeStatus, KeyZone.MergeFreeing))
            return [];
        var freeings = new List<LogMergeFreeing>();
        var leaf = new BtreeBlock(bytes);
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
        {
            ref readonly var item = ref leaf.Item(at);
            if (item.Key.Zone == KeyZone.MergeFreeing && item.ValLen == Disk.SizeOf<LogMergeFreeing>())
                freeings.Add(Disk.Ref<LogMergeFreeing>(leaf.Value(item)));
        }

        return freeings;
    }

    /// <summary>What all versions of one item have in common.</summary>
    public static (ulong Rid, ulong Nr) IdentityOf(LogTrees log) => (log.Rid, log.Nr);

    /// <summary>The key that sorts the versions of each item from the oldest to the newest.</summary>
    public static ItemKey KeyOf(in LogTrees log) => new(
        0,
        log.Rid,
        0,
        log.Nr,
        LastSeqOf(log),
        (byte)((log.CommitTransSeq >= log.GetTransSeq ? 2 : 0) + (log.IsFinalized ? 1 : 0)));

    /// <summary>Whether a version is the newest of its item.</summary>
    /// <param name="log">The version.</param>
    /// <param name="later">The versions that follow it in the order of <see cref="KeyOf"/>.</param>
    public static bool IsLast(in LogTrees log, RecordReader later) =>
        !later.IsAt(log.Rid) || later.Key.Second != log.Nr;

    /// <summary>Whether one version of logs_root is newer than another, or as new and more complete.</summary>
    public static bool IsNewer(in TreeSum logs, in TreeSum other) => RankOf(logs).CompareTo(RankOf(other)) > 0;

    /// <summary>The sum of a leaf of logs_root that has these items.</summary>
    public static TreeSum SumOf(IReadOnlyList<LogTrees> logs) =>
        new() { IsOfLogs = true, Logs = logs.Count, LogSeq = SeqOf(logs) };

    /// <summary>The seq of the item's transaction, or a later one of its items. Each checkpoint raises it.</summary>
    public static ulong LastSeqOf(in LogTrees log) => Math.Max(log.GetTransSeq, log.MaxItemSeq);

    /// <summary>Whether a checkpoint stored the version: its transaction is open, yet has items.</summary>
    public static bool IsCheckpoint(in LogTrees log) =>
        log.CommitTransSeq < log.GetTransSeq && log.MaxItemSeq > log.GetTransSeq;

    /// <summary>The greatest seq that the leader had issued to the item.</summary>
    public static ulong SeqOf(LogTrees log) => Math.Max(LastSeqOf(log), log.FinalizeSeq);

    /// <summary>The greatest of any of the items; 0 if there are none.</summary>
    public static ulong SeqOf(IReadOnlyList<LogTrees> logs) => logs.Select(SeqOf).DefaultIfEmpty().Max();

    // A merge removes items without using a seq.
    private static (ulong, long, long) RankOf(in TreeSum logs) => (logs.LogSeq, -logs.Missing, -logs.Logs);
}
