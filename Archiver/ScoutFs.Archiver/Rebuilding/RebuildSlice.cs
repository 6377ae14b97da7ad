namespace ScoutFs.Archiver.Rebuilding;

/// <summary>An inclusive range of a lost volume's inode numbers, which a rebuild checkpoints as a whole.</summary>
/// <param name="Low">The first number.</param>
/// <param name="High">The last.</param>
/// <param name="FileCount">Its inodes other than directories.</param>
/// <param name="DirectoryCount">Its directories.</param>
internal readonly record struct RebuildSlice(ulong Low, ulong High, long FileCount, long DirectoryCount)
{
    /// <summary>All its inodes.</summary>
    public long Count => FileCount + DirectoryCount;

    /// <summary>This slice together with the next.</summary>
    public RebuildSlice Join(RebuildSlice next) =>
        new(Low, next.High, FileCount + next.FileCount, DirectoryCount + next.DirectoryCount);
}
