using System;
using System.Runtime.InteropServices;

namespace ScoutFs.Testing.Syscalls;

/// <summary>Flags of open(2), with the values of x86; <see cref="OpenFlagsExtensions"/> has the others.</summary>
[Flags]
public enum OpenFlags
{
    O_RDONLY = 0,
    O_WRONLY = 1,
    O_RDWR = 2,
    O_CREAT = 0x40,
    O_EXCL = 0x80,
    O_TRUNC = 0x200,
    O_APPEND = 0x400,
    O_NONBLOCK = 0x800,
    O_DSYNC = 0x1000,
    O_DIRECT = 0x4000,
    O_DIRECTORY = 0x10000,
    O_NOFOLLOW = 0x20000,
    O_NOATIME = 0x40000,
    O_CLOEXEC = 0x80000,
    O_SYNC = 0x100000 | O_DSYNC,
    O_PATH = 0x200000,
    O_TMPFILE = 0x400000 | O_DIRECTORY,
}

/// <summary>Translates flags for the processor the tests run on.</summary>
public static class OpenFlagsExtensions
{
    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    /// <summary>The flags as the kernel wants them; three of them moved on ARM.</summary>
    public static int ForKernel(this OpenFlags flags)
    {
        int value = (int)flags;
        if (!IsArm)
            return value;
        int moved = value & ~0x34000;
        if ((value & 0x4000) != 0)
            moved |= 0x10000;
        if ((value & 0x10000) != 0)
            moved |= 0x4000;
        if ((value & 0x20000) != 0)
            moved |= 0x8000;
        return moved;
    }
}
