using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A rule for copies and releases.</summary>
public sealed class ArchiveRule
{
    internal ArchiveRule(Json row)
    {
        Name = row["name"].Text;
        Folder = row["folder"].Text;
        Pattern = [.. row["patterns"].Items.Select(pattern => pattern.Text)];
        LargerThan = row["larger_than"].IsThere ? row["larger_than"].Number : null;
        SmallerThan = row["smaller_than"].IsThere ? row["smaller_than"].Number : null;
        Owner = row["owner"].Text;
        Copy = row["copy"].IsThere ? (row["copy"].IsTrue ? "yes" : "no") : "";
        Release = row["release"].Text;
        Store = [.. row["stores"].Items.Select(store => store.Text)];
        KeepDays = row["keep_days"].IsThere ? row["keep_days"].Number : null;
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Its folder, from the root of the volume.</summary>
    public string Folder { get; }

    /// <summary>The names that it applies to; none: all.</summary>
    public string[] Pattern { get; }

    /// <summary>It applies only to larger files.</summary>
    public ulong? LargerThan { get; }

    /// <summary>It applies only to smaller files.</summary>
    public ulong? SmallerThan { get; }

    /// <summary>It applies only to the files of this user.</summary>
    public string Owner { get; }

    /// <summary>yes or no; empty if it does not say.</summary>
    public string Copy { get; }

    /// <summary>never, when-full or an age; empty if it does not say.</summary>
    public string Release { get; }

    /// <summary>The stores that get copies, or all; none if it does not say.</summary>
    public string[] Store { get; }

    /// <summary>For how many days deleted and overwritten files are kept.</summary>
    public ulong? KeepDays { get; }
}
