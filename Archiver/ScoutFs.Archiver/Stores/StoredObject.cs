namespace ScoutFs.Archiver.Stores;

/// <summary>An object of a store.</summary>
/// <param name="Key">Its key, with components separated by "/".</param>
/// <param name="Bytes">Its length.</param>
internal readonly record struct StoredObject(string Key, long Bytes);
