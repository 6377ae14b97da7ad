using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using System.Threading;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The installation under test: a mounted volume, its stores and the real programs.</summary>
/// <remarks>A watchdog kills all of it when a step hangs, the archiver service exits or the test gets a signal. That
/// ends the blocked call.</remarks>
internal sealed class ArchiveSite : IDisposable
{
    private const string FirstStore = "primary";
    private const int ServicePollMs = 500;

    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);

    private readonly PropertySoakOptions _options;
    private readonly string _place;
    private readonly string _scoutfs;
    private readonly string _archiver;
    private readonly string _configuration;
    private readonly ConcurrentQueue<SoakVolume> _volumes = [];
    private readonly Dictionary<SoakVolume, ulong> _rollbacks = [];
    private readonly ConcurrentQueue<LoggedProcess> _started = [];
    private readonly Timer _watchdog;
    private readonly PosixSignalRegistration[] _signals;
    private volatile SoakVolume? _volume;
    private volatile LoggedProcess? _service;
    private volatile string? _verdict;
    private VolumeProbe? _probe;
    private int _countAddedStores;
    private (int Configured, int Longest) _keepDays;

    public ArchiveSite(PropertySoakOptions options, string place)
    {
        (_options, _place) = (options, place);
        _scoutfs = options.Program ?? Programs.Find("ScoutFs.Cli", "scoutfs");
        _archiver = options.Archiver ?? Programs.Find("ScoutFs.Archiver", "scoutfs-archiver");
        _configuration = Path.Combine(place, "archiver.json");
        _ = Directory.CreateDirectory(Path.Combine(place, "logs"));
        Log = new StepLog(Path.Combine(place, "steps.log"));
        Stores = [new FaultyStore(Path.Combine(place, FirstStore))];
        _watchdog = new Timer(_ => Watch(), null, WatchInterval, WatchInterval);
        _signals = [.. new[] { PosixSignal.SIGINT, PosixSignal.SIGTERM }.Select(signal =>
            PosixSignalRegistration.Create(signal, got => (got.Cancel, _verdict) = (true, $"Stopped by {signal}.")))];
    }

    public StepLog Log { get; }

    /// <summary>The stores, in the order of the next configuration.</summary>
    public List<FaultyStore> Stores { get; }

    /// <summary>The devices of the current volume, to which all members refer.</summary>
    public SoakVolume Volume
    {
        get => _volume!;
        set
        {
            Disconnect();
            _volume = value;
        }
    }

    /// <summary>The current volume's FSID in the archive, which each rollback increments.</summary>
    public string ArchivedFsid => $"{unchecked(Probe.Fsid + _rollbacks.GetValueOrDefault(Volume)):x16}";

    /// <summary>The current volume.</summary>
    public MountedTree Tree => new(_volume!.MountPoint);

    /// <summary>The node of the current volume.</summary>
    public VolumeProbe Probe => _probe ??= new VolumeProbe(_volume!.MountPoint);

    /// <summary>Why the watchdog has killed everything; null if it has not.</summary>
    public string? Verdict => _verdict;

    /// <summary>Destroys the current volume, if there is one, and mounts an empty one at another path.</summary>
    public void ReplaceVolume()
    {
        Log.Note("mount a new volume");
        Disconnect();
        if (_volume is { } lost)
        {
            lost.Unmount();
            File.Delete(lost.Meta);
            File.Delete(lost.Data);
        }

        Volume = AddVolume();
        Volume.Create();
        Volume.Mount();
    }

    /// <summary>Makes the directory and mount point for another volume.</summary>
    public SoakVolume AddVolume()
    {
        var volume = new SoakVolume(Path.Combine(_place, $"volume{_volumes.Count + 1}"), program: _scoutfs);
        _ = Directory.CreateDirectory(volume.MountPoint);
        _volumes.Enqueue(volume);
        return volume;
    }

    /// <summary>A path for other files of the test.</summary>
    public string PathOf(string name) => Path.Combine(_place, name);

    /// <summary>Notes that both devices were rolled back.</summary>
    public void CountRollback() => _rollbacks[Volume] = _rollbacks.GetValueOrDefault(Volume) + 1;

    /// <summary>Makes an empty store, which the next configuration names last.</summary>
    public void AddStore() => Stores.Add(new FaultyStore(Path.Combine(_place, $"added{++_countAddedStores}")));

    /// <summary>Writes the configuration, which programs read when they start.</summary>
    public void Configure(ArchivePolicy policy)
    {
        _keepDays = (policy.KeepDays, Math.Max(policy.KeepDays, _keepDays.Longest));
        var json = policy.ToJson();
        Log.Note($"configure {json.ToJsonString()}");
        json["volume"] = _volume!.MountPoint;
        if (Stores is [{ Name: FirstStore } only])
        {
            json["store"] = new JsonObject { ["directory"] = only.Root };
        }
        else
        {
            var stores = Stores.Select(store => new JsonObject { ["name"] = store.Name, ["directory"] = store.Root });
            json["stores"] = new JsonArray([.. stores]);
        }

        File.WriteAllText(_configuration, json.ToJsonString());
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(_configuration, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Starts a command of scoutfs-archiver.</summary>
    public LoggedProcess Archiver(string command, params string[] arguments)
    {
        // A configuration does not shorten the retention. A clone may not, either.
        if (command == "clean" && _keepDays.Configured < _keepDays.Longest
            && !Archiver("retention", "--keep-days", $"{_keepDays.Configured}").Conclude().HasFailed)
            _keepDays.Longest = _keepDays.Configured;
        return Start(_archiver, [command, "--config", ByteStrings.Of(_configuration), .. arguments]);
    }

    /// <summary>Declares that the volume was moved to its devices. That fails if it was rolled back too.</summary>
    public void Adopt() => _ = Archiver("adopt").Conclude();

    /// <summary>Starts a command of scoutfs-archiver with more environment variables.</summary>
    public LoggedProcess ArchiverWith(string[] variables, string command, params string[] arguments) => Start(
        "env",
        [.. variables, ByteStrings.Of(_archiver), command, "--config", ByteStrings.Of(_configuration), .. arguments],
        command);

    /// <summary>Starts a command of scoutfs.</summary>
    public LoggedProcess Scoutfs(params string[] arguments) => Start(_scoutfs, arguments);

    /// <summary>Starts a command of scoutfs with more environment variables.</summary>
    public LoggedProcess ScoutfsWith(string[] variables, string[] arguments) =>
        Start("env", [.. variables, ByteStrings.Of(_scoutfs), .. arguments], arguments[0]);

    /// <summary>Starts <c>scoutfs-archiver run</c>, which must keep running.</summary>
    public void StartService() => _service = Archiver("run");

    /// <summary>Waits until the service has logged something and a condition is true.</summary>
    public void WaitForService(Func<bool> condition)
    {
        Log.Note("wait for the service");
        var service = _service!;
        service.WaitUntil(() => service.Output.Length > 0 && condition(), ServicePollMs);
    }

    public void StopService(bool isKilled)
    {
        Log.Note(isKilled ? "kill the service" : "stop the service");
        var service = _service!;
        _service = null;
        if (service.HasExited)
            throw new SoakFailure(service.DescribeExit());
        if (isKilled)
            service.Dispose();
        else
            service.Stop();
    }

    /// <summary>Kills the node. What the archiver has not synced is lost.</summary>
    public void KillNode()
    {
        Log.Note("kill the node");
        Disconnect();
        _volume!.KillNode();
    }

    public void Unmount()
    {
        Log.Note("unmount");
        Disconnect();
        _volume!.Unmount();
    }

    /// <summary>Mounts the volume after <see cref="KillNode"/> or <see cref="Unmount"/>.</summary>
    public void Remount()
    {
        Log.Note("mount again");
        _volume!.Mount();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _watchdog.Dispose();
        Array.ForEach(_signals, static signal => signal.Dispose());
        Disconnect();
        KillAll();
    }

    private LoggedProcess Start(string program, string[] arguments, string? name = null)
    {
        string log = Path.Combine(_place, "logs", $"{_started.Count:d3}-{name ?? arguments[0]}.log");
        var process = new LoggedProcess(log, program, arguments);
        _started.Enqueue(process);
        Log.Note($"{Path.GetFileName(log)}: {process.Command.Replace(_place + "/", "", StringComparison.Ordinal)}");
        return process;
    }

    private void Disconnect()
    {
        _probe?.Dispose();
        _probe = null;
    }

    private void Watch()
    {
        if (_service is { HasExited: true } service && service == _service)
            _verdict ??= service.DescribeExit();
        else if (Log.Elapsed > _options.Timeout)
            _verdict ??= $"The last step has not finished within {_options.Timeout.TotalSeconds} s.";
        if (_verdict is not null)
            KillAll();
    }

    private void KillAll()
    {
        foreach (var process in _started)
            process.Kill();
        foreach (var volume in _volumes.Where(static volume => File.Exists(volume.Meta)))
            volume.Abandon();
    }
}
