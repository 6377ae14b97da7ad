using System.Linq;
using System.Text.Json.Serialization;

namespace ScoutFs.Tape.Format;

/// <summary>The identity of a cartridge. Every bundle on it repeats this.</summary>
/// <param name="Store">The ID of the store that owns it.</param>
/// <param name="StoreName">That store's name when the label was written.</param>
/// <param name="Barcode">Its barcode, or the name that an operator has given it.</param>
/// <param name="Id">Unique to this label, so a reused cartridge has another one.</param>
/// <param name="Sequence">Orders the labels and bundles of a store.</param>
public sealed record TapeLabel(string Store, string StoreName, string Barcode, string Id, long Sequence)
{
    /// <summary>The store ID in the label of a drive test. Such a cartridge has no data, and counts as blank.</summary>
    public const string TestStore = "test";

    /// <summary>A drive test has written it.</summary>
    [JsonIgnore]
    public bool IsOfTest => Store == TestStore;

    /// <summary>Whether a text is a valid barcode or ID.</summary>
    public static bool IsName(string text) =>
        text.Length is > 0 and <= 32 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
