using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>An ID stands for a well-known SID only in a file where Windows has stored it for that SID.</summary>
internal sealed class UnmappedIdTests : DriveFixture
{
    private const string Path = @"X:\file";
    private const uint OwnerGroupAndDacl = 7;

    [Test]
    public async Task File_OfALinuxSystemAccount_IsClosedToWindowsUsersAsync([Values(4U, 11U, 545U, 1000U)] uint id)
    {
        _ = await CreateAsync("file", mode: FileMode.Regular | 0x1a0, uid: id, gid: id);
        Assert.That(MayRead("S-1-5-4", "S-1-5-11", "S-1-5-32-545", "S-1-5-1000"), Is.False);
    }

    [Test]
    public async Task File_ThatWindowsWrote_KeepsItsOwnerAndAccessAfterChmodAsync(
        [Values("S-1-5-32-544", "S-1-5-19", "S-1-5-20")] string owner)
    {
        ulong ino = await StoreAsync($"O:{owner}G:SYD:(A;;FA;;;{owner})(A;;FR;;;S-1-5-32-545)");
        await ChmodAsync(ino, 0x1a0);
        Assert.That((Owner(), MayRead(owner), MayRead("S-1-5-32-545")), Is.EqualTo((new Sid(owner), true, true)));
        await ChmodAsync(ino, 0x180);
        Assert.That((MayRead(owner), MayRead("S-1-5-32-545")), Is.EqualTo((true, false)));
        _ = await Fs.SetAttributesAsync(ino, new AttributeChanges { Uid = 545 }, None);
        Assert.That(MayRead(owner, "S-1-5-32-545"), Is.False);
    }

    [Test]
    public async Task File_OfAServiceAccount_IsClosedToTheLinuxGroupWithItsIdAsync(
        [Values("S-1-5-19", "S-1-5-20")] string service)
    {
        ulong ino = await StoreAsync($"O:{service}G:{service}D:P(A;;FA;;;{service})");
        var (_, item) = await Fs.GetAttributesAsync(ino, None);
        Assert.That(item.Mode & 0x3f, Is.Zero);
    }

    [Test]
    public async Task File_OfAdministratorsWithoutADescriptor_KeepsItsOwnerAsync()
    {
        await SetXattrAsync(await StoreAsync("O:BAG:SYD:(A;;FA;;;BA)"), "security.NTACL", null);
        Assert.That((Owner(), MayRead("S-1-5-32-544")), Is.EqualTo((Sid.Administrators, true)));
    }

    [Test]
    public async Task Group_ThatAnEarlierReleaseDerivedAndStored_LosesAccessAtChmodAsync(
        [Values("S-1-5-4", "S-1-5-32-545")] string group)
    {
        ulong ino = await StoreAsync($"O:SYG:{group}D:(A;;FA;;;SY)(A;;FR;;;{group})");
        Assert.That(MayRead(group), Is.True);
        await ChmodAsync(ino, 0x1a0);
        Assert.That(MayRead(group), Is.False);
    }

    private async Task<ulong> StoreAsync(string descriptor)
    {
        Kernel.Caller = SimulatedDrive.System;
        Write(Path, "text");
        Expect(Calls.SetFileSecurity(Path, OwnerGroupAndDacl, Sddl.Parse(descriptor)));
        return await InoAsync("file");
    }

    private async Task ChmodAsync(ulong ino, uint permissions) =>
        _ = await Fs.SetAttributesAsync(ino, new AttributeChanges { Permissions = permissions }, None);

    private Sid? Owner()
    {
        Expect(Calls.GetFileSecurity(Path, OwnerGroupAndDacl, out var descriptor));
        return descriptor!.Owner;
    }

    private bool MayRead(params string[] sids)
    {
        Kernel.Caller = new Caller { Groups = [Sid.Everyone, .. sids.Select(static sid => new Sid(sid))] };
        return TryOpen(Path, out var file) == Success && Calls.CloseHandle(file!) == Success;
    }
}
