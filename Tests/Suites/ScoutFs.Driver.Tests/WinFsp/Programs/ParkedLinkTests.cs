using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>With the system cache, an open may wait under the path of another hard link.</summary>
internal sealed class ParkedLinkTests() : ArchivedFileFixture(isSlow: true)
{
    protected override WinFspOptions Options => base.Options with { IsCached = true, UsesNotifySessions = true };

    [Test]
    public void Writer_WhoseOtherLinkIsReplacedWhileItWaits_NeverReachesTheReplacement([Values] bool isReplaced)
    {
        var offline = Archive(@"X:\a");
        Assert.That(NodeComparison.Wait(Mount.LinkAsync(offline.Ino, "b", None)), Is.Default);
        _ = Release(offline);
        var holder = Open(@"X:\b", Rights.ReadAttributes);
        var writer = Begin("Write", () => TryOpen(@"X:\a", out var file, ReadWrite) is not Success and var error
            ? error ^ (isReplaced ? SharingViolation : Success)
            : Calls.WriteFile(file!, "n"u8, out _, 0) | Calls.CloseHandle(file!));
        ExpectRecall(offline, writer);
        Pass(seconds: 20);
        Expect(Calls.CloseHandle(holder));
        if (isReplaced)
            Expect(Calls.DeleteFile(@"X:\b"), Calls.MoveFileEx(@"X:\other", @"X:\b"));
        Stage(offline);

        Finish(writer);
        Assert.That(Read(@"X:\b"), Does.StartWith(isReplaced ? "text" : "n"));
    }
}
