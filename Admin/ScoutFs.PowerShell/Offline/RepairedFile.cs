using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A file that the corruption affected.</summary>
public sealed class RepairedFile
{
    /// <summary>Reads an element of what <c>repair --json</c> prints.</summary>
    internal RepairedFile(Json file)
    {
        Path = file["path"].IsThere ? file["path"].Text : null;
        Inode = file["ino"].Number;
        Damage = [.. file["damage"].Items.Select(kind => kind.Text)];
    }

    /// <summary>Its path within the volume; null if that is lost.</summary>
    public string? Path { get; }

    /// <summary>Its inode number.</summary>
    public ulong Inode { get; }

    /// <summary>What happened to it, such as data_lost or offline.</summary>
    public string[] Damage { get; }
}
