using System.Runtime.InteropServices;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Soak.Posix;

/// <summary>The fields of struct statx that the test uses.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct Status
{
    [FieldOffset(16)] public readonly uint Links;
    [FieldOffset(20)] public readonly uint Uid;
    [FieldOffset(24)] public readonly uint Gid;
    [FieldOffset(28)] public readonly ushort Mode;
    [FieldOffset(32)] public readonly ulong Ino;
    [FieldOffset(40)] public readonly long Size;
    [FieldOffset(64)] public readonly long AtimeSec;
    [FieldOffset(72)] public readonly uint AtimeNsec;
    [FieldOffset(80)] public readonly long BirthSec;
    [FieldOffset(88)] public readonly uint BirthNsec;
    [FieldOffset(112)] public readonly long MtimeSec;
    [FieldOffset(120)] public readonly uint MtimeNsec;
    [FieldOffset(128)] public readonly uint RdevMajor;
    [FieldOffset(132)] public readonly uint RdevMinor;

    /// <summary>Identifies a file of ext4, which reuses inode numbers.</summary>
    public (ulong Ino, long Sec, uint Nsec) Identity => (Ino, BirthSec, BirthNsec);

    /// <summary>Whether it is a directory.</summary>
    public bool IsDirectory => Mode >> 12 == 4;

    /// <summary>Calls statx(2) without following a final symbolic link; an empty path means the descriptor.</summary>
    public static unsafe Reply Get(int descriptor, string path, out Status status)
    {
        const int emptyPathAndNoFollow = 0x1100;
        const uint basicAndBirth = 0xfff;
        var found = default(Status);
        var reply = Reply.Of(Libc.Statx(descriptor, path, emptyPathAndNoFollow, basicAndBirth, (byte*)&found));
        status = found;
        return reply;
    }
}
