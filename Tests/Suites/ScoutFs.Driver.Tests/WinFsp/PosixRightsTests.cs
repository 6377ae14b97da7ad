using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Descriptors of Windows as POSIX ACLs: nobody gets more on Linux than on Windows.</summary>
internal sealed class PosixRightsTests
{
    private const AccessRights Write = AccessRights.WriteData | AccessRights.AppendData;
    private const AccessRights Modify = AccessRights.ReadData | Write | AccessRights.Execute;
    private const byte DefaultFlags = AclEntry.InheritsAll;

    private static readonly int Trials = TestSize.Of(4000, 20_000);

    private static readonly IdMap Ids = new([new IdMapEntry("S-1-5-21-7-7-7-5", 20, IsGroup: true)], "S-1-5-21-1-2-3");

    // Users of Linux and of the domain, one who has the id of all whom the volume does not know, and one without any.
    private static readonly string[] Users =
    [
        "S-1-22-1-1001", "S-1-22-1-1002", "S-1-5-21-1-2-3-1103", "S-1-5-21-1-2-3-1104", "S-1-22-1-65534",
        "S-1-5-21-9-9-9-1",
    ];

    private static readonly string[] Groups =
    [
        "S-1-22-2-1001", "S-1-22-2-1002", "S-1-5-21-1-2-3-2103", "S-1-5-32-544", "S-1-5-21-7-7-7-5", "S-1-22-2-65534",
        "S-1-5-21-9-9-9-2", "S-1-5-4",
    ];

    private static readonly string[] Special = ["S-1-1-0", "S-1-5-11", "S-1-5-18", "S-1-3-0", "S-1-3-1"];

    [Test]
    public void Linux_GivesNobodyMoreThanWindows_ToAFile()
    {
        var random = new Random(1);
        int given = 0;
        for (int i = 0; i < Trials; i++)
        {
            var entries = MakeEntries(random);
            string owner = Pick(random, Users, Groups);
            string group = Pick(random, Groups, Users);
            var rights = PosixRights.Of(ToParts(owner, group, entries), Ids);
            byte[] acl = rights.AccessAcl ?? TestAcl.Of(rights.Permissions);
            Assert.That(PosixAcl.IsValid(acl), Is.True);
            Assert.That(PosixAcl.ToMode(acl, 0), Is.EqualTo(rights.Permissions));
            var person = Person.Make(random);
            given += Check(acl, rights.Uid, rights.Gid, person, entries, $"{i}: {owner} {group} {person}");
        }

        Assert.That(given, Is.GreaterThan(Trials / 4), "something is given at all");
    }

    [Test]
    public void Linux_GivesNobodyMoreThanWindows_ToWhatIsMadeInADirectory()
    {
        var random = new Random(2);
        int given = 0;
        for (int i = 0; i < Trials; i++)
        {
            var entries = MakeEntries(random);
            string owner = Pick(random, Users, Groups);
            var rights = PosixRights.Of(ToParts(owner, Pick(random, Groups, Users), entries), Ids, isDirectory: true);
            var maker = Person.Make(random);
            byte[] ofDirectory = rights.AccessAcl ?? TestAcl.Of(rights.Permissions);
            bool canMake = maker.Uid is { } uid && maker.Gid is not null
                && PosixAcl.Allows(ofDirectory, rights.Uid, rights.Gid, uid, maker.IsIn, 3);
            if (rights.DefaultAcl is not { } acl || !canMake)
                continue;
            Assert.That(PosixAcl.IsValid(acl), Is.True);
            foreach (byte flag in new byte[] { 1, 2 })
            {
                var inherited = entries.Where(entry => (entry.Flags & flag) != 0)
                    .Select(entry => entry with { Flags = 0, Sid = maker.Replace(entry.Sid) }).ToList();
                var other = Person.Make(random);
                foreach (var person in other.User == maker.User ? [maker] : new[] { maker, other })
                {
                    given += Check(
                        acl, maker.Uid!.Value, maker.Gid!.Value, person, inherited, $"{i}: {maker} makes, {person}");
                }
            }
        }

        Assert.That(given, Is.GreaterThan(Trials / 20), "something is given at all");
    }

