using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>One line of the catalogue: everything needed to re-create an inode.</summary>
/// <remarks>An inode has a record for each change that the archiver saw. The record with the greatest <see cref="Seq"/>
/// is current.</remarks>
internal sealed record InodeRecord
{
    /// <summary>Inode number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required ulong Ino { get; init; }

    /// <summary>Its meta_seq when it was read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public ulong Seq { get; init; }

    /// <summary>When it was read, in seconds since 1970, by the mover's clock.</summary>
    public required long Time { get; init; }

    /// <summary>The inode was deleted; the remaining properties are empty.</summary>
    [JsonPropertyName("gone")]
    public bool IsGone { get; init; }

    /// <summary>Type and permissions, as in stat(2).</summary>
    public uint Mode { get; init; }

    /// <summary>Owner.</summary>
    public uint Uid { get; init; }

    /// <summary>Group.</summary>
    public uint Gid { get; init; }

    /// <summary>Length of a file.</summary>
    public ulong Size { get; init; }

    /// <summary>Modification time (mtime).</summary>
    public RecordTime Mtime { get; init; }

    /// <summary>Its atime when the record was made; null: unknown.</summary>
    public RecordTime? Atime { get; init; }

    /// <summary>Creation time (crtime).</summary>
    public RecordTime Crtime { get; init; }

    /// <summary>Project id.</summary>
    public ulong Project { get; init; }

    /// <summary>It is under retention.</summary>
    [JsonPropertyName("retained")]
    public bool IsRetained { get; init; }

    /// <summary>Number of a device node.</summary>
    public ulong Device { get; init; }

    /// <summary>The target of a symbolic link, encoded by <see cref="RecordText"/>.</summary>
    public string? Target { get; init; }

    /// <summary>The inode's directory entries.</summary>
    public IReadOnlyList<LinkRecord> Links { get; init; } = [];

    /// <summary>Extended attributes, except the archiver's own.</summary>
    public IReadOnlyDictionary<string, byte[]>? Xattrs { get; init; }

    /// <summary>The copy of its data; null if it is empty or not a regular file.</summary>
    public CopyRecord? Copy { get; init; }

    /// <summary>From format 6: the stores and the retention of a regular file; null: the archive's.</summary>
    public Placement? Placement { get; init; }

    /// <summary>Only for inode number 0: why records from before this one may be lost. The current state of every
    /// inode was recorded again.</summary>
    public string? Loss { get; init; }

    /// <summary>From format 4: it cancels the record with the same inode, seq, time and copy, in any part.</summary>
    [JsonPropertyName("expired")]
    public bool IsExpired { get; init; }

    /// <summary>It is neither an expiry nor an index entry.</summary>
    [JsonIgnore]
    public bool IsLiveInode => !IsExpired && Ino <= KeyRanges.LastIno;

    /// <summary>What a catalogue is sorted by.</summary>
    [JsonIgnore]
    public (ulong Ino, ulong Seq, long Time) Place => (Ino, Seq, Time);

    /// <summary>The line that cancels this one.</summary>
    public InodeRecord ToExpiry() => new() { Ino = Ino, Seq = Seq, Time = Time, Copy = Copy, IsExpired = true };

    /// <summary>The message for a <see cref="Loss"/>.</summary>
    public string DescribeLoss() =>
        $"Versions that were replaced or deleted before {ClockLog.TextOf(Time)} may be missing, because a catalogue "
        + $"part was lost: {Loss}";
}
