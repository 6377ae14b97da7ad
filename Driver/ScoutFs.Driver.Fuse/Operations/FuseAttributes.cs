using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Converts between the attributes of inodes and those of FUSE.</summary>
internal static class FuseAttributes
{
    private const uint SmallBlocksToSectors = FormatConstants.SmallBlockBytes / 512;

    /// <summary>The attributes of a reply.</summary>
    public static FuseAttr Of(ulong ino, in InodeItem item) => new()
    {
        Ino = ino,
        Size = InodeAccess.VisibleSize(item),
        Blocks = SectorsOf(item),
        AtimeSec = item.Atime.Sec,
        MtimeSec = item.Mtime.Sec,
        CtimeSec = item.Ctime.Sec,
        AtimeNsec = item.Atime.Nsec,
        MtimeNsec = item.Mtime.Nsec,
        CtimeNsec = item.Ctime.Nsec,
        Mode = item.Mode,
        Nlink = item.Nlink,
        Uid = item.Uid,
        Gid = item.Gid,
        Rdev = ToWireDevice(item.Rdev),
        BlockBytes = FormatConstants.SmallBlockBytes,
    };

    /// <summary>The st_blocks of an inode, which includes its offline blocks.</summary>
    public static ulong SectorsOf(in InodeItem item) =>
        (item.OnlineBlocks + item.OfflineBlocks) * SmallBlocksToSectors;

    /// <summary>A time in the form of statx(2).</summary>
    public static FuseStatxTime StatxTime(in Timespec time) => new() { Sec = time.Sec, Nsec = time.Nsec };

    /// <summary>A device number of the kernel, as the volume stores it.</summary>
    public static uint FromWireDevice(uint device)
    {
        uint major = (device & 0xfff00) >> 8;
        uint minor = (device & 0xff) | ((device >> 12) & 0xfff00);
        return (major << 20) | minor;
    }

    // The volume stores a 12-bit major above a 20-bit minor. The kernel's user-space encoding splits the minor.
    private static uint ToWireDevice(uint device)
    {
        uint major = device >> 20;
        uint minor = device & 0xfffff;
        return (minor & 0xff) | (major << 8) | ((minor & ~0xffU) << 12);
    }
}
