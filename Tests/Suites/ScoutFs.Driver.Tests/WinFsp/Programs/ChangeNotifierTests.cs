using System.IO;
using System.Linq;
using Fsp.Interop;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Other nodes' changes are found faster than Windows takes them.</summary>
internal sealed class ChangeNotifierTests : DriveFixture
{
    protected override WinFspOptions Options => base.Options with { IsShared = true };

    [Test]
    public void Burst_OfChanges_ReachesTheWatcherInFull()
    {
        Expect(Calls.CreateFile(
            @"X:\", Rights.AllRead, ShareAll, FileMode.Open, out var root, OpenFlags.BackupSemantics));
        var watch = Kernel.Watch(root!, NotifyFilter.ChangeFileName, includesBelow: false);
        string[] paths = [.. Enumerable.Range(0, 100_000).Select(static number => $@"\{number}")];
        foreach (string path in paths)
            Mount.RemoteChanges!.Added(path, false);
        int count = 0;
        Assert.That(() => count += watch.Take().Count, Is.EqualTo(paths.Length).After(30_000, 10));
        Expect(Calls.CloseHandle(root!));
    }
}
