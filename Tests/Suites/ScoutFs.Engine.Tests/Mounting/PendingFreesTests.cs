using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Mounting;

internal sealed class PendingFreesTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase(300, FsError.None)]
    [TestCase(3000, FsError.NoSpace)]
    public void Write_OnAFullVolumeAfterAnUnlink_WaitsBrieflyForTheLastReference(int closeMs, FsError expected)
    {
        var sim = new SimNode(1, new MountOptions(), dataBlocks: 4096);
        sim.Run(async () =>
        {
            await sim.FormatAsync();
            await sim.MountAsync();
            var fs = sim.Node.Fs;
            ulong big = await sim.CreateAsync("big", FileMode.Regular);
            ulong next = await sim.CreateAsync("next", FileMode.Regular);
            var error = FsError.None;
            while (error == FsError.None)
                error = await AppendAsync(big);
            Assert.That(error, Is.EqualTo(FsError.NoSpace));
            fs.Open(big);
            error = await fs.UnlinkAsync(FormatConstants.RootIno, "big"u8.ToArray(), false, None);
            Assert.That(error, Is.EqualTo(FsError.None));

            var written = AppendAsync(next);
            await sim.WaitAsync(TimeSpan.FromMilliseconds(closeMs));
            fs.Close(big, hasNoLinks: false);

            Assert.That(await written, Is.EqualTo(expected));
            await sim.UnmountAsync();

            async Task<FsError> AppendAsync(ulong ino) =>
                (await fs.WriteAsync(ino, 0, new byte[1 << 20], isAppend: true, clearsSetId: false, None)).Error;
        });
    }
}
