using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Xml.Linq;

namespace ScoutFs.Tidy;

/// <summary>Rules about project files: who may reference whom, which packages, where unsafe code is allowed.</summary>
public static class ProjectRules
{
    /// <summary>The cores: no package but analyzers, which leave nothing in the product.</summary>
    public static ImmutableArray<string> Cores { get; } =
        ["ScoutFs.Platform.Text", "ScoutFs.Volume", "ScoutFs.Cluster"];

    /// <summary>
    /// Product projects and what each may reference. Projects that do not exist yet stand here so that the direction
    /// is agreed on before their first line is written.
    /// </summary>
    public static ImmutableDictionary<string, ImmutableArray<string>> MayReference { get; } =
        new Dictionary<string, ImmutableArray<string>>
        {
            ["ScoutFs.Platform.Text"] = [],
            ["ScoutFs.Platform"] = [],
            ["ScoutFs.Hosting"] = ["ScoutFs.Platform.Text", "ScoutFs.Platform"],
            ["ScoutFs.AdminApi"] = ["ScoutFs.Platform.Text", "ScoutFs.Platform"],
            ["ScoutFs.Volume"] = ["ScoutFs.Platform.Text"],
            ["ScoutFs.Devices"] = ["ScoutFs.Platform", "ScoutFs.Volume"],
            ["ScoutFs.Cluster"] = ["ScoutFs.Volume"],
            ["ScoutFs.Cluster.Runtime"] =
                ["ScoutFs.Platform", "ScoutFs.Hosting", "ScoutFs.Volume", "ScoutFs.Devices", "ScoutFs.Cluster"],
            ["ScoutFs.Driver"] = ["ScoutFs.Volume"],
            ["ScoutFs.Driver.WinFsp"] = ["ScoutFs.Platform", "ScoutFs.Volume", "ScoutFs.Driver", "WinFsp.Reference"],
            ["ScoutFs.Driver.Fuse"] = ["ScoutFs.Platform", "ScoutFs.Volume", "ScoutFs.Driver"],
            ["WinFsp.Reference"] = [],

            // What front ends share has the structures of archive calls, which commands make as well. The front end
            // for Windows has what administrators set on a volume for all nodes.
            ["ScoutFs.Cli"] =
            [
                "ScoutFs.Volume", "ScoutFs.Devices", "ScoutFs.Cluster", "ScoutFs.Cluster.Runtime", "ScoutFs.Driver",
                "ScoutFs.Driver.WinFsp", "ScoutFs.Platform", "ScoutFs.AdminApi", "ScoutFs.Cli.Shared",
                "ScoutFs.Cli.Offline", "ScoutFs.Cli.SelfTest",
            ],
            ["ScoutFs.Cli.Shared"] = ["ScoutFs.AdminApi", "ScoutFs.Cluster.Runtime", "ScoutFs.Driver.WinFsp"],
            ["ScoutFs.Cli.Offline"] = ["ScoutFs.Cli.Shared"],
            ["ScoutFs.Cli.SelfTest"] = ["ScoutFs.Cli.Shared"],

            // It reaches a volume only through the daemon, like any other archive agent.
            ["ScoutFs.Tape"] = ["ScoutFs.Platform"],
            ["ScoutFs.Archiver.Storage"] = ["ScoutFs.Platform.Text", "ScoutFs.Platform"],
            ["ScoutFs.Archiver.Tape"] = ["ScoutFs.Archiver.Storage", "ScoutFs.Tape"],
            ["ScoutFs.Archiver"] =
            [
                "ScoutFs.Platform", "ScoutFs.Hosting", "ScoutFs.Client", "ScoutFs.AdminApi", "ScoutFs.Archiver.Storage",
                "ScoutFs.Archiver.Tape",
            ],
            ["ScoutFs.WebConsole"] = ["ScoutFs.Platform", "ScoutFs.Hosting", "ScoutFs.AdminApi"],
            ["ScoutFs.Installer"] = [],

            // The package contains these assemblies, so they all target .NET 8.
            ["ScoutFs.Client"] = ["ScoutFs.Platform.Text", "ScoutFs.Platform", "ScoutFs.AdminApi"],
            ["BringBack"] = ["ScoutFs.Client"],
            ["CopyChanges"] = ["ScoutFs.Client"],

            // Loaded by Windows PowerShell, too, where none of the others can be.
            ["ScoutFs.PowerShell"] = [],
        }.ToImmutableDictionary();

    /// <summary>The composition root puts everything together and is bound by no table.</summary>
    public const string CompositionRoot = "ScoutFs.Service";

