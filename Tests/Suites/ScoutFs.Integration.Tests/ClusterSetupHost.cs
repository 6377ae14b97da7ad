using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Clusters;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Integration.Tests;

/// <summary>A host with its own configuration folder, whose service starts real nodes.</summary>
internal sealed class ClusterSetupHost : IVolumeService, IAsyncDisposable
{
    private readonly CliImages _images;
    private NodeProcess? _node;

    /// <summary>Creates its folder and a configuration without volumes.</summary>
    public ClusterSetupHost(CliImages images)
    {
        _images = images;
        Folder = Directory.CreateDirectory(images.InDirectory(Name)).FullName;
        string logs = JsonSerializer.Serialize(images.InDirectory("logs"));
        File.WriteAllText(ConfigurationFile, $$"""{ "logging": { "directory": {{logs}} } } // A comment.""");
    }

    /// <summary>Its name for the volume. Sockets are named after it, so it is unique.</summary>
    public string Name { get; } = $"test-{Guid.NewGuid():n}";

    public string Folder { get; }

    public string ConfigurationFile => Path.Combine(Folder, "scoutfs.json");

    public string MountPoint => _images.InDirectory(Path.Combine("mnt", Name));

    /// <summary>Why the service cannot be used.</summary>
    public string? Fault { get; set; }

    /// <summary>The names and contents of all its files.</summary>
    public string Files => string.Join(
        '\n',
        Directory.GetFiles(Folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(static path => $"{path}: {File.ReadAllText(path)}"));

    public Task<CliRun> InitAsync(params string[] options) => RunAsync(ClusterSetupCommands.CreateInit, options);

    public Task<CliRun> JoinAsync(params string[] options) => RunAsync(ClusterSetupCommands.CreateJoin, options);

    public Task<string?> FindFaultAsync(CancellationToken cancellationToken) => Task.FromResult(Fault);

    public Task EnableAsync(ConfiguredVolume volume, CancellationToken cancellationToken)
    {
        _node ??= NodeProcess.Start(
            DaemonPath.Find(), ["--volume", volume.Name, "--config", ConfigurationFile], isBound: true);
        return Task.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        if (_node is null)
            return;
        _node.Terminate();
        _ = await _node.WaitForExitAsync(CancellationToken.None);
        _node.Dispose();
    }

    private async Task<CliRun> RunAsync(Func<Func<string?, ClusterHost>, CliCommand> create, string[] options)
    {
        using var output = new MemoryStream();
        await using var error = new StringWriter { NewLine = "\n" };
        var console = new CliConsole(output, error, false, false, TimeProvider.System);
        Command command = create(_ => new ClusterHost(ConfigurationFile, this));
        int exitCode = await command.Parse([.. options, _images.Meta, _images.Data, MountPoint]).InvokeAsync(console);
        await console.Output.FlushAsync();
        return new CliRun(exitCode, Encoding.UTF8.GetString(output.ToArray()), error.ToString());
    }
}
