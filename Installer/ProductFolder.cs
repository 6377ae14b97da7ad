using System.Collections.Immutable;

namespace ScoutFs.Installer;

/// <summary>A folder that files are installed in.</summary>
/// <param name="Source">The folder that contains the files at build time.</param>
/// <param name="Directory">The destination's directory ID in Product.wxs.</param>
/// <param name="Group">The component group ID in Product.wxs.</param>
/// <param name="Prefix">Prefix that keeps the table keys of different folders distinct.</param>
internal sealed record ProductFolder(string Source, string Directory, string Group, string Prefix)
{
    /// <summary>All folders: the programs, the PowerShell module and its help.</summary>
    public static ImmutableArray<ProductFolder> All { get; } =
    [
        new("files", "INSTALLDIR", "Files", ""),
        new("module", "MODULEDIR", "Module", "Module."),
        new("module-help", "MODULEHELPDIR", "ModuleHelp", "ModuleHelp."),
    ];
}
