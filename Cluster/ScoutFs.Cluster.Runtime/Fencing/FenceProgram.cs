using System;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Wire;

namespace ScoutFs.Cluster.Runtime.Fencing;

/// <summary>Runs a fence program, to fence a mount or to check that it could. Thread-safe.</summary>
/// <param name="path">Absolute path.</param>
/// <param name="timeout">Time after which a run is killed.</param>
/// <param name="time">Clock.</param>
public sealed class FenceProgram(string path, TimeSpan timeout, TimeProvider time)
{
    private const string VariablePrefix = "SCOUTFS_FENCE_";

    // Keeps a misbehaving program from flooding the log.
    private const int MaxLines = 100;

    private static readonly TimeSpan LastOutput = TimeSpan.FromSeconds(1);

    /// <summary>Absolute path of the program.</summary>
    public string FilePath => path;

    /// <summary>The folder of the host's configuration file, where the program may have its own; null: unknown.
    /// </summary>
    public string? ConfigurationFolder { get; init; }

    /// <summary>Receives the program's output, line by line.</summary>
    public Action<string> OnOutput { get; init; } = static _ => { };

    /// <summary>Fences a mount.</summary>
    /// <returns>Null if the program has confirmed the fence; otherwise the reason for the failure.</returns>
    public async Task<string?> FenceAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        var start = StartOf(isOnlyLoaded: false);
        start.Environment[VariablePrefix + "RID"] = request.Rid.ToString("x16", CultureInfo.InvariantCulture);
        start.Environment[VariablePrefix + "IP"] = request.AddressText;
        start.Environment[VariablePrefix + "REASON"] = request.Reason.ToString();
        return (await RunAsync(start, needsOutput: false, cancellationToken)).Failure;
    }

    /// <summary>Like <see cref="FenceProgramFile.FindFault"/>, but also lets PowerShell load a script without running
    /// it, which finds syntax errors and an execution policy that forbids it.</summary>
    public async Task<string?> FindFaultAsync(CancellationToken cancellationToken)
    {
        string? fault = FenceProgramFile.FindFault(path);
        if (fault is not null || !FenceProgramFile.IsPowerShell(path))
            return fault;
        var (failure, _) = await RunAsync(StartOf(isOnlyLoaded: true), needsOutput: false, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return failure is null ? null : $"PowerShell cannot load the fence program. {failure}";
    }

    /// <summary>Checks that the program could fence the host at an address. It is run only if it declares a check
    /// mode, and even then without the variables that name a mount to fence.</summary>
    public async Task<FenceCheck> CheckAsync(string address, CancellationToken cancellationToken)
    {
        if (FenceProgramFile.FindFault(path) is { } fault)
            return new(FenceVerdict.Failed, fault);
        if (!FenceProgramFile.HasCheckMode(path))
        {
            return new(
                FenceVerdict.NotVerified,
                $"Not verified: {path} has no check mode, so it was not run. Test it by fencing the host.");
        }

        var start = StartOf(isOnlyLoaded: false);
        start.Environment[VariablePrefix + "CHECK_IP"] = address;
        var (failure, lastLine) = await RunAsync(start, needsOutput: true, cancellationToken);
        string evidence = $"can fence {address}:";
        if (failure is not null)
            return new(FenceVerdict.Inaccessible, failure);
        FenceCheck check = lastLine.StartsWith(evidence, StringComparison.Ordinal)
            ? new(FenceVerdict.Verified, $"{path} {lastLine}")
            : new(FenceVerdict.NotVerified, $"Not verified: {path} did not print \"{evidence} ...\" as its last line.");
        return check with { IsReportedOff = lastLine.EndsWith(" is off.", StringComparison.OrdinalIgnoreCase) };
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

    private ProcessStartInfo StartOf(bool isOnlyLoaded)
    {
        var start = isOnlyLoaded || FenceProgramFile.IsPowerShell(path)
            ? PowerShellHost.StartOf(path, isOnlyLoaded)
            : new ProcessStartInfo(path);

        // The caller's directory may be on the waiting volume. cmd.exe looks for commands in the current directory
        // first, and users can write to the root of a drive.
        start.WorkingDirectory = OperatingSystem.IsWindows() ? Path.GetDirectoryName(path) : "/";
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;

        // An inherited variable would turn a check into a fence, or a fence into a check.
        string[] modes = ["RID", "IP", "REASON", "CHECK_IP"];
        foreach (string name in modes.Select(static mode => VariablePrefix + mode))
            _ = start.Environment.Remove(name);
        if (ConfigurationFolder is not null)
            start.Environment["SCOUTFS_CONFIG_DIR"] = ConfigurationFolder;
        return start;
    }

    private async Task<(string? Failure, string LastLine)> RunAsync(
        ProcessStartInfo start, bool needsOutput, CancellationToken cancellationToken)
    {
        // The files can have changed since the mount.
        string? fault = FenceProgramFile.FindDistrust(path)
            ?? (start.FileName == path ? null : PowerShellHost.FindFault(path));
        if (fault is not null)
            return (fault, "");
        using var process = new Process { StartInfo = start };
        using var limit = new CancellationTokenSource(timeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (!process.Start())
                return ($"{path} could not be started.", "");
        }
        catch (Exception exception) when (exception is Win32Exception or IOException)
        {
            return ($"{path} could not be started: {exception.Message.TrimEnd('.')}.", "");
        }

        var output = ReadAsync(process.StandardOutput, end.Token);
        var errors = ReadAsync(process.StandardError, end.Token);
        try
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync(end.Token);
        }
        catch (OperationCanceledException)
        {
            Kill(process);
            return ($"{path} timed out after {timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture)} s.", "");
        }

        // The cluster waits for this result, so the rest of the output is logged in the background.
        if (process.ExitCode == 0 && !needsOutput)
            return (null, "");

        // A child process may still be running and holding the output pipes open.
        limit.CancelAfter(LastOutput);
        string lastLine = await output;
        string cause = await errors is { Length: > 0 } error ? error : lastLine;
        string status = string.Create(CultureInfo.InvariantCulture, $"{path} exited with status {process.ExitCode}");
        return (process.ExitCode == 0 ? null : status + (cause.Length > 0 ? $": {cause}" : "."), lastLine);
    }

    // Returns the last nonempty line.
    private async Task<string> ReadAsync(StreamReader output, CancellationToken cancellationToken)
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
                    OnOutput(line);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException
            or ObjectDisposedException)
        {
            // Use the output read so far.
        }

        return last;
    }
}
