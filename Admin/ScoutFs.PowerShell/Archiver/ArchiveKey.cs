using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A recovery or operator key of an encrypted store.</summary>
public sealed class ArchiveKey
{
    internal ArchiveKey(Json key) =>
        (Store, Name, Id, State) = (key["store"].Text, key["name"].Text, key["id"].Text, key["state"].Text);

    /// <summary>The store.</summary>
    public string Store { get; }

    /// <summary>The key's name.</summary>
    public string Name { get; }

    /// <summary>Identifies the key, as in its file.</summary>
    public string Id { get; }

    /// <summary>proven, unproven or damaged.</summary>
    public string State { get; }
}
