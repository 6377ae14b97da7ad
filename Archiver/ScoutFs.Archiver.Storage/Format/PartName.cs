using System;
using System.Globalization;
using System.Text.RegularExpressions;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>What the key of a catalogue part says about it, so that a listing is enough to check the
/// catalogue.</summary>
/// <remarks>The name is LEVEL-TIME-ID.FIRST-LAST.LOW-HIGH.BYTES.SHA256.jsonl.gz. Parts of earlier releases have only
/// LEVEL-TIME-ID.</remarks>
/// <param name="Level">How many times its records have been merged.</param>
/// <param name="Run">TIME-ID, which all parts from one merge share.</param>
/// <param name="Range">The records that it has.</param>
/// <param name="Bytes">Its length; null: unknown.</param>
/// <param name="Hash">The start of its SHA-256; null: unknown.</param>
internal sealed partial record PartName(int Level, string Run, PartRange Range, long? Bytes, string? Hash)
{
    /// <summary>Level of the parts that a cleaning makes of all others.</summary>
    public const int WholeLevel = 9;

    /// <summary>Level of an indexed batch that has expiries.</summary>
    public const int ExpiryLevel = 1;

    /// <summary>Level of an indexed merge of some parts.</summary>
    public const int MergedLevel = 2;

    /// <summary>Level of an indexed merge of all parts, which drops expiries with the lines that they cancel.</summary>
    public const int PurgedLevel = 8;

    // The version digit of the run's UUID: 4, or 8 in an indexed part.
    private const int VersionDigit = 28;
    private const int HashBytes = 16;
    private const string TimeFormat = "yyyyMMddTHHmmss";

    /// <summary>It has a <see cref="BlockTable"/>, and the catalogue has the index entries of its records.</summary>
    public bool IsIndexed => Hash is not null && IsIndexedRun(Run);

    /// <summary>When it was written, by the writer's clock.</summary>
    public DateTimeOffset Time => DateTimeOffset.TryParseExact(
        Run.Split('-')[0], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : default;

    /// <summary>A <see cref="Run"/> that no other part has.</summary>
    public static string NewRun(DateTimeOffset time, bool isIndexed = false)
    {
        string run = $"{time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}-{UniqueIds.New():n}";
        return isIndexed ? ToIndexedRun(run) : run;
    }

    /// <summary>The indexed run that takes the place of another.</summary>
    public static string ToIndexedRun(string run) => $"{run[..VersionDigit]}8{run[(VersionDigit + 1)..]}";

    /// <summary>Whether the parts of a run are indexed.</summary>
    public static bool IsIndexedRun(string run) => run[VersionDigit] == '8';

    /// <summary>The <see cref="Hash"/> for a SHA-256.</summary>
    public static string HashOf(ReadOnlySpan<byte> sha256) => Convert.ToHexStringLower(sha256[..HashBytes]);

    /// <summary>Reads the key of a part or of its receipt.</summary>
    /// <returns>Null for a stray file.</returns>
    public static PartName? TryParse(string key)
    {
        if (ObjectKind.NamesOf(key) is not [var name] || Pattern().Match(name) is not { Success: true } match)
            return null;
        var plain = new PartName(name[0] - '0', match.Groups["run"].Value, PartRange.Unnumbered, null, null);
        return !match.Groups["hash"].Success ? plain : plain with
        {
            Range = new PartRange(Number("first"), Number("last"), Hex("low"), Hex("high")),
            Bytes = (long)Number("bytes"),
            Hash = match.Groups["hash"].Value,
        };

        ulong Number(string group) => ulong.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

        ulong Hex(string group) =>
            ulong.Parse(match.Groups[group].ValueSpan, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }

    /// <summary>Reads the key of a part that a listing of the catalogue has returned.</summary>
    public static PartName Of(string key) =>
        TryParse(key) ?? throw new ArgumentException($"{key} is not a catalogue part.", nameof(key));

    /// <summary>The key in the catalogue of a volume.</summary>
    public string ToKey(ulong fsid) =>
        $"{ArchiveKeys.Catalogue(fsid)}{Level}-{Run}.{Range.First}-{Range.Last}.{Range.LowIno:x}-{Range.HighIno:x}"
        + $".{Bytes}.{Hash}.jsonl.gz";

    [GeneratedRegex(
        @"^[0-9]-(?<run>[0-9]{8}T[0-9]{6}-[0-9a-f]{32})"
        + @"(\.(?<first>[0-9]{1,18})-(?<last>[0-9]{1,18})\.(?<low>[0-9a-f]{1,16})-(?<high>[0-9a-f]{1,16})"
        + @"\.(?<bytes>[0-9]{1,18})\.(?<hash>[0-9a-f]{32}))?\.jsonl\.gz\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
