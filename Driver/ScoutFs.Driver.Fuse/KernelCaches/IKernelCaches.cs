using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.Locks;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.KernelCaches;

/// <summary>Decides what the kernel may cache, and keeps that valid. This is all that differs between the requests of
/// a standalone mount and those of a cluster mount (see docs/internals/fuse.md).</summary>
/// <remarks>Thread-safe. A member that has nothing to wait for completes synchronously, without allocation.</remarks>
internal interface IKernelCaches
{
    /// <summary>A request may wait for a lock after it has opened an inode that its reply introduces.</summary>
    bool MayWaitToIntroduce { get; }

    /// <summary>A name can appear between the kernel's LOOKUP and its CREATE.</summary>
    bool HasCreateRaces { get; }

    /// <summary>No write(2) leaves its data in the page cache, and the kernel does not remove file capabilities before
    /// one.</summary>
    bool AreWritesDirect { get; }

    /// <summary>The flags of the reply to OPENDIR.</summary>
    uint DirectoryOpenFlags { get; }

    /// <summary>The listings in progress, and those that the kernel has cached.</summary>
    DirectoryListings Listings { get; }

    /// <summary>Protects files that other nodes use; null if standalone, or with share_modes=0.</summary>
    ShareModeClaims? ShareModes { get; }

    /// <summary>Whether applications would take a file for one hole, although a mapping may have filled it.</summary>
    static bool MayHideMappedData(in InodeItem item) => item.Size != 0UL && item.OnlineBlocks == 0UL
        && item.OfflineBlocks == 0UL && InodeAccess.IsRegular(item);

    /// <summary>Handles INIT: adapts the features that any mount wants.</summary>
    FuseFlags Negotiate(FuseKernel kernel, FuseFlags wanted);

    /// <summary>Records the arrival of any request.</summary>
    void OnReceived(FuseRequest request);

    /// <summary>Records that the kernel has dropped references to an inode.</summary>
    void OnForget(ulong ino);

    /// <summary>Waits until a GETATTR may be answered.</summary>
    ValueTask<FsError> AdmitGetAttrAsync(FuseRequest request);

    /// <summary>Corrects the kernel's size for a GETATTR whose caller uses that size instead of the reply.</summary>
    ValueTask CorrectSizeAsync(FuseRequest request);

    /// <summary>Raises the kernel's size before an application learns the size and uses mappings up to it.</summary>
    ValueTask SettleSizeAsync(FuseRequest request, ulong ino);

    /// <summary>Raises the kernel's size of a file that an archive agent has extended.</summary>
    Task RaiseSizeAsync(ulong ino, ulong sizeBytes);

    /// <summary>Records that the kernel takes a size from a reply even if an invalidation crosses it.</summary>
    void MarkSizeStale(ulong ino);

    /// <summary>Writes back the mapped pages of a file; returns null if that needs the inode lock.</summary>
    Task? TryWriteBackAsync(ulong ino, CancellationToken interrupted);

    /// <summary>Records that a reply is about to give the kernel these attributes.</summary>
    /// <returns>Their timeout in seconds. With 0 the kernel asks again each time.</returns>
    ulong OnAttributesReply(FuseRequest request, ulong ino, in InodeItem item);

    /// <summary>Records the dentry that a reply gives to the kernel, a negative one for inode 0.</summary>
    /// <returns>Its timeout in seconds.</returns>
    ulong GrantDentry(FuseRequest request, ReadOnlySpan<byte> name, ulong ino, in InodeItem item);

    /// <summary>Records that the kernel discards the request's dentry, because the reply proves it wrong.</summary>
    void OnDentryDiscarded(FuseRequest request);

    /// <summary>Records a successful UNLINK or RMDIR.</summary>
    void OnUnlinked(FuseRequest request);

    /// <summary>Records a successful RENAME into the directory <paramref name="to"/>.</summary>
    void OnRenamed(FuseRequest request, ulong to, bool isExchange);

    /// <summary>Returns when all kernels know the new name of what was renamed, if that is a directory.</summary>
    ValueTask ReportMoveAsync(ulong directory, ReadOnlyMemory<byte> name);

    /// <summary>Records that an archive agent has changed a directory without the kernel's knowledge.</summary>
    void OnDirectoryChanged(ulong directory);

    /// <summary>Whether an inode without links may get one, as after O_TMPFILE.</summary>
    bool IsLinkable(ulong ino);

    /// <summary>Records a successful LINK.</summary>
    void OnLinked(ulong ino);

    /// <summary>Handles OPEN.</summary>
    ValueTask OpenAsync(FuseRequest request);

    /// <summary>What a CREATE or TMPFILE opens its file for.</summary>
    SharedAccess AccessOf(FuseRequest request);

