using System;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Waiting;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class ResentOpensTests
{
    [Test]
    public void Open_AfterAnotherThreadsArrivalAndAnEviction_IsSuspectForTheLifetime()
    {
        var time = new FakeTimeProvider();
        var resent = new ResentOpens(TimeSpan.FromSeconds(1), time);
        resent.Add(@"\a\f", processId: 7, tag: 3);
        Assert.That(resent.Remove(@"\a\f", 7), Is.EqualTo(3));
        Assert.That(resent.ListCallersBelow(@"\a"), Is.Empty);
        resent.Suspect(@"\b", _ => true);
        resent.Suspect(@"\a", processId => processId == 8);
        Assert.That(resent.IsSuspect(@"\a\f", 7), Is.False);

        resent.Suspect(@"\a", processId => processId == 7);
        Assert.That(resent.HasOpens && resent.IsSuspect(@"\a\f", 7));
        Assert.That(resent.IsSuspect(@"\a\f", 8) || resent.IsSuspect(@"\a\g", 7), Is.False);

        time.Advance(TimeSpan.FromSeconds(2));
        Assert.That(resent.IsSuspect(@"\a\f", 7), Is.False);
        Assert.That(resent.HasOpens, Is.False);
    }
}
