using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Service.Scrub;

namespace ScoutFs.Service.Tests;

public sealed class CorruptionReportTests
{
    [Test]
    public void Item_WhoseBlockIsNotLocated_IsStillReported()
    {
        var report = new CorruptionReport(NullLogger.Instance);
        Assert.That(report.Notice, Is.Null);
        report.OnCorruptItem(default);
        Assert.That(report.Notice, Does.Contain("scoutfs scrub start"));
    }
}
