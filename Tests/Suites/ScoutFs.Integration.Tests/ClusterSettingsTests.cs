using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Devices;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary>The cluster-wide mount options of a volume.</summary>
internal sealed class ClusterSettingsTests
{
    [Test]
    public async Task Setxattr_OfABackup_PointsToTheSetting()
    {
        using var images = await CliImages.FormattedAsync();
        var run = await CliRun.RunAsync(
            "volume", "setxattr", images.Meta, images.Data, "/", "scoutfs.hide.setting.1.cluster", "x");
        Assert.That(run.Error, Does.Contain("backup of a volume setting"));
    }

    [Test]
    public async Task Read_WhileALeaderReusesBlocks_IsRetried()
    {
        using var images = await CliImages.FormattedAsync();
        _ = (await CliRun.RunAsync(
            "volume", "setxattr", images.Meta, images.Data, "/", ClusterSettings.XattrName, "fence=scsi")).Expect(0);
        await using var meta = BlockDevices.Open(images.Meta, DeviceOpenOptions.ForReading).Device!;
        await using var busy = new ReusingDevice(meta);
        Assert.That((await ClusterSettings.ReadAsync(busy, CancellationToken.None)).Fence, Is.EqualTo("scsi"));
        Assert.That(busy.CountLeft, Is.Zero);
    }

    [Test]
    public void Without_ANodesOwnOptions_LeavesTheOthers()
    {
        var settings = ClusterSettings.Of(["fence=confirm", "noatime", "fence_timeout_s=7", "fence=program"]);
        Assert.That(settings.ToString(), Is.EqualTo("fence=program,fence_timeout_s=7"));
        Assert.That(settings.Without(["cluster", "fence=scsi"]).ToString(), Is.EqualTo("fence_timeout_s=7"));
    }

    /// <summary>Its first reads of metadata blocks return other contents.</summary>
    private sealed class ReusingDevice(IBlockDevice device) : PassingDevice(device)
    {
        public int CountLeft { get; private set; } = 4;

        public override async ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var error = await base.ReadAsync(offsetBytes, buffer, cancellationToken);
            if (buffer.Length == FormatConstants.LargeBlockBytes && CountLeft > 0)
            {
                CountLeft--;
                buffer.Span.Clear();
            }

            return error;
        }
    }
}
