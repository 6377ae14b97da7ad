using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>The archive interface of a mounted volume, reached through an open file or directory.</summary>
/// <remarks>Calls throw <see cref="ArchiveCallException"/>. Arguments and results are documented on the corresponding
/// fields in archive.proto. Not thread-safe.</remarks>
internal interface IArchiveFile : IDisposable
{
    /// <summary>Returns the volume's totals; free space may be unset.</summary>
    Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken);

    /// <summary>Whether a kernel-module node may be mounted; false if that cannot be read.</summary>
    Task<bool> MayHaveLinuxNodesAsync(CancellationToken cancellationToken);

    /// <summary>Lists the allocators that hold free blocks.</summary>
    Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken);

    /// <summary>Grows the volume after its devices have grown.</summary>
    Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken);

    /// <summary>Returns the file's versions, block counts and creation time; other fields may be unset.</summary>
    Task<FileState> GetStateAsync(CancellationToken cancellationToken);

    /// <summary>Returns the same state for a file in this directory.</summary>
    /// <param name="name">The file name as the OS presents it.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    Task<FileState> GetStateOfAsync(string name, CancellationToken cancellationToken);

    /// <summary>Returns at least the requested attributes of the file.</summary>
    Task<FileState> GetAttributesAsync(ArchiveFields fields, CancellationToken cancellationToken);

    /// <summary>Sets attributes of the file.</summary>
    Task SetAttributesAsync(SetFileRequest changes, CancellationToken cancellationToken);

    /// <summary>Sets the data version (unless 0), size and both times, like the setattr_more ioctl.</summary>
    Task RestoreAsync(
        ulong dataVersion, ulong size, bool isOffline, Time ctime, Time crtime, CancellationToken cancellationToken);

    /// <summary>Frees archived blocks and marks them offline.</summary>
    Task ReleaseAsync(ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>Writes archived data into offline blocks.</summary>
    /// <returns>The number of bytes staged, which may be less than requested.</returns>
    Task<int> StageAsync(
        ulong dataVersion, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken);

    /// <summary>Turns offline blocks into holes.</summary>
    Task PunchOfflineAsync(ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>Moves blocks of another file, opened in the same way, to this one.</summary>
    Task MoveBlocksAsync(
        IArchiveFile from, ulong fromOffset, ulong length, ulong toOffset, CancellationToken cancellationToken);

    /// <summary>Lists the file's extents.</summary>
    IAsyncEnumerable<Extent> ListExtentsAsync(CancellationToken cancellationToken);

    /// <summary>Lists the inodes between two index positions, in the order of their last change.</summary>
    IAsyncEnumerable<InodePlace> WalkInodesAsync(
        InodeIndex index, InodePlace first, InodePlace last, CancellationToken cancellationToken);

    /// <summary>Lists the allocated inodes from a number to the end of its group of 1024.</summary>
    Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken);

    /// <summary>Lists the directory entries of an inode, without paths.</summary>
    IAsyncEnumerable<Link> ListLinksAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Paths of an inode, from the root of the volume.</summary>
    IAsyncEnumerable<string> ListPathsAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Inodes that may have an xattr tagged "srch".</summary>
    IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken);

    /// <summary>Names of hidden xattrs of the file.</summary>
    IAsyncEnumerable<string> ListHiddenXattrsAsync(CancellationToken cancellationToken);

    /// <summary>Sums over xattrs tagged "totl".</summary>
    IAsyncEnumerable<Total> ListTotalsAsync(CancellationToken cancellationToken);

    /// <summary>Inodes in the order of their xattrs tagged "indx".</summary>
    IAsyncEnumerable<XattrIndexPlace> ListXattrIndexAsync(
        XattrIndexPlace first, XattrIndexPlace last, CancellationToken cancellationToken);

    /// <summary>All quota rules, in storage order.</summary>
    IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken);

    /// <summary>Adds a quota rule, or deletes one.</summary>
    Task ChangeQuotaRuleAsync(QuotaRule rule, bool isAdded, CancellationToken cancellationToken);

    /// <summary>Lists, in order, the offline blocks after a position that this mount is waiting for.</summary>
    IAsyncEnumerable<WaitingBlock> ListWaitingAsync(
        ulong afterIno, ulong afterBlock, CancellationToken cancellationToken);

    /// <summary>Fails blocked operations with an error.</summary>
    /// <returns>The number of operations that were failed.</returns>
    Task<int> FailWaitingAsync(
        ulong ino,
        ulong dataVersion,
        ulong offset,
        ulong length,
        WaitingOperation operation,
        int errno,
        CancellationToken cancellationToken);
}

/// <summary>A block that operations wait for.</summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Block">Logical block number, in 4 KiB blocks.</param>
/// <param name="Operations">Bits of <see cref="WaitingOperation"/>.</param>
internal readonly record struct WaitingBlock(ulong Ino, ulong Block, int Operations);

/// <summary>Attribute mask bits of the attr_x ioctls.</summary>
[Flags]
internal enum ArchiveFields
{
    None = 0,
    MetaSeq = 1 << 0,
    DataSeq = 1 << 1,
    DataVersion = 1 << 2,
    OnlineBlocks = 1 << 3,
    OfflineBlocks = 1 << 4,
    Ctime = 1 << 5,
    Crtime = 1 << 6,
    Size = 1 << 7,
    Retention = 1 << 8,
    Project = 1 << 9,
}

/// <summary>A call of <see cref="IArchiveFile"/> failed.</summary>
internal sealed class ArchiveCallException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="errno">Linux errno.</param>
    /// <param name="advice">The cause and the next step in full sentences, or empty.</param>
    public ArchiveCallException(int errno, string advice)
        : base(advice) => Errno = errno;

    /// <summary>Linux errno.</summary>
    public int Errno { get; }
}
