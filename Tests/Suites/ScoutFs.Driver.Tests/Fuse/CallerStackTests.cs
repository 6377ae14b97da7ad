using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Callers;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Only a complete stack without a path walk lets a caller pass an unverified directory.</summary>
public sealed class CallerStackTests
{
    [TestCase("fuse_permission inode_permission vfs_unlink do_syscall_64 entry_SYSCALL_64_after_hwframe", true)]
    [TestCase("fuse_permission inode_permission path_openat el0_svc", true)]
    [TestCase("fuse_permission link_path_walk.part.0 path_openat entry_SYSCALL_64_after_hwframe", false)]
    [TestCase("fuse_permission lookup_one_unlocked nfsd_lookup ret_from_fork", false)]
    [TestCase("fuse_permission inode_permission", false)]
    [TestCase("", false)]
    public void IsPastPathWalk_ForAStack_IsTrueOnlyIfCertain(string functions, bool isPast)
    {
        string stack = string.Concat(functions.Split(' ').Select(static name => $"[<0>] {name}+0x5d/0xd0\n"));
        Assert.That(CallerStack.IsPastPathWalk(stack), Is.EqualTo(isPast));
    }
}
