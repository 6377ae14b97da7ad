using System.Runtime.InteropServices;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>Types of files, as the upper bits of a mode and as a directory entry have them.</summary>
public enum FileType
{
    Fifo = 1,
    CharacterDevice = 2,
    Directory = 4,
    BlockDevice = 6,
    File = 8,
    Symlink = 10,
    Socket = 12,
}

/// <summary>What statx(2) says about a file.</summary>
public readonly record struct FileStatus
{
    internal const uint TypeAndMode = 3, BasicStats = 0x7ff;

    public FileType Type { get; private init; }

    /// <summary>Permissions and set-id bits, see <see cref="Octal"/>.</summary>
    public int Mode { get; private init; }

    public ulong Ino { get; private init; }

    public uint Links { get; private init; }

    public uint Uid { get; private init; }

    public uint Gid { get; private init; }

    public long Size { get; private init; }

    /// <summary>Allocated space in units of 512 bytes.</summary>
    public long Blocks { get; private init; }

    /// <summary>Device of a device file.</summary>
    public (uint Major, uint Minor) Device { get; private init; }

    /// <summary>Device that the file lies on.</summary>
    public (uint Major, uint Minor) Volume { get; private init; }

    /// <summary>Time of the last access, in nanoseconds since 1970, as all times here.</summary>
    public long Atime { get; init; }

    /// <summary>Time of the last change of contents.</summary>
    public long Mtime { get; private init; }

    /// <summary>Time of the last change of anything.</summary>
    public long Ctime { get; private init; }

    internal static unsafe Result Get(
        int folder, string? path, int flags, out FileStatus status, uint wanted = BasicStats)
    {
        byte* bytes = stackalloc byte[256];
        var result = Result.Of(Libc.Statx(folder, path, flags, wanted, bytes));
        Fields fields = *(Fields*)bytes;
        status = result.Error != Errno.OK
            ? default
            : new FileStatus
            {
                Type = (FileType)(fields.Mode >> 12),
                Mode = Octal.Digits(fields.Mode),
                Ino = fields.Ino,
                Links = fields.Links,
                Uid = fields.Uid,
                Gid = fields.Gid,
                Size = fields.Size,
                Blocks = fields.Blocks,
                Device = (fields.DeviceMajor, fields.DeviceMinor),
                Volume = (fields.VolumeMajor, fields.VolumeMinor),
                Atime = fields.Atime.Total,
                Mtime = fields.Mtime.Total,
                Ctime = fields.Ctime.Total,
            };
        return result;
    }

    /// <summary>Layout of struct statx_timestamp.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Moment
    {
        private readonly long _seconds;
        private readonly uint _nanoseconds;
        private readonly int _reserved;

        public long Total => _seconds * Clock.Second + _nanoseconds;
    }

    /// <summary>Layout of the first fields of struct statx.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 160)]
    private readonly struct Fields
    {
        [FieldOffset(16)] public readonly uint Links;
        [FieldOffset(20)] public readonly uint Uid;
        [FieldOffset(24)] public readonly uint Gid;
        [FieldOffset(28)] public readonly ushort Mode;
        [FieldOffset(32)] public readonly ulong Ino;
        [FieldOffset(40)] public readonly long Size;
        [FieldOffset(48)] public readonly long Blocks;
        [FieldOffset(64)] public readonly Moment Atime;
        [FieldOffset(96)] public readonly Moment Ctime;
        [FieldOffset(112)] public readonly Moment Mtime;
        [FieldOffset(128)] public readonly uint DeviceMajor;
        [FieldOffset(132)] public readonly uint DeviceMinor;
        [FieldOffset(136)] public readonly uint VolumeMajor;
        [FieldOffset(140)] public readonly uint VolumeMinor;
    }
}
