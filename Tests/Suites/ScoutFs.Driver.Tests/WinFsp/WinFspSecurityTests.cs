using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class WinFspSecurityTests : WinFspFixture
{
    // rwx for the owner and a user, nothing for others.
    private static readonly byte[] Acl =
    [
        2, 0, 0, 0, 1, 0, 7, 0, 255, 255, 255, 255, 2, 0, 7, 0, 0xe9, 3, 0, 0, 4, 0, 5, 0, 255, 255, 255, 255,
        16, 0, 7, 0, 255, 255, 255, 255, 32, 0, 0, 0, 255, 255, 255, 255,
    ];

    private const string NtAclName = "security.NTACL";

    private const SecuritySections AllButAudit =
        SecuritySections.Owner | SecuritySections.Group | SecuritySections.Dacl;

    [Test]
    public async Task Descriptor_ThatTheModeCannotSay_IsKeptUntilLinuxChangesTheMode()
    {
        byte[] descriptor = Make(AccessRights.ReadData | AccessRights.Always, "S-1-5-21-1-2-3-500");
        var (status, opened) = await TryCreateAsync(@"\f", descriptor: descriptor);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        Assert.That((await Windows.Security.GetSecurityAsync(opened.File, None)).Value, Is.EqualTo(descriptor));
        var item = await InodeAsync(opened.File.Ino);
        Assert.That((item.Uid.Value, item.Mode.Value & 0x1ff), Is.EqualTo((IdMap.Nobody, 0x124U)));
        _ = await Fs.SetAttributesAsync(opened.File.Ino, new AttributeChanges { Permissions = 0x1c0 }, None);
        Assert.That((await Windows.Security.GetSecurityAsync(opened.File, None)).Value, Is.Not.EqualTo(descriptor));
        await CloseAsync(opened.File);
    }

    [Test]
    public async Task Descriptor_OfAFileThatLosesSetIdBitsByAWrite_IsWhatAnotherMountSees()
    {
        var file = await MakeAsync(@"\f");
        _ = await Fs.SetAttributesAsync(file.Ino, new AttributeChanges { Permissions = 0x9ed }, None);
        byte[] wanted = Make(AccessRights.ReadData | AccessRights.Always, "S-1-5-21-1-2-3-500");
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Dacl, wanted, None),
            Is.EqualTo(NtStatus.Success));
        byte[] before = (await Windows.Security.GetSecurityAsync(file, None)).Value;
        _ = await Windows.Contents.WriteAsync(file, 0, new byte[1], WriteMode.None, None);
        byte[] after = (await Windows.Security.GetSecurityAsync(file, None)).Value;
        Initialize(new WinFspOptions { MountPoint = "X:" });
        file = await OpenAsync(@"\f");
        Assert.That(
            after, Is.Not.EqualTo(before).And.EqualTo((await Windows.Security.GetSecurityAsync(file, None)).Value));
    }

    [Test]
    public async Task Descriptor_ThatSaysWhatTheModeSays_IsNotStored()
    {
        var file = await MakeAsync(@"\f");
        Assert.That((await Windows.Security.GetSecurityAsync(file, None)).Value, Is.EqualTo(Descriptor));
        Assert.That((await Fs.GetXattrAsync(file.Ino, Name(NtAclName), None)).Value, Is.Empty);
        await CloseAsync(file);
    }

    [Test]
    public async Task Descriptor_ThatIsSetInPart_KeepsTheRest()
    {
        var file = await MakeAsync(@"\f");
        byte[] wanted = Make(AccessRights.All, "S-1-22-1-77");
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Dacl, wanted, None),
            Is.EqualTo(NtStatus.Success));
        var item = await InodeAsync(file.Ino);
        Assert.That((item.Uid.Value, item.Mode.Value & 0x1ff), Is.EqualTo((1001U, 0x1ffU)));
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Owner, wanted, None),
            Is.EqualTo(NtStatus.Success));
        item = await InodeAsync(file.Ino);
        Assert.That((item.Uid.Value, item.Gid.Value), Is.EqualTo((77U, 1002U)));
        Assert.That(
            SecurityParts.TryRead((await Windows.Security.GetSecurityAsync(file, None)).Value, out var parts), Is.True);
        Assert.That(Sid.ToText(parts.Owner), Is.EqualTo("S-1-22-1-77"));

        // Back to what the mode says: nothing is stored.
        Assert.That(
            await Windows.Security.SetSecurityAsync(
                file, SecuritySections.Dacl | SecuritySections.Owner, Descriptor, None),
            Is.EqualTo(NtStatus.Success));
        Assert.That((await Fs.GetXattrAsync(file.Ino, Name(NtAclName), None)).Value, Is.Empty);
        await CloseAsync(file);
    }

    [Test]
    public async Task Descriptor_WithTheWishForInheritance_SaysOnlyThatItHasInherited()
    {
        const ushort wishes = 0x300;
        const ushort hasInherited = 0x400;
        var file = await MakeAsync(@"\f");
        byte[] wanted = Make(AccessRights.All, "S-1-22-1-77");
        wanted[3] |= (wishes | hasInherited) >> 8;
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Dacl, wanted, None),
            Is.EqualTo(NtStatus.Success));
        _ = SecurityParts.TryRead((await Windows.Security.GetSecurityAsync(file, None)).Value, out var parts);
        Assert.That(parts.Control & (wishes | hasInherited), Is.EqualTo(hasInherited));
        await CloseAsync(file);
    }

    [Test]
    public async Task Owner_WithoutANumber_IsToldOnce()
    {
        var missing = new System.Collections.Generic.List<string>();
        Windows.Events.IdMissing = missing.Add;
        foreach (string name in new[] { "a", "b" })
            _ = await TryCreateAsync(@"\" + name, descriptor: Make(AccessRights.All, "S-1-5-21-1-2-3-500"));
        _ = await TryCreateAsync(@"\c", descriptor: Make(AccessRights.All, "S-1-22-1-77"));
        Assert.That(missing, Is.EqualTo(new[] { "S-1-5-21-1-2-3-500" }));
    }

    [Test]
    public async Task Descriptor_ThatIsNone_IsRefused()
    {
        Assert.That(
            (await TryCreateAsync(@"\f", descriptor: new byte[30])).Status,
            Is.EqualTo(NtStatus.InvalidSecurityDescriptor));
        var file = await MakeAsync(@"\f");
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Dacl, new byte[10], None),
            Is.EqualTo(NtStatus.InvalidSecurityDescriptor));
        await CloseAsync(file);
    }

    [Test]
    public async Task Descriptor_OfAFileInADirectoryWithADefaultAcl_Counts()
    {
        ulong directory = await MakeDirectoryAsync("d");
        Assert.That(await TrySetXattrAsync(directory, "system.posix_acl_default", Acl), Is.EqualTo(FsError.None));
        _ = await Fs.SetAttributesAsync(directory, new AttributeChanges { Permissions = 0x5fd, Gid = 9 }, None);
        byte[] descriptor = Make(AccessRights.All, "S-1-22-1-77");
        foreach (var options in new[] { OpenOptions.None, OpenOptions.IsDirectory })
        {
            var (status, opened) = await TryCreateAsync($@"\d\{options}", options, descriptor: descriptor);
            Assert.That(status, Is.EqualTo(NtStatus.Success));
            Assert.That((await Windows.Security.GetSecurityAsync(opened.File, None)).Value, Is.EqualTo(descriptor));
            Assert.That((await InodeAsync(opened.File.Ino)).Gid.Value, Is.EqualTo(9));
            await CloseAsync(opened.File);
        }
    }

    // Everybody gets some rights, whoever owns it.
    private static byte[] Make(AccessRights rights, string owner)
    {
        Assert.That(Sid.TryParse(owner, out byte[] sid), Is.True);
        var entries = new AclEntries.Builder(new byte[100]);
        entries.Add(AclEntry.Allow, AclEntry.IsInherited, rights, Sid.Everyone);
        return new SecurityParts
        {
            Control = SecurityParts.HasDacl,
            Owner = sid,
            Group = sid,
            Dacl = entries.Build(),
        }.ToArray();
    }

    [Test]
    public async Task Descriptor_ThatIsSetOnAFileWithAnAcl_TakesItsPlace()
    {
        ulong ino = await CreateAsync("f", uid: 1001, gid: 1002);
        Assert.That(await TrySetXattrAsync(ino, "system.posix_acl_access", Acl), Is.EqualTo(FsError.None));
        var file = await OpenAsync(@"\f");
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Dacl, Descriptor, None),
            Is.EqualTo(NtStatus.Success));
        Assert.That((await InodeAsync(ino)).Mode.Value & 0x1ff, Is.EqualTo(0x1a4));
        Assert.That(
            (await Fs.GetXattrAsync(ino, Name("system.posix_acl_access"), None)).Error, Is.EqualTo(FsError.NoXattr));
        await CloseAsync(file);
    }

    [Test]
    public async Task Descriptor_OfOtherUsers_IsInTheAclsOfLinux([Values] bool isCreated)
    {
        byte[] descriptor = MakeShared();
        var options = OpenOptions.IsDirectory;
        var (status, opened) = await TryCreateAsync(@"\d", options, descriptor: isCreated ? descriptor : null);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        var file = opened.File;
        if (!isCreated)
        {
            Assert.That(
                await Windows.Security.SetSecurityAsync(file, AllButAudit, descriptor, None),
                Is.EqualTo(NtStatus.Success));
        }

        // Nothing is known from before: the descriptor counts as long as it fits what is stored.
        await CloseAsync(file);
        Initialize(new WinFspOptions { MountPoint = "X:" });
        file = await OpenAsync(@"\d");
        Assert.That((await Windows.Security.GetSecurityAsync(file, None)).Value, Is.EqualTo(descriptor));
        var item = await InodeAsync(file.Ino);
        Assert.That((item.Uid.Value, item.Gid.Value, item.Mode.Value & 0x3ff), Is.EqualTo((77U, 78U, 0x1f8U)));
        byte[] access = (await Fs.GetXattrAsync(file.Ino, Name("system.posix_acl_access"), None)).Value;
        Assert.That(PosixAcl.Allows(access, 77, 78, 1001, static _ => false, 7), Is.True);
        Assert.That(PosixAcl.Allows(access, 77, 78, 1002, static _ => false, 4), Is.False);

        // What Linux makes there.
        ulong ino = await CreateAsync("f", file.Ino, uid: 1001, gid: 1001);
        byte[] inherited = (await Fs.GetXattrAsync(ino, Name("system.posix_acl_access"), None)).Value;
        Assert.That(PosixAcl.Allows(inherited, 1001, 1001, 77, static _ => false, 4), Is.True);
        Assert.That(PosixAcl.Allows(inherited, 1001, 1001, 1002, static _ => false, 4), Is.False);
        await CloseAsync(file);
    }

    [Test]
    public async Task Acls_OfADescriptor_GoWithIt()
    {
        var (_, opened) = await TryCreateAsync(@"\d", OpenOptions.IsDirectory, descriptor: MakeShared());
        Assert.That(
            await Windows.Security.SetSecurityAsync(opened.File, AllButAudit, Descriptor, None),
            Is.EqualTo(NtStatus.Success));
        foreach (string name in new[] { "system.posix_acl_access", "system.posix_acl_default" })
        {
            var (error, _) = await Fs.GetXattrAsync(opened.File.Ino, Name(name), None);
            Assert.That(error, Is.EqualTo(FsError.NoXattr), name);
        }

        await CloseAsync(opened.File);
    }

    [Test]
    public async Task Program_ThatRunsAsItsOwner_DoesNotRunAsTheNextOne()
    {
        var file = await MakeAsync(@"\f");
        _ = await Fs.SetAttributesAsync(file.Ino, new AttributeChanges { Permissions = 0xded }, None);
        byte[] wanted = Make(AccessRights.All, "S-1-5-18");
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Owner, wanted, None),
            Is.EqualTo(NtStatus.Success));
        var item = await InodeAsync(file.Ino);
        Assert.That((item.Uid.Value, item.Mode.Value & 0xe00), Is.EqualTo((0U, 0U)));
        await CloseAsync(file);
    }

    [Test]
    public async Task SetGid_WithoutGroupExecute_IsClearedByANewGroup()
    {
        var file = await MakeAsync(@"\f");
        _ = await Fs.SetAttributesAsync(file.Ino, new AttributeChanges { Permissions = 0x5a4 }, None);
        Assert.That(
            await Windows.Security.SetSecurityAsync(file, SecuritySections.Group, MakeShared(), None),
            Is.EqualTo(NtStatus.Success));
        var item = await InodeAsync(file.Ino);
        Assert.That((item.Gid.Value, item.Mode.Value & 0xe00), Is.EqualTo((78U, 0U)));
        await CloseAsync(file);
    }

    // The owner and a user may do all, here and below.
    private static byte[] MakeShared()
    {
        var entries = new AclEntries.Builder(new byte[200]);
        entries.Add(AclEntry.Allow, AclEntry.InheritsAll, AccessRights.All, Sid.Of(22, 1, 77));
        entries.Add(AclEntry.Allow, AclEntry.InheritsAll, AccessRights.All, Sid.Of(22, 1, 1001));
        return new SecurityParts
        {
            Control = SecurityParts.HasDacl,
            Owner = Sid.Of(22, 1, 77),
            Group = Sid.Of(22, 2, 78),
            Dacl = entries.Build(),
        }.ToArray();
    }
}
