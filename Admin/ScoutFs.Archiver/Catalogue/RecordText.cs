using System;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Names and link targets, which are bytes, in JSON: UTF-8 as it is, anything else as NUL and its base64. No
/// name has a NUL.</summary>
internal static class RecordText
{
    /// <summary>Text as NameText has it, for a record.</summary>
    public static string Encode(string text) =>
        NameText.HasOtherBytes(text) && NameText.TryEncode(text, out byte[] name)
            ? '\0' + Convert.ToBase64String(name)
            : text;

    /// <summary>The inverse.</summary>
    public static string Decode(string recorded) => recorded.StartsWith('\0')
        ? NameText.Decode(Convert.FromBase64String(recorded[1..]))
        : recorded;
}
