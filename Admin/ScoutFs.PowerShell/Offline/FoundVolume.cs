using System;
using System.Globalization;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A volume of which a metadata device has blocks.</summary>
public sealed class FoundVolume
{
    /// <summary>Reads an element of what <c>repair --list-volumes --json</c> prints.</summary>
    internal FoundVolume(Json volume)
    {
        Fsid = volume["fsid"].Text;
        BlockCount = volume["blocks"].Number;
        HasFiles = volume["has_files"].IsTrue;
        NewestChange = volume["newest_change"].IsThere
            ? DateTime.Parse(volume["newest_change"].Text, CultureInfo.InvariantCulture)
            : null;
    }

    /// <summary>Its FSID.</summary>
    public string Fsid { get; }

    /// <summary>Number of its metadata blocks that were found.</summary>
    public ulong BlockCount { get; }

    /// <summary>It has or had files.</summary>
    public bool HasFiles { get; }

    /// <summary>The time of the newest change in those blocks.</summary>
    public DateTime? NewestChange { get; }
}
