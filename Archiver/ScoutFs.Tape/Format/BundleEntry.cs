using System.Globalization;
using System.Linq;
using System.Text;

namespace ScoutFs.Tape.Format;

/// <summary>One write of an object: a line of a bundle's index.</summary>
/// <param name="Sha256">The checksum of its bytes, in hexadecimal.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Version">Tells it from other writes of its key.</param>
/// <param name="Key">Its key in the store, and its name in the tar file.</param>
public sealed record BundleEntry(string Sha256, long Bytes, string Version, string Key)
{
    /// <summary>The stored form.</summary>
    public string ToLine() => $"{Sha256} {Bytes} {Version} {Key}\n";

    /// <summary>Parses a line; null if it is malformed.</summary>
    public static BundleEntry? TryParse(string line) =>
        line.TrimEnd('\n').Split(' ', 4) is [{ Length: 64 } sha256, var length, var version, var key]
        && long.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
        && TapeLabel.IsName(version) && IsKey(key)
            ? new BundleEntry(sha256, bytes, version, key)
            : null;

    /// <summary>Whether a key fits in a header, and stays inside the directory into which it is extracted.</summary>
    public static bool IsKey(string key) => Encoding.UTF8.GetByteCount(key) <= PaxHeader.MaxNameBytes
        && !key.Any(letter => letter is < ' ' or '\\' or ':')
        && key.Split('/').All(word => word.Trim('.', ' ').Length > 0);
}
