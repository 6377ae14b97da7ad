using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.IO.Enumeration;
using System.Linq;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>What the documents name exists.</summary>
public sealed partial class DocumentTests
{
    private static IEnumerable<SourceFile> Documents
        => SourceTree.Texts.Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal));

    [Test]
    public void Architecture_EngineFolders_AreNamed()
    {
        string map = Text("docs/internals/architecture.md");
        IEnumerable<string> folders = SourceTree.Paths.Select(TreeRules.LayerOf).OfType<string>().Distinct();
        Assert.That(
            folders.Where(folder => !Regex.IsMatch(map, $@"\b{folder}\b")), Is.Empty,
            "docs/internals/architecture.md does not name these folders of the engine");
    }

    [Test]
    public void Links_Documents_LeadToFiles() => Report.None(
        from file in Documents
        from line in Numbered(file)
        from Match link in Link().Matches(line.Text)
        let folder = Path.Combine(SourceTree.Root, Path.GetDirectoryName(file.Path)!)
        let target = Path.GetRelativePath(SourceTree.Root, Path.Combine(folder, link.Groups["path"].Value))
        where !Path.Exists(Path.Combine(SourceTree.Root, target))
        select file.At(line.Number, $"link to {target}, which does not exist"));

    [Test]
    public void Links_WithAnchor_LeadToHeadings() => Report.None(
        from file in Documents
        from line in Numbered(file)
        from Match link in AnchorLink().Matches(line.Text)
        let folder = Path.Combine(SourceTree.Root, Path.GetDirectoryName(file.Path)!)
        let name = link.Groups["path"].Length > 0 ? link.Groups["path"].Value : file.Name
        let target = Path.GetRelativePath(SourceTree.Root, Path.Combine(folder, name)).Replace('\\', '/')
        let anchor = link.Groups["anchor"].Value
        where SourceTree.Find(target) is { } page && !Anchors(page).Contains(anchor, StringComparer.OrdinalIgnoreCase)
        select file.At(line.Number, $"{target} has no heading for #{anchor}"));

    [Test]
    public void Version_EveryPackage_IsThatOfTheProduct()
    {
        string version = XDocument.Parse(Text("Directory.Build.props")).Descendants("Version").Single().Value;
        Assert.That(Text("Admin/ScoutFs.PowerShell/Module/ScoutFs.psd1"), Does.Contain($"ModuleVersion = '{version}'"));
        Assert.That(Text("Installer/Debian/changelog"), Does.StartWith($"scoutfs ({version}) "));
        Assert.That(Text("docs/reference/version-compatibility.md"), Does.Contain(version));
        Report.None(
            from file in SourceTree.Texts
            where file.Path.EndsWith(".csproj", StringComparison.Ordinal) && ProjectRules.IsProduct(file)
                && file.Text.Contains("<Version>", StringComparison.Ordinal)
            select file.At(0, "sets its own version; Directory.Build.props has the version of the product"));
    }

    [Test]
    public void Verbs_Documents_AreThoseOfTheBuild()
    {
        HashSet<string> verbs =
            [.. Verb().Matches(Text("build.cs")).Select(match => match.Groups["verb"].Value)];
        Assert.That(verbs, Does.Contain("test"));
        Report.None(
            from file in Documents
            from line in Numbered(file)
            from Match call in Call().Matches(line.Text)
            let verb = call.Groups["verb"].Value
            where !verbs.Contains(verb)
            select file.At(line.Number, $"build.cs has no verb {verb}"));
    }

    [Test]
    public void Dependencies_Packages_AreExplained()
    {
        string hacking = Text("CONTRIBUTING.md");
        IEnumerable<string> packages = XDocument.Parse(Text("Directory.Packages.props"))
            .Descendants("PackageVersion")
            .Select(package => package.Attribute("Include")!.Value);
        Assert.That(
            packages.Where(name => !hacking.Contains($"| {name} |", StringComparison.Ordinal)), Is.Empty,
            "CONTRIBUTING.md, Dependencies, does not say why these packages are needed");
    }

    [Test]
    public void Notices_ShippedPackages_AreNamed()
    {
        // What the installer for Windows says of them; that for Debian names their files.
        Dictionary<string, string> families = new(StringComparer.Ordinal)
        {
            ["AWSSDK"] = "AWS SDK for .NET",
            ["Azure"] = "Azure SDK for .NET",
            ["BouncyCastle"] = "Bouncy Castle",
            ["Google"] = "Protocol Buffers",
            ["Grpc"] = "gRPC for .NET",
            ["Microsoft"] = ".NET and ASP.NET Core",
            ["NLog"] = "NLog",
            ["Spectre"] = "Spectre.Console",
            ["System"] = ".NET and ASP.NET Core",
        };
        string[] notices = Text("Installer/NOTICE.txt").Split('\n');
        IEnumerable<string> files = Text("Installer/Debian/copyright").Split('\n')
            .Where(line => line.StartsWith("Files: ", StringComparison.Ordinal))
            .SelectMany(line => line["Files: ".Length..].Split(' '))
            .Where(pattern => pattern != "*");
        Report.None(
            from project in SourceTree.Texts
            where project.Path.EndsWith(".csproj", StringComparison.Ordinal) && ProjectRules.IsProduct(project)
                && !project.IsBelow("Samples/") && !project.IsBelow("Installer/")
            from package in XDocument.Parse(project.Text).Descendants("PackageReference")
            where package.Attribute("PrivateAssets") is null
            let name = package.Attribute("Include")!.Value
            let notice = families.GetValueOrDefault(name.Split('.')[0], name)
            where !notices.Any(line => line.StartsWith($"  {notice}  ", StringComparison.Ordinal))
                || !files.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, $"{name}.dll"))
            select project.At(
                0, $"{name} is shipped: Installer/NOTICE.txt and Installer/Debian/copyright must say whose it is"));
    }

    [Test]
    public void Build_Programs_AreAllThatThereAre()
    {
        IEnumerable<string> programs = SourceTree.Texts
            .Where(file => file.Path.EndsWith(".csproj", StringComparison.Ordinal)
                && (file.IsBelow("Admin/") || file.IsBelow("Archiver/") || file.IsBelow("Driver/"))
                && file.Text.Contains("<OutputType>Exe</OutputType>", StringComparison.Ordinal))
            .Select(file => $"\"{Path.GetDirectoryName(file.Path)!.Replace('\\', '/')}\"");
        string build = Text("build.cs");
        Assert.That(
            build, Does.Contain($"string[] Programs =\n    [{string.Join(", ", programs)}];"),
            "build.cs publishes other programs than there are");
        Assert.That(
            Regex.Count(build, @"^    +PublishAll\(", RegexOptions.Multiline), Is.EqualTo(3),
            "the verbs pack, msi and deb publish all programs");
    }

    [Test]
    public void Glossary_Types_Exist()
    {
        HashSet<string> names = [.. SourceTree.CSharp.SelectMany(Names)];
        SourceFile glossary = SourceTree.Find("docs/reference/glossary.md")!;
        Report.None(
            from line in Numbered(glossary)
            let columns = line.Text.Split('|')
            where columns.Length == 6
            from Match code in Code().Matches(columns[2])
            let name = code.Groups["name"].Value
            where !names.Contains(name)
            select glossary.At(line.Number, $"`{name}` is no type and no member of one"));
    }

    [Test]
    public void Acceptance_Tests_Exist()
    {
        HashSet<string> names = [.. SourceTree.CSharp
            .Where(file => file.Path.StartsWith("Tests/", StringComparison.Ordinal))
            .SelectMany(Names)];
        SourceFile acceptance = SourceTree.Find("docs/internals/acceptance.md")!;
        Assert.That(Test().Matches(acceptance.Text), Is.Not.Empty);
        Report.None(
            from line in Numbered(acceptance)
            from Match test in Test().Matches(line.Text)
            let name = test.Groups["name"].Value
            where !names.Contains(name)
            select acceptance.At(line.Number, $"`{name}` is no test"));
    }

    [Test]
    public void Acceptance_Traps_AreAllListedOnce()
    {
        IEnumerable<int> numbers = Trap().Matches(Text("docs/internals/acceptance.md"))
            .Select(match => int.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture));
        Assert.That(numbers, Is.EqualTo(Enumerable.Range(1, 75)));
    }

    /// <summary>Every type as <c>Type</c>, and its members as <c>Type.Member</c>.</summary>
    private static IEnumerable<string> Names(SourceFile file)
    {
        foreach (BaseTypeDeclarationSyntax type in file.Declarations.OfType<BaseTypeDeclarationSyntax>())
        {
            string name = type.Identifier.Text;
            yield return name;
            foreach (SyntaxNode member in type.ChildNodes())
            {
                IEnumerable<SyntaxToken> identifiers = member switch
                {
                    MethodDeclarationSyntax method => [method.Identifier],
                    PropertyDeclarationSyntax property => [property.Identifier],
                    EnumMemberDeclarationSyntax value => [value.Identifier],
                    BaseFieldDeclarationSyntax field => field.Declaration.Variables.Select(one => one.Identifier),
                    _ => [],
                };
                foreach (SyntaxToken identifier in identifiers)
                    yield return $"{name}.{identifier.Text}";
            }
        }
    }

    /// <summary>The anchors that GitHub generates for the headings of a page.</summary>
    private static IEnumerable<string> Anchors(SourceFile page) => page.Lines
        .Where(line => line.StartsWith('#'))
        .Select(line => string.Concat(line.TrimStart('#').Trim()
            .Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_')).Replace(' ', '-'));

    private static string Text(string path)
    {
        SourceFile? file = SourceTree.Find(path);
        Assert.That(file, Is.Not.Null, $"{path} is missing");
        return file!.Text;
    }

    private static IEnumerable<(string Text, int Number)> Numbered(SourceFile file)
        => file.Lines.Select((text, index) => (text, index + 1));

    /// <summary>A relative link, without an anchor.</summary>
    [GeneratedRegex(@"\]\((?<path>[^)#:\s]+)(#[^)]*)?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\]\((?<path>[^)#:\s]*)#(?<anchor>[^)]+)\)")]
    private static partial Regex AnchorLink();

    [GeneratedRegex(@"case ""(?<verb>[a-z-]+)"":")]
    private static partial Regex Verb();

    [GeneratedRegex(@"dotnet run build\.cs (?<verb>[a-z][a-z-]*)")]
    private static partial Regex Call();

    [GeneratedRegex(@"`(?<name>\w+Tests\.\w+)`")]
    private static partial Regex Test();

    [GeneratedRegex(@"^\| (?<number>\d+) \|", RegexOptions.Multiline)]
    private static partial Regex Trap();

    [GeneratedRegex(@"`(?<name>\w+(\.\w+)?)`")]
    private static partial Regex Code();
}
