using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Defects;

/// <summary>
/// The planted defects: at least one for every clause of every invariant that a single change can violate. They are
/// derived from the format document alone, independently of the checker.
/// </summary>
/// <remarks>
/// <para>Each defect violates only its own invariant. If a change would violate a second one, the same edit compensates
/// (by adjusting a byte count or refilling a hash bucket); if that is impossible, the entry names the second
/// invariant.</para>
/// <para>The invariants of format §18 are numbered up to I102, but only 77 numbers are used, and many have several
/// clauses. These clauses cannot be violated in isolation, or at all:</para>
/// <list type="bullet">
/// <item>I37 between fs_root and a log: which version counts is left open, so the versions must differ in something
/// that nothing else depends on; planted that way.</item>
/// <item>I39 in the allocators' trees is I41; in log trees it needs bloom bits as well (I89).</item>
/// <item>I60 for a block that is unreachable because its parent is damaged: that is the parent's finding.</item>
/// <item>I99, two rules of equal hash without a gap in their collision numbers: needs two rules with one FNV-1a-64
/// hash.</item>
/// </list>
/// </remarks>
internal static partial class DefectCatalogue
{
    /// <summary>Every entry.</summary>
    public static IEnumerable<PlantedDefect> All =>
    [
        .. Supers, .. Blocks, .. TreeBlocks, .. TreeItems, .. Allocators, .. Accounting, .. SrchFiles, .. ServerTrees,
        .. Logs, .. Links, .. Inodes, .. Extents, .. Attributes, .. Golden,
    ];

    private static PlantedDefect Error(string invariant, string clause, Action<VolumeEditor> plant) =>
        new(invariant, clause, FindingSeverity.Error, plant);

    private static PlantedDefect Error(string invariant, string clause, string variant, Action<VolumeEditor> plant) =>
        new(invariant, clause, FindingSeverity.Error, plant) { Variant = variant };

    private static PlantedDefect Warning(string invariant, string clause, Action<VolumeEditor> plant) =>
        new(invariant, clause, FindingSeverity.Warning, plant);

    private static PlantedDefect Warning(
        string invariant, string clause, string variant, Action<VolumeEditor> plant) =>
        new(invariant, clause, FindingSeverity.Warning, plant) { Variant = variant };

    /// <summary>The format document does not say how bad it is.</summary>
    private static PlantedDefect Either(string invariant, string clause, Action<VolumeEditor> plant) =>
        new(invariant, clause, null, plant);

    private static PlantedDefect Either(string invariant, string clause, string variant, Action<VolumeEditor> plant) =>
        new(invariant, clause, null, plant) { Variant = variant };

    private static ulong Ino(string path) => SampleVolume.Busy.Inos[path];

    private static BtreeRoot FsRoot(VolumeEditor v) => v.Super.FsRoot;

    /// <summary>A block that is free, and stays it.</summary>
    private static ulong FreeBlock(VolumeEditor v) => v.Super.TotalMetaBlocks - 5;

    private static byte[] BytesOf<T>(T value)
        where T : unmanaged
        => Disk.Bytes(in value).ToArray();

    private static T Overlay<T>(byte[] value)
        where T : unmanaged
        => Disk.Ref<T>(value.AsSpan());
}
