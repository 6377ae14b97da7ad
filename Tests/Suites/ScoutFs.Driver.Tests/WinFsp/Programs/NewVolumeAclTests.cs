using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using FileMode = System.IO.FileMode;
using Sid = ScoutFs.WinFsp.Host.Security.Sid;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Who may do what on a volume that was just made on Windows, and below directories without an ACL.</summary>
internal sealed class NewVolumeAclTests : DriveFixture
{
    private const uint OwnerGroupAndDacl = 7;

    private static readonly Sid Users = new("S-1-5-32-545");
    private static readonly Caller Alice = DomainUser(1001);
    private static readonly Caller Bob = DomainUser(1002);

    private static readonly Caller Administrator =
        DomainUser(500) with { Groups = [Sid.Everyone, Users, Sid.Administrators] };

    protected override uint? RootPermissions => null;

    [Test]
    public void Root_OfANewVolume_HasTheAclOfAnNtfsDataVolume()
    {
        Expect(Calls.GetFileSecurity(@"X:\", OwnerGroupAndDacl, out var descriptor));
        var expected = Sddl.Parse(
            "O:SYG:BAD:(A;OICI;FA;;;BA)(A;OICI;FA;;;SY)(A;OICIIO;FA;;;CO)(A;OICI;0x1200a9;;;S-1-5-32-545)"
            + "(A;CI;0x4;;;S-1-5-32-545)(A;CIIO;0x2;;;S-1-5-32-545)(A;;0x1200a9;;;WD)");
        Assert.That(Sddl.Format(descriptor!), Is.EqualTo(Sddl.Format(expected)));
    }

    [Test]
    public void Files_OnANewVolume_BelongToTheirCreatorAndToAdministrators()
    {
        Kernel.Caller = Alice;
        Assert.That(TryOpen(@"X:\top.txt", out _, Rights.AllWrite, FileMode.CreateNew), Is.EqualTo(AccessDenied));
        Expect(Calls.CreateDirectory(@"X:\alice"));
        AssertPrivateToAlice(@"X:\alice\a.txt");
        AssertAdministratorsControl(@"X:\alice\a.txt");
    }

    [Test]
    public async Task Files_BelowTheRootOfAnEarlierRelease_AreControlledByAdministratorsAsync()
    {
        await ReplaceRootAsync(544, 0x1fd);
        Kernel.Caller = Administrator;
        Write(@"X:\a.txt", "text");
        Kernel.Caller = Bob;
        Assert.That(TryOpen(@"X:\a.txt", out _, Rights.AllWrite), Is.EqualTo(AccessDenied));
        Kernel.Caller = Administrator with { User = Bob.User };
        _ = Calls.CloseHandle(Open(@"X:\a.txt", Rights.All));
        AssertAdministratorsControl(@"X:\a.txt");
    }

    [TestCase(0x1ffu)]
    [TestCase(0x3ffu)]
    public async Task Files_InAWorldWritableLinuxDirectory_AreNotWritableByOtherUsersAsync(uint permissions)
    {
        await ReplaceRootAsync(0, permissions);
        AssertPrivateToAlice(@"X:\a.txt");
    }

    [Test]
    public async Task Files_InASetgidDirectory_AreWritableByItsGroupAloneAsync()
    {
        await ReplaceRootAsync(2000, 0x5ff);
        AssertPrivateToAlice(@"X:\a.txt");
        Kernel.Caller = Bob with { Groups = [.. Bob.Groups, new Sid("S-1-22-2-2000")] };
        Write(@"X:\a.txt", "shared", FileMode.Open);
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var meta = new MemoryBlockDevice("meta", 12L << 30);
        var data = new MemoryBlockDevice("data", 12L << 30);
        var request = new FormatRequest { Slots = [new QuorumSlot(0, 0x7f000001, 4000)], AllowSmall = true };
        var plan = FormatPlan.Create(
            DataVolumeAcl.ApplyTo(request, null), (ulong)meta.SizeBytes, (ulong)data.SizeBytes, new Prng(1),
            System.DateTimeOffset.UnixEpoch);
        await Formatter.FormatAsync(meta, data, plan, None);
        await CheckAsync(meta, data);
        return (meta, data);
    }

    // All have the primary group Domain Users.
    private static Caller DomainUser(int rid) => new()
    {
        User = new Sid($"S-1-5-21-0-0-0-{rid}"),
        Groups = [Sid.Everyone, Sid.AuthenticatedUsers, Users],
    };

    private void AssertPrivateToAlice(string name)
    {
        Kernel.Caller = Alice;
        Write(name, "text");
        Kernel.Caller = Bob;
        Assert.That(Read(name), Is.EqualTo("text"));
        Assert.That(TryOpen(name, out _, Rights.WriteContents), Is.EqualTo(AccessDenied));
    }

    private void AssertAdministratorsControl(string name)
    {
        Kernel.Caller = Administrator;
        _ = Calls.CloseHandle(Open(@"X:\", Rights.WriteDacl | Rights.WriteOwner, flags: OpenFlags.BackupSemantics));
        _ = Calls.CloseHandle(Open(name, Rights.All));
    }

    // The root has only a group and a mode from now on.
    private async Task ReplaceRootAsync(uint gid, uint permissions)
    {
        foreach (var xattr in (await Fs.ListXattrsAsync(Root, None)).Names)
            Assert.That(await Fs.SetXattrAsync(Root, xattr.Name, null, XattrMode.Any, None), Is.EqualTo(FsError.None));
        var (error, _) = await Fs.SetAttributesAsync(
            Root, new AttributeChanges { Uid = 0, Gid = gid, Permissions = permissions }, None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }
}
