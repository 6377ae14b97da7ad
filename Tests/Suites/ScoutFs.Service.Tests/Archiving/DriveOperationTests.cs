using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Testing.Nodes;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>A freeze and a corrupt leaf, as Windows programs see them.</summary>
[Platform(Exclude = "Win", Reason = "The drive is simulated.")]
[CancelAfter(300_000)]
internal sealed class DriveOperationTests
{
    [Test]
    public async Task Write_DuringAFreeze_WaitsForTheThaw(CancellationToken end)
    {
        await using var drive = await ServedDrive.MountAsync(1);
        Assert.That(drive.Files.Write("/a", "before"), Is.Zero);
        _ = await drive.Service.Client.ChangeClusterAsync(new() { Kind = ChangeKind.Freeze }, end);
        Assert.That(drive.Files.Read("/a"), Is.EqualTo("before"));

        var node = drive.Service.Node;
        ulong operations = node.Counts.Operations;
        var written = new TaskCompletionSource<(uint Error, bool IsFrozen)>();
        var writer = new Thread(() => written.SetResult((drive.Files.Write("/a", "after"), node.Mount!.IsFrozen)))
        {
            IsBackground = true,
        };
        writer.Start();
        while (writer.IsAlive
            && !(node.Counts.Operations > operations && writer.ThreadState.HasFlag(ThreadState.WaitSleepJoin)))
            await Task.Delay(10, end);
        Assert.That(written.Task.IsCompleted, Is.False);
        _ = await drive.Service.Client.ChangeClusterAsync(new() { Kind = ChangeKind.Thaw }, end);

        Assert.That(await written.Task.WaitAsync(end), Is.EqualTo((0, false)));
        Assert.That(drive.Files.Read("/a"), Is.EqualTo("after"));
    }

    [Test]
    public async Task Listing_WithACorruptLeaf_HasAllNames(CancellationToken end)
    {
        const uint FileCorrupt = 1392;
        await using var drive = await ServedDrive.MountAsync(
            1, static (meta, data) => FsLeaves.FillAndCorruptAsync(meta, data, 1500));

        Assert.That(
            drive.Files.List("/").Select(entry => entry.Name),
            Is.EquivalentTo(Enumerable.Range(0, 1500).Select(i => $"{i}")));
        Assert.That(drive.Files.WriteAt("/750", 0, "x"), Is.EqualTo(FileCorrupt));
        Assert.That(drive.Files.WriteAt("/1499", 0, "x") | drive.Files.Write("/new", "x"), Is.Zero);
        while (!(await drive.Service.Client.GetStatusAsync(end)).ToString().Contains("Among them: /"))
            await Task.Delay(100, end);
        Assert.That(drive.Service.Node.Problems.Select(problem => problem.Message), Has.One.Contains("is corrupt"));
    }
}
