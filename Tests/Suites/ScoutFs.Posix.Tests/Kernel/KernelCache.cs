using System;
using System.IO;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>What the kernel remembers of filesystems.</summary>
public static class KernelCache
{
    /// <summary>Evicts the unused dentries and inodes of the filesystem under test, so that the kernel asks it again.
    /// </summary>
    public static void Forget()
    {
        if (TestMount.IsOwnVolume)
            Reconfigure(TestMount.Folder);
        else
            DropAll();
    }

    // A reconfiguration without changes shrinks the dentry cache of one superblock, and FUSE drops an inode with its
    // last dentry. Unlike drop_caches, it does not disturb the tests of other processes.
    private static unsafe void Reconfigure(Folder root)
    {
        const int Fsconfig = 431, Fspick = 433, CloseOnExec = 1, EmptyPath = 8, ReconfigureCommand = 7;
        byte empty = 0;
        using OpenFile context = OpenFile.Own(
            Result.Of(Libc.Syscall(Fspick, root.Number, (long)&empty, CloseOnExec | EmptyPath)).Ok("fspick"));
        Result.Of(Libc.Syscall(Fsconfig, context.Number, ReconfigureCommand, 0, 0, 0)).Ok("fsconfig");
    }

    private static void DropAll()
    {
        try
        {
            File.WriteAllText("/proc/sys/vm/drop_caches", "2");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Containers do not allow it. The tests of another filesystem then see its cached inodes.
        }
    }
}
