using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Platform.Processes;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using ScoutFs.Volume.Offline.Check;

namespace ScoutFs.Posix.Tests;

/// <summary>The node program with a volume of image files in a folder, mounted as by an administrator.</summary>
internal sealed class NodeProcess : IDisposable
{
    private readonly string _folder;
    private readonly Process _process;

    private NodeProcess(string folder, string mountPoint, Process process)
    {
        _folder = folder;
        _process = process;
        MountPoint = mountPoint;
    }

    /// <summary>Directory that it serves.</summary>
    public string MountPoint { get; }

    private static string Program => Path.Combine(AppContext.BaseDirectory, "scoutfsd");

    /// <summary>Opens one of a folder's image files.</summary>
    public static RawBlockDevice Open(string folder, string name, DeviceOpenOptions options)
    {
        DeviceOpenResult opened = BlockDevices.Open(Path.Combine(folder, name), options);
        return opened.Device ?? throw new IOException(opened.Message);
    }

    /// <summary>Makes a folder's configuration: where its nodes log, and how long they wait in the end.</summary>
    public static Task ConfigureAsync(string folder) => File.WriteAllTextAsync(
        Path.Combine(folder, "scoutfs.json"),
        // Whoever still uses the volume at the end is left over from a test that failed.
        $$"""{ "logging": { "directory": "{{folder}}/log" }, "unmount": { "patienceSeconds": 3 } }""");

    /// <summary>Starts a node; programs can use the directory when it returns.</summary>
    /// <remarks>A node that may not trace the tests cannot identify their system calls.</remarks>
    public static async Task<NodeProcess> StartAsync(
        string folder, string mountPoint, string options, bool mayTrace = true)
    {
        string[] command = mayTrace ? [Program] : ["setpriv", "--bounding-set", "-sys_ptrace", Program];

        // It ends with its standard input, so that tests that are killed leave none behind.
        Process process = Process.Start(new ProcessStartInfo(command[0],
        [
            .. command.Skip(1),
            "--meta", Path.Combine(folder, "meta"), "--data", Path.Combine(folder, "data"),
            "--mount-point", mountPoint, "-o", options,
            "--config", Path.Combine(folder, "scoutfs.json"), "--ready-fd", "1", "--until-eof",
        ])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        var node = new NodeProcess(folder, mountPoint, process);
        var report = NodeStartReport.Parse(await process.StandardOutput.ReadLineAsync());
        if (report is { Error: null })
            return node;
        node.Dispose();
        throw new InvalidOperationException(report?.Error ?? $"scoutfsd has crashed:\n{ReadLog(folder)}");
    }

    /// <summary>Kills it, as a crash would, and takes its dead mount from the directory.</summary>
    public async Task CrashAsync()
    {
        const int Detach = 2;
        _process.Kill();
        await _process.WaitForExitAsync();
        // The dead mount stays, also for those who have files open on it.
        Result.Of(Libc.Umount2(MountPoint, Detach)).Ok();
    }

    /// <summary>Stops or continues the daemon with a signal, and waits until all its threads have stopped.</summary>
    public void SetStopped(bool isStopped)
    {
        const int Continue = 18, Stop = 19;
        Result.Of(Platform.Linux.Libc.Kill(_process.Id, isStopped ? Stop : Continue)).Ok();
        if (isStopped && !SpinWait.SpinUntil(HasStopped, TimeSpan.FromMinutes(1)))
            throw new InvalidOperationException("scoutfsd did not stop.");

        // A thread that waits for the daemon itself cannot stop, but it cannot serve a request either.
        bool HasStopped() => Directory.GetDirectories($"/proc/{_process.Id}/task").All(static thread =>
        {
            try
            {
                return File.ReadAllText($"{thread}/stat").Split(") ")[^1][0] is 'T' or 'D';
            }
            catch (IOException)
            {
                // The thread has exited.
                return true;
            }
        });
    }

    /// <summary>Has it unmount, and waits for its end.</summary>
    /// <param name="mustBeClean">Nothing may be left to the next mount.</param>
    /// <exception cref="InvalidOperationException">It did not end, or not as it must.</exception>
    public async Task EndAsync(bool mustBeClean)
    {
        _process.StandardInput.Close();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        try
        {
            await _process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            // This ends all waits in the kernel, too.
            _process.Kill();
            await _process.WaitForExitAsync();
            throw new InvalidOperationException($"scoutfsd did not end:\n{ReadLog(_folder)}");
        }

        if (mustBeClean && _process.ExitCode != 0)
            throw new InvalidOperationException($"scoutfsd ended with code {_process.ExitCode}:\n{ReadLog(_folder)}");
    }

    /// <summary>Looks at what was left in a folder's volume.</summary>
    /// <exception cref="InvalidOperationException">It is not sound.</exception>
    public static async Task CheckAsync(string folder)
    {
        await using RawBlockDevice meta = Open(folder, "meta", DeviceOpenOptions.ForReading);
        await using RawBlockDevice data = Open(folder, "data", DeviceOpenOptions.ForReading);
        CheckReport report = await VolumeChecker.CheckAsync(
            meta, data, new CheckOptions(), progress: null, CancellationToken.None);
        if (report.Result != CheckResult.Clean)
            throw new InvalidOperationException($"The volume is damaged: {string.Join("; ", report.Findings)}");
    }

    public void Dispose() => _process.Dispose();

    /// <summary>What each of a folder's nodes has logged last.</summary>
    public static string ReadLog(string folder)
    {
        string log = Path.Combine(folder, "log");
        return !Directory.Exists(log) ? "" : string.Join(
            '\n', Directory.GetFiles(log).SelectMany(static file => File.ReadAllLines(file).TakeLast(20)));
    }
}
