using System.Collections.Generic;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>The tools that build and sign MSI packages on one OS.</summary>
internal interface IPackageTools
{
    /// <summary>Compiles WiX sources into a package.</summary>
    /// <param name="folder">Base directory for relative paths in the sources.</param>
    /// <param name="sources">Absolute paths of the sources.</param>
    /// <param name="version">Version of the product.</param>
    /// <param name="package">Path of the package to create.</param>
    /// <exception cref="PackageException">A tool failed and has printed the cause.</exception>
    void Compile(string folder, IReadOnlyList<string> sources, string version, string package);

    /// <summary>Changes the tables of a package.</summary>
    /// <param name="package">The package.</param>
    /// <param name="statements">Windows Installer SQL statements.</param>
    /// <exception cref="PackageException">A statement failed.</exception>
    void Execute(string package, IReadOnlyList<string> statements);

    /// <summary>Adds Authenticode signatures to files, in place.</summary>
    /// <param name="settings">The certificate and the timestamp server.</param>
    /// <param name="paths">Programs, libraries, PowerShell files or packages.</param>
    /// <exception cref="PackageException">The tool failed and has printed the cause.</exception>
    void Sign(SigningSettings settings, IReadOnlyList<string> paths);
}
