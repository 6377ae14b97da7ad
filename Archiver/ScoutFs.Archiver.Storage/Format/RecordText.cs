using System;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Format;

/// <summary>Encodes names and link targets, which are bytes, for JSON. Valid UTF-8 is unchanged; anything else becomes
/// NUL followed by base64. This is unambiguous because no name contains NUL.</summary>
internal static class RecordText
{
    /// <summary>Encodes a string in the form of <c>NameText</c> for a record.</summary>
    public static string Encode(string text) =>
        NameText.HasOtherBytes(text) && NameText.TryEncode(text, out byte[] name)
            ? '\0' + Convert.ToBase64String(name)
            : text;

    /// <summary>Decodes a string of a record.</summary>
    public static string Decode(string recorded) => recorded.StartsWith('\0')
        ? NameText.Decode(Convert.FromBase64String(recorded[1..]))
        : recorded;
}
