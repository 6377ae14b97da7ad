using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>The files of one folder, owner, state or store.</summary>
public sealed class ArchiveUsage
{
    internal ArchiveUsage(Json row)
    {
        Name = row["name"].Text;
        Files = row["files"].Number;
        Bytes = row["bytes"].Number;
        OnlineBytes = row["online_bytes"].Number;
        PartialBytes = row["partial_bytes"].Number;
        ReleasedBytes = row["released_bytes"].Number;
        ExcludedBytes = row["excluded_bytes"].Number;
        UncopiedBytes = row["uncopied_bytes"].Number;
    }

    /// <summary>The folder, owner, state or store.</summary>
    public string Name { get; }

    /// <summary>The number of files.</summary>
    public ulong Files { get; }

    /// <summary>The sum of their lengths.</summary>
    public ulong Bytes { get; }

    /// <summary>That of the archived files without offline data.</summary>
    public ulong OnlineBytes { get; }

    /// <summary>That of the partly recalled files.</summary>
    public ulong PartialBytes { get; }

    /// <summary>That of the released files.</summary>
    public ulong ReleasedBytes { get; }

    /// <summary>That of the excluded files without a copy.</summary>
    public ulong ExcludedBytes { get; }

    /// <summary>That of the other files without a copy.</summary>
    public ulong UncopiedBytes { get; }
}
