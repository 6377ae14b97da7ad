using System.Collections.Generic;
using System.Collections.Immutable;
using ScoutFs.Archiver.Format;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>All metadata of an inode.</summary>
/// <param name="Inode">Its state.</param>
/// <param name="Links">Its directory entries.</param>
/// <param name="Xattrs">Its extended attributes, except the archiver's own.</param>
/// <param name="Tag">Its tag, or null.</param>
/// <param name="Released">The copy that the archiver last released it to, which may be outdated; null: none.</param>
/// <param name="IsIndexed">It is in the release index, or the volume has none.</param>
internal sealed record InodeDescription(
    InodeState Inode,
    IReadOnlyList<LinkRecord> Links,
    IReadOnlyDictionary<string, byte[]> Xattrs,
    FileTag? Tag,
    CopyRecord? Released,
    bool IsIndexed)
{
    /// <summary>The xattr that <c>scoutfs repair</c> or a comparison puts on a file whose data may be wrong.</summary>
    public const string DamagedXattr = "scoutfs.hide.srch.damaged";

    /// <summary>How many 4 KiB blocks at its start the last release left online.</summary>
    public ulong KeptBlocks { get; init; }

    /// <summary>Its <see cref="DerivedNames"/>, with their values.</summary>
    public IReadOnlyDictionary<string, string> Derived { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>It has <see cref="ReleaseIndex.Excluded"/>.</summary>
    public bool IsIndexedAsExcluded { get; init; }

    /// <summary>Its link count is 0: it is still being restored, or was deleted while it is being recalled.</summary>
    public bool IsUnnamed { get; init; }

    /// <summary>What versitygw has asked for; none unless the configuration honors that.</summary>
    public GatewayFlags GatewayFlags { get; init; }

    /// <summary>Its data is neither copied nor released, as if it were excluded.</summary>
    public bool NeedsNoCopy => Inode.IsFile && GatewayFlags.HasFlag(GatewayFlags.NoCopy);

    /// <summary>It has online data beyond what its last release left, so it belongs in the release index.</summary>
    public bool HasReleasableData => Inode.OnlineBlocks > (Inode.OfflineBlocks > 0 ? KeptBlocks : 0);

    /// <summary>The archive may have better data than the file, so its state must not be archived.</summary>
    public bool IsDamaged => Inode.IsFile && Xattrs.ContainsKey(DamagedXattr);

    /// <summary>A comparison has found that its current data differs from the archive's checksum.</summary>
    public bool IsCorrupt => IsDamaged && DamagedVersion.SaysCorrupt(Xattrs[DamagedXattr], Inode.DataVersion);

    /// <summary>It is a file whose data_version has no copy, so a relaxed read does not describe it reliably.</summary>
    public bool HasNewVersion => Inode.IsFile && Tag?.Copy?.Version != Inode.DataVersion;

    /// <summary>The file, or any file below the directory, is never released.</summary>
    public bool IsPinned => Pin.IsSet(Xattrs);

    /// <summary>The description after a change of its tag.</summary>
    public InodeDescription After(TagChange change) => this with
    {
        Tag = change.Tag,
        IsIndexed = change.Indexed is not null || (IsIndexed && change.Unindexed is null),
        IsIndexedAsExcluded = change.Indexed == ReleaseIndex.Excluded
            || (IsIndexedAsExcluded && change.Unindexed != ReleaseIndex.Excluded),
    };
}
