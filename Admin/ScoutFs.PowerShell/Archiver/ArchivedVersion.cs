using System;
using System.Globalization;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A version of a file in the archive.</summary>
public sealed class ArchivedVersion
{
    internal ArchivedVersion(Json version)
    {
        FullName = version["path"].Text;
        Version = version["version"].Text;
        Type = version["type"].Text;
        State = version["state"].Text;
        IsRestorable = version["restorable"].IsTrue;
        Length = version["size"].Number;
        ArchiveTime = TimeOf(version["archived"]);
        LastWriteTime = TimeOf(version["mtime"]);
        Sha256 = version["sha256"].Text;
        DeletionTime = version["deleted"].IsThere ? TimeOf(version["deleted"]) : null;
    }

    /// <summary>The path that the file has or had.</summary>
    public string FullName { get; }

    /// <summary>What Restore-ScoutFsFile takes as -Version.</summary>
    public string Version { get; }

    /// <summary>file, directory, symlink or special.</summary>
    public string Type { get; }

    /// <summary>current, old, moved or deleted.</summary>
    public string State { get; }

    /// <summary>False if its data was not archived.</summary>
    public bool IsRestorable { get; }

    /// <summary>Its size in bytes.</summary>
    public ulong Length { get; }

    /// <summary>When it was archived.</summary>
    public DateTime ArchiveTime { get; }

    /// <summary>Its mtime.</summary>
    public DateTime LastWriteTime { get; }

    /// <summary>Checksum of its data without holes; empty if it has no copy.</summary>
    public string Sha256 { get; }

    /// <summary>When a cleaning found the file deleted; null if none has.</summary>
    public DateTime? DeletionTime { get; }

    private static DateTime TimeOf(Json time) =>
        DateTimeOffset.Parse(time.Text, CultureInfo.InvariantCulture).LocalDateTime;
}
