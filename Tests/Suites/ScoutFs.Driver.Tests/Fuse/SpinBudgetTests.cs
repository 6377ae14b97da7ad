using System;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Transport;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>A poller whose spins find a request, or do not, in a fixed pattern.</summary>
internal sealed class SpinBudgetTests
{
    private const int Requests = 100_000;

    private static readonly TimeSpan Gap = TimeSpan.FromMicroseconds(7);

    [Test]
    public void Spins_WhileTheCallerWaitsForTheSameCpu_TakeLittleOfIt()
    {
        var (spins, elapsed) = Run(new SpinBudget(), TimeSpan.Zero, static _ => false);
        Assert.That(spins * SpinBudget.MaxSpin / elapsed, Is.InRange(0.005, 0.011));
    }

    [Test]
    public void Spins_ThatFailOneTimeInTen_Continue()
    {
        var (spins, _) = Run(new SpinBudget(), TimeSpan.FromHours(1), static request => request % 10 != 0);
        Assert.That(spins, Is.EqualTo(Requests));
    }

    [Test]
    public void Spins_ThatWouldSucceedAgain_Resume()
    {
        var budget = new SpinBudget();
        var (_, now) = Run(budget, TimeSpan.Zero, static _ => false);
        var (spins, _) = Run(budget, now, static _ => true);
        Assert.That(spins, Is.GreaterThan(Requests * 0.98));
    }

    private static (int Spins, TimeSpan Now) Run(SpinBudget budget, TimeSpan now, Func<int, bool> isFound)
    {
        int spins = 0;
        for (int request = 0; request < Requests; request++)
        {
            if (budget.Allows(now))
            {
                spins++;
                budget.OnSpun(isFound(request) ? Gap : SpinBudget.MaxSpin);
                now += isFound(request) ? TimeSpan.Zero : SpinBudget.MaxSpin;
            }

            now += Gap;
        }

        return (spins, now);
    }
}
