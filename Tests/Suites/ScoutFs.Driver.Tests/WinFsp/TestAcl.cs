using System;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>POSIX ACLs for tests.</summary>
internal static class TestAcl
{
    /// <summary>One that says no more than some permission bits.</summary>
    public static byte[] Of(uint permissions)
    {
        byte[] acl =
        [
            2, 0, 0, 0,
            (byte)PosixAclEntry.TagUserObj, 0, (byte)((permissions >> 6) & 7), 0, 255, 255, 255, 255,
            (byte)PosixAclEntry.TagGroupObj, 0, (byte)((permissions >> 3) & 7), 0, 255, 255, 255, 255,
            (byte)PosixAclEntry.TagOther, 0, (byte)(permissions & 7), 0, 255, 255, 255, 255,
        ];
        return PosixAcl.IsValid(acl) ? acl : throw new InvalidOperationException("That is no ACL.");
    }
}
