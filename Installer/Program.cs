using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Xml.Linq;
using ScoutFs.Installer.Debian;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>Builds installers from published programs, for <c>dotnet run build.cs msi</c> and <c>deb</c>.</summary>
internal static class Program
{
    private const string Usage = """
        ScoutFs.Installer FOLDER PACKAGE [VERSION]

          FOLDER   contains everything to install: the folder `files` with the programs, and for Windows also
                   `module` with the PowerShell module and `module-help` with its help
          PACKAGE  the package to create: a name that ends in .msi or .deb
          VERSION  three numbers, such as 1.2.3 (default: this program's version)

        An .msi and its programs are signed if SCOUTFS_SIGN_CERTIFICATE is set: see docs/how-to/install-windows.md.
        """;

    private static int Main(string[] args)
    {
        if (args.Length is not (2 or 3))
        {
            Console.Error.WriteLine(Usage);
            return 64;
        }

        try
        {
            string version = args.Length == 3 ? args[2] : typeof(Program).Assembly.GetName().Version!.ToString(3);
            var (folder, package) = (Path.GetFullPath(args[0]), Path.GetFullPath(args[1]));
            if (!package.EndsWith(".deb", StringComparison.Ordinal))
                Build(folder, package, version);
            else if (OperatingSystem.IsLinux())
                DebianPackage.Build(folder, package, version);
            else
                throw new PackageException("Build the Debian package on Linux: its programs generate the man pages.");
            return 0;
        }
        catch (Exception exception) when (exception is PackageException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(exception.Message);
            return 1;
        }
    }

    private static void Build(string folder, string package, string version)
    {
        string own = AppContext.BaseDirectory;
        IReadOnlyList<ProductFile> files = ProductFile.ReadAll(folder);
        string[] paths = [.. files.Select(file => Path.Combine(folder, file.Folder.Source, file.Name))];
        foreach (string path in paths)
            ProgramHeaders.RequireNoShadowStacks(path);
        IPackageTools tools = OperatingSystem.IsWindows() ? new WindowsPackageTools() : new LinuxPackageTools();
        var signing = SigningSettings.FromEnvironment();
        if (signing is not null)
            tools.Sign(signing, [.. paths.Where(SigningSettings.NeedsSignature)]);
        string list = Path.Combine(folder, "Files.wxs");
        FilesDocument.Write(files, list);
        string product = Path.Combine(folder, "Product.wxs");
        var source = XDocument.Load(Path.Combine(own, "Product.wxs"));
        source.Descendants().Single(element => element.Attribute("Id")?.Value == "FolderCheck")
            .SetAttributeValue("Value", InlineScript.Read(Path.Combine(own, "CheckInstallFolder.ps1")));
        source.Save(product);
        File.Delete(package);
        tools.Compile(folder, [product, list], version, package);
        IEnumerable<string> tables = SqlScript.Read(Path.Combine(own, "Tables.sql"));
        tools.Execute(package, [.. tables, .. FileVersions.Statements(files), .. ShortNames.Statements(files)]);
        if (signing is not null)
            tools.Sign(signing, [package]);
        Console.WriteLine(
            $"{package}: version {version}, {files.Count} files, {(signing is null ? "not signed" : "signed")}");
    }
}