    [Test]
    public void UsersAndGroups_OfUsualDescriptors_KeepTheirRights()
    {
        const AccessRights read = AccessRights.ReadData | AccessRights.Execute;
        var rights = PosixRights.Of(
            ToParts(
                "S-1-5-21-1-2-3-1103",
                "S-1-5-21-1-2-3-513",
                [
                    new(AclEntry.Allow, DefaultFlags, AccessRights.All, "S-1-5-18"),
                    new(AclEntry.Allow, DefaultFlags, AccessRights.All, "S-1-5-32-544"),
                    new(AclEntry.Allow, DefaultFlags, AccessRights.All, "S-1-5-21-1-2-3-1103"),
                    new(AclEntry.Allow, DefaultFlags, read, "S-1-5-32-545"),
                    new(AclEntry.Allow, DefaultFlags, read, "S-1-22-1-7"),
                ]),
            Ids,
            isDirectory: true);
        Assert.That(Describe(rights.AccessAcl), Is.EqualTo("u::7 u:7:5 g::0 g:544:7 g:545:5 m:7 o:0"));
        Assert.That(rights.Permissions, Is.EqualTo(0x1f8));

        // Whoever makes something has it on Windows as what he is, and here as its owner.
        Assert.That(
            Describe(rights.DefaultAcl), Is.EqualTo("u::7 u:7:5 u:1049679:7 g::0 g:544:7 g:545:5 g:1049679:7 m:7 o:0"));
    }

    [TestCase(AccessRights.None, ExpectedResult = 0x3ffU, Description = "others may not delete what is not theirs")]
    [TestCase(AccessRights.DeleteChild, ExpectedResult = 0x1ffU)]
    public uint Directory_InWhichOthersCannotDelete_IsSticky(AccessRights more)
    {
        return PosixRights.Of(
            ToParts(
                "S-1-22-1-1001",
                "S-1-22-2-1001",
                [
                    new(AclEntry.Allow, 0, AccessRights.All, "S-1-22-1-1001"),
                    new(AclEntry.Allow, 0, Modify | more, "S-1-1-0"),
                ]),
            Ids,
            isDirectory: true).Permissions;
    }

    [Test]
    public void Acl_OfMoreUsersThanItMayHave_DeniesEverybodyWhatTheLastAreDenied()
    {
        var entries = Enumerable.Range(1, 40)
            .Select(static uid => new Ace(AclEntry.Allow, 0, Modify, $"S-1-22-1-{uid}"))
            .Append(new Ace(AclEntry.Deny, 0, Write, "S-1-22-1-41"))
            .Append(new Ace(AclEntry.Allow, 0, Modify, "S-1-1-0")).ToList();
        var rights = PosixRights.Of(ToParts("S-1-22-1-1001", "S-1-22-2-1001", entries), Ids);
        Assert.That(PosixAcl.EntriesOf(rights.AccessAcl).Length, Is.EqualTo(32 + 4));
        Assert.That(rights.Permissions & 7, Is.EqualTo(5));
    }

    private static int Check(
        byte[] acl, uint owner, uint group, Person person, List<Ace> entries, string about)
    {
        // Linux consults an ACL only if the mode has a bit of the group.
        if (PosixAcl.ToMode(acl, 0) is var mode && (mode & 0x38) == 0)
            acl = TestAcl.Of(mode);
        int given = 0;
        for (uint access = 1; access <= 7 && person.Uid is not null; access++)
        {
            if (!PosixAcl.Allows(acl, owner, group, person.Uid.Value, person.IsIn, access))
                continue;
            var wanted = ((access & 4) != 0 ? AccessRights.ReadData : 0) | ((access & 2) != 0 ? Write : 0)
                | ((access & 1) != 0 ? AccessRights.Execute : 0);
            Assert.That(
                person.IsGiven(wanted, entries), Is.True,
                $"{about} gets {access} by {Describe(acl)} of {string.Join(' ', entries)}");
            given++;
        }

        return given;
    }

