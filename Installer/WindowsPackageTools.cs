using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>Builds with WiX Toolset 3, and edits the tables through the Windows Installer API.</summary>
internal sealed class WindowsPackageTools : IPackageTools
{
    private const string Remedy = "It is part of WiX Toolset 3.14: https://github.com/wixtoolset/wix3/releases";
    private const string Library = "msi.dll";

    // MSIDBOPEN_TRANSACT, which MsiOpenDatabase takes in place of a string pointer.
    private const nint Transacted = 1;

    /// <inheritdoc/>
    public void Compile(string folder, IReadOnlyList<string> sources, string version, string package)
    {
        // WiX sets this when it is installed.
        string programs = Environment.GetEnvironmentVariable("WIX") is { } root ? Path.Combine(root, "bin") : "";
        string objects = Path.Combine(folder, "objects") + Path.DirectorySeparatorChar;
        Tool.Run(
            folder,
            Remedy,
            Path.Combine(programs, "candle.exe"),
            ["-nologo", "-arch", "x64", $"-dVersion={version}", "-out", objects, .. sources]);
        IEnumerable<string> compiled = sources.Select(
            source => Path.Combine(objects, Path.GetFileNameWithoutExtension(source) + ".wixobj"));

        // Validation must wait for the rows of Tables.sql: .ci/windows/Build-Package.ps1 validates the final package.
        Tool.Run(
            folder, Remedy, Path.Combine(programs, "light.exe"), ["-nologo", "-sval", "-out", package, .. compiled]);
    }

    /// <inheritdoc/>
    public void Execute(string package, IReadOnlyList<string> statements)
    {
        Check(OpenDatabase(package, Transacted, out uint database), package);
        try
        {
            foreach (string statement in statements)
            {
                Check(OpenView(database, statement, out uint view), statement);
                Check(ExecuteView(view, 0), statement);
                _ = CloseHandle(view);
            }

            Check(Commit(database), package);
        }
        finally
        {
            _ = CloseHandle(database);
        }
    }

    /// <inheritdoc/>
    public void Sign(SigningSettings settings, IReadOnlyList<string> paths)
    {
        string[] timestamp = settings.TimestampUrl is { } url ? ["/tr", url, "/td", "sha256"] : [];
        foreach (string path in paths)
        {
            Tool.Run(
                ".", "It is part of the Windows SDK; add its folder to PATH.", "signtool.exe",
                ["sign", "/q", "/fd", "sha256", "/sha1", settings.Certificate, .. timestamp, path]);
        }
    }

    private static void Check(uint error, string subject)
    {
        if (error != 0)
            throw new PackageException($"Windows Installer failed with error {error}: {subject}");
    }

    [DllImport(Library, EntryPoint = "MsiOpenDatabaseW", CharSet = CharSet.Unicode)]
    private static extern uint OpenDatabase(string path, nint mode, out uint database);

    [DllImport(Library, EntryPoint = "MsiDatabaseOpenViewW", CharSet = CharSet.Unicode)]
    private static extern uint OpenView(uint database, string statement, out uint view);

    [DllImport(Library, EntryPoint = "MsiViewExecute")]
    private static extern uint ExecuteView(uint view, uint parameters);

    [DllImport(Library, EntryPoint = "MsiDatabaseCommit")]
    private static extern uint Commit(uint database);

    [DllImport(Library, EntryPoint = "MsiCloseHandle")]
    private static extern uint CloseHandle(uint handle);
}
