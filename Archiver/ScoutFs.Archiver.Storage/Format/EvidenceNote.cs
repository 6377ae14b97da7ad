using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;

namespace ScoutFs.Archiver.Format;

/// <summary>Says when the copies in one version of a data object were last read with the right checksum. Immutable.
/// </summary>
/// <remarks>The first line identifies the version. Each further line has a time and the IDs that were read then. Damage
/// can only take evidence away, because a note without its checksum is ignored.</remarks>
/// <param name="Place">A digest of the bucket or container.</param>
/// <param name="Bytes">The object's length.</param>
/// <param name="Version">Its <see cref="Stores.Assessment.Version"/>.</param>
/// <param name="Reads">Seconds since 1970, by <see cref="IdOf"/>.</param>
internal sealed record EvidenceNote(string Place, long Bytes, string Version, IReadOnlyDictionary<ulong, long> Reads)
{
    private const int IdDigits = 16;

    /// <summary>Identifies a copy within its object: the first 64 bits of its checksum.</summary>
    public static ulong IdOf(string sha256) =>
        sha256.Length >= IdDigits
        && ulong.TryParse(sha256.AsSpan(0, IdDigits), NumberStyles.AllowHexSpecifier, null, out ulong id) ? id : 0;

    /// <summary>The first digits of the checksum of a text.</summary>
    public static string DigestOf(string text) => ContentsPiece.HashOf(Encoding.UTF8.GetBytes(text))[..IdDigits];

    /// <summary>Parses one; null if there is none, or it is damaged.</summary>
    public static EvidenceNote? TryParse(string? text)
    {
        if (text?.Split(' ', 2) is not [var digest, var body] || digest != DigestOf(body)
            || body.Split('\n') is not [var first, .. var lines, ""]
            || first.Split(' ', 3) is not [var place, var length, var version]
            || !long.TryParse(length, CultureInfo.InvariantCulture, out long bytes))
            return null;
        var reads = new Dictionary<ulong, long>();
        foreach (string[] words in lines.Select(line => line.Split(' ')))
        {
            if (!long.TryParse(words[0], CultureInfo.InvariantCulture, out long seconds))
                return null;
            foreach (string id in words.Skip(1))
                reads[IdOf(id)] = seconds;
        }

        return new EvidenceNote(place, bytes, version, reads);
    }

    /// <summary>The stored form.</summary>
    public string ToText()
    {
        string body = $"{Place} {Bytes} {Version}\n" + string.Concat(Reads
            .GroupBy(read => read.Value, read => $" {read.Key:x16}")
            .Select(ids => $"{ids.Key}{string.Concat(ids)}\n"));
        return $"{DigestOf(body)} {body}";
    }
}
