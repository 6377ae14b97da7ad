using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using NUnit.Framework;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Service.Tests.Permissions;

[Platform("Win")]
[SupportedOSPlatform("windows")]
internal sealed class WindowsEntriesTests
{
    [Test]
    public void Read_PrivateFolder_ShowsOnlyWhatIsGrantedLater()
    {
        var folder = new DirectoryInfo(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()));
        var entries = new WindowsEntries();
        Assert.That(entries.Read(folder.FullName), Is.Null);
        folder.Create(PrivateAcl.Create<DirectorySecurity>());
        try
        {
            var entry = entries.Read(folder.FullName)!;
            Assert.That(entry.Kind, Is.EqualTo(EntryKind.Directory));
            Assert.That(entry.UntrustedOwner, Is.Null);
            Assert.That(entry.Grants, Is.Empty);

            var everyone = new SecurityIdentifier(WellKnownSidType.WorldSid, null);
            var security = folder.GetAccessControl();
            security.AddAccessRule(
                new FileSystemAccessRule(everyone, FileSystemRights.Modify, AccessControlType.Allow));
            folder.SetAccessControl(security);
            var writers = entries.Read(folder.FullName)!.Grants.Where(grant => grant.Rights.HasFlag(EntryRights.Write));
            Assert.That(writers.Select(grant => grant.Account), Does.Contain(everyone.Value));
            Assert.That(WindowsEntries.NameOf(everyone.Value), Is.Not.EqualTo(everyone.Value));
        }
        finally
        {
            folder.Delete();
        }
    }
}
