using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;

namespace ScoutFs.Installer;

/// <summary>Adds file versions to the MSI tables, because wixl omits them. An unversioned file never replaces a
/// versioned one on disk, so an upgrade would lose it.</summary>
internal static class FileVersions
{
    // The start of VS_FIXEDFILEINFO: dwSignature and dwStrucVersion.
    private static readonly byte[] Signature = [0xbd, 0x04, 0xef, 0xfe, 0x00, 0x00, 0x01, 0x00];

    /// <summary>Reads the version of a program or library on any OS; null if it has none.</summary>
    public static string? Read(string path)
    {
        byte[] bytes = File.ReadAllBytes(path);
        if (!bytes.AsSpan().StartsWith("MZ"u8))
            return null;
        int start = bytes.AsSpan().IndexOf(Signature);
        if (start < 0)
            return null;
        var fields = bytes.AsSpan(start + Signature.Length);
        uint high = BinaryPrimitives.ReadUInt32LittleEndian(fields);
        uint low = BinaryPrimitives.ReadUInt32LittleEndian(fields[4..]);
        return $"{high >> 16}.{high & 0xffff}.{low >> 16}.{low & 0xffff}";
    }

    /// <summary>Returns SQL that sets the versions and deletes the hashes, which only unversioned files may
    /// have.</summary>
    public static IEnumerable<string> Statements(IEnumerable<ProductFile> files)
    {
        foreach (var file in files)
        {
            if (file.Version is null)
                continue;
            yield return $"UPDATE `File` SET `Version` = '{file.Version}', `Language` = '0' WHERE `File` = '{file.Id}'";
            yield return $"DELETE FROM `MsiFileHash` WHERE `File_` = '{file.Id}'";
        }
    }
}
