using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live;

/// <summary>A node as on a machine of its own: it has an address, a cable and a certificate, and knows nothing of the
/// others' processes.</summary>
internal sealed class LiveMachine : ILiveHost, IDisposable
{
    /// <summary>How long its node trusts a silent leader. With less, a stall of a busy host gets the leader killed.
    /// </summary>
    public static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private readonly Namespaces _inside = new();
    private readonly Namespaces _switch;
    private readonly SoakVolume _volume;
    private readonly string _place;
    private Process? _node;
    private LiveRelease? _release;
    private volatile object? _life;
    private volatile bool _isDisturbed;

    /// <summary>Sets it up, and plugs it into the switch.</summary>
    public LiveMachine(int slot, string place, SoakVolume volume, Namespaces @switch)
    {
        (Name, Address, _place, _volume, _switch) = ($"node{slot}", AddressOf(slot), place, volume, @switch);
        _ = _switch.Run("ip", "link", "add", Name, "up", "type", "veth", "peer", "name", "eth0", "netns", _inside.Id);
        _ = _inside.Run("sh", "-ec", $"ip link set lo up; ip link set eth0 up; ip a add {Address}/24 dev eth0");
        Plug(isIn: true);
        foreach (var (own, usual) in new[] { ("state", "/var/lib"), ("log", "/var/log"), ("run", "/run") })
        {
            string folder = Directory.CreateDirectory(Path.Combine(place, Name, own)).FullName;
            _ = _inside.Run("sh", "-ec", "chmod 755 \"$0\"; mount -m --bind \"$0\" \"$1\"", folder, usual + "/scoutfs");
        }
    }

    public string Name { get; }

    public string Address { get; }

    /// <summary>Arguments of nsenter that lead onto it.</summary>
    public string[] Entry => _inside.Entry;

    /// <summary>The volume's root directory on it.</summary>
    public string Root => _inside.Reach(_volume.MountPoint);

    /// <summary>Held by whoever uses the volume on it, and must not be met by an unmount.</summary>
    public Lock Use { get; } = new();

    /// <summary>Stands for the mount that it has; null: none that may be used.</summary>
    public object? Life => _life;

    /// <summary>Something was done to it for which its programs may get errors.</summary>
    public bool IsDisturbed { get => _isDisturbed; set => _isDisturbed = value; }

    public bool IsLeading => Command("status", "--json").Contains("\"is_leading\": true", StringComparison.Ordinal);

    public bool IsMounted => File.ReadLines($"/proc/{_inside.Id}/mounts")
        .Any(line => line.Contains(_volume.MountPoint, StringComparison.Ordinal));

    /// <summary>Of a range that no real network has.</summary>
    public static string AddressOf(int slot) => $"192.0.2.{slot + 1}";

    /// <summary>Makes the switch and the fence program, which all machines share.</summary>
    public static void Prepare(string place, Namespaces @switch)
    {
        // A node keeps the record of its mount locked for as long as it can write.
        string script = $$"""
            #!/bin/sh
            for record in '{{place}}'/node*/state/mounts/$SCOUTFS_FENCE_RID.mount; do
              while [ -e "$record" ] && ! flock -n "$record" true; do
                kill -9 "$(cat "${record%.mount}.pid")"
                sleep 0.01
              done
            done
            """;
        _ = @switch.Run("ip", "link", "add", "switch", "up", "type", "bridge");
        File.WriteAllText(Path.Combine(place, "fence"), script + "\n");
        _ = @switch.Run("chmod", "+x", Path.Combine(place, "fence"));
    }

    /// <summary>Starts a node, in place of whatever is left of the last. It ends with the calling thread.</summary>
    public void Start(LiveRelease release)
    {
        End();
        _release = release;
        Detach();
        string options = $"cluster,allow_other,keep_awake=0,fence=program,fence_program={_place}/fence,"
            + $"cluster_authority={_place}/authority.crt,cluster_certificate={_place}/{Name}.crt,"
            + $"cluster_key={_place}/{Name}.key,quorum_heartbeat_timeout_ms={HeartbeatTimeout.TotalMilliseconds}";
        _node = Launch(
            Name, release.Daemon, "--meta", _volume.Meta, "--data", _volume.Data, "--mount-point", _volume.MountPoint,
            "-o", options);
    }

    /// <summary>Starts a program that ends with the calling thread, and appends its output to a log.</summary>
    public Process Launch(string log, params string[] command) => Process.Start(
        "nsenter",
        [
            .. Entry, "setpriv", "--pdeathsig", "KILL", "sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", $"{_place}/{log}.log",
            .. command,
        ]);

    /// <summary>Runs a program on it, as <see cref="Programs.Run"/> does.</summary>
    public string Run(params string[] command) => _inside.Run(command);

    /// <summary>Removes the mount that a dead node has left.</summary>
    public void Detach()
    {
        if (IsMounted)
            _ = Run("umount", "--internal-only", "--lazy", _volume.MountPoint);
    }

    /// <inheritdoc/>
    public bool MayFail(object life) => IsDisturbed || Life != life;

    /// <summary>Waits until the volume can be used.</summary>
    public void AwaitMount()
    {
        var watch = Stopwatch.StartNew();
        while (!IsMounted)
        {
            if (_node!.WaitForExit(50) || watch.Elapsed > WaitTimeout)
                throw new SoakFailure($"{Name} does not mount.");
        }

        (_life, IsDisturbed) = (new object(), false);
    }

    /// <summary>Unmounts, between two steps of its programs.</summary>
    public void Unmount()
    {
        _life = null;
        if (!Use.TryEnter(WaitTimeout))
            throw new SoakFailure($"A program on {Name} hangs.");
        Use.Exit();
        _ = Command("umount");
    }

    /// <summary>Runs a command for its mount, with the scoutfs of its node's release.</summary>
    public string Command(params string[] words) => Run([_release!.Scoutfs, .. words, _volume.MountPoint]);

    /// <summary>Without its cable it is silent, and nobody is told.</summary>
    public void Plug(bool isIn) => _ = isIn
        ? _switch.Run("ip", "link", "set", Name, "master", "switch")
        : _switch.Run("ip", "link", "set", Name, "nomaster");

    public void Signal(int signal)
    {
        if (_node is { HasExited: false })
            _ = Programs.Kill(_node.Id, signal);
    }

    public void Dispose()
    {
        End();
        _inside.Dispose();
    }

    private void End()
    {
        _life = null;
        _node?.Kill();
        if (_node?.WaitForExit(WaitTimeout) == false)
            throw new SoakFailure($"{Name} cannot be killed.");
        _node?.Dispose();
        _node = null;
    }
}
