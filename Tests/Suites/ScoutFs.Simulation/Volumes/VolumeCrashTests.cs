using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Simulation.Volumes;

public sealed class VolumeCrashTests
{
    [Test]
    public void Crash_AtEveryWrite_LosesNothingThatWasSynced([SampledRange(1, 3)] int seed)
    {
        var options = new CrashOptions { CountOperations = TestSize.Of(15, 40, 120) };
        var result = new CrashMachine(new VolumeSubject(), options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        Assert.That(result.CountCrashes, Is.GreaterThan(20));
        TestContext.Out.WriteLine(result);
    }

    [Test]
    public void Crash_DuringCheckpoints_LosesNothingThatWasSynced([SampledRange(61, 62)] int seed)
    {
        var subject = new VolumeSubject();
        var options = new CrashOptions
        {
            CountOperations = 80,
            Profile = seed % 2 == 0 ? WorkloadProfile.Versions : WorkloadProfile.Crash,
            Latency = new SimLatency(2000, 10_000, 0),
            SyncBesidePerMille = 400,
            PausePerMille = 0,
            CutPerMille = TestSize.Of(100, 1000),
            RecoverPerMille = 200,
        };
        var result = new CrashMachine(subject, options).Run((ulong)seed);
        Assert.That(result.Failure, Is.Null);
        Assert.That(subject.CountCheckpoints, Is.Positive);
    }

    [Test]
    public void Crash_WhileLogsAreMerged_LosesNothingThatWasSynced([SampledRange(21, 22)] int seed)
    {
        var subject = VolumeSubject.Busy;
        var options = new CrashOptions
        {
            CountOperations = 80,
            PausePerMille = 200,
            CutPerMille = TestSize.Of(35, 250),
        };

        var result = new CrashMachine(subject, options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        Assert.That(subject.CountMerged, Is.Positive);
        TestContext.Out.WriteLine(result);
    }

    [Test]
    public void Crash_WhileFreeBlocksAreDiscarded_LosesNothingThatWasSynced([SampledRange(51, 52)] int seed)
    {
        var options = new CrashOptions
        {
            CountOperations = 120,
            Profile = WorkloadProfile.Replacing,
            CutPerMille = TestSize.Of(25, 200),
            RecoverPerMille = 300,
            FailFlushPerMille = 50,
            Latency = seed % 2 == 0 ? SimLatency.Usual : null,
        };

        var result = new CrashMachine(VolumeSubject.Discarding, options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        TestContext.Out.WriteLine(result);
    }

    [Test]
    public void Crash_AtEveryWriteOfARecovery_LosesNothingThatWasSynced([Values(31)] int seed)
    {
        var options = new CrashOptions
        {
            CountOperations = 40,
            PausePerMille = 200,
            CutPerMille = 30,
            CutAgainPerMille = 1000,
            CountOperationsAfter = 0,
            MaxCrashes = TestSize.Of(60, 100),
        };

        var result = new CrashMachine(VolumeSubject.Busy, options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        TestContext.Out.WriteLine(result);
    }

    [Test]
    public void Crash_FullDataDevice_LosesNothingAndSpaceComesBack([Values(42)] int seed) =>
        Fill(VolumeSubject.SmallData, seed, comesBack: true);

    [Test]
    public void Crash_LowOnMetadata_LosesNothingAndRemovesFiles([Values(1)] int seed) =>
        Fill(VolumeSubject.SmallMeta, seed, comesBack: false);

    [Test]
    public void Crash_SlowDisksThatFail_LosesNothingThatWasSynced([SampledRange(11, 12)] int seed)
    {
        var options = new CrashOptions
        {
            CountOperations = TestSize.Of(12, 80),
            CutPerMille = TestSize.Of(300, 1000),
            Latency = SimLatency.Usual,
            FailPerMillion = 10_000,
        };

        var result = new CrashMachine(new VolumeSubject(), options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        TestContext.Out.WriteLine(result);
    }

    [Test]
    public void Crash_FlushesThatLoseWhatOthersWrote_LosesNothingThatWasSynced([SampledRange(6, 9)] int seed)
    {
        var options = new CrashOptions
        {
            CountOperations = 150,
            PausePerMille = 100,
            CutPerMille = 5,
            Latency = SimLatency.Slow,
            FailFlushPerMille = 100,
        };

        var result = new CrashMachine(VolumeSubject.Busy, options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        TestContext.Out.WriteLine(result);
    }

    private static void Fill(VolumeSubject subject, int seed, bool comesBack)
    {
        var options = new CrashOptions
        {
            CountOperations = 150,
            Profile = WorkloadProfile.Filling,
            IsFilling = true,
            ComesBack = comesBack,
            CutPerMille = TestSize.Of(10, 50),
        };

        var result = new CrashMachine(subject, options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        Assert.That(result.CountNoSpace, Is.Positive);
        TestContext.Out.WriteLine(result);
    }
}
