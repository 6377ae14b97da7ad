using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Serialization;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Format;

/// <summary>The first member of a bundle.</summary>
/// <param name="Format">The version of the tape format.</param>
/// <param name="Label">The cartridge.</param>
/// <param name="File">The number of its tape file. File 0 has no objects.</param>
/// <param name="Sequence">The same for all bundles between two flushes, and greater for later ones.</param>
/// <param name="Checkpoint">It has all small objects of the store.</param>
/// <param name="Verified">The first and last numbers of ranges of earlier files that were read back intact.</param>
public sealed record BundleHeader(
    int Format, TapeLabel Label, int File, long Sequence, bool Checkpoint, IReadOnlyList<int[]> Verified)
{
    /// <summary>The format that this program reads and writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The number of the file's first block on the tape; null: the drive has reported none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Block { get; init; }

    /// <summary>The last checkpoint of the store before this bundle; null: unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CheckpointLink? LastCheckpoint { get; init; }

    /// <summary>The stored form.</summary>
    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, BundleHeaderJson.Default.BundleHeader);

    /// <summary>Parses the first block of a tape file; null if that is no bundle.</summary>
    /// <exception cref="TapeException">It has a later format.</exception>
    public static BundleHeader? TryParse(ReadOnlySpan<byte> block)
    {
        if (PaxHeader.TryReadLength(block, Bundle.HeaderName) is not { } bytes
            || bytes > block.Length - PaxHeader.Bytes)
            return null;
        try
        {
            var header = JsonSerializer.Deserialize(
                block.Slice(PaxHeader.Bytes, (int)bytes), BundleHeaderJson.Default.BundleHeader);
            if (header is { Format: > CurrentFormat })
                throw new TapeException(
                    TapeFault.Refused, $"The tape has format {header.Format}. Upgrade the archiver.");
            return header is { Label: var label }
                && new[] { label.Store, label.Barcode, label.Id }.All(TapeLabel.IsName)
                ? header
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Serializes <see cref="BundleHeader"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BundleHeader))]
internal sealed partial class BundleHeaderJson : JsonSerializerContext;
