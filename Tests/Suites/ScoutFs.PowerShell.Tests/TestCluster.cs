using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Testing;

namespace ScoutFs.PowerShell.Tests;

/// <summary>A volume that several nodes of this machine have mounted. In the shell $meta and $data are its devices,
/// $mounts is where it is mounted, and so are $mount0, $mount1 and so on.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("scoutfs-cluster-").FullName;

    private TestCluster(Shell shell, int nodes)
    {
        Meta = TestVolume.MakeImage(_folder, "meta.img");
        Data = TestVolume.MakeImage(_folder, "data.img");
        MountPoints = [.. Enumerable.Range(0, nodes)
            .Select(nr => Directory.CreateDirectory(Path.Combine(_folder, $"node{nr}")).FullName)];
        shell.Set("meta", Meta);
        shell.Set("data", Data);
        shell.Set("mounts", MountPoints);
        for (int nr = 0; nr < nodes; nr++)
            shell.Set($"mount{nr}", MountPoints[nr]);
        string slots = string.Join(", ", LoopbackPorts.Reserve(nodes).Select((port, nr) => $"'{nr},127.0.0.1,{port}'"));
        _ = shell.Run($"Initialize-ScoutFsVolume $meta $data -QuorumSlot {slots} -AllowSmall -Confirm:$false");
    }

    /// <summary>Metadata device.</summary>
    public string Meta { get; }

    /// <summary>Data device.</summary>
    public string Data { get; }

    /// <summary>Where each node has it.</summary>
    public string[] MountPoints { get; }

    /// <summary>Holds all of it.</summary>
    public string Folder => _folder;

    /// <summary>Makes the volume, and mounts it on each node.</summary>
    /// <param name="shell">Where to run cmdlets.</param>
    /// <param name="nodes">How many there are, each with a quorum slot.</param>
    public static async Task<TestCluster> CreateAsync(Shell shell, int nodes)
    {
        var cluster = new TestCluster(shell, nodes);
        try
        {
            // Each of two elects itself, and when they start together one has to go. Of more none is mounted before
            // more than half are there.
            if (nodes < 3)
                _ = shell.Run(string.Join('\n', cluster.MountPoints.Select(cluster.Mount)));
            else
                await cluster.RunOnAllAsync(cluster.Mount);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // Together as well: the last majority leaves as one.
        await RunOnAllAsync(static (mountPoint, _) =>
            $"Get-ScoutFsVolume | Where-Object MountPoint -eq '{mountPoint}' | Dismount-ScoutFsVolume");
        foreach (string mountPoint in MountPoints)
            TestVolume.DeleteLogs(mountPoint);
        Directory.Delete(_folder, recursive: true);
    }

    private string Mount(string mountPoint, int nr) =>
        $"Mount-ScoutFsVolume '{Meta}' '{Data}' '{mountPoint}' "
        + $"-Option @{{ cluster = $true; quorum_slot_nr = {nr} }}";

    private Task RunOnAllAsync(Func<string, int, string> script) => Task.WhenAll(
        MountPoints.Select((mountPoint, nr) => Task.Run(() =>
        {
            using var shell = new Shell();
            _ = shell.Run(script(mountPoint, nr));
        })));
}
