using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>A file that is installed.</summary>
/// <param name="Folder">The destination folder.</param>
/// <param name="Name">The file name.</param>
/// <param name="Version">The version that Windows Installer compares; null if the file has none.</param>
internal sealed record ProductFile(ProductFolder Folder, string Name, string? Version)
{
    /// <summary>The file's key in the MSI tables.</summary>
    public string Id => (Folder.Prefix + Name).Replace('-', '_');

    /// <summary>The component GUID, which is the same for this file in every version.</summary>
    public Guid ComponentId
    {
        get
        {
            string name = (Folder.Prefix + Name).ToLowerInvariant();
            byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes("ScoutFs/" + name));

            // Formatted as a version 4 GUID. RFC 9562 would use version 8, which older tools do not recognize.
            hash[6] = (byte)((hash[6] & 0x0f) | 0x40);
            hash[8] = (byte)((hash[8] & 0x3f) | 0x80);
            return new Guid(hash.AsSpan(0, 16), bigEndian: true);
        }
    }

    /// <summary>Lists all files to install, sorted by folder and name.</summary>
    /// <param name="source">Contains a folder for each <see cref="ProductFolder"/>.</param>
    /// <exception cref="PackageException">A folder is missing or contains a subfolder.</exception>
    public static IReadOnlyList<ProductFile> ReadAll(string source) =>
        [.. ProductFolder.All.SelectMany(folder => ReadAll(source, folder))];

    private static IEnumerable<ProductFile> ReadAll(string source, ProductFolder target)
    {
        string folder = Path.Combine(source, target.Source);
        if (!Directory.Exists(folder))
            throw new PackageException($"Folder {folder} does not exist. Run \"dotnet run build.cs msi\".");
        if (Directory.EnumerateDirectories(folder).FirstOrDefault() is { } inner)
            throw new PackageException($"{inner} is a folder, but {target.Source} may contain only files.");
        return Directory.EnumerateFiles(folder)
            .Order(StringComparer.Ordinal)
            .Select(path => new ProductFile(target, Path.GetFileName(path), FileVersions.Read(path)));
    }
}
