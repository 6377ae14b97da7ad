using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Fencing;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Service.Observability;

namespace ScoutFs.Service.Fencing;

/// <summary><c>fence=program</c>: runs the administrator's program, which fences through a PDU or the storage, for
/// example.</summary>
/// <remarks>The program gets its parameters in the environment. It exits with status 0 only if the mount can never
/// write to either device again; any other result is a failure.</remarks>
internal sealed class ProgramFence : IFenceAgent
{
    // Keeps a misbehaving program from flooding the log.
    private const int MaxLines = 100;

    private static readonly TimeSpan LastOutput = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    /// <summary>Creates the agent.</summary>
    /// <param name="path">Absolute path.</param>
    /// <param name="timeout">Time after which a run is killed.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Receives the program's output.</param>
    public ProgramFence(string path, TimeSpan timeout, TimeProvider time, ILogger log)
    {
        _path = path;
        _timeout = timeout;
        _time = time;
        _log = log;
    }

    /// <inheritdoc/>
    public string Name => "program";

    /// <inheritdoc/>
    public string Remedy => $"Check {_path}";

    /// <inheritdoc/>
    public Task JoinAsync(IReadOnlyList<VolumeHolder> others, CancellationToken cancellationToken)
    {
        const UnixFileMode execute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (!File.Exists(_path))
            throw new NodeException($"The fence_program {_path} does not exist.", ExitCodes.Usage);
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(_path) & execute) == 0)
        {
            throw new NodeException(
                $"The fence_program {_path} is not executable. Run \"chmod +x {_path}\".", ExitCodes.Usage);
        }

        return (FindDistrust() ?? FenceScript.FindFault(_path)) is { } fault
            ? throw new NodeException(fault, ExitCodes.Usage)
            : Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        // Otherwise this host would power itself off after every boot.
        string address = request.AddressText;
        if (!HostAddresses.Others().Contains(address))
            return RunAsync(request, cancellationToken);
        return Task.FromResult(
            new FenceResult(false, $"{address} is this host, so {_path} is not run against it."));
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<FenceResult> RunAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        // Permissions can have changed since the mount.
        if (FindDistrust() is { } distrust)
            return new FenceResult(false, distrust);
        using var process = new Process { StartInfo = StartOf(request) };
        using var timeout = new CancellationTokenSource(_timeout, _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            if (!process.Start())
                return new FenceResult(false, $"{_path} could not be started.");
        }
        catch (Exception exception) when (exception is Win32Exception or IOException)
        {
            return new FenceResult(false, $"{_path} could not be started: {exception.Message.TrimEnd('.')}.");
        }

        var output = LogAsync(process.StandardOutput, end.Token);
        var errors = LogAsync(process.StandardError, end.Token);
        try
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync(end.Token);
        }
        catch (OperationCanceledException)
        {
            Kill(process);
            return new FenceResult(
                false,
                string.Create(CultureInfo.InvariantCulture, $"{_path} timed out after {_timeout.TotalSeconds} s."));
        }

        // The cluster waits for this result, so the rest of the output is logged in the background.
        if (process.ExitCode == 0)
            return new FenceResult(true, $"{_path} has confirmed it.");

        // A child process may still be running and holding the output pipes open.
        timeout.CancelAfter(LastOutput);
        string lastOutput = await output;
        string cause = await errors is { Length: > 0 } error ? error : lastOutput;
        return new FenceResult(
            false,
            string.Create(CultureInfo.InvariantCulture, $"{_path} exited with status {process.ExitCode}")
            + (cause.Length > 0 ? $": {cause}" : "."));
    }

    private string? FindDistrust()
    {
        try
        {
            TrustedPaths.RequireProgram(_path, "fence program");
            return null;
        }
        catch (UntrustedPathException exception)
        {
            return exception.Message;
        }
    }

    private ProcessStartInfo StartOf(FenceRequest request) => new(_path)
    {
        // cmd.exe looks for commands in the current directory first, and users can write to the root of a drive.
        WorkingDirectory = OperatingSystem.IsWindows() ? Path.GetDirectoryName(_path) : null,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        Environment =
        {
            ["SCOUTFS_FENCE_RID"] = request.Rid.ToString("x16", CultureInfo.InvariantCulture),
            ["SCOUTFS_FENCE_IP"] = request.AddressText,
            ["SCOUTFS_FENCE_REASON"] = request.Reason.ToString(),
        },
    };

    // Returns the last nonempty line.
    private async Task<string> LogAsync(StreamReader output, CancellationToken cancellationToken)
    {
        string last = "";
        try
        {
            for (int lines = 0; await output.ReadLineAsync(cancellationToken) is { } line; lines++)
            {
                if (line.Length == 0)
                    continue;
                last = line;
                if (lines < MaxLines)
                    _log.FenceProgramSays(_path, line);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException
            or ObjectDisposedException)
        {
            // Use the output read so far.
        }

        return last;
    }

    // Also kills the process's descendants.
    private static void Kill(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception
            or AggregateException)
        {
            // The process has just exited.
        }
    }
}