    private static List<Ace> MakeEntries(Random random)
    {
        AccessRights[] rights =
        [
            AccessRights.ReadData, Write, AccessRights.Execute, AccessRights.AppendData, Modify, AccessRights.All,
            (AccessRights)0x10000000, (AccessRights)0x80000000, (AccessRights)0x40000000,
        ];
        byte[] flags = [0, 0, 3, 3, 11, 1, 2, 9];
        var entries = new List<Ace>();
        for (int i = random.Next(1, 7); i > 0; i--)
        {
            byte type = random.Next(4) == 0 ? AclEntry.Deny : AclEntry.Allow;
            entries.Add(new Ace(
                type, flags[random.Next(flags.Length)], rights[random.Next(rights.Length)],
                Pick(random, Special, random.Next(2) == 0 ? Users : Groups)));
        }

        return entries;
    }

    private static string Pick(Random random, string[] some, string[] others)
    {
        string[] from = random.Next(3) == 0 ? others : some;
        return from[random.Next(from.Length)];
    }

    private static SecurityParts ToParts(string owner, string group, List<Ace> entries)
    {
        var builder = new AclEntries.Builder(new byte[4000]);
        foreach (var entry in entries)
            builder.Add(entry.Type, entry.Flags, entry.Rights, ToSid(entry.Sid));
        byte[] descriptor = new SecurityParts
        {
            Control = SecurityParts.HasDacl,
            Owner = ToSid(owner),
            Group = ToSid(group),
            Dacl = builder.Build(),
        }.ToArray();
        Assert.That(SecurityParts.TryRead(descriptor, out var parts), Is.True);
        return parts;
    }

    private static byte[] ToSid(string text)
    {
        Assert.That(Sid.TryParse(text, out byte[] sid), Is.True);
        return sid;
    }

    private static string Describe(byte[]? acl)
    {
        var texts = new List<string>();
        foreach (var entry in PosixAcl.EntriesOf(acl))
        {
            texts.Add(entry.Tag.Value switch
            {
                PosixAclEntry.TagUserObj => $"u::{entry.Perm.Value}",
                PosixAclEntry.TagUser => $"u:{entry.Id.Value}:{entry.Perm.Value}",
                PosixAclEntry.TagGroupObj => $"g::{entry.Perm.Value}",
                PosixAclEntry.TagGroup => $"g:{entry.Id.Value}:{entry.Perm.Value}",
                PosixAclEntry.TagMask => $"m:{entry.Perm.Value}",
                _ => $"o:{entry.Perm.Value}",
            });
        }

        return string.Join(' ', texts);
    }

    private sealed record Ace(byte Type, byte Flags, AccessRights Rights, string Sid);

    /// <summary>Somebody who has logged on, on either system.</summary>
    private sealed record Person(string User, string[] Groups)
    {
        public uint? Uid => Ids.UserOf(ToSid(User));

        /// <summary>Of his first group, which his files get.</summary>
        public uint? Gid => Ids.GroupOf(ToSid(Groups[0]));

        public static Person Make(Random random) => new(
            Users[random.Next(Users.Length)],
            [.. PosixRightsTests.Groups.OrderBy(_ => random.Next()).Take(random.Next(1, 4))]);

        public bool IsIn(uint gid) => Groups.Any(group => group != "S-1-5-4" && Ids.GroupOf(ToSid(group)) == gid);

        public string Replace(string sid) => sid switch
        {
            "S-1-3-0" => User,
            "S-1-3-1" => Groups[0],
            _ => sid,
        };

        /// <summary>As Windows decides it: the first entry that names a right counts.</summary>
        public bool IsGiven(AccessRights wanted, List<Ace> entries)
        {
            foreach (var entry in entries)
            {
                bool isMeant = (entry.Flags & AclEntry.InheritOnly) == 0
                    && (entry.Sid is "S-1-1-0" or "S-1-5-11" || entry.Sid == User || Groups.Contains(entry.Sid));
                var rights = entry.Rights switch
                {
                    (AccessRights)0x10000000 => AccessRights.All,
                    (AccessRights)0x80000000 => AccessRights.ReadData,
                    (AccessRights)0x40000000 => Write,
                    _ => entry.Rights,
                };
                if (isMeant && entry.Type == AclEntry.Deny && (rights & wanted) != 0)
                    return false;
                if (isMeant && entry.Type == AclEntry.Allow)
                    wanted &= ~rights;
            }

            return wanted == 0;
        }

        public override string ToString() => $"{User} in {string.Join(',', Groups)}";
    }
}
