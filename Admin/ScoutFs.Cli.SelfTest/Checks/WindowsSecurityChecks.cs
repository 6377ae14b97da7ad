using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Security descriptors as NTFS has them.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsSecurityChecks
{
    private const string LocalSystem = "S-1-5-18";
    private const string Administrators = "S-1-5-32-544";
    private const string Users = "S-1-5-32-545";
    private const string Guests = "S-1-5-32-546";
    private const string CreatorGroup = "S-1-3-1";
    private const int FullControl = 0x1f01ff;
    private const int GenericAll = 0x10000000;
    private const AceFlags Inheritable = AceFlags.ObjectInherit | AceFlags.ContainerInherit;

    public static Check[] All =>
    [
        new("security.descriptor", Descriptor),
        new("security.access", Access),
        new("security.inheritance", Inheritance),
        new("security.root-acl", RootAcl),
    ];

    /// <summary>The checks that hold for an SMB client too, which uses the second root.</summary>
    public static Check[] ForAnyClient => [new("security.unmapped-ids", UnmappedIds)];

    // Linux uses the numbers of Network, Interactive, Authenticated Users and Users for unrelated accounts.
    private static void UnmappedIds(CheckContext test)
    {
        (uint Id, string Sid)[] groups = [(2, "S-1-5-2"), (4, "S-1-5-4"), (11, "S-1-5-11"), (545, Users)];
        foreach (var (id, _) in groups)
        {
            OsFiles.Put(test.PathOf($"{id}"), [1]);
            using var agent = new AgentFile(test, $"{id}");

            // The inherited entries would stay, as the file's POSIX ACL.
            WindowsSecurity.SetDacl(test.PathOf($"{id}"), "D:P(A;;FA;;;SY)");
            agent.SetLinuxOwner(id, id, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        }

        foreach (var (id, sid) in groups)
        {
            var (path, what) = (test.SecondPathOf($"{id}"), $"a file of UID and GID {id} with mode 0640");
            var descriptor = WindowsSecurity.Get(path);
            bool isNamed = descriptor.Owner?.Value == sid
                || WindowsSecurity.EntriesOf(descriptor).Exists(entry => entry.SecurityIdentifier.Value == sid);
            Expect.That(!isNamed, $"{what} gives access to {sid}; that is correct only if you have mapped this ID");
            if (WindowsSecurity.User != LocalSystem)
                Expect.NotOpened(Win32.Open(path, Win32.ReadData), $"open of {what}", Win32.AccessDenied);
        }
    }

    private static void Descriptor(CheckContext test)
    {
        string sddl = $"D:P(D;;0x2;;;{Guests})(A;;FA;;;{WindowsSecurity.User})(A;;FR;;;{Users})";
        OsFiles.Put(test.PathOf("f"), []);
        var owner = WindowsSecurity.Get(test.PathOf("f")).Owner;
        Expect.That(owner is not null, "a new file has no owner");
        WindowsSecurity.SetDacl(test.PathOf("f"), sddl);
        OsFiles.Put(test.PathOf("f"), [1]);
        Expect.Succeeds(OsFiles.Rename(test.PathOf("f"), test.PathOf("g")), "rename");
        var found = WindowsSecurity.Get(test.PathOf("g"));
        Expect.Equal(TextOf(found), TextOf(new RawSecurityDescriptor(sddl)), "DACL after an overwrite and a rename");
        Expect.Equal(found.Owner, owner, "owner after the DACL was set");

        static string TextOf(RawSecurityDescriptor descriptor) => string.Concat(WindowsSecurity.EntriesOf(descriptor)
            .Select(entry => $"({entry.AceType} 0x{entry.AccessMask:x} {entry.SecurityIdentifier})"));
    }

    private static void Access(CheckContext test)
    {
        string path = test.PathOf("d/f");
        string denyWrite = $"D:P(D;;0x2;;;WD)(A;;FA;;;{WindowsSecurity.User})";
        OsFiles.MakeDirectory(test.PathOf("d"));
        OsFiles.Put(path, [1]);
        WindowsSecurity.SetDacl(path, denyWrite);
        Expect.NotOpened(Win32.Open(path, Win32.WriteData), "open for writing against a deny ACE", Win32.AccessDenied);
        Expect.Contents(path, [1], "read that the DACL allows");
        WindowsSecurity.SetDacl(test.PathOf("d"), denyWrite);
        var created = OsFiles.TryOpen(test.PathOf("d/g"), FileMode.CreateNew);
        Expect.NotOpened(created, "create in a directory that denies adding files", Win32.AccessDenied);
        WindowsSecurity.SetDacl(path, $"D:P(A;;FA;;;{WindowsSecurity.User})");
        Expect.Opened(Win32.Open(path, Win32.WriteData), "open for writing after the deny ACE was removed").Dispose();
    }

    private static void Inheritance(CheckContext test)
    {
        WindowsSecurity.SetDacl(
            test.Root, $"D:P(A;OICI;FA;;;{WindowsSecurity.User})(A;OI;FR;;;{Guests})(A;CI;FR;;;{Users})");
        OsFiles.MakeDirectory(test.PathOf("d"));
        OsFiles.Put(test.PathOf("d/f"), []);
        string user = WindowsSecurity.User;
        Expect.Names(GranteesOf("d"), [user, Users], "entries that apply to a new directory");
        Expect.Names(GranteesOf("d/f"), [user, Guests], "entries that apply to a file in the new directory");

        List<string> GranteesOf(string name) =>
        [
            .. WindowsSecurity.EntriesOf(WindowsSecurity.Get(test.PathOf(name)))
                .Where(entry => !entry.AceFlags.HasFlag(AceFlags.InheritOnly))
                .Select(entry => entry.SecurityIdentifier.Value)
                .Distinct(),
        ];
    }

    // Only reads. Administrators may have changed the root, so only the dangerous entry is a failure.
    private static void RootAcl(CheckContext test)
    {
        const int AnyWrite = (int)(Win32.WriteData | Win32.AppendData | Win32.Write) | GenericAll;
        string root = Win32.VolumeRootOf(test.Root);
        var descriptor = WindowsSecurity.TryGet(root)
            ?? throw CheckStoppedException.Skip($"cannot read the ACL of {root}: {Expect.LastError()}");
        var allowed = WindowsSecurity.EntriesOf(descriptor).FindAll(entry => entry.AceType == AceType.AccessAllowed);
        Expect.That(
            !allowed.Exists(entry => entry.SecurityIdentifier.Value == CreatorGroup
                && (entry.AccessMask & AnyWrite) != 0),
            $"{root} lets CREATOR GROUP write, so all users of a group such as Domain Users can change each other's "
            + $"files. Remove the entry: icacls {root} /remove *{CreatorGroup}");
        var full = allowed.FindAll(entry => entry.SecurityIdentifier.Value == Administrators
            && ((entry.AccessMask & FullControl) == FullControl || (entry.AccessMask & GenericAll) != 0));
        if (!full.Exists(entry => (entry.AceFlags & Inheritable) == Inheritable)
            || full.TrueForAll(entry => entry.AceFlags.HasFlag(AceFlags.InheritOnly)))
        {
            throw CheckStoppedException.Skip(
                $"{root} does not have the ACL of a new NTFS volume: Administrators lack inherited full control");
        }
    }
}