    /// <summary>Product projects that may contain unsafe code.</summary>
    public static ImmutableArray<string> MayBeUnsafe { get; } =
    [
        "ScoutFs.Platform", "ScoutFs.Volume", "ScoutFs.Devices", "ScoutFs.Driver.Fuse", "ScoutFs.Driver.WinFsp",
        "ScoutFs.Tape",
    ];

    /// <summary>Name of a project, its file name without the suffix.</summary>
    public static string NameOf(SourceFile project) => project.Name[..^".csproj".Length];

    /// <summary>Namespace of a project's own folder: its name, unless it declares names of somebody else.</summary>
    public static string RootNamespaceOf(SourceFile project)
        => XDocument.Parse(project.Text).Descendants("RootNamespace").FirstOrDefault()?.Value ?? NameOf(project);

    /// <summary>True for what is shipped, as opposed to tests and benchmarks.</summary>
    public static bool IsProduct(SourceFile project) => !project.IsBelow("Tests/") && !project.IsBelow("Benchmarks/");

    /// <summary>References between product projects follow the table.</summary>
    public static IEnumerable<Violation> References(SourceFile project)
    {
        string name = NameOf(project);
        if (!IsProduct(project) || name == CompositionRoot)
            yield break;
        if (!MayReference.TryGetValue(name, out ImmutableArray<string> allowed))
        {
            yield return project.At(
                0, $"{name} is in no table of who may reference whom (Tests/Suites/Tidy/ProjectRules.cs)");
            yield break;
        }

        foreach (XElement reference in XDocument.Parse(project.Text).Descendants("ProjectReference"))
        {
            // What is only built along, a program that is started, say, adds nothing to this one.
            if (reference.Attribute("ReferenceOutputAssembly")?.Value == "false")
                continue;
            string include = reference.Attribute("Include")?.Value ?? "";
            string target = include.Replace('\\', '/').Split('/')[^1].Replace(".csproj", "", StringComparison.Ordinal);
            if (!allowed.Contains(target))
                yield return project.At(0, $"{name} must not reference {target}");
        }
    }

    /// <summary>A project compiles only files below its own folder. Shared code needs a reference.</summary>
    /// <remarks>
    /// WinFsp.Signed has no code of its own: it is a second build of the WinFsp API and its simulator, as the single
    /// strong-named assembly that WinFsp installs.
    /// </remarks>
    public static IEnumerable<Violation> OwnSources(SourceFile project)
        => from include in Includes(project, "Compile").Concat(Includes(project, "Protobuf"))
           where NameOf(project) != "WinFsp.Signed"
           from path in include.Split(';', StringSplitOptions.TrimEntries)
           where path.Contains("..", StringComparison.Ordinal) || path.Contains("$(", StringComparison.Ordinal)
           select project.At(0, $"{NameOf(project)} compiles {path}; reference the project that owns the file");

    /// <summary>Cores have no packages but analyzers.</summary>
    public static IEnumerable<Violation> Packages(SourceFile project)
    {
        if (!Cores.Contains(NameOf(project)))
            yield break;
        foreach (string package in Includes(project, "PackageReference"))
        {
            if (!package.EndsWith("Analyzers", StringComparison.Ordinal))
                yield return project.At(0, $"{NameOf(project)} is a core and must not reference package {package}");
        }

        if (!project.Text.Contains("<IsCore>true</IsCore>", StringComparison.Ordinal))
            yield return project.At(0, $"{NameOf(project)} is a core: set IsCore, which bans ambient APIs");
    }

    /// <summary>Product projects compile unsafe code only where the table says so.</summary>
    public static IEnumerable<Violation> UnsafeBlocks(SourceFile project)
    {
        if (IsProduct(project) && !MayBeUnsafe.Contains(NameOf(project)) &&
            project.Text.Contains("AllowUnsafeBlocks", StringComparison.Ordinal))
            yield return project.At(0, "AllowUnsafeBlocks outside Volume, Devices and the front ends");
    }

    /// <summary>Versions are central and exact.</summary>
    public static IEnumerable<Violation> Versions(SourceFile project)
    {
        foreach (XElement reference in XDocument.Parse(project.Text).Descendants("PackageReference"))
        {
            if (reference.Attribute("Version") is not null || reference.Attribute("VersionOverride") is not null)
                yield return project.At(
                    0, $"{reference.Attribute("Include")?.Value}: versions belong in Directory.Packages.props");
        }
    }

    /// <summary>What a project includes under an element name.</summary>
    public static IEnumerable<string> Includes(SourceFile project, string element)
        => XDocument.Parse(project.Text).Descendants(element)
            .Select(node => node.Attribute("Include")?.Value)
            .OfType<string>();
}
