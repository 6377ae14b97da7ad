using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Windows refuses the way to the wait volume.</summary>
internal sealed class WaitFallbackTests() : ArchivedFileFixture(isSlow: true)
{
    private const uint FileIsOffline = 4350;

    protected override WinFspOptions Options => base.Options with { UsesWaitVolume = false };

    [SetUp]
    public async Task FailTheProbeAsync()
    {
        SimulatedHost.RefuseOtherVolumes(Mount.Host);
        await Mount.StartWaitVolumeAsync(SimulatedHost.GetExport, SimulatedHost.DeviceNameOf(Mount.Host));
        Assert.That(Mount.RecallWaits, Is.EqualTo("read"));
    }

    [Test]
    public void Open_OfAWaitingFileBesideEndlessRenames_FailsWithTheCause(
        [Values(Rights.AllRead, ReadWrite)] uint access, [Values] bool isKernelMode)
    {
        var offline = Release(Archive(@"X:\f"));
        var reader = BeginRecall(@"X:\f", offline);
        var caller = new NtCalls(Mount.Host) { Caller = SimulatedDrive.System with { IsKernelMode = isKernelMode } };
        var second = Begin("Open", () =>
            new Win32Calls(caller).CreateFile(@"X:\f", access, ShareAll, FileMode.Open, out _) ^ FileIsOffline);
        while (!second.Task.IsCompleted)
            Expect(Clock.Promptly(() => Calls.MoveFileEx(@"X:\other", @"X:\OTHER")));
        Stage(offline);
        Finish(reader, second);
    }

    [Test]
    public void SecondReader_OfAShortRecall_Succeeds()
    {
        var offline = Release(Archive(@"X:\f"));
        var (first, second) = (BeginRecall(@"X:\f", offline), BeginReader(@"X:\f", offline));
        Pass(seconds: 5);
        Stage(offline);
        Finish(first, second);
    }
}
