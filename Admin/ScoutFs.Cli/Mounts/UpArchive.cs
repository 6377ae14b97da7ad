using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>What <c>up --archive</c> adds: a directory store, an archiver's configuration for each node, and the web
/// console. The daemons run the archivers.</summary>
internal sealed class UpArchive(CliConsole console, string folder, IReadOnlyList<string> mountPoints) : IDisposable
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private Process? _webConsole;
    private string? _link;
    private bool _isNew;

    private string Store => Path.Combine(folder, "store");

    /// <summary>The archive of a volume; null if it is mounted without one.</summary>
    /// <exception cref="VolumeException">A program is missing.</exception>
    public static UpArchive? Find(CliConsole console, UpImages images, IReadOnlyList<string> mountPoints)
    {
        const string Ending = ".meta.img";
        string folder = images.Meta.EndsWith(Ending, StringComparison.Ordinal)
            ? images.Meta[..^Ending.Length] + ".archive"
            : "";
        if (!images.HasArchive)
        {
            if (File.Exists(Path.Combine(folder, "archiver.json")) && folder.Length > 0)
                console.Note($"Without --archive, nothing recalls the released files from {folder}.");
            return null;
        }

        return ((string[])[CompanionPrograms.Archiver, CompanionPrograms.WebConsole]).FirstOrDefault(
            program => !File.Exists(program)) is { } missing
            ? throw new VolumeException(FsError.NotFound, $"--archive needs {missing}. Install it next to scoutfs.")
            : new UpArchive(console, folder, mountPoints);
    }

    /// <summary>The configuration file of a node's archiver.</summary>
    public string ConfigurationOf(int node) =>
        Path.Combine(folder, node == 0 ? "archiver.json" : $"archiver-{node + 1}.json");

    /// <summary>Creates the store's directory and the configurations, or corrects their paths after a move.</summary>
    /// <exception cref="VolumeException">A configuration is not valid JSON.</exception>
    public void Prepare()
    {
        _isNew = !Directory.Exists(folder);
        TrustedPaths.CreateDirectory(Store, "archive directory", isPrivate: true);
        foreach (var (node, mountPoint) in mountPoints.Index())
        {
            string file = ConfigurationOf(node);
            var old = File.Exists(file) ? Read(file) : null;

            // The default of a minute is too long to watch.
            var settings = old?.DeepClone() ?? new JsonObject
            {
                ["store"] = new JsonObject { ["directory"] = Store },
                ["archive"] = new JsonObject { ["quietSeconds"] = 5 },
            };
            settings["volume"] = Path.GetFullPath(Path.Join(mountPoint, "."));

            // A store that the user has chosen stays.
            if (settings["store"] is JsonObject store && store["directory"]?.ToString() is { } directory
                && directory.EndsWith($".archive{Path.DirectorySeparatorChar}store", StringComparison.Ordinal))
                store["directory"] = Store;
            if (JsonNode.DeepEquals(old, settings))
                continue;
            byte[] text = Encoding.UTF8.GetBytes(settings.ToJsonString(Indented) + "\n");
            File.Delete(file + ".new");
            TrustedPaths.WriteNewFile(file + ".new", "configuration file", text);
            File.Move(file + ".new", file, overwrite: true);
        }
    }

    /// <summary>Initializes a new store, for which the archivers wait, and starts the console. A failure of the
    /// console is only reported.</summary>
    /// <exception cref="VolumeException">The store cannot be initialized.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!Directory.EnumerateFileSystemEntries(Store).Any())
            await InitializeAsync();
        try
        {
            var nodes = Enumerable.Range(0, mountPoints.Count);
            _webConsole = Start(
                CompanionPrograms.WebConsole,
                [
                    "run", "--address", "127.0.0.1:0", "--until-eof", .. mountPoints,
                    .. nodes.SelectMany(node => (string[])["--archiver", ConfigurationOf(node)]),
                ]);
            var errors = _webConsole.StandardError.ReadToEndAsync(CancellationToken.None);
            _link = await _webConsole.StandardOutput.ReadLineAsync(cancellationToken);
            if (_link is null)
                console.Note($"The console did not start. {(await errors).Trim()}");
        }
        catch (Exception exception) when (exception is Win32Exception or IOException)
        {
            console.Note($"The console cannot be started: {exception.Message}");
        }
        catch (OperationCanceledException)
        {
            // The caller unmounts.
        }
    }

    /// <summary>Prints the link and the commands to try.</summary>
    public void Introduce()
    {
        console.Print($"Archiving to {Store}");
        if (_link is not null)
        {
            console.Print($"Console: {_link}");
            string program = CliQuoting.OfProgram(CompanionPrograms.WebConsole);
            console.Print($"  The link works once. For another, run: {program} link");
        }

        bool isWindows = OperatingSystem.IsWindows();
        string name = isWindows ? @"\example\win.ini" : "/example";
        var (first, last) = (CliQuoting.Quote(mountPoints[0] + name), CliQuoting.Quote(mountPoints[^1] + name));
        string archiver = CliQuoting.OfProgram(CompanionPrograms.Archiver);
        console.Print("From another terminal, copy a file, free its space, and read it back from the archive:");
        console.Print(isWindows
            ? $@"  xcopy /y C:\Windows\win.ini {CliQuoting.Quote($@"{mountPoints[0]}\example\")}"
            : $"  cp /etc/os-release {first}");
        console.Print($"  {archiver} release --copy {first} --config {CliQuoting.Quote(ConfigurationOf(0))}");
        console.Print($"  {(isWindows ? "type" : "cat")} {last}");
    }

    /// <summary>Ends the console.</summary>
    public void Dispose()
    {
        _webConsole?.StandardInput.Close();
        _webConsole?.Dispose();
    }

    private static Process Start(string program, IEnumerable<string> arguments) => Process.Start(
        new ProcessStartInfo(program, arguments)
        {
            CreateNoWindow = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardErrorEncoding = Encoding.UTF8,
        })!;

    private static JsonObject Read(string file)
    {
        try
        {
            var options = new JsonDocumentOptions
            {
                CommentHandling = JsonCommentHandling.Skip,
                AllowTrailingCommas = true,
            };
            return JsonNode.Parse(File.ReadAllText(file), new() { PropertyNameCaseInsensitive = true }, options)
                as JsonObject ?? throw new JsonException("It must have an object.");
        }
        catch (JsonException exception)
        {
            throw new VolumeException(FsError.Invalid, $"{file} is invalid: {exception.Message} Correct or delete it.");
        }
    }

    private async Task InitializeAsync()
    {
        using var init = Start(CompanionPrograms.Archiver, ["init", "--config", ConfigurationOf(0)]);
        string[] output = await Task.WhenAll(init.StandardOutput.ReadToEndAsync(), init.StandardError.ReadToEndAsync());
        await init.WaitForExitAsync();
        if (init.ExitCode == 0)
            return;

        // A new folder would be in the way of the real one.
        if (_isNew && !Directory.EnumerateFileSystemEntries(Store).Any())
            Directory.Delete(folder, recursive: true);
        throw new VolumeException(
            FsError.Invalid,
            $"There is no archive in {folder}, and none was created. If you have moved it, move it back. Without "
            + "--archive, the volume mounts, but released files cannot be read.\nThe archiver says: "
            + output[1].Trim());
    }
}
