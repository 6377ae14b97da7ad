using System;
using System.IO;
using System.Linq;
using System.Reflection.PortableExecutable;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>Reads the PE headers of Windows programs and libraries.</summary>
internal static class ProgramHeaders
{
    // IMAGE_DEBUG_TYPE_EX_DLLCHARACTERISTICS, and IMAGE_DLLCHARACTERISTICS_EX_CET_COMPAT in its data.
    private const DebugDirectoryEntryType ExtendedCharacteristics = (DebugDirectoryEntryType)20;
    private const int CetCompatible = 1;

    /// <summary>Rejects a .NET program that enables hardware shadow stacks (CET). On CPUs that support them, it would
    /// not start on unpatched Windows. Other files pass.</summary>
    /// <exception cref="PackageException">The program enables them or is invalid.</exception>
    public static void RequireNoShadowStacks(string path)
    {
        if (Path.GetExtension(path) != ".exe" || !File.Exists(Path.ChangeExtension(path, ".runtimeconfig.json")))
            return;
        bool isMarked = Read(path, reader => reader.ReadDebugDirectory()
            .Where(entry => entry.Type == ExtendedCharacteristics)
            .Any(entry => (reader.GetEntireImage().GetReader(entry.DataPointer, 1).ReadByte() & CetCompatible) != 0));
        if (isMarked)
        {
            throw new PackageException(
                $"{path} is marked CET-compatible and would not start on unpatched Windows. Delete artifacts/obj and "
                + "publish it with CETCompat=false.");
        }
    }

    /// <summary>True if a program or library has an Authenticode signature.</summary>
    /// <exception cref="PackageException">It is not a valid program or library.</exception>
    public static bool IsSigned(string path) =>
        Read(path, reader => reader.PEHeaders.PEHeader?.CertificateTableDirectory.Size > 0);

    private static bool Read(string path, Func<PEReader, bool> test)
    {
        try
        {
            using var reader = new PEReader(File.OpenRead(path));
            return test(reader);
        }
        catch (BadImageFormatException exception)
        {
            throw new PackageException($"{path} is not a valid Windows program: {exception.Message} Publish it again.");
        }
    }
}
