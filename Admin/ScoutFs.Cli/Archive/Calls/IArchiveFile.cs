using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>An open file or directory of a mount, and through it the volume, as archive agents see them.</summary>
/// <remarks>Calls fail with <see cref="ArchiveCallException"/>. What they take and give is what archive.proto says of
/// the messages' fields. One call at a time.</remarks>
internal interface IArchiveFile : IDisposable
{
    /// <summary>Totals of the volume; free space may be missing.</summary>
    Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken);

    /// <summary>Whether the volume allows kernel-module nodes; false if that cannot be read.</summary>
    Task<bool> AllowsLinuxNodesAsync(CancellationToken cancellationToken);

    /// <summary>Whoever holds free blocks.</summary>
    Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken);

    /// <summary>Makes the volume as large as its devices have become.</summary>
    Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken);

    /// <summary>Versions, blocks and time of creation of the file; more may be missing.</summary>
    Task<FileState> GetStateAsync(CancellationToken cancellationToken);

    /// <summary>The same of a file in this directory.</summary>
    /// <param name="name">As paths of this system have it.</param>
    /// <param name="cancellationToken">Gives up.</param>
    Task<FileState> GetStateOfAsync(string name, CancellationToken cancellationToken);

    /// <summary>Attributes of the file, at least those asked for.</summary>
    Task<FileState> GetAttributesAsync(ArchiveFields fields, CancellationToken cancellationToken);

    /// <summary>Sets attributes of the file.</summary>
    Task SetAttributesAsync(SetFileRequest changes, CancellationToken cancellationToken);

    /// <summary>Sets version unless 0, size and both times, as the older call of Linux does.</summary>
    Task RestoreAsync(
        ulong dataVersion, ulong size, bool isOffline, Time ctime, Time crtime, CancellationToken cancellationToken);

    /// <summary>Frees blocks whose contents the archive has.</summary>
    Task ReleaseAsync(ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>Brings contents back.</summary>
    /// <returns>Bytes, maybe fewer than given.</returns>
    Task<int> StageAsync(
        ulong dataVersion, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken);

    /// <summary>Makes archived blocks holes.</summary>
    Task PunchOfflineAsync(ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>Moves blocks of another file, opened in the same way, to this one.</summary>
    Task MoveBlocksAsync(
        IArchiveFile from, ulong fromOffset, ulong length, ulong toOffset, CancellationToken cancellationToken);

    /// <summary>Where the contents of the file lie.</summary>
    IAsyncEnumerable<Extent> ListExtentsAsync(CancellationToken cancellationToken);

    /// <summary>Inodes in the order of their last change, from a place to another.</summary>
    IAsyncEnumerable<InodePlace> WalkInodesAsync(
        InodeIndex index, InodePlace first, InodePlace last, CancellationToken cancellationToken);

    /// <summary>Inodes that exist, from a number on, in its group of 1024.</summary>
    Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken);

    /// <summary>Names of an inode, without paths.</summary>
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

    /// <summary>Blocks for which operations of the mount wait, behind a place, in order.</summary>
    IAsyncEnumerable<WaitingBlock> ListWaitingAsync(
        ulong afterIno, ulong afterBlock, CancellationToken cancellationToken);

    /// <summary>Ends waiting operations with an error.</summary>
    /// <returns>How many there were.</returns>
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
/// <param name="Block">Block of 4 KiB of the file.</param>
/// <param name="Operations">Bits of <see cref="WaitingOperation"/>.</param>
internal readonly record struct WaitingBlock(ulong Ino, ulong Block, int Operations);

/// <summary>Attributes, by their bits in calls of Linux (archive §9.7).</summary>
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
    /// <param name="errno">Number of the error on Linux.</param>
    /// <param name="advice">What happened and what to do, full sentences; or empty.</param>
    public ArchiveCallException(int errno, string advice)
        : base(advice) => Errno = errno;

    /// <summary>Number of the error on Linux.</summary>
    public int Errno { get; }
}
