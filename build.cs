#:property PublishAot=false
#:property UseSharedCompilation=false
#:property IncludeProjectNameInArtifactsPaths=true

// The build script. It needs only the .NET SDK; `dotnet run build.cs help` lists the verbs.
// It is compiled without the compiler server, so that the server starts with the runtime settings below.

using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

Directory.SetCurrentDirectory(Root());
const string Solution = "ScoutFs.Windows.sln";

// Most processes of a test run are short-lived. These settings save them a third of their CPU time in the JIT compiler.
if (args is [] or ["build" or "check" or "whitespace" or "test" or "test-system", ..])
{
    Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
    Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "800");
    Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
}

string[] Programs =
    ["Admin/ScoutFs.Cli", "Admin/ScoutFs.WebConsole", "Archiver/ScoutFs.Archiver", "Driver/ScoutFs.Service"];

// Test projects by tier. `test` runs every project that is not a system test.
string[] UnitTests =
[
    "ScoutFs.Tidy", "ScoutFs.Volume.Tests", "ScoutFs.Engine.Tests", "ScoutFs.Cluster.Tests", "ScoutFs.Driver.Tests",
    "ScoutFs.WinFsp.Tests",
];
string[] SystemTests =
[
    "ScoutFs.Client.Tests", "ScoutFs.Integration.Tests", "ScoutFs.Posix.Tests", "ScoutFs.PowerShell.Tests",
    "ScoutFs.Service.Tests",
];
const string Help = """
    dotnet run build.cs [verb] [arguments]

      (none)        build, check formatting and style, and run the suites of test and test-system
      check         build, check formatting, and run Tidy and the unit tests
      build         build the solution in Release
      test          run the unit, simulation and component tests: test --filter FullyQualifiedName~Btree
      test-system   run the tests that start daemons, on real mounts and devices
      format        reformat the sources according to .editorconfig
      whitespace    fail if `format` would change whitespace, which is much faster to find out
      format-check  fail if `format` would change a file
      format-doc    regenerate the reference pages, the format tables and the cmdlet help
      bench         run benchmarks; arguments go to BenchmarkDotNet: bench --filter *Crc*
      soak          run a long crash, cluster or archive test; `-- soak --help` lists them
      pack          publish the programs for win-x64 and linux-x64 to artifacts/pack
      msi           build the Windows installer, artifacts/msi/ScoutFs.msi
      deb           build the Debian package, artifacts/deb/scoutfs.deb
      help          print this list
    """;

try
{
    string[] rest = args.Length == 0 ? [] : args[1..];
    switch (args.FirstOrDefault())
    {
        case null: All(); break;
        case "format": Dotnet("format", Solution); break;
        case "whitespace": Whitespace(); break;
        case "format-check": FormatCheck(); break;
        case "format-doc": FormatDoc(); break;
        case "build": Build(); break;
        case "check": Check(); break;
        case "test": Test(project => !SystemTests.Contains(project), rest); break;
        case "test-system": Test(SystemTests.Contains, rest); break;
        case "bench": Bench(rest); break;
        case "soak": Soak(rest); break;
        case "pack": Pack(); break;
        case "msi": Msi(); break;
        case "deb": Deb(); break;
        case "help": Console.WriteLine(Help); break;
        default: throw new BuildException($"There is no verb `{args[0]}`.\n\n{Help}");
    }

    return 0;
}
catch (BuildException failure)
{
    Console.Error.WriteLine(failure.Message);
    return 1;
}

void All()
{
    Build();
    FormatCheck();
    Test(_ => true, ["--no-build"]);
}

// The build enforces the style rules, except for the order of usings, which Tidy verifies.
void Check()
{
    Build();
    Whitespace();
    Test(UnitTests.Contains, ["--no-build"]);
}

// One folder at a time: at the root, `dotnet format` would follow the links of the Wine prefix in artifacts.
void Whitespace()
{
    foreach (var folder in new DirectoryInfo(".").GetDirectories().Where(folder => char.IsUpper(folder.Name[0])))
        Dotnet("format", "whitespace", folder.Name, "--folder", "--verify-no-changes");
}

void Build() => Dotnet("build", Solution, "-c", "Release");

// Needs restored packages.
void FormatCheck() => Dotnet("format", Solution, "--verify-no-changes", "--no-restore");

// Builds the selected suites through a solution filter, and hands them to Tests/Runner.
void Test(Func<string, bool> isSelected, string[] options)
{
    const string NoBuild = "--no-build";
    string name = args.FirstOrDefault("all");
    var suites = Directory.GetFiles("Tests/Suites", "*.csproj", SearchOption.AllDirectories)
        .Where(project => isSelected(Path.GetFileNameWithoutExtension(project)))
        .Order(StringComparer.Ordinal)
        .ToList();
    if (!options.Contains(NoBuild))
    {
        var projects = suites.Append("Tests/Runner/ScoutFs.Runner.csproj")
            .Select(project => JsonValue.Create(project.Replace('/', '\\')));
        var solution = new JsonObject { ["path"] = $"../{Solution}", ["projects"] = new JsonArray([.. projects]) };
        string filter = Path.Combine(Directory.CreateDirectory("artifacts").Name, $"{name}.slnf");
        File.WriteAllText(filter, new JsonObject { ["solution"] = solution }.ToJsonString());

        // The analyzers would double the build time. The verbs build and check run them.
        Dotnet("build", filter, "-c", "Release", "-v", "quiet", "-p:RunAnalyzers=false");
    }

    Run(
        "dotnet",
        [
            "artifacts/bin/ScoutFs.Runner/release/ScoutFs.Runner.dll", $"artifacts/results/{name}",
            .. suites.Select(project => Path.GetFileNameWithoutExtension(project)),
            "--", .. options.Where(option => option != NoBuild),
        ]);
}

