using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Page reads run concurrently, but never beside a write.</summary>
public sealed class PageLockTests
{
    [Test]
    public async Task Writer_BehindTwoReaders_WaitsForBothAndPrecedesLaterOnes()
    {
        var pages = new PageLock();
        Assert.That(await pages.EnterSharedAsync(default), Is.EqualTo(FsError.None));
        Assert.That(await pages.EnterSharedAsync(default), Is.EqualTo(FsError.None));
        var writer = pages.EnterAsync(default).AsTask();
        var later = pages.EnterSharedAsync(default).AsTask();
        pages.LeaveShared();
        Assert.That(writer.IsCompleted, Is.False);
        pages.LeaveShared();
        Assert.That(await writer, Is.EqualTo(FsError.None));
        Assert.That(later.IsCompleted, Is.False);
        pages.Leave();
        Assert.That(await later, Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Writer_ThatIsCanceled_LetsLaterReadersIn()
    {
        var pages = new PageLock();
        using var cancel = new CancellationTokenSource();
        _ = await pages.EnterSharedAsync(default);
        var writer = pages.EnterAsync(cancel.Token).AsTask();
        var later = pages.EnterSharedAsync(default).AsTask();
        await cancel.CancelAsync();
        Assert.That((await writer, await later), Is.EqualTo((FsError.Cancelled, FsError.None)));
    }
}
