using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Records of the catalogue that are missing or cannot be read.</summary>
/// <param name="Part">The key of the part that had them; null: its receipt is lost too.</param>
/// <param name="Range">Which records they are.</param>
/// <param name="Message">What is wrong.</param>
internal sealed record CatalogueGap(string? Part, PartRange Range, string Message)
{
    /// <summary>The store does not have the part at all.</summary>
    public bool IsMissing { get; init; }

    /// <summary>The gap of a part that exists, but is damaged.</summary>
    public static CatalogueGap OfDamage(string storeName, string part, PartRange range, string fault) =>
        new(part, range, $"{part} in {storeName} is damaged: {fault}");
}