void FormatDoc()
{
    Environment.SetEnvironmentVariable("TIDY_REWRITE", "1");
    Dotnet("test", "--project", "Tests/Suites/Tidy", "-c", "Release", "--filter", "FullyQualifiedName~Tables_Document");

    // One at a time, because some pages have parts from two projects.
    foreach (string project in (string[])["Service", "Archiver", "PowerShell"])
    {
        Dotnet(
            "test", "--project", $"Tests/Suites/ScoutFs.{project}.Tests", "-c", "Release",
            "--filter", "FullyQualifiedName~Reference_Page|FullyQualifiedName~Help_Document");
    }
}

void Bench(string[] filter)
{
    const string Project = "Benchmarks/ScoutFs.Benchmarks";
    Dotnet(["run", "--project", Project, "-c", "Release", "--", .. filter.Length == 0 ? ["--filter", "*"] : filter]);
}

void Soak(string[] arguments)
{
    if (arguments is ["suites", .. var options])
    {
        Environment.SetEnvironmentVariable("SCOUTFS_TEST_SIZE", "soak");
        Test(_ => true, options);
    }
    else
    {
        Dotnet(["run", "--project", "Tests/Labs/ScoutFs.Soak", "-c", "Release", "--", .. arguments]);
    }
}

void Pack()
{
    foreach (string system in new[] { "win-x64", "linux-x64" })
    {
        string folder = $"artifacts/pack/{system}";
        Empty(folder);
        PublishAll(system, folder);
        CopyFiles("docs/monitoring", folder);
        CopyScripts(system, folder);
        CopyModule($"{folder}/Modules/ScoutFs", $"{folder}/Modules/ScoutFs/en-US");
    }
}

void Msi()
{
    const string Folder = "artifacts/msi";
    Empty(Folder);
    PublishAll("win-x64", $"{Folder}/files");
    File.Copy("LICENSE", $"{Folder}/files/LICENSE.txt");
    File.Copy("Installer/NOTICE.txt", $"{Folder}/files/NOTICE.txt");
    CopyFiles("docs/monitoring", $"{Folder}/files");
    CopyScripts("win-x64", $"{Folder}/files");
    CopyModule($"{Folder}/module", $"{Folder}/module-help");
    Dotnet("run", "--project", "Installer", "-c", "Release", "--", Folder, $"{Folder}/ScoutFs.msi");
}

void Deb()
{
    const string Folder = "artifacts/deb";
    Empty(Folder);
    PublishAll("linux-x64", $"{Folder}/files");
    CopyScripts("linux-x64", $"{Folder}/files");
    CopyModule($"{Folder}/files/Modules/ScoutFs", $"{Folder}/files/Modules/ScoutFs/en-US");
    Dotnet("run", "--project", "Installer", "-c", "Release", "--", Folder, $"{Folder}/scoutfs.deb");
}

// The programs share one folder and one runtime. ReadyToRun shortens the time to mount at boot.
void PublishAll(string system, string folder)
{
    string[] options =
    [
        "-p:PublishReadyToRun=true", "-p:SharesPublishFolder=true", "-p:PublishDocumentationFiles=false",
        "-p:PublishReferencesDocumentationFiles=false",
    ];
    foreach (string program in Programs)
        Publish(program, system, folder, options);
}

void Empty(string folder)
{
    if (Directory.Exists(folder))
        Directory.Delete(folder, recursive: true);
}

// Copies the PowerShell module and its help, which must be in the subfolder en-US.
void CopyModule(string folder, string helpFolder)
{
    const string Module = "artifacts/bin/ScoutFs.PowerShell/release/ScoutFs";
    Dotnet("build", "Admin/ScoutFs.PowerShell", "-c", "Release");
    CopyFiles(Module, folder);
    CopyFiles($"{Module}/en-US", helpFolder);
}

void CopyScripts(string system, string folder)
{
    string name = system == "win-x64" ? "fence-hyperv.ps1" : "fence-agent";
    File.Copy($"Installer/Fencing/{name}", $"{folder}/{name}");
    if (system != "win-x64")
        CopyFiles("Installer/Tape", folder);
}

void CopyFiles(string from, string to)
{
    Directory.CreateDirectory(to);
    foreach (string file in Directory.GetFiles(from))
        File.Copy(file, Path.Combine(to, Path.GetFileName(file)), overwrite: true);
}

void Publish(string project, string system, string folder, params string[] options)
    => Dotnet(["publish", project, "-c", "Release", "-r", system, "--self-contained", "-o", folder, .. options]);

static void Dotnet(params string[] arguments) => Run("dotnet", arguments);

static void Run(string program, params string[] arguments)
{
    Console.WriteLine($"> {Path.GetFileName(program)} {string.Join(' ', arguments)}");
    var start = new ProcessStartInfo(program, arguments);
    if (arguments is ["build" or "format", ..])
    {
        // The compiler collects garbage less often, with a generation 0 of 256 MiB.
        start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DOTNET_GCgen0size"] = "0x10000000";
        start.Environment["DOTNET_GCDynamicAdaptationMode"] = "0";
    }

    try
    {
        using Process process = Process.Start(start)!;
        process.WaitForExit();
        if (process.ExitCode != 0)
            throw new BuildException($"{Path.GetFileName(program)} failed with exit code {process.ExitCode}.");
    }
    catch (System.ComponentModel.Win32Exception)
    {
        throw new BuildException($"{program} is not installed.");
    }
}

static string Root([CallerFilePath] string thisFile = "") => Path.GetDirectoryName(thisFile)!;

internal sealed class BuildException(string message) : Exception(message);
