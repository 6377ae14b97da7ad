using System;
using System.Text.Json.Serialization;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Where a version was read back from tape.</summary>
/// <param name="Barcode">The cartridge.</param>
/// <param name="LabelId">The ID of its label at that time.</param>
/// <param name="Sequence">The sequence of the bundle.</param>
/// <param name="Member">The object and its position.</param>
internal sealed record TapePlace(string Barcode, string LabelId, long Sequence, BundleMember Member)
{
    /// <summary>The last attempts to read it have failed.</summary>
    public bool IsBad { get; init; }

    /// <summary>Only a tape's header vouches for it. A lost cache may have known of damage.</summary>
    public bool IsUnread { get; init; }

    /// <inheritdoc cref="BundleHeader.Block"/>
    public long? FileBlock { get; init; }

    /// <summary>Ranks it above the record that it replaces, if its sequence does not; otherwise 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Revision { get; init; }

    private long Rank => Math.Max(Sequence, Revision);

    /// <summary>The later of two records of one version; the first if neither is.</summary>
    public static TapePlace? Later(TapePlace? one, TapePlace? other) => one is null || other?.Rank > one.Rank
        ? other
        : one;

    /// <summary>It as the record that replaces another.</summary>
    public TapePlace After(TapePlace old) => this with { Revision = Sequence > old.Rank ? 0 : old.Rank + 1 };

    /// <summary>Whether it is a certain member of a cartridge, which can hold one version several times.</summary>
    public bool IsAt(TapeLabel label, BundleMember member) => LabelId == label.Id && Member == member;

    /// <summary>The place of a member.</summary>
    public static TapePlace Of(BundleHeader header, BundleMember member) =>
        new(header.Label.Barcode, header.Label.Id, header.Sequence, member) { FileBlock = header.Block };
}
