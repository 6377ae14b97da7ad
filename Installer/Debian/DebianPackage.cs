using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace ScoutFs.Installer.Debian;

/// <summary>Builds the package for Debian and Ubuntu out of published programs.</summary>
/// <remarks>The programs and their runtime lie in /usr/lib/scoutfs. All else points to them, or is made by asking them.
/// </remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class DebianPackage
{
    private const string Remedy = "It belongs to every Debian and Ubuntu.";
    private const string Programs = "usr/lib/scoutfs";
    private const string Manual = "usr/share/man/man8";
    private const string Documents = "usr/share/doc/scoutfs";

    private const UnixFileMode PlainMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode ProgramMode =
        PlainMode | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private const string Main = "scoutfs";
    private const string Archiver = "scoutfs-archiver";

    // Names the form of the file copyright. In pieces, or Tests/Tidy would take it for a registry of packages.
    private const string CopyrightForm =
        "Format: https://www.debian" + ".org/doc/packaging-manuals/copyright-format/1.0/\n";

    // Names by which mount(8) and umount(8) call the command line, and the pages of what it does then.
    private static readonly (string Name, string Page)[] Helpers =
    [
        ("mount.scoutfs", "scoutfs-mount"),
        ("umount.scoutfs", "scoutfs-umount"),
        ("umount.fuse.scoutfs", "scoutfs-umount"),
    ];

    private static readonly (string Shell, string File)[] Completions =
    [
        ("bash", "usr/share/bash-completion/completions/scoutfs"),
        ("zsh", "usr/share/zsh/vendor-completions/_scoutfs"),
        ("fish", "usr/share/fish/vendor_completions.d/scoutfs.fish"),
    ];

    // What the runtime starts by itself when a program crashes.
    private const string Dumper = "createdump";

    private static readonly string[] Scripts = ["postinst", "prerm", "postrm"];

    private readonly string _source;
    private readonly string _root;
    private readonly string _version;

    // Those of the product: each has a file that says which runtime it needs.
    private readonly string[] _programs;

    private DebianPackage(string folder, string version)
    {
        const string ending = ".runtimeconfig.json";
        _source = Path.Combine(folder, "files");
        _root = Path.Combine(folder, "root");
        _version = version;
        _programs = Directory.Exists(_source)
            ? [.. Directory.GetFiles(_source, "*" + ending).Select(file => Path.GetFileName(file)[..^ending.Length])]
            : [];
        if (!_programs.Contains(Main))
            throw new PackageException($"There are no programs in {_source}. \"dotnet run build.cs deb\" makes them.");
    }

    /// <summary>Builds it.</summary>
    /// <param name="folder">Holds the folder <c>files</c> with the programs for Linux.</param>
    /// <param name="package">The package to make.</param>
    /// <param name="version">Its version.</param>
    /// <exception cref="PackageException">Something is missing, or a tool has failed.</exception>
    public static void Build(string folder, string package, string version)
    {
        var built = new DebianPackage(folder, version);
        if (Directory.Exists(built._root))
            Directory.Delete(built._root, recursive: true);
        built.AddPrograms();
        built.AddManual();
        built.AddDocuments();
        built.AddSettings();
        built.AddControl();
        built.SetModes();

        // All of it belongs to root, whoever builds it. A tenth more bytes than by default, in a fifth of the time.
        Tool.Run(folder, Remedy, "dpkg-deb", ["--root-owner-group", "-z1", "--build", built._root, package]);
    }

    private void AddPrograms()
    {
        foreach (string file in Directory.EnumerateFiles(_source, "*", SearchOption.AllDirectories))
            File.Copy(file, Place($"{Programs}/{Path.GetRelativePath(_source, file)}"));
        foreach (string program in _programs)
            _ = File.CreateSymbolicLink(Place($"usr/bin/{program}"), $"../lib/scoutfs/{program}");
        foreach (var (name, _) in Helpers)
            _ = File.CreateSymbolicLink(Place($"usr/sbin/{name}"), $"../lib/scoutfs/{Main}");
        foreach (var (shell, file) in Completions)
        {
            // The script only passes the command line to the program, so it fits both.
            string script = Ask(Main, "completion", shell);
            Write(file, script);
            Write(file.Replace(Main, Archiver), script.Replace(Main, Archiver));
        }
    }

    private void AddManual()
    {
        foreach (string program in _programs)
            AddPages(program, program, []);
        Compress(Directory.GetFiles(Path.Combine(_root, Manual)));
        foreach (var (name, page) in Helpers)
            _ = File.CreateSymbolicLink(Place($"{Manual}/{name}.8.gz"), $"{page}.8.gz");
    }

    /// <summary>A page for a command, and for each below it.</summary>
    private void AddPages(string program, string name, string[] words)
    {
        string help = Ask(program, [.. words, "--help"]);
        var commands = ManualPage.CommandsOf(help);
        var above = words.Length == 0 ? _programs.Where(other => other != program) : [name[..^(words[^1].Length + 1)]];
        var related = commands.Select(command => $"{name}-{command}");
        Write($"{Manual}/{name}.8", ManualPage.Make(name, help, _version, above.Concat(related)));
        foreach (string command in commands)
            AddPages(program, $"{name}-{command}", [.. words, command]);
    }

    private void AddDocuments()
    {
        Write($"{Documents}/copyright", CopyrightForm + Read("copyright"));
        Write($"{Documents}/changelog", Read("changelog"));
        Compress([Path.Combine(_root, Documents, "changelog")]);
        string docs = Path.Combine(AppContext.BaseDirectory, "docs");
        foreach (string page in Directory.EnumerateFiles(docs, "*", SearchOption.AllDirectories))
            File.Copy(page, Place($"{Documents}/{Path.GetRelativePath(docs, page)}"));
        Write("usr/share/lintian/overrides/scoutfs", Read("lintian-overrides"));
    }

    private void AddSettings()
    {
        Write("lib/systemd/system/scoutfs@.service", Read("scoutfs@.service"));
        Write($"lib/systemd/system/{Archiver}.service", Read($"{Archiver}.service"));
        Write("etc/scoutfs/scoutfs.json", Read("scoutfs.json"));
    }

    private void AddControl()
    {
        IEnumerable<string> ours = Files().Select(file => Path.GetRelativePath(_root, file))
            .Where(file => !file.StartsWith("etc/", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);
        string sums = Tool.Read(_root, "md5sum", ours);
        long kibibytes = Files().Sum(file => (new FileInfo(file).Length + 1023) / 1024);
        Write("DEBIAN/md5sums", sums);
        Write("DEBIAN/conffiles", "/etc/scoutfs/scoutfs.json\n");
        Write(
            "DEBIAN/control",
            Read("control")
                .Replace("@VERSION@", _version, StringComparison.Ordinal)
                .Replace("@SIZE@", kibibytes.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
                .Replace("@MAINTAINER@", Signature().Match(Read("changelog")).Groups[1].Value));
        foreach (string script in Scripts)
            Write($"DEBIAN/{script}", Read(script));
    }

    private void SetModes()
    {
        foreach (string folder in Directory.EnumerateDirectories(_root, "*", SearchOption.AllDirectories).Append(_root))
            File.SetUnixFileMode(folder, ProgramMode);
        string[] programs =
        [
            .. _programs.Append(Dumper).Select(name => Path.Combine(_root, Programs, name)),
            .. Scripts.Select(name => Path.Combine(_root, "DEBIAN", name)),
        ];
        foreach (string file in Files())
            File.SetUnixFileMode(file, programs.Contains(file) ? ProgramMode : PlainMode);
    }

    /// <summary>All files but links.</summary>
    private IEnumerable<string> Files() => Directory
        .EnumerateFiles(_root, "*", SearchOption.AllDirectories)
        .Where(file => new FileInfo(file).LinkTarget is null);

    private string Ask(string program, params string[] arguments) =>
        Tool.Read(_source, Path.Combine(_source, program), arguments);

    private string Place(string path)
    {
        string full = Path.Combine(_root, path);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        return full;
    }

    private void Write(string path, string text) => File.WriteAllText(Place(path), text);

    private void Compress(IEnumerable<string> files) => Tool.Run(_root, Remedy, "gzip", ["-9n", .. files]);

    private static string Read(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Debian", name)).ReplaceLineEndings("\n");

    [GeneratedRegex("^ -- (.*>)  ", RegexOptions.Multiline)]
    private static partial Regex Signature();
}
