using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>The data that was moved for one user, program, folder or node.</summary>
public sealed class JournalSum
{
    internal JournalSum(Json row)
    {
        Name = row["name"].Text;
        RecalledBytes = row["recalled_bytes"].Number;
        ReleasedBytes = row["released_bytes"].Number;
        RestoredBytes = row["restored_bytes"].Number;
    }

    /// <summary>The user, program, folder or node.</summary>
    public string Name { get; }

    /// <summary>What was recalled.</summary>
    public ulong RecalledBytes { get; }

    /// <summary>What was released.</summary>
    public ulong ReleasedBytes { get; }

    /// <summary>What was restored.</summary>
    public ulong RestoredBytes { get; }
}
