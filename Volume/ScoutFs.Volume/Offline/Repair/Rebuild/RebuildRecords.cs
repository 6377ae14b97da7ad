using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>The sorters through which the steps of a rebuild pass their results.</summary>
/// <remarks>The keys of per-inode records are item keys with types below that of the inode item. Merged, they give
/// everything about an inode just before its items.</remarks>
internal sealed class RebuildRecords(ScratchSpace scratch) : IDisposable
{
    /// <summary>Key type of an <see cref="InodeRecord"/> for an inode that does not come back.</summary>
    public const byte GoneType = 0;

    /// <summary>Key type of an <see cref="InodeRecord"/>. It replaces one of <see cref="GoneType"/>.</summary>
    public const byte InodeType = 1;

    /// <summary>Key type of an <see cref="InodeFact"/>.</summary>
    public const byte FactType = 2;

    /// <summary>Key type of the <see cref="LinkRecord"/> of a lost inode, with the directory as second part.</summary>
    public const byte LostNameType = 3;

    /// <summary>Where they spill.</summary>
    public ScratchSpace Scratch => scratch;

    /// <summary>An <see cref="InodeRecord"/> for each inode that has items.</summary>
    public RecordSorter Inodes { get; } = new(scratch);

    /// <summary>An <see cref="InodeRecord"/> for each directory that is known only from its entries.</summary>
    public RecordSorter InventedDirectories { get; } = new(scratch);

    /// <summary>Facts and lost names.</summary>
    public RecordSorter Facts { get; } = new(scratch);

    /// <summary>Finished xattr, symlink and offline extent items.</summary>
    public RecordSorter Attached { get; } = new(scratch);

    /// <summary>A <see cref="LinkRecord"/> for each item of a directory entry, by directory and position.</summary>
    public RecordSorter EntryItems { get; } = new(scratch);

    /// <summary>Finished items of directory entries.</summary>
    public RecordSorter Links { get; } = new(scratch);

    /// <summary>A <see cref="DataClaim"/> for each extent, by its first data block.</summary>
    public RecordSorter Claims { get; } = new(scratch);

    /// <summary>Finished items of extents that had data blocks.</summary>
    public RecordSorter Extents { get; } = new(scratch);

    /// <summary>Finished items of the zones below that of the inodes. Totals are still to be summed.</summary>
    public RecordSorter Indexes { get; } = new(scratch);

    /// <summary>The greatest inode number that was seen.</summary>
    public ulong MaxIno { get; private set; }

    /// <summary>The latest ctime that was seen.</summary>
    public DateTimeOffset? NewestChange { get; set; }

    private RecordSorter[] Sorters =>
        [Inodes, InventedDirectories, Facts, Attached, EntryItems, Links, Claims, Extents, Indexes];

    /// <summary>Whether an inode can have a number. Greater ones would leave no numbers for new inodes.</summary>
    public static bool IsValidIno(ulong ino) => ino is > 0 and < 1UL << 62;

    /// <summary>Notes that an inode number is or was in use.</summary>
    public void See(ulong ino) => MaxIno = Math.Max(MaxIno, ino);

    /// <summary>Gives back the scratch space of all sorters.</summary>
    public void Dispose() => Array.ForEach(Sorters, static sorter => sorter.Dispose());

    /// <summary>Saves or loads everything.</summary>
    public async ValueTask SaveOrLoadAsync(SavedState state)
    {
        MaxIno = state.SaveOrLoad(MaxIno);
        long newestSec = state.SaveOrLoad(NewestChange?.ToUnixTimeSeconds() ?? 0);
        NewestChange = newestSec > 0 ? DateTimeOffset.FromUnixTimeSeconds(newestSec) : null;
        foreach (var sorter in Sorters)
            await sorter.SaveOrLoadAsync(state);
    }

    /// <summary>Adds a fact about an inode.</summary>
    public void AddFact(ulong ino, in InodeFact fact) => Facts.AddStruct(new ItemKey(KeyZone.Fs, ino, FactType), fact);
}
