using System;
using System.IO;
using System.Threading.Tasks;
using Fsp.Interop;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>A drive on WinFsp 2.1, whose change notifications can deadlock with a rename.</summary>
internal sealed class OldWinFspTests() : DriveFixture(isCached: true)
{
    protected override WinFspOptions Options => base.Options with { UsesNotifySessions = false };

    [TestCase("2.0", 23075, false, false)]
    [TestCase("2.1", 25156, true, false)]
    [TestCase("2.2", 26112, true, false, Description = "Beta 1")]
    [TestCase("2.2", 26215, true, true)]
    [TestCase("2.2", 0, true, true)]
    [TestCase("2.3", 27001, true, true)]
    public void Release_ByVersionAndBuild_IsClassified(string version, int build, bool isSupported, bool hasFixes)
    {
        var release = new WinFspRelease(Version.Parse(version), build);
        Assert.That((release.IsSupported, release.HasFixes), Is.EqualTo((isSupported, hasFixes)));
    }

    [TestCase("2.1", true)]
    [TestCase("2.2", true)]
    [TestCase("2.3", false)]
    public void Requests_OfVerifiedVersionsOnly_AreReadDirectly(string version, bool isKnown) =>
        Assert.That(new WinFspRelease(Version.Parse(version)).HasKnownRequestLayout, Is.EqualTo(isKnown));

    [Test]
    public async Task Model_OfTheOldDriver_DeadlocksWhenARenameFollowsANotificationAsync()
    {
        Write(@"X:\a.txt", "text");
        SimulatedHost.AddNotifyDeadlock(Mount.Host);
        _ = Mount.Host.NotifyBegin(0);
        _ = Mount.Host.Notify([new NotifyInfo { FileName = @"\a.txt", Action = NotifyAction.Modified }]);
        var rename = Kernel.Activity.Start(() => Calls.MoveFileEx(@"X:\a.txt", @"X:\b.txt"));
        Kernel.Activity.WaitUntilSettled();
        _ = Mount.Host.NotifyEnd();
        Kernel.Activity.WaitUntilSettled();
        Assert.That(rename.IsCompleted, Is.False);

        SimulatedHost.BreakNotifyDeadlock(Mount.Host);
        await rename;
    }

    [Test]
    public async Task Rename_AfterAChangeByAnAgent_CompletesAsync()
    {
        Write(@"X:\a.txt", "text");
        SimulatedHost.AddNotifyDeadlock(Mount.Host);
        var watch = Kernel.Watch(Open(@"X:\", flags: OpenFlags.BackupSemantics), NotifyFilter.ChangeFileName, false);
        Assert.That(await Mount.LinkAsync(await InoAsync("a.txt"), "link.txt", None), Is.EqualTo(FsError.None));
        Expect(Calls.MoveFileEx(@"X:\a.txt", @"X:\b.txt"));

        // Unmounting sends all queued notifications.
        await UnmountAsync();
        Kernel.Activity.WaitUntilSettled();
        Assert.That(Kernel.NotifySessions, Is.Zero);
        Assert.That(watch.Take(), Does.Contain((NotifyAction.Added, "link.txt")));
    }

    [Test]
    public async Task KernelCache_WithoutNotifySessions_IsOffAsync()
    {
        Write(@"X:\a.txt", "old");
        var file = Open(@"X:\a.txt", Rights.AllRead, FileMode.Open);
        Assert.That(Read(file), Is.EqualTo("old"));
        _ = await Fs.WriteAsync(await InoAsync("a.txt"), 0, Name("newer"), false, false, None);
        Assert.That(Read(file), Is.EqualTo("newer"));
        _ = Calls.CloseHandle(file);
    }
}
