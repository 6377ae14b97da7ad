using System;
using NUnit.Framework;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Commands;

[TestFixture]
internal sealed class DownloadEstimateTests
{
    [TestCase(3, "so 1 TiB for")]
    [TestCase(300, "so 2.5 TiB for")]
    public void Scrub_OfABucket_IsItsShareOfTheMonthWithinTheLimit(int tebibytes, string expected)
    {
        var site = new SimulatedSite { Names = "a" };
        Assert.That(DownloadEstimate.Describe(site.MoverSettings, 0), Is.Empty);
        site.Bucket = new(null, "region", "bucket", "");
        var settings = site.MoverSettings with { Scrub = new(TimeSpan.FromDays(90), 1 << 20) };
        Assert.That(DownloadEstimate.Describe(settings, (ulong)tebibytes << 40), Has.One.Contain(expected));
    }
}
