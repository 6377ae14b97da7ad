namespace ScoutFs.Volume.Data;

/// <summary>A read of one block into the <see cref="DataBuffers"/>. Guarded by the mount-wide lock.</summary>
/// <param name="ino">The inode that maps the block.</param>
/// <param name="blkno">The block.</param>
internal sealed class PendingLoad(ulong ino, ulong blkno)
{
    /// <summary>The inode that maps the block.</summary>
    public readonly ulong Ino = ino;

    /// <summary>The block.</summary>
    public readonly ulong Blkno = blkno;

    /// <summary>True if the block may have changed on the device, or left the inode, since the load began.</summary>
    public bool IsOutdated;
}
