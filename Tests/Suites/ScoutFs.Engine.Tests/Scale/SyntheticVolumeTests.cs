using System;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Scale;

public sealed class SyntheticVolumeTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase(1UL, 100, 75)]
    [TestCase(1000UL, 2, 95)]
    [TestCase(3001UL, 7, 2)]
    [TestCase(20_000UL, 20_000, 95)]
    [TestCase(30_000UL, 100, 75)]
    public Task Check_AnyShape_FindsNothing(ulong files, int fanout, int fillPercent)
    {
        var volume = new SyntheticVolume(new SyntheticShape(files) { Fanout = fanout, FillPercent = fillPercent });
        return MountedFixture.CheckAsync(volume.Meta, volume.Data);
    }

    [Test]
    public async Task Check_AfterTheEngineChangedIt_FindsNothing()
    {
        var volume = new SyntheticVolume(new SyntheticShape(3001) { Fanout = 7, FillPercent = 2 });
        var node = await TestNode.StartAsync(volume.Meta, volume.Data);
        for (ulong file = 0; file < volume.Shape.Files; file += 48)
        {
            var (directory, name, ino) = volume.Shape.Locate(file);
            Assert.That(await node.Fs.UnlinkAsync(directory, name, false, None), Is.EqualTo(FsError.None));
            node.Mount.Deletion.Start(ino);
        }

        await node.UnmountAsync();
        await MountedFixture.CheckAsync(volume.Meta, volume.Data);
    }

    [Test]
    public async Task Mount_ATrillionFiles_FindsTheLastByItsPath()
    {
        var volume = new SyntheticVolume(new SyntheticShape(1_000_000_000_000));
        ulong file = volume.Shape.Files - 2;
        await using var node = await TestNode.StartAsync(volume.Meta, volume.Data);
        ulong ino = FormatConstants.RootIno;
        foreach (string name in volume.Shape.PathOf(file).Split('/').Skip(1))
            (_, ino, _) = await node.Fs.LookupAsync(ino, Encoding.ASCII.GetBytes(name), None);
        Assert.That(ino, Is.EqualTo(volume.Shape.Locate(file).Ino));

        byte[] bytes = new byte[FormatConstants.SmallBlockBytes];
        Assert.That(await node.Fs.ReadAsync(ino, 0, bytes, None), Is.EqualTo((FsError.None, bytes.Length)));
        Assert.That(
            BitConverter.ToUInt64(bytes),
            Is.EqualTo(volume.Super.TotalDataBlocks - volume.Shape.SpareDataBlocks - SyntheticShape.OnlineBlocks));
    }
}
