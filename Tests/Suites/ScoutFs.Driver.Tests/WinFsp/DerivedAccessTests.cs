using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Compares the access checks of Windows and Linux on random files that Linux has written.</summary>
internal sealed class DerivedAccessTests
{
    private const string Domain = "S-1-5-21-1-2-3";
    private const AccessRights WriteData = AccessRights.WriteData | AccessRights.AppendData;

    // The IDs are written out, so that the expected access does not depend on the map.
    private static readonly (string Sid, uint Id)[] Users =
    [
        (Domain + "-1104", 1001), (Domain + "-1105", 1_049_681), (Domain + "-1106", 30_000),
        ("S-1-5-21-9-9-9-1000", uint.MaxValue), ("S-1-5-20", uint.MaxValue),
    ];

    private static readonly (string Sid, uint Id)[] Groups =
        [(Domain + "-513", 100), (Domain + "-2000", 1_050_576), (Domain + "-2001", 30_000), ("S-1-5-32-544", 544)];

    // Tokens have these SIDs, and Cygwin's scheme gives them the IDs of unrelated Linux accounts.
    private static readonly (string Sid, uint Id)[] WellKnown =
    [
        ("S-1-1-0", 65_792), ("S-1-2-0", 66_048), ("S-1-5-2", 2), ("S-1-5-4", 4), ("S-1-5-6", 6), ("S-1-5-11", 11),
        ("S-1-5-15", 15), ("S-1-5-113", 113), ("S-1-5-1000", 1000), ("S-1-5-32-545", 545), ("S-1-16-8192", 401_408),
    ];

    private static readonly IdMap Ids = new([new(Users[0].Sid, 1001, false), new(Groups[0].Sid, 100, true)], Domain)
    {
        Directory = new DirectoryIds([new(Users[2].Sid, 30_000, false), new(Groups[2].Sid, 30_000, true)], []),
    };

    [Test]
    public void Descriptor_OfAnyLinuxFile_AllowsWhatLinuxAllows([Values] bool isDirectory)
    {
        var random = new Random(1);
        uint[] unmapped = [0, 20, 544, 65_534, .. WellKnown.Select(static one => one.Id)];
        for (int trial = TestSize.Of(20_000, 500_000); trial > 0; trial--)
        {
            byte[] acl = MakeAcl(random, NextUid, NextGid);
            uint type = isDirectory ? FileMode.Directory : FileMode.Regular;
            uint mode = type | ((uint)random.Next(8) << 9) | PosixAcl.ToMode(acl, 0);
            var item = new InodeItem { Uid = NextUid(), Gid = NextGid(), Mode = mode };
            byte[] defaultAcl = isDirectory && random.Next(2) == 0 ? MakeAcl(random, NextUid, NextGid) : [];
            var user = Users[random.Next(Users.Length)];
            var groups = Array.FindAll(Groups, _ => random.Next(2) == 0);
            var granted = Check(
                PosixDescriptor.Make(item, PosixAcl.IsTrivial(acl) ? [] : acl, defaultAcl, Ids),
                [user.Sid, .. groups.Concat(WellKnown).Select(static one => one.Sid)]);

            // The owner could give itself the permission to search.
            bool isOwner = user.Id == item.Uid;
            bool mayWrite = Allows(isDirectory && !isOwner ? 3U : 2U);
            bool mayDelete = mayWrite && isDirectory && (isOwner || (mode & PosixRights.Sticky) == 0);
            var expected = AccessRights.Always | (isOwner ? AccessRights.Owners : 0)
                | (Allows(4) ? AccessRights.ReadData : 0) | (Allows(1) ? AccessRights.Execute : 0)
                | (mayWrite ? WriteData | AccessRights.WriteAttributes | AccessRights.WriteEa : 0)
                | (mayDelete ? AccessRights.DeleteChild : 0);

            // Administrators control a directory that gives their group rwx, like the root of an early volume.
            bool controls = isDirectory && item.Gid == 544U && groups.Contains(Groups[^1])
                && PosixAcl.Allows(acl, item.Uid, item.Gid, uint.MaxValue, static gid => gid == 544, 7);
            if ((controls ? granted & expected : granted) != expected)
            {
                Assert.Fail($"{user} in {string.Join(',', groups)} gets {granted} instead of {expected} from "
                    + $"{item.Uid.Value}:{item.Gid.Value} {Convert.ToString(mode, 8)} {Convert.ToHexString(acl)}");
            }

            bool Allows(uint access) =>
                PosixAcl.Allows(acl, item.Uid, item.Gid, user.Id, gid => groups.Any(one => one.Id == gid), access);
        }

        uint NextUid() => random.Next(2) == 0 ? Users[random.Next(3)].Id : unmapped[random.Next(unmapped.Length)];

        uint NextGid() => random.Next(2) == 0 ? Groups[random.Next(4)].Id : unmapped[random.Next(unmapped.Length)];
    }

    private static AccessRights Check(byte[] descriptor, HashSet<string> token)
    {
        _ = SecurityParts.TryRead(descriptor, out var parts);
        var granted = token.Contains(Sid.ToText(parts.Owner)) ? AccessRights.WriteDac : AccessRights.None;
        var decided = granted;
        foreach (var entry in AclEntries.Of(parts.Dacl))
        {
            if ((entry.Flags & AclEntry.InheritOnly) != 0 || !token.Contains(Sid.ToText(entry.Sid)))
                continue;
            granted |= entry.Type == AclEntry.Allow ? entry.Rights & ~decided : 0;
            decided |= entry.Rights;
        }

        return granted;
    }

    private static byte[] MakeAcl(Random random, Func<uint> nextUid, Func<uint> nextGid)
    {
        if (random.Next(2) == 0)
            return TestAcl.Of((uint)random.Next(512));
        PosixAclEntry[] entries =
        [
            Entry(PosixAclEntry.TagUserObj), .. Named(PosixAclEntry.TagUser, nextUid),
            Entry(PosixAclEntry.TagGroupObj), .. Named(PosixAclEntry.TagGroup, nextGid),
            Entry(PosixAclEntry.TagMask), Entry(PosixAclEntry.TagOther),
        ];
        return [2, 0, 0, 0, .. MemoryMarshal.AsBytes(entries.AsSpan())];

        PosixAclEntry Entry(ushort tag, uint id = uint.MaxValue) =>
            new() { Tag = tag, Perm = (ushort)random.Next(8), Id = id };

        IEnumerable<PosixAclEntry> Named(ushort tag, Func<uint> next) =>
            Enumerable.Range(0, random.Next(4)).Select(_ => next()).Distinct().Order().Select(id => Entry(tag, id));
    }
}
