using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

[Platform("Linux")]
internal sealed class LinuxSharedClaimTests
{
    private const long SizeBytes = 8 << 20;

    private static readonly DeviceOpenOptions AsClusterNode = new() { Access = DeviceAccess.ReadWrite };

    [Test]
    public async Task Open_SeveralClusterNodes_KeepTheDiskClaimedUntilTheLastCloses()
    {
        await using var disk = TestDisk.Create(DiskKind.Loop, SizeBytes);
        RawBlockDevice[] nodes = [disk.Open(AsClusterNode), disk.Open(AsClusterNode), disk.Open(AsClusterNode)];
        foreach (var node in nodes)
        {
            Assert.That(node.HasUnknownHolder, Is.False);
            Assert.That(
                BlockDevices.Open(disk.Path, DeviceOpenOptions.ForWriting).Message,
                Does.Contain("a cluster node on this host has it open"));
            await node.DisposeAsync();
        }

        await using var free = disk.Open(DeviceOpenOptions.ForWriting);
    }

    [Test]
    public async Task Open_ClusterNodeBesideAnExclusiveWriter_IsBusy(
        [Values(DiskKind.Image, DiskKind.Loop)] DiskKind kind)
    {
        await using var disk = TestDisk.Create(kind, SizeBytes);
        await using var command = disk.Open(DeviceOpenOptions.ForWriting);
        Assert.That(BlockDevices.Open(disk.Path, AsClusterNode).Message, Does.StartWith($"{disk.Path} is in use"));
    }

    [Test]
    [CancelAfter(60_000)]
    public async Task Open_BesideAnUnknownHolder_ClaimsTheDiskOnceItIsFree(CancellationToken cancellationToken)
    {
        await using var disk = TestDisk.Create(DiskKind.Loop, SizeBytes);
        var other = disk.Open(new DeviceOpenOptions { Exclusive = true });
        await using var node = disk.Open(AsClusterNode);
        Assert.That(node.HasUnknownHolder);

        await other.DisposeAsync();
        while (node.HasUnknownHolder)
            await Task.Delay(10, cancellationToken);
        Assert.That(BlockDevices.Open(disk.Path, DeviceOpenOptions.ForWriting).IsOpen, Is.False);
    }
}
