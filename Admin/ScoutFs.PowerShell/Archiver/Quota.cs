using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A limit on the files of a user, group or project.</summary>
public sealed class Quota
{
    internal Quota(Json row)
    {
        Kind = row["kind"].Text;
        Name = row["name"].Text;
        Id = row["id"].Number;
        LimitBytes = row["limit_bytes"].Number;
        UsedBytes = row["used_bytes"].Number;
        Files = row["files"].Number;
        IsExceeded = row["exceeded"].IsTrue;
    }

    /// <summary>user, group or project.</summary>
    public string Kind { get; }

    /// <summary>Its name, or else its ID.</summary>
    public string Name { get; }

    /// <summary>Its ID on the volume.</summary>
    public ulong Id { get; }

    /// <summary>The limit.</summary>
    public ulong LimitBytes { get; }

    /// <summary>The length of its files.</summary>
    public ulong UsedBytes { get; }

    /// <summary>Their number.</summary>
    public ulong Files { get; }

    /// <summary>Writes fail.</summary>
    public bool IsExceeded { get; }
}
