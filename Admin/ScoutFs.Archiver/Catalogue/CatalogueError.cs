namespace ScoutFs.Archiver.Catalogue;

/// <summary>Records of the catalogue that cannot be read.</summary>
/// <param name="Part">The key of the part that contains them.</param>
/// <param name="Message">What is wrong, and what is skipped.</param>
internal sealed record CatalogueError(string Part, string Message);
