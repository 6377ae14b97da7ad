using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Coherence;

namespace ScoutFs.Driver.Tests.Fuse;

internal sealed class SizeRefreshesTests
{
    [Test]
    public void Growth_BeforeTheReply_DiscardsTheReply()
    {
        var refreshes = new SizeRefreshes();
        var refresh = refreshes.Begin(1, new TaskCompletionSource().Task, isUrgent: false);
        Assert.That(refreshes.Admit(1, 200) is null);
        Assert.That(refreshes.TryReply(refresh, 100), Is.False);
    }

    [Test]
    public void Page_ThatAnOverdueCallMayZero_IsWithheld()
    {
        var refreshes = new SizeRefreshes();
        var refresh = refreshes.Begin(1, Task.CompletedTask, isUrgent: false);
        Assert.That(refreshes.TryReply(refresh, 100) && refreshes.TrySupply(1, 0, 200));
        Assert.That(refreshes.MarkOverdue(refresh));
        Assert.That(refreshes.TrySupply(1, 0, 200), Is.False);
        Assert.That(refreshes.TrySupply(1, 0, 100) && refreshes.TrySupply(1, 4096, 5000));
        Assert.That(refreshes.TryEnd(refresh, arePagesDropped: true) && refreshes.TrySupply(1, 0, 200));
    }

    [Test]
    public void Growth_AfterTheReply_WaitsUntilSuppliedPagesAreDropped()
    {
        var refreshes = new SizeRefreshes();
        var refresh = refreshes.Begin(1, new TaskCompletionSource().Task, isUrgent: false);
        Assert.That(refreshes.TryReply(refresh, 100));
        Assert.That(refreshes.Admit(1, 100) is null && refreshes.Admit(2, 200) is null);
        Assert.That(refreshes.Admit(1, 200, suppliesPages: true) is not null);
        Assert.That(refreshes.TryEnd(refresh, arePagesDropped: false), Is.False);
        Assert.That(refreshes.TryEnd(refresh, arePagesDropped: true));
        Assert.That(refreshes.Admit(1, 200) is null);
    }
}
