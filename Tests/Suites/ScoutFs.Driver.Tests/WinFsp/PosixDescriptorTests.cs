using System;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Mode and owner as Windows sees them, and back.</summary>
internal sealed class PosixDescriptorTests
{
    private readonly IdMap _ids = new([], null);

    [TestCase(1001U)]
    [TestCase(0U, Description = "the system, which may do everything besides")]
    public void Make_AnyMode_MapsBackToThatMode(uint uid)
    {
        foreach (uint type in new[] { FileMode.Regular, FileMode.Directory })
        {
            for (uint permissions = 0; permissions <= 0x1ff; permissions++)
            {
                var item = new InodeItem { Mode = type | permissions, Uid = uid, Gid = 544 };
                Assert.That(
                    SecurityParts.TryRead(PosixDescriptor.Make(item, default, default, _ids), out var parts), Is.True);

                // The group and others cannot write to a directory that they may not search.
                uint idle = type == FileMode.Directory ? (~permissions & 9) << 1 : 0;
                Assert.That(PosixRights.Of(parts, _ids), Is.EqualTo(new PosixRights(uid, 544, permissions & ~idle)));
            }
        }
    }

    [Test]
    public void Make_CommonMode_HasNoDenyEntry()
    {
        var item = new InodeItem { Mode = FileMode.Directory | 0x1ed, Uid = 1001, Gid = 1001 };
        Assert.That(SecurityParts.TryRead(PosixDescriptor.Make(item, default, default, _ids), out var parts), Is.True);
        int allowed = 0;
        foreach (var entry in AclEntries.Of(parts.Dacl))
        {
            Assert.That(entry.Type, Is.EqualTo(AclEntry.Allow));
            allowed++;
        }

        // Owner, group and everybody, for the directory and for what is made in it; and the system.
        Assert.That(allowed, Is.EqualTo(7));
    }

    [Test]
    public void Make_PosixAcl_LimitsNamedEntriesByTheMask()
    {
        // rwx for a user and a group that the mask leaves r-x.
        byte[] acl =
        [
            2, 0, 0, 0, 1, 0, 7, 0, 255, 255, 255, 255, 2, 0, 7, 0, 0xe9, 3, 0, 0, 4, 0, 5, 0, 255, 255, 255, 255,
            8, 0, 7, 0, 0xea, 3, 0, 0, 16, 0, 5, 0, 255, 255, 255, 255, 32, 0, 0, 0, 255, 255, 255, 255,
        ];
        var item = new InodeItem { Mode = FileMode.Regular | 0x1e8, Uid = 1003, Gid = 1003 };
        Assert.That(SecurityParts.TryRead(PosixDescriptor.Make(item, acl, default, _ids), out var parts), Is.True);
        foreach (string name in new[] { "S-1-22-1-1001", "S-1-22-2-1002" })
        {
            var rights = AccessRights.None;
            foreach (var entry in AclEntries.Of(parts.Dacl))
            {
                if (entry.Type == AclEntry.Allow && Sid.ToText(entry.Sid) == name)
                    rights |= entry.Rights;
            }

            Assert.That(rights & (AccessRights.ReadData | AccessRights.WriteData | AccessRights.Execute),
                Is.EqualTo(AccessRights.ReadData | AccessRights.Execute), name);
        }
    }

    [Test]
    public void TryRead_TruncatedDescriptor_Fails()
    {
        var item = new InodeItem { Mode = FileMode.Directory | 0x1ed };
        byte[] whole = PosixDescriptor.Make(item, default, default, _ids);
        Assert.That(Enumerable.Range(0, whole.Length).Count(
            length => SecurityParts.TryRead(whole.AsSpan(0, length), out _)), Is.Zero);
    }
}
