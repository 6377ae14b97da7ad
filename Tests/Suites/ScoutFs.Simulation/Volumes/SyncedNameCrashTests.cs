using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Simulation.Volumes;

public sealed class SyncedNameCrashTests
{
    [Test]
    public void Crash_WhileFilesAreRenamedAndOverwritten_KeepsTheirSyncedNames([SampledRange(1, 10)] int seed)
    {
        var profile = WorkloadProfile.Versions with
        {
            MaxInodes = 3,
            Rename = 300,
            Link = 50,
            Write = 100,
            Truncate = 0,
            SyncData = 300,
            Claim = 0,
        };
        var options = new CrashOptions { CountOperations = 60, Profile = profile, CutPerMille = 200 };

        var result = new CrashMachine(new VolumeSubject(), options).Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
        Assert.That(result.CountCrashes, Is.Positive);
    }
}
