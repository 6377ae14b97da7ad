using NUnit.Framework;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Windows.Crashes;

namespace ScoutFs.Driver.Tests.WinFsp.Crashes;

internal sealed class WindowsCrashTests
{
    private const int CountPrograms = 130;

    [Test]
    public void Crash_UnderWindowsPrograms_LosesNothingThatWasFlushed([SampledRange(1, 4)] int seed)
    {
        var result = new WindowsCrashMachine(CountPrograms, maxCrashes: 30).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        Assert.That(result.CountCrashes, Is.GreaterThan(20));
        TestContext.Out.WriteLine(result);
    }
}
