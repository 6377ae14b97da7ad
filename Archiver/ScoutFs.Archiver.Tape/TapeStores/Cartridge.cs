using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Serialization;
using ScoutFs.Platform.Hosts;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>What the cache knows about a cartridge.</summary>
/// <param name="Label">Its label; with an empty ID if the record is lost.</param>
/// <param name="State">Its state.</param>
/// <param name="Verified">As in its next <see cref="BundleHeader"/>.</param>
internal sealed record Cartridge(TapeLabel Label, CartridgeState State, IReadOnlyList<int[]> Verified)
{
    private const int MaxRanges = 1000;

    /// <summary>Its barcode.</summary>
    [JsonIgnore]
    public string Barcode => Label.Barcode;

    /// <summary>What is on it needs no other place.</summary>
    [JsonIgnore]
    public bool IsKept => State is CartridgeState.Open or CartridgeState.Full or CartridgeState.Closed && Doubt is null;

    /// <summary>Its copies count for a release.</summary>
    [JsonIgnore]
    public bool IsTrusted => IsKept || (State == CartridgeState.Draining && Doubt is null);

    /// <summary>The last file whose index was read back.</summary>
    public int LastFile { get; init; }

    /// <summary>The sequence of the last write that was begun.</summary>
    public long Sequence { get; init; }

    /// <summary>The length of all its objects.</summary>
    public long Bytes { get; init; }

    /// <summary>It cannot be erased.</summary>
    public bool IsWorm { get; init; }

    /// <summary>An object that is in use could not be read from it.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>Data that was intact has been unreadable at some time, so its headers no longer vouch for any.
    /// </summary>
    public bool HadReadError { get => field || IsDamaged; init; }

    /// <summary>When it was given up. Only a later check of the volume tells what that has cost.</summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>Why no drive has read its label at the last attempt; null: one has. The drives may be the cause, so
    /// its copies do not count only until the next successful mount.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Doubt { get; init; }

    /// <summary>An administrator has closed it, so no verification opens it again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSealed { get; init; }

    /// <summary>When all of it was last verified; null: never.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? VerifiedAt { get; init; }

    /// <summary>All its data has been read since this time.</summary>
    [JsonIgnore]
    public DateTimeOffset CheckedAt => VerifiedAt ?? DateTimeOffset.FromUnixTimeMilliseconds(Label.Sequence);

    /// <summary>The reason for its state, if that is unusual.</summary>
    public string? Note { get; init; }

    /// <summary>The files that may have needed data, and whose index no scan could read; null: none.</summary>
    public IReadOnlyList<int>? UnknownFiles { get; init; }

    /// <summary>After a repack: when each set of its new copies was read from tape; null: none was.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, DateTimeOffset>? SuccessorReads { get; init; }

    /// <summary>Its last intact checkpoint.</summary>
    public CheckpointPlace? Checkpoint { get; init; }

    /// <summary>Stands for a cartridge without a record.</summary>
    public static Cartridge Unknown(string barcode) => new(new("", "", barcode, "", 0), CartridgeState.Unscanned, []);

    /// <summary>Whether a file was read back intact.</summary>
    public bool HasVerified(int file) =>
        Verified.Any(range => range is [int first, int last] && first <= file && file <= last);

    /// <summary>Whether a file may have needed data even if the cache has no copy of its index.</summary>
    public bool MayHaveData(int file) => HasVerified(file) || UnknownFiles?.Contains(file) == true;

    /// <summary>Adds a file, which follows all others, to <see cref="Verified"/>.</summary>
    public Cartridge WithVerified(int file) => this with
    {
        Verified = Verified is [.., [int first, int last]] && last == file - 1
            ? [.. Verified.SkipLast(1), [first, file]]
            : [.. Verified.TakeLast(MaxRanges), [file, file]],
    };

    /// <summary>What it says about the beginning of the cartridge.</summary>
    public Cartridge Until(PlaceManifest.Coverage part) => this with
    {
        LastFile = part.LastFile,
        Bytes = part.Bytes,
        Verified = [.. Verified.Where(range => range[0] <= part.LastFile)
            .Select(range => new[] { range[0], Math.Min(range[1], part.LastFile) })],
        Checkpoint = Checkpoint?.File <= part.LastFile ? Checkpoint : null,
    };

    /// <summary>Ends the appends to it.</summary>
    public Cartridge Close(CartridgeState state, string? note) =>
        State == CartridgeState.Open ? this with { State = state, Note = note } : this;

    /// <summary>What an administrator must do about it; null: nothing.</summary>
    public string? FindProblem() => State switch
    {
        CartridgeState.Unscanned =>
            $"The cache does not know all that is on {Barcode}. Run \"scoutfs-archiver tape scan {Barcode}\".",
        CartridgeState.Suspect => $"{Note} Check the cartridge, and run \"scoutfs-archiver tape verify {Barcode}\"."
            + " If its data is gone, run \"tape forget\".",
        not (CartridgeState.Empty or CartridgeState.Lost) when Doubt is not null =>
            $"{Doubt} Then run \"scoutfs-archiver tape verify {Barcode}\". Its copies do not count until it is read.",
        not (CartridgeState.Empty or CartridgeState.Lost) when IsDamaged =>
            $"{Barcode} has unreadable data. Clean the drives, and run \"scoutfs-archiver tape verify {Barcode}\". If "
            + "that fails, \"verify\" replaces the copies, and \"tape repack\" moves the rest.",
        _ => null,
    };

    /// <summary>Whether <see cref="CheckedAt"/> is older than an interval, or from a clock that was ahead.</summary>
    public bool IsCheckDue(DateTimeOffset now, TimeSpan every) =>
        now - CheckedAt > every || CheckedAt > ClockSkew.LatestAt(now);
}
