using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check.Items;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>An inode, and what its own items have shown.</summary>
internal struct InodeRecord
{
    /// <summary>The inode item, whose derived fields are still as they were found.</summary>
    public InodeItem Inode;

    /// <summary>Blocks in the extents that were accepted.</summary>
    public BlockCounts Blocks;

    /// <summary>The damage so far.</summary>
    public FileDamage Damage;

    /// <summary>An archive has the data of this data_version.</summary>
    public bool CanRecall;

    /// <summary>It has the <see cref="DamageMark"/> of an earlier repair.</summary>
    public bool HasMark;

    /// <summary>It was most likely deleted, and does not belong in lost+found.</summary>
    public bool IsDisposable;

    /// <summary>Blocks were lost, so wrong derived fields point to wrong items.</summary>
    public bool IsFromDamagedVolume;

    /// <summary>Only for an inode that is gone: it was deleted, not lost.</summary>
    public bool IsDeleted;

    /// <summary>The type as directory entries have it; 255 if there is no inode.</summary>
    public readonly byte Type => ItemsGroup.TypeOf(Inode.Mode & FileMode.TypeMask);

    /// <summary>Whether there is an inode.</summary>
    public readonly bool Exists => Type != byte.MaxValue;

    /// <summary>Whether it is a directory.</summary>
    public readonly bool IsDirectory => Type == (byte)DirentType.Directory;

    /// <summary>Makes up an inode that only root can access.</summary>
    /// <param name="typeBits">The type bits of its mode.</param>
    /// <param name="now">Its times.</param>
    public static InodeRecord Invent(uint typeBits, DateTimeOffset now)
    {
        var time = new Timespec { Sec = now.ToUnixTimeSeconds() };
        uint permissions = typeBits switch { FileMode.Directory => 0x1c0, FileMode.Symlink => 0x1ff, _ => 0x180 };
        return new InodeRecord
        {
            Inode = new InodeItem
            {
                Mode = typeBits | permissions,
                Nlink = 1,
                NextReaddirPos = 2,
                Atime = time,
                Ctime = time,
                Mtime = time,
                Crtime = time,
            },
            Damage = FileDamage.AttributesLost,
        };
    }
}

/// <summary>The sums of a file's extents in blocks of 4 KiB.</summary>
internal struct BlockCounts
{
    /// <summary>Written blocks on the data device.</summary>
    public ulong Online;

    /// <summary>Offline blocks.</summary>
    public ulong Offline;

    /// <summary>Blocks below the file's size that are in an extent of any kind.</summary>
    public ulong Covered;

    /// <summary>The number of blocks that a size needs.</summary>
    public static ulong BlocksOf(ulong sizeBytes) =>
        (sizeBytes / FormatConstants.SmallBlockBytes) + (sizeBytes % FormatConstants.SmallBlockBytes == 0 ? 0u : 1u);

    /// <summary>Counts an extent of a file with the given size.</summary>
    public void Add(ulong first, ulong count, byte flags, ulong sizeBytes)
    {
        Online += flags == 0 ? count : 0;
        Offline += (flags & DataExtentItem.FlagOffline) != 0 ? count : 0;
        Covered += Math.Min(first + count, BlocksOf(sizeBytes)) - Math.Min(first, BlocksOf(sizeBytes));
    }
}

/// <summary>Something that a later step has found out about an inode. The facts of an inode add up.</summary>
internal struct InodeFact
{
    /// <summary>The lengths of names in the directory.</summary>
    public ulong NameBytes;

    /// <summary>Subdirectories of the directory.</summary>
    public ulong Subdirectories;

    /// <summary>One more than the greatest position in the directory.</summary>
    public ulong NextPos;

    /// <summary>The first file block of an extent that was taken away.</summary>
    public ulong CutFirst;

    /// <summary>Its length in blocks; 0: none.</summary>
    public ulong CutCount;

    /// <summary>The number of names that the inode has, if <see cref="SetsLinks"/>.</summary>
    public uint Links;

    /// <summary>Further damage.</summary>
    public FileDamage Damage;

    /// <summary>The flags of the extent that was taken away.</summary>
    public byte CutFlags;

    /// <summary>The inode's link count is wrong.</summary>
    public bool SetsLinks;
}

/// <summary>A directory entry, or one of its three items. In a record the name follows.</summary>
internal struct LinkRecord
{
    /// <summary>The inode at the other end from the one in the key. A deletion has what its own key says about the
    /// entry: the inode of a back reference, or the name hash of a dirent.</summary>
    public ulong Ino;

    /// <summary>The item's seq.</summary>
    public ulong Seq;

    /// <summary>The <see cref="DirentType"/>.</summary>
    public byte Type;

    /// <summary>The key type of the item.</summary>
    public byte ItemType;

    /// <summary>No lost block can have held its deletion.</summary>
    public bool IsCertain;

    /// <summary>It is a deletion item, which has no name.</summary>
    public bool IsDeleted;

    /// <summary>Positive if this is more credible than another, 0 if they are equally so.</summary>
    public readonly int Rank(in LinkRecord other) =>
        IsCertain != other.IsCertain ? (IsCertain ? 1 : -1) : Seq.CompareTo(other.Seq);
}
