using System.Threading;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests.Primitives;

public sealed class AsyncMutexTests
{
    [Test]
    public void Leave_WhileOthersWait_LetsTheFirstGoOnWhoHasNotGivenUp()
    {
        using var impatient = new CancellationTokenSource();
        using var patient = new CancellationTokenSource();
        var giveUp = () => impatient.Cancel();
        new SimScheduler().Run(async () =>
        {
            var turns = new AsyncMutex();
            Assert.That(await turns.EnterAsync(patient.Token), Is.EqualTo(FsError.None));
            var second = turns.EnterAsync(impatient.Token).AsTask();
            var third = turns.EnterAsync(patient.Token).AsTask();
            var fourth = turns.EnterAsync(patient.Token).AsTask();
            giveUp();
            Assert.That(await second, Is.EqualTo(FsError.Cancelled));
            Assert.That(third.IsCompleted, Is.False);
            turns.Leave();
            Assert.That(await third, Is.EqualTo(FsError.None));
            Assert.That(fourth.IsCompleted, Is.False);
            turns.Leave();
            Assert.That(await fourth, Is.EqualTo(FsError.None));
        });
    }
}
