using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Catalogue;

/// <summary>A rebuilt volume is recognized once it is in use.</summary>
internal sealed class RebuildMarkTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Volume_ChangedAfterAFinishedRebuild_IsInUse()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "restored", [1]);
        Assert.That(await IsUsedAsync(), Is.False);
        await RebuildMark.SetAsync(archive.Volume, archive.Store, 7, isComplete: true, None);
        Assert.That(await IsUsedAsync(), Is.False);

        // An interrupted repetition is not use.
        await RebuildMark.ClearAsync(archive.Store, 7, None);
        archive.Volume.TouchRoot();
        Assert.That(await IsUsedAsync(), Is.False);

        await RebuildMark.SetAsync(archive.Volume, archive.Store, 7, isComplete: true, None);
        archive.Volume.Rename(10, "renamed");
        Assert.That(await IsUsedAsync());

        Task<bool> IsUsedAsync() => RebuildMark.IsUsedSinceAsync(archive.Volume, archive.Store, 7, None);
    }
}
