using System;
using System.IO;
using System.Text;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A hard link of a file.</summary>
public sealed class FileLink
{
    /// <summary>Reads a Link.</summary>
    internal FileLink(Json message, Json link)
    {
        MountPoint = message["mountPoint"].Text;
        Ino = message["ino"].Number;
        DirectoryIno = link["directoryIno"].Number;
        Name = TextOf(link["name"]);
        char separator = Path.DirectorySeparatorChar;
        FullName = MountPoint.TrimEnd(separator) + separator + TextOf(link["path"]).Replace('/', separator);
    }

    /// <summary>The whole path.</summary>
    public string FullName { get; }

    /// <summary>The name in its directory.</summary>
    public string Name { get; }

    /// <summary>Inode number of the file.</summary>
    public ulong Ino { get; }

    /// <summary>Inode number of the directory.</summary>
    public ulong DirectoryIno { get; }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Decodes a Base64-encoded UTF-8 name.</summary>
    internal static string TextOf(Json bytes) => Encoding.UTF8.GetString(Convert.FromBase64String(bytes.Text));
}
