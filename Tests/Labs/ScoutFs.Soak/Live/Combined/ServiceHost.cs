using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>A machine with its own name, /etc and boot ID, whose node and archiver restart whenever they exit. On a
/// busy host, a node can be fenced although nothing was done to it.</summary>
internal sealed class ServiceHost : ILiveHost, IDisposable
{
    public const int SigKill = 9;
    public const int SigTerm = 15;
    public const int SigCont = 18;
    public const int SigStop = 19;

    // The mount point is read-only, so that nothing succeeds there while the volume is not mounted.
    private const string InstallScript = """
        host=$1 point=$2
        hostname "${host##*/}"
        cp -a /etc "$host/etc"
        rm -rf "$host/etc/scoutfs" "$host/etc/machine-id"
        tr -d - </proc/sys/kernel/random/uuid >"$host/etc/machine-id"
        install -D -m 700 "$host/../fence" "$host/etc/scoutfs/fence"
        mount --bind "$host/etc" /etc
        cat /proc/sys/kernel/random/uuid >"$host/boot_id"
        mount --bind "$host/boot_id" /proc/sys/kernel/random/boot_id
        mount -m -t tmpfs -o mode=755 mnt "${point%/*}"
        mkdir "$point"
        mount -o remount,ro "${point%/*}"
        """;

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(1);

    private readonly Site _site;
    private readonly LiveMachine _machine;
    private readonly Lock _lock = new();
    private Process? _node;
    private Process? _archiver;
    private bool _isProvoked;
    private volatile object? _life;
    private volatile bool _isOn = true;

    /// <summary>Installs a host, which runs nothing yet.</summary>
    public ServiceHost(Site site, int slot, Namespaces @switch, LiveRelease release)
    {
        (_site, Release) = (site, release);
        _machine = new LiveMachine(slot, site.Place, site.Volume, @switch);
        _ = _machine.Run("sh", "-ec", InstallScript, "install", $"{site.Place}/{Name}", site.MountPoint);
    }

    /// <inheritdoc/>
    public string Name => _machine.Name;

    public string Address => _machine.Address;

    /// <inheritdoc/>
    public string Root => _machine.Root;

    /// <inheritdoc/>
    public Lock Use => _machine.Use;

    /// <inheritdoc/>
    public object? Life => _life;

    /// <summary>Arguments of nsenter that lead onto it.</summary>
    public string[] Entry => _machine.Entry;

    /// <summary>The programs that are installed. Running ones change when they restart.</summary>
    public LiveRelease Release { get; set; }

    /// <inheritdoc/>
    /// <remarks>Applications can notice the end of a mount before its daemon exits, so this waits for that.</remarks>
    public bool MayFail(object life) => _site.Await(() => _life != life, ExitTimeout);

    /// <summary>Runs a program that must succeed.</summary>
    public string Run(params string[] command) => _machine.Run(command);

    /// <summary>Connects or disconnects its network.</summary>
    public void Plug(bool isIn) => _machine.Plug(isIn);

    /// <summary>Runs the node until <see cref="ShutDown"/>.</summary>
    public void ServeVolume()
    {
        while (_isOn)
        {
            _machine.Detach();
            using var node = _machine.Launch(Name, Release.Daemon, "--volume", Path.GetFileName(_site.MountPoint));
            lock (_lock)
                (_node, _isProvoked) = (node, false);
            while (!_machine.IsMounted && !node.HasExited)
                Thread.Sleep(100);
            lock (_lock)
                _life = _isProvoked || node.HasExited ? null : new object();
            node.WaitForExit();
            lock (_lock)
                (_node, _life) = (null, null);
            Judge(node.ExitCode);
        }
    }

    /// <summary>Runs the archiver until <see cref="ShutDown"/>.</summary>
    public void ServeRecalls()
    {
        while (_isOn)
        {
            using var archiver = _machine.Launch(
                $"{Name}-archiver", Release.Archiver, "run", "--config", _site.ArchiverConfiguration);
            lock (_lock)
                _archiver = archiver;
            archiver.WaitForExit();
            lock (_lock)
                _archiver = null;
            if (archiver.ExitCode is not (1 or 128 + SigKill))
                throw new SoakFailure($"The archiver of {Name} has exited with {archiver.ExitCode}.");
            Thread.Sleep(TimeSpan.FromSeconds(2));
        }
    }

    /// <summary>Sends a signal to the node, if it runs.</summary>
    public void Signal(int signal)
    {
        lock (_lock)
            Send(_node, signal);
    }

    /// <summary>Ends the current mount.</summary>
    /// <param name="signal">Ends the node.</param>
    /// <param name="first">Runs before the signal, and may end the node too.</param>
    public void End(int signal, Action? first = null)
    {
        Process? node;
        lock (_lock)
            (node, _life, _isProvoked) = (_node, null, true);
        first?.Invoke();
        lock (_lock)
            Send(_node == node ? node : null, signal);
    }

    /// <summary>Kills the archiver, if it runs.</summary>
    public void KillArchiver()
    {
        lock (_lock)
            Send(_archiver, SigKill);
    }

    /// <summary>Ends the node and the archiver for good.</summary>
    public void ShutDown(int signal)
    {
        _isOn = false;
        KillArchiver();
        End(signal);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        ShutDown(SigKill);
        _machine.Dispose();
    }

    private static void Send(Process? process, int signal)
    {
        if (process is { HasExited: false })
            _ = Programs.Kill(process.Id, signal);
    }

    private void Judge(int exitCode)
    {
        string? reason = exitCode switch
        {
            0 or 1 or 2 or 128 + SigKill or 128 + SigTerm when _isProvoked => null,
            1 => "did not mount",
            2 => "was isolated",
            128 + SigKill => "was fenced",
            _ => throw new SoakFailure($"The node of {Name} has exited with {exitCode}."),
        };
        if (!_isOn && exitCode != 0)
            throw new SoakFailure($"The node of {Name} has not unmounted cleanly: it exited with {exitCode}.");
        if (reason is null)
            return;
        string? last = File.ReadLines($"{_site.Place}/{Name}.log").LastOrDefault();
        _site.Note(exitCode == 128 + SigKill ? $"{Name} {reason}" : $"{Name} {reason}: {last}", isPrinted: true);
        if (exitCode == 1)
            Thread.Sleep(TimeSpan.FromSeconds(5));
    }
}
