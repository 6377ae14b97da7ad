using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Tests.Fuse.Dentries;

internal sealed class DirectoryListingsTests
{
    private static readonly InodeItem Before = new() { NextReaddirPos = 10UL };
    private static readonly InodeItem After = new() { NextReaddirPos = 11UL };

    [TestCase(7U, false, true)]
    [TestCase(8U, true, true)]
    [TestCase(8U, false, false)]
    [TestCase(0U, true, false)]
    public async Task Listing_AfterAnOutdatedReply_IsCachedOnlyIfThatHasArrived(uint thread, bool exited, bool isCached)
    {
        foreach (bool isCutShort in new[] { true, false })
        {
            int dropCount = 0;
            var listings = new DirectoryListings(_ => Task.FromResult(++dropCount), _ => exited);
            Assert.That(await listings.BeginReadAsync(1, Before, 0, 7), Is.EqualTo(9));
            Assert.That(isCutShort ? await listings.TryEndAsync(1, After, 9) : listings.OnExposed(1));
            dropCount = 0;
            Assert.That((await listings.BeginReadAsync(1, After, 0, thread)).HasValue, Is.EqualTo(isCached));
            Assert.That(await listings.BeginReadAsync(1, After, 2, thread), Is.EqualTo(10));
            Assert.That(dropCount, Is.EqualTo(isCached ? 0 : 1));
        }
    }

    [Test]
    public async Task End_AfterAnotherListingHasRaisedTheLimit_ReadsAgainAndDropsOnce()
    {
        int dropCount = 0;
        var listings = new DirectoryListings(_ => Task.FromResult(++dropCount), static _ => false);
        _ = await listings.BeginReadAsync(1, Before, 0, 7);
        _ = await listings.BeginReadAsync(1, After, 0, 8);
        Assert.That(await listings.TryEndAsync(1, After, 9), Is.False);
        Assert.That(await listings.TryEndAsync(1, After, 10));
        Assert.That(await listings.TryEndAsync(1, After, 10));
        Assert.That(dropCount, Is.EqualTo(1));
    }
}
