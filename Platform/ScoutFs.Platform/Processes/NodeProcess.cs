using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Platform.Processes;

/// <summary>A node program that this process has started.</summary>
/// <remarks>
/// Once mounted it leaves the terminal's session, so that Ctrl-C and a closed terminal reach this program only, which
/// then asks the node to leave the volume cleanly. A node that is bound to this process unmounts by itself when this
/// process is gone, however that came about.
/// </remarks>
public sealed class NodeProcess : IDisposable
{
    /// <summary>On the standard input of a bound node, this byte (ASCII CAN) requests a forced unmount.</summary>
    public const byte ForceUnmount = 0x18;

    // More than this by the number of the signal.
    private const int ExitKilled = 128;

    // Ask it to end, as service managers do.
    private const int SignalTerminate = 15;

    private const int KeptLines = 12;

    private readonly Process _process;
    private readonly StreamReader _error;
    private readonly bool _isBound;
    private readonly Queue<string> _printed = new();
    private readonly Task _printing;

    private NodeProcess(Process process, StreamReader output, StreamReader error, bool isBound)
    {
        _error = error;
        _process = process;
        _isBound = isBound;
        ProcessId = process.Id;
        Report = OnThreadAsync(() => NodeStartReport.Parse(output.ReadLine()));
        _printing = OnThreadAsync(KeepPrinted);
    }

    /// <summary>Name of the node program's file.</summary>
    public static string FileName => OperatingSystem.IsWindows() ? "scoutfsd.exe" : "scoutfsd";

    /// <summary>Its number.</summary>
    public int ProcessId { get; }

    /// <summary>On Windows: this daemon could not leave the caller's job object, and may be killed with it.</summary>
    public bool IsInCallersJob { get; private init; }

    /// <summary>What it reports when it has mounted the volume, or has given up; null when it ended without.</summary>
    public Task<NodeStartReport?> Report { get; }

    /// <summary>Says how a node ended: "was killed by signal 9", "ended with code 1".</summary>
    public static string TextOfEnd(int exitCode) => exitCode > ExitKilled
        ? string.Create(CultureInfo.InvariantCulture, $"was killed by signal {exitCode - ExitKilled}")
        : string.Create(CultureInfo.InvariantCulture, $"ended with code {exitCode}");

    /// <summary>Starts a node program.</summary>
    /// <param name="program">Its path.</param>
    /// <param name="arguments">Which volume, where, and how.</param>
    /// <param name="isBound">It ends with this process; else it is a daemon.</param>
    /// <param name="directory">Working directory of a bound node; null: that of this process.</param>
    /// <exception cref="Win32Exception">The program cannot be started.</exception>
    public static NodeProcess Start(
        string program, IEnumerable<string> arguments, bool isBound, string? directory = null)
    {
        KeepInheritedFilesOut();
        string[] own = isBound ? ["--ready-fd", "1", "--until-eof"] : ["--ready-fd", "1"];
        if (OperatingSystem.IsWindows() && !isBound)
        {
            var daemon = WindowsDaemon.Start(program, [.. arguments, .. own]);
            return new NodeProcess(daemon.Process, daemon.Output, daemon.Error, isBound)
            {
                IsInCallersJob = daemon.IsInCallersJob,
            };
        }

        var start = new ProcessStartInfo(program, [.. arguments, .. own])
        {
            WorkingDirectory = directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,

            // On Windows the node then has a console of its own, and does not end with this one's.
            CreateNoWindow = true,
        };
        var process = Process.Start(start)!;
        if (!isBound)
            process.StandardInput.Close();
        return new NodeProcess(process, process.StandardOutput, process.StandardError, isBound);
    }

    /// <summary>Waits for the end of a process that has left its volume and has little else to do.</summary>
    /// <param name="processId">Its number; 0: it is not known.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task WaitForEndAsync(int processId, CancellationToken cancellationToken)
    {
        // Of one in a container the number may be another's here.
        var timeout = TimeSpan.FromSeconds(5);
        if (processId == 0)
            return;
        try
        {
            using var process = Process.GetProcessById(processId);
            await process.WaitForExitAsync(cancellationToken).WaitAsync(timeout, cancellationToken);
        }
        catch (Exception exception) when (exception is ArgumentException or TimeoutException or Win32Exception)
        {
            // It has ended, or is none of ours.
        }
    }

    /// <summary>Ends with the process.</summary>
    /// <returns>Its exit code; 128 and the signal's number when a signal ended it.</returns>
    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    /// <summary>Asks it to leave the volume cleanly and to end.</summary>
    public void Terminate()
    {
        if (_process.HasExited)
            return;
        if (OperatingSystem.IsLinux())
            _ = Signal(ProcessId, SignalTerminate);
        else if (_isBound)
            _process.StandardInput.Close();
        else
            Kill();
    }

    /// <summary>Asks a bound node to unmount cleanly without waiting for applications that have files open.</summary>
    public void Force()
    {
        try
        {
            _process.StandardInput.BaseStream.WriteByte(ForceUnmount);
            _process.StandardInput.BaseStream.Flush();
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException)
        {
            // It has exited, or is already unmounting after Terminate.
        }
    }

    /// <summary>Ends it at once, as a crash would.</summary>
    public void Kill()
    {
        try
        {
            _process.Kill();
        }
        catch (InvalidOperationException)
        {
            // It has ended.
        }
    }

    /// <summary>The last lines that it printed as errors, for a node that has ended without a report.</summary>
    public async Task<string> GetLastWordsAsync()
    {
        // What it has started may have the pipe still open.
        _ = await Task.WhenAny(_printing, Task.Delay(TimeSpan.FromSeconds(1)));
        lock (_printed)
            return string.Join('\n', _printed);
    }

    /// <summary>Lets go of it; a bound node then leaves its volume and ends.</summary>
    public void Dispose() => _process.Dispose();

    // A read of a pipe holds its thread until something comes, and those of the pool are few.
    private static Task<T> OnThreadAsync<T>(Func<T> work) => Task.Factory.StartNew(
        work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    // A lock that the caller's script holds, say, would be held as long as the node lives.
    private static void KeepInheritedFilesOut()
    {
        const uint AfterStandardError = 3;
        const uint CloseInChildren = 4;
        if (OperatingSystem.IsWindows())
        {
            // Whoever reads what this program prints would wait for the node's end.
            foreach (int standard in (ReadOnlySpan<int>)[-10, -11, -12])
                _ = SetHandleInformation(GetStandardHandle(standard), 1, 0);
            return;
        }

        if (!OperatingSystem.IsLinux())
            return;
        try
        {
            _ = SetRange(AfterStandardError, uint.MaxValue, CloseInChildren);
        }
        catch (EntryPointNotFoundException)
        {
            // A C library from before 2021. What .NET has opened stays here anyway.
        }
    }

    [DllImport("libc", EntryPoint = "close_range")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetRange(uint first, uint last, uint flags);

    [DllImport("kernel32", EntryPoint = "GetStdHandle")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint GetStandardHandle(int standard);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetHandleInformation(nint handle, uint mask, uint flags);

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Signal(int processId, int signal);

    private bool KeepPrinted()
    {
        while (ReadPrinted() is { } line)
        {
            lock (_printed)
            {
                _printed.Enqueue(line);
                if (_printed.Count > KeptLines)
                    _ = _printed.Dequeue();
            }
        }

        return true;
    }

    private string? ReadPrinted()
    {
        try
        {
            return _error.ReadLine();
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            return null;
        }
    }
}
