using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Lends the kernel pages of files under their lock, and has it write out and drop them before the lock goes
/// (DESIGN.md, "Pages are lent").</summary>
/// <remarks>Any thread.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Way to the kernel.</param>
/// <param name="files">Opens files of this mount.</param>
internal sealed class PageCacheCoherence(FileSystem fs, FuseNotifier notifier, SelfMountFiles files) : IPageCacheLeaseHolder
{
    private const int PollMs = 1;

    // Changes of a file that is partly archived would have to wait here, while other nodes make theirs. So pages that
    // can be changed are given only of a file that is all there.
    private const WriteFlags UntilAllIsThere = WriteFlags.IsWriteBack | WriteFlags.OnlyWaits;

    /// <summary>Files that are open or have pages.</summary>
    public OpenFileTable Files { get; } = new(fs);

    /// <summary>What the kernel knows of the sizes of files.</summary>
    public InodeSizeSync Sizes { get; } = new(fs, notifier, files);

    /// <summary>A file is being opened: its mappings may be used from the answer on.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="access">What it is opened for.</param>
    /// <param name="interrupted">Ends a wait.</param>
    /// <returns>None; Cancelled, and it is not open.</returns>
    public async ValueTask<FsError> OpenAsync(ulong ino, SharedAccess access, CancellationToken interrupted)
    {
        var file = Files.Open(ino, access);
        await Sizes.SettleAsync(file, interrupted);
        if (!access.HasFlag(SharedAccess.ChangesPages))
            return FsError.None;
        if (await file.AsyncMutex.EnterAsync(interrupted) != FsError.None)
        {
            Files.Close(ino, access);
            return FsError.Cancelled;
        }

        if (file.Lent == LockMode.Read)
            await DropAllAsync(file);
        file.AsyncMutex.Leave();
        return FsError.None;
    }

    /// <summary>A program learns the size of a file: it may use mappings up to there.</summary>
    public ValueTask SettleSizeAsync(ulong ino, CancellationToken interrupted) =>
        Files.FindOpen(ino) is { } file ? Sizes.SettleAsync(file, interrupted) : default;

    /// <summary>See <see cref="InodeSizeSync.CorrectAsync"/>.</summary>
    public ValueTask CorrectSizeAsync(ulong ino, bool isLocked) => Sizes.CorrectAsync(ino, isLocked, this);

    /// <summary>Reads pages for the kernel; parameters and outcome are those of any read.</summary>
    public async ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino, ulong offset, Memory<byte> target, bool waits, bool isAccess, CancellationToken interrupted)
    {
        var file = Files.FindOpen(ino)!;
        var pages = OpenFileState.PagesOf(offset, (ulong)target.Length);
        file.OnAsked(pages);
        while (true)
        {
            var (error, read) = await FetchAsync(file, offset, target, isAccess, interrupted);
            if (error == FsError.None)
                return (error, read);

            // Without a loan: whoever brings the contents needs the lock.
            if (error == FsError.Offline && waits)
            {
                (error, _) = file.WriterCount > 0
                    ? await fs.WriteAsync(ino, offset, target, false, false, UntilAllIsThere, interrupted)
                    : await fs.ReadStagedAsync(ino, offset, target, interrupted);
            }

            if (error == FsError.None)
                continue;
            file.OnAnswered(pages);
            return (error, 0);
        }
    }

    /// <summary>Releases contents of a file to the archive, while the kernel has no pages of it that can be changed.
    /// </summary>
    /// <returns>What the step does.</returns>
    public async ValueTask<bool> ReleaseAsync(ulong ino, Func<ValueTask<bool>> step)
    {
        var file = Files.Open(ino, SharedAccess.None);
        _ = await file.AsyncMutex.EnterAsync(CancellationToken.None);
        try
        {
            if (file.Lent == LockMode.Write)
                await DropAllAsync(file);
            return await step();
        }
        finally
        {
            file.AsyncMutex.Leave();
            Files.Close(ino, SharedAccess.None);
        }
    }

    /// <summary>How many bytes of pages that the kernel writes out belong to the file: it may not know yet that another
    /// node has made it shorter.</summary>
    public async ValueTask<int> CountWithinAsync(ulong ino, ulong offset, int bytes)
    {
        var (error, item) = await fs.GetAttributesAsync(ino, CancellationToken.None);
        return error == FsError.None ? (int)Math.Min((ulong)bytes, item.Size - Math.Min(item.Size, offset)) : bytes;
    }

    /// <inheritdoc/>
    public Task GiveBackAsync(LockRange range) => GiveBackAsync(
        Enumerable.Range(0, (int)FormatConstants.LockGroupSize).Select(nr => range.Start.First + (ulong)nr));

    /// <summary>Has the kernel write out and drop all that it has of some files.</summary>
    public async Task GiveBackAsync(IEnumerable<ulong> inos)
    {
        try
        {
            foreach (var file in Files.ListWithPages(inos))
                await DropAllAsync(file);
        }
        catch (Exception failure)
        {
            fs.Isolate($"Pages of mapped files cannot be taken back from the kernel: {failure.Message}");
        }
    }

    /// <summary>Has the kernel write back and drop pages, while no read of the file's pages can succeed.</summary>
    /// <remarks>The kernel would wait for a page that it is asking for, so those are left out. Where it has begun to
    /// ask for another one it may be waiting already: a new thread goes round that.</remarks>
    public async Task DropAsync(OpenFileState file, (ulong From, ulong To) pages)
    {
        int asked = file.AskedCount;
        var dropped = DropAnsweredAsync();
        while (await Task.WhenAny(dropped, Task.Delay(PollMs)) != dropped)
        {
            if (asked == file.AskedCount)
                continue;
            asked = file.AskedCount;
            dropped = DropAnsweredAsync();
        }

        Task DropAnsweredAsync() => notifier.DropPagesAsync(file.Ino, file.ListAnswered(pages));
    }

    private async ValueTask<(FsError Error, int Read)> FetchAsync(
        OpenFileState file, ulong offset, Memory<byte> target, bool isAccess, CancellationToken interrupted)
    {
        if (await file.AsyncMutex.EnterAsync(interrupted) != FsError.None)
            return (FsError.Cancelled, 0);
        var mode = file.WriterCount > 0 ? LockMode.Write : LockMode.Read;
        var (error, loan) = await fs.BorrowAsync(file.Ino, mode, this, interrupted);
        int read = 0;
        try
        {
            const WriteFlags isAllThere = UntilAllIsThere | WriteFlags.NeverWaits;
            if (error == FsError.None && mode == LockMode.Write)
                (error, _) = await fs.WriteAsync(file.Ino, offset, target, false, false, isAllThere, interrupted);
            if (error == FsError.None)
                (error, read) = await fs.ReadAsync(file.Ino, offset, target, false, interrupted, isAccess);
            if (error != FsError.None)
                return (error, 0);
            await Sizes.SettleAsync(file, CancellationToken.None);
            file.Lent = file.Lent == LockMode.Read ? LockMode.Read : mode;
            file.OnAnswered(OpenFileState.PagesOf(offset, (ulong)target.Length));
            return (error, read);
        }
        finally
        {
            if (loan is not null)
                fs.EndFetch(loan);
            file.AsyncMutex.Leave();
        }
    }

    private async Task DropAllAsync(OpenFileState file)
    {
        file.DropStartedMs = Environment.TickCount64;
        await DropAsync(file, (0, OpenFileState.End));
        file.DropStartedMs = 0;
        file.Lent = LockMode.Null;
    }
}
