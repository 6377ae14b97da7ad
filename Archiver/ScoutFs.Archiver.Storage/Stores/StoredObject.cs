namespace ScoutFs.Archiver.Stores;

/// <summary>An object of a store.</summary>
/// <param name="Key">Its key, with components separated by "/".</param>
/// <param name="Bytes">Its length.</param>
internal readonly record struct StoredObject(string Key, long Bytes)
{
    /// <summary>Its listing shows a storage class that can be read only after a restore.</summary>
    public bool NeedsRestore { get; init; }
}
