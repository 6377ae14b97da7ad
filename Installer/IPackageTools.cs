using System.Collections.Generic;

namespace ScoutFs.Installer;

/// <summary>What makes packages on a system.</summary>
internal interface IPackageTools
{
    /// <summary>Makes a package out of sources.</summary>
    /// <param name="folder">What paths in the sources are relative to.</param>
    /// <param name="sources">The sources, by absolute paths.</param>
    /// <param name="version">Version of the product.</param>
    /// <param name="package">The package to make.</param>
    /// <exception cref="PackageException">It failed; the tools have said why.</exception>
    void Compile(string folder, IReadOnlyList<string> sources, string version, string package);

    /// <summary>Changes the tables of a package.</summary>
    /// <param name="package">The package.</param>
    /// <param name="statements">In the SQL of Windows Installer.</param>
    /// <exception cref="PackageException">A statement was refused.</exception>
    void Execute(string package, IReadOnlyList<string> statements);

    /// <summary>Adds Authenticode signatures to files, in place.</summary>
    /// <param name="settings">The certificate and the timestamp server.</param>
    /// <param name="paths">Programs, libraries, PowerShell files or packages.</param>
    /// <exception cref="PackageException">It failed; the tool has said why.</exception>
    void Sign(SigningSettings settings, IReadOnlyList<string> paths);
}
