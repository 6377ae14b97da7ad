using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.SelfTest.Harness;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver.WinFsp.Mounting;

namespace ScoutFs.Cli.SelfTest;

/// <summary>The file for a bug report: the results, with the versions and mount options that produced them.</summary>
internal sealed class ReportFile : IDisposable
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(10);

    private readonly CliConsole _console;
    private readonly DateTimeOffset _start;
    private readonly (string Directory, Task<NodeStatus?> Status)[] _mounts;
    private FileStream? _file;

    /// <summary>Creates the file and queries the nodes, before a check can make them hang.</summary>
    /// <param name="console">Gets errors.</param>
    /// <param name="settings">The command line.</param>
    /// <param name="path">Null: a temporary file, which is created only if a check fails.</param>
    public ReportFile(CliConsole console, SelfTestSettings settings, string? path)
    {
        (_console, _start) = (console, console.Time.GetUtcNow());
        try
        {
            _file = path is null ? null : Create(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new AlreadyReportedException(
                $"Cannot run the self-test: {exception.Message} Give --report the name of a new file.",
                SelfTestCommand.ExitCannotRun);
        }

        string?[] directories = [settings.Directory, settings.SecondDirectory];
        _mounts = [.. directories.OfType<string>().Select(one => (one, Task.Run(() => FindStatusAsync(one))))];
    }

    /// <summary>Writes the file.</summary>
    /// <param name="report">The results so far.</param>
    /// <param name="isComplete">False if the run was interrupted or could not start.</param>
    /// <returns>Its path; null if none is wanted, or after an error message.</returns>
    public async Task<string?> WriteAsync(SelfTestReport report, bool isComplete)
    {
        if (_file is null && !report.HasFailures)
            return null;
        Task queries = Task.WhenAll(_mounts.Select(mount => mount.Status));
        await queries.WaitAsync(StatusTimeout, _console.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            _file ??= Create(Path.Join(
                Path.GetTempPath(), $"scoutfs-report-{RandomNumberGenerator.GetHexString(8, lowercase: true)}.json"));
            await using var writer = CliJson.DocumentWriter(_file);
            writer.WriteStartObject();
            WriteHost(writer);
            writer.WriteBoolean("complete", isComplete);
            writer.WriteStartArray("mounts");
            foreach (var (directory, status) in _mounts)
                WriteMount(writer, directory, status.IsCompletedSuccessfully ? await status : null);
            writer.WriteEndArray();
            report.WriteProperties(writer);
            writer.WriteEndObject();
            return _file.Name;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _console.Note($"scoutfs selftest: cannot write the report: {exception.Message}");
            return null;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    private static FileStream Create(string path) =>
        new(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);

    private static async Task<NodeStatus?> FindStatusAsync(string directory)
    {
        string path = MountPointPath.Resolve(directory);
        return FoundNode.FindNearest(await NodeSearch.OfFileAsync(path, CancellationToken.None), path)?.Node.Status;
    }

    private static string? FindWinFspVersion()
    {
        if (WinFspInstallation.FindFolder() is not { } folder)
            return null;
        string library = Path.Join(folder, "bin", "winfsp-x64.dll");
        return File.Exists(library) ? FileVersionInfo.GetVersionInfo(library).FileVersion ?? "unknown" : null;
    }

    private static void WriteMount(Utf8JsonWriter writer, string directory, NodeStatus? status)
    {
        writer.WriteStartObject();
        writer.WriteString("directory", directory);
        writer.WriteString("version", status?.Version);
        writer.WriteString("transport", status?.Transport);
        writer.WriteStartObject("options");
        foreach (var (name, value) in (status?.Options ?? []).OrderBy(option => option.Key, StringComparer.Ordinal))
            writer.WriteString(name, value);
        writer.WriteEndObject();
        writer.WriteEndObject();
    }

    private void WriteHost(Utf8JsonWriter writer)
    {
        var version = typeof(ReportFile).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        writer.WriteString("version", version?.InformationalVersion);
        writer.WriteString("os_version", Environment.OSVersion.Version.ToString());
        writer.WriteString("winfsp_version", FindWinFspVersion());
        writer.WriteString("runtime", RuntimeInformation.FrameworkDescription);
        writer.WriteNumber("cpus", Environment.ProcessorCount);
        writer.WriteBoolean("privileged", Environment.IsPrivilegedProcess);
        writer.WriteString("started", _start);
    }
}
