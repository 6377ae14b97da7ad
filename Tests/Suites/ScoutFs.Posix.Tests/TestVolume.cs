using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Testing.Nodes;

namespace ScoutFs.Posix.Tests;

/// <summary>A new volume in image files, mounted by the node program as by an administrator.</summary>
internal sealed class TestVolume : IAsyncDisposable
{
    // Sparse; as small as a leader takes without calling it full.
    private const long ImageBytes = 16L << 30;

    private readonly string _folder = Directory.CreateTempSubdirectory("scoutfs-posix-").FullName;
    private NodeProcess? _node;
    private string _options = "";

    private TestVolume()
    {
    }

    /// <summary>Whether this user can mount one on this machine; root of a container usually cannot.</summary>
    public static bool CanMount => TestMount.IsRoot && File.Exists("/dev/fuse") && MayAdministrate();

    /// <summary>Directory that the volume is mounted on.</summary>
    public string MountPoint => Path.Combine(_folder, "mount");

    /// <summary>Makes and mounts a volume.</summary>
    /// <param name="options">Further mount options, separated by commas.</param>
    public static async Task<TestVolume> MountAsync(string options = "")
    {
        var volume = new TestVolume { _options = options };
        try
        {
            await volume.FormatAsync();
            await volume.StartAsync();
            return volume;
        }
        catch
        {
            await volume.DisposeAsync();
            throw;
        }
    }

    /// <summary>Kills the node, as a crash would, and mounts the volume again.</summary>
    public async Task CrashAsync()
    {
        await _node!.CrashAsync();
        _node.Dispose();
        _node = null;
        await StartAsync();
    }

    /// <summary>Unmounts the volume and looks at what the tests have left on it.</summary>
    /// <exception cref="InvalidOperationException">It was not left cleanly, or is not sound.</exception>
    public async Task CheckAsync()
    {
        await EndAsync(mustBeClean: true);
        await NodeProcess.CheckAsync(_folder);
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync(mustBeClean: false);
        Directory.Delete(_folder, recursive: true);
    }

    private static bool MayAdministrate()
    {
        const string Line = "CapEff:";
        const int SysAdmin = 21;
        string rights = File.ReadLines("/proc/self/status").First(
            line => line.StartsWith(Line, StringComparison.Ordinal))[Line.Length..];
        return (Convert.ToUInt64(rights.Trim(), 16) >> SysAdmin & 1) != 0;
    }

    private async Task FormatAsync()
    {
        _ = Directory.CreateDirectory(MountPoint);
        // Other users have to get through to the mount.
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_folder, (UnixFileMode)0b111_101_101);
        await NodeProcess.ConfigureAsync(_folder);
        DeviceOpenOptions creating = DeviceOpenOptions.ForWriting with { CreateSizeBytes = ImageBytes };
        await using RawBlockDevice meta = NodeProcess.Open(_folder, "meta", creating);
        await using RawBlockDevice data = NodeProcess.Open(_folder, "data", creating);
        await TestNode.FormatAsync(meta, data);
    }

    private async Task StartAsync() =>
        _node = await NodeProcess.StartAsync(_folder, MountPoint, "allow_other," + _options);

    private async Task EndAsync(bool mustBeClean)
    {
        if (_node is not { } node)
            return;
        _node = null;
        using (node)
            await node.EndAsync(mustBeClean);
    }
}
