using System;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Threading.Tasks;
using System.Xml.Linq;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>The package, used by a project that knows nothing of this repository.</summary>
internal sealed class PackageTests
{
    private const string Program = """
        using System;
        using ScoutFs.Client;

        using var volume = await ScoutFsVolume.OpenAsync(args[0]);
        Console.WriteLine((await volume.GetFileAsync(await volume.FindFileAsync(args[0]))).Version);
        """;

    private DirectoryInfo _directory = null!;

    private static string Packages => Path.Combine(Programs.Artifacts, "..", "package", Programs.Configuration);

    private static string Version => typeof(ScoutFsVolume).Assembly.GetName().Version!.ToString(3);

    // The one that this program was built for.
    private static string Framework => $"net{AppContext.TargetFrameworkName!.Split('v')[^1]}";

    [SetUp]
    public void MakeDirectory() => _directory = Directory.CreateTempSubdirectory("scoutfs-package-");

    [TearDown]
    public void DeleteDirectory() => _directory.Delete(recursive: true);

    [Test]
    public void Package_OfALibrary_HasWhatItsUsersLookFor()
    {
        using var package = ZipFile.OpenRead(Path.Combine(Packages, $"ScoutFs.Client.{Version}.nupkg"));
        string[] names = [.. package.Entries.Select(entry => entry.FullName)];
        foreach (string framework in new[] { "net8.0", "net11.0" })
        {
            Assert.That(names, Does.Contain($"lib/{framework}/ScoutFs.Client.dll"));
            Assert.That(names, Does.Contain($"lib/{framework}/ScoutFs.Client.xml"));

            // Consumers compile against ref/, which hides the other assemblies in lib/.
            Assert.That(
                names.Where(name => name.StartsWith($"ref/{framework}/", StringComparison.Ordinal)),
                Is.EquivalentTo([$"ref/{framework}/ScoutFs.Client.dll", $"ref/{framework}/ScoutFs.Client.xml"]));
        }

        Assert.That(names, Does.Contain("README.md").And.Contain("LICENSE"));
        using var manifest = package.GetEntry("ScoutFs.Client.nuspec")!.Open();
        var document = XDocument.Load(manifest);
        Assert.That(
            document.Descendants().Where(node => node.Name.LocalName == "dependency")
                .Select(node => node.Attribute("id")!.Value)
                .Distinct(),
            Is.EquivalentTo(new[] { "Google.Protobuf", "Grpc.Net.Client" }));
        Assert.That(
            document.Descendants().Single(node => node.Name.LocalName == "license").Value,
            Is.EqualTo("GPL-2.0-or-later"));
        using var symbols = ZipFile.OpenRead(Path.Combine(Packages, $"ScoutFs.Client.{Version}.snupkg"));
        Assert.That(symbols.Entries.Count(entry => entry.Name == "ScoutFs.Client.pdb"), Is.EqualTo(2));
    }

    [Test]
    public async Task Package_FromAFolder_WorksInAProjectOfSomebodyElse()
    {
        using var volume = await SharedMount.OpenAsync();
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "package", [1]);

        // Other packages come from where this build has them; this one must not go there.
        string known = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        Write("Directory.Build.props", "<Project />");
        Write("Program.cs", Program);
        Write("nuget.config", $"""
            <configuration>
              <packageSources>
                <clear />
                <add key="folder" value="{Packages}" />
              </packageSources>
              <fallbackPackageFolders>
                <add key="known" value="{known}" />
              </fallbackPackageFolders>
            </configuration>
            """);
        Write("Agent.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>{Framework}</TargetFramework>
                <RollForward>Major</RollForward>
                <UseAppHost>false</UseAppHost>
                <RestorePackagesPath>packages</RestorePackagesPath>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="ScoutFs.Client" Version="{Version}" />
              </ItemGroup>
            </Project>
            """);
        _ = await Programs.RunAsync(
            "dotnet",
            "build",
            Path.Combine(_directory.FullName, "Agent.csproj"),
            "-o",
            Path.Combine(_directory.FullName, "out"));
        string printed = await Programs.RunAsync(
            "dotnet", Path.Combine(_directory.FullName, "out", "Agent.dll"), path);
        Assert.That(printed, Does.StartWith($"{ino}."));
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_directory.FullName, name), text);
}
