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

    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);

    private readonly PropertySoakOptions _options;
    private readonly string _place;
    private readonly string _scoutfs;
    private readonly string _archiver;
    private readonly string _configuration;
    private readonly ConcurrentQueue<LoggedProcess> _started = [];
    private readonly Timer _watchdog;
    private readonly PosixSignalRegistration[] _signals;
    private volatile SoakVolume? _volume;
    private volatile LoggedProcess? _service;
    private volatile string? _verdict;
    private VolumeProbe? _probe;
    private int _countVolumes;
    private int _countAddedStores;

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

        _volume = new SoakVolume(Path.Combine(_place, $"volume{++_countVolumes}"), program: _scoutfs);
        _volume.Create();
        _volume.Mount();
    }

    /// <summary>Makes an empty store, which the next configuration names last.</summary>
    public void AddStore() => Stores.Add(new FaultyStore(Path.Combine(_place, $"added{++_countAddedStores}")));

    /// <summary>Writes the configuration, which programs read when they start.</summary>
    public void Configure(ArchivePolicy policy)
    {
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
    public LoggedProcess Archiver(string command, params string[] arguments) =>
        Start(_archiver, [command, "--config", ByteStrings.Of(_configuration), .. arguments]);

    /// <summary>Starts a command of scoutfs.</summary>
    public LoggedProcess Scoutfs(params string[] arguments) => Start(_scoutfs, arguments);

    /// <summary>Starts <c>scoutfs-archiver run</c>, which must keep running.</summary>
    public void StartService() => _service = Archiver("run");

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

    /// <summary>Mounts the volume after <see cref="KillNode"/>.</summary>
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

    private LoggedProcess Start(string program, string[] arguments)
    {
        string log = Path.Combine(_place, "logs", $"{_started.Count:d3}-{arguments[0]}.log");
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
        _volume?.Abandon();
    }
}