    /// <summary>Records the open of a file that CREATE or TMPFILE has created.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="access">What it is opened for.</param>
    /// <param name="isUnnamed">The request is TMPFILE.</param>
    /// <returns>The nanoseconds to add to the timeout of its attributes.</returns>
    uint OnCreated(ulong ino, SharedAccess access, bool isUnnamed);

    /// <summary>Records the open of a file that CREATE has found.</summary>
    /// <returns>None, or Cancelled, in which case the file is not open.</returns>
    ValueTask<FsError> OpenExistingAsync(ulong ino, SharedAccess access, CancellationToken interrupted);

    /// <summary>The handle and flags of the file that CREATE or TMPFILE has opened.</summary>
    FuseOpenOut NewOpenFile(SharedAccess access);

    /// <summary>Undoes an open whose reply does not reach the kernel, so that no RELEASE follows.</summary>
    void OnOpenUndelivered(ulong ino, in FuseOpenOut opened);

    /// <summary>Records a RELEASE.</summary>
    void OnRelease(FuseRequest request);

    /// <summary>Handles SETLK, SETLKW, GETLK and FLUSH. They fail with ENOSYS if the kernel keeps the file locks, and
    /// it then sends no more.</summary>
    ValueTask HandleFileLockAsync(FuseRequest request);

    /// <summary>Whether a READ bypasses the page cache.</summary>
    bool IsDirect(in FuseReadIn read);

    /// <summary>Makes the changes of mappings visible to a direct READ.</summary>
    /// <returns>None or Cancelled.</returns>
    ValueTask<FsError> BeginDirectReadAsync(FuseRequest request, in FuseReadIn read);

    /// <summary>Makes sure that the data of a direct READ reaches the caller's buffer.</summary>
    /// <param name="request">The request.</param>
    /// <param name="target">The buffer of the reply.</param>
    /// <param name="readBytes">How much was read; positive.</param>
    ValueTask<FsError> EndDirectReadAsync(FuseRequest request, Memory<byte> target, int readBytes);

    /// <summary>Serves a READ for the page cache. Parameters and result are those of a normal read.</summary>
    ValueTask<(FsError Error, int Read)> ReadPagesAsync(
        FuseRequest request, Memory<byte> target, bool waitsForStaging, bool isAccess);

    /// <summary>Writes the bytes of an application's WRITE.</summary>
    /// <param name="request">The request.</param>
    /// <param name="sizeBytes">If <see cref="AreWritesDirect"/>, the file's size after the request arrived.</param>
    ValueTask<(FsError Error, int Written)> WriteAsync(FuseRequest request, ulong sizeBytes);

    /// <summary>Records that an application's WRITE has failed or was short, also before <see cref="WriteAsync"/>.
    /// </summary>
    void OnWriteIncomplete(FuseRequest request, bool hasFailed);

    /// <summary>Refuses a SETATTR of the size that may only undo a failed write.</summary>
    /// <returns>The refusal; or, unless it is null, the change counter that the inode must still have.</returns>
    ValueTask<(FsError Error, ulong? Version)> AdmitTruncationAsync(FuseRequest request);

    /// <summary>Records the arrival of a writeback.</summary>
    /// <returns>The file to which the caller reports its end, if writebacks are counted.</returns>
    OpenFileState? BeginWriteback(ulong ino);

    /// <summary>Returns how many bytes of a writeback belong to the file.</summary>
    ValueTask<int> CountWritebackAsync(ulong ino, ulong offset, int bytes);

    /// <summary>Records that the kernel drops pages by itself, for a truncation or FALLOCATE.</summary>
    void OnPagesDiscarded(ulong ino);

    /// <summary>Drops a range of pages, on a kernel whose direct I/O does not; otherwise returns null.</summary>
    Task? TryDropPagesAsync(ulong ino, ulong offset, ulong length);

    /// <summary>Runs a release of file data when mappings cannot undo it.</summary>
    /// <returns>The result of the step.</returns>
    ValueTask<bool> ReleaseDataAsync(ulong ino, Func<ValueTask<bool>> step);

    /// <summary>Returns when all kernels know that FALLOCATE has extended a file.</summary>
    ValueTask ReportExtensionAsync(ulong ino, ulong sizeBytes);

    /// <summary>Records that a request changes the size of a file, until the result is disposed.</summary>
    InodeSizeSync.Resize BeginTruncation(ulong ino);

    /// <summary>Returns when all kernels know that a file was truncated.</summary>
    ValueTask ReportTruncationAsync(ulong ino, ulong sizeBytes);

    /// <summary>Makes other nodes commit their changes of an inode. Only the error of the result is meaningful.
    /// </summary>
    ValueTask<(FsError Error, InodeItem Item)> SyncOtherNodesAsync(ulong ino, CancellationToken interrupted);
}
