using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Clusters;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>A node shows the others that its readers wait for offline data.</summary>
internal sealed class WaitPublisherTests
{
    private const ulong Root = FormatConstants.RootIno;

    [Test]
    [CancelAfter(60_000)]
    public async Task Wait_ThatLasts_IsVisibleOnAnotherNodeUntilItEnds(CancellationToken token)
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        var other = (await cluster.MountAsync(0)).Node.Fs;
        var member = await cluster.MountAsync(1);
        var fs = member.Node.Fs;
        byte[] stale = Encoding.ASCII.GetBytes(WaitNotice.NameOf(1));
        byte[] own = Encoding.ASCII.GetBytes(WaitNotice.NameOf(member.Node.Rid));
        Assert.That(await other.SetXattrAsync(Root, stale, [], XattrMode.Any, token), Is.EqualTo(FsError.None));
        ulong ino = await member.CreateAsync("file");
        _ = await fs.WriteAsync(ino, 0, new byte[4096], isAppend: false, clearsSetId: false, token);
        ulong version = (await fs.GetAttributesAsync(ino, token)).Item.DataVersion;
        Assert.That(await fs.ReleaseAsync(ino, 0, 4096, version, token), Is.EqualTo(FsError.None));
        var waiting = fs.NextWaitAsync();
        var reading = fs.ReadAsync(ino, 0, new byte[1], token).AsTask();
        await waiting;
        var waits = new List<DataWait>();
        fs.ListLaterWaits(0, waits);

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        var later = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(waits[0].SinceMs).AddMinutes(1));
        var time = new SteppedTime { Calendar = later };
        var publishing = WaitPublisher.RunAsync(member.Node, time, ending.Token);
        await AwaitRemovalAsync(stale);
        Assert.That(
            Encoding.ASCII.GetString((await other.GetXattrAsync(Root, own, token)).Value),
            Is.EqualTo(waits[0].SinceMs.ToString(CultureInfo.InvariantCulture)));

        _ = fs.FailWaiting(ino, 0, 0, DataWaitOp.Read, FsError.Io);
        _ = await reading;
        await AwaitRemovalAsync(own);
        await ending.CancelAsync();
        await publishing;
        await cluster.UnmountAsync();

        Task AwaitRemovalAsync(byte[] name) => time.StepUntilAsync(
            async () => (await other.GetXattrAsync(Root, name, token)).Error == FsError.NoXattr, token);
    }
}
