namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>An archived version of a file that was overwritten or deleted within the retention period.</summary>
/// <param name="Path">Its path at the time.</param>
/// <param name="Id">The version as "versions" lists it.</param>
/// <param name="Contents">Its data.</param>
internal sealed record PastVersion(string Path, string Id, ModelContents Contents);
