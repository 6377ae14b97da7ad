using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Where a write goes.</summary>
[Flags]
internal enum WriteMode
{
    None = 0,

    /// <summary>At the end of the file, wherever that is.</summary>
    Appends = 1 << 0,

    /// <summary>Never beyond the end: the system writes out what programs have changed in memory.</summary>
    KeepsSize = 1 << 1,
}

/// <summary>What a write has done.</summary>
internal readonly record struct WrittenBytes(int Bytes, FileStat Facts);

/// <content>Contents of files.</content>
internal sealed partial class WinFspOperations
{
    // How long a thread of the system waits for the archive.
    private static readonly TimeSpan ThreadTimeout = TimeSpan.FromSeconds(5);

    private long _readBytes;
    private long _writtenBytes;

    /// <summary>Bytes of files read and written so far.</summary>
    public (ulong Read, ulong Written) GetTransferred() =>
        ((ulong)Volatile.Read(ref _readBytes), (ulong)Volatile.Read(ref _writtenBytes));

    /// <summary>Reads; waits for the archive where contents are offline.</summary>
    /// <returns>Bytes read, less than asked for at the end of the file; EndOfFile at its end and behind; FileIsOffline
    /// where the archive takes too long, or must not be asked.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<NtResult<int>> ReadAsync(
        OpenFile file, ulong offset, Memory<byte> target, CancellationToken cancellationToken)
    {
        if (file.HasDataInXattr)
            return await ReadStreamAsync(file, offset, target, cancellationToken);
        var (error, bytes) = await _fs.ReadAsync(
            file.Ino, offset, target, waitsForStaging: false, cancellationToken, isAccess: true);
        if (error == FsError.Offline && MayRecall(file))
            (error, bytes) = await ReadFromArchiveAsync(file, offset, target);
        if (error != FsError.None)
            return StatusMap.Of(error);
        _ = Interlocked.Add(ref _readBytes, bytes);
        return bytes == 0 && target.Length > 0 ? NtStatus.EndOfFile : bytes;
    }

    /// <summary>Writes; the whole file must be online for that, and is brought from the archive.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<NtResult<WrittenBytes>> WriteAsync(
        OpenFile file,
        ulong offset,
        ReadOnlyMemory<byte> source,
        WriteMode forms,
        CancellationToken cancellationToken)
    {
        if (file.HasDataInXattr)
            return await WriteStreamAsync(file, offset, source, forms, cancellationToken);
        bool keepsSize = (forms & WriteMode.KeepsSize) != 0;
        var error = FsError.None;
        if (keepsSize)
        {
            (error, var item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
            if (error != FsError.None)
                return StatusMap.Of(error);
            source = source[..(int)Math.Min((ulong)source.Length, item.Size - Math.Min(item.Size, offset))];
        }

        // What programs have changed in memory is done: quota has no say in it, and a time that was set since holds.
        var traits = WriteFlags.NeverWaits;
        if (keepsSize)
            traits |= WriteFlags.IsWriteBack | (_open.HasSetTime(file.Ino) ? WriteFlags.KeepsTime : 0);

        // Programs expect all or an error, and the engine may stop between pieces.
        bool isAppend = (forms & WriteMode.Appends) != 0;
        if (!keepsSize && source.Length > WriteOperation.MaxBytes)
            error = await ReserveAsync(file.Ino, isAppend ? null : offset, (ulong)source.Length, cancellationToken);
        int written = 0;
        var after = default(InodeItem);
        while (error == FsError.None && written < source.Length)
        {
            ulong at = offset + (ulong)written;
            var left = source[written..];
            (error, int more, after) = await _fs.WritePieceAsync(
                file.Ino, at, left, isAppend, true, traits, cancellationToken);
            if (error == FsError.None)
                _traits.KeepAfterChange(file.Ino, after.Version, after.Mode);
            if (error == FsError.Offline && MayRecall(file))
                (error, more) = await WriteFromArchiveOnAsync(file, at, left, isAppend);
            written += more;
        }

        // Nobody hears of it but the system, which has answered the program long ago.
        if (error != FsError.None && keepsSize)
            WriteLost(file.Path, StatusMap.Of(error));
        file.HasWrittenSince = true;
        _ = Interlocked.Add(ref _writtenBytes, written);
        if (error == FsError.None && file.IsWriteThrough)
            error = await _fs.SyncDataAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        var (status, facts) = after.Version != 0UL
            ? await DescribeAsync(file, after, cancellationToken)
            : await GetFactsAsync(file, cancellationToken);
        return new NtResult<WrittenBytes>(status, new WrittenBytes(source.Length, facts));
    }

    /// <summary>Sets a file's size.</summary>
    /// <returns>What the file is then; FileIsOffline when it needs contents that the archive does not bring at once:
    /// they are on their way then, and a later try succeeds.</returns>
    public async ValueTask<NtResult<FileStat>> SetSizeAsync(
        OpenFile file, ulong size, CancellationToken cancellationToken)
    {
        if (file.HasDataInXattr)
            return await ResizeStreamAsync(file, size, cancellationToken);
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        bool shrinks = size < item.Size;
        bool needsArchive = item.OfflineBlocks != 0UL && size > 0 && size != item.Size;
        if (error == FsError.None && needsArchive)
        {
            if (!MayRecall(file))
                return NtStatus.FileIsOffline;
            (error, item) = await ResizeFromArchiveAsync(file, size, cancellationToken);
        }
        else if (error == FsError.None && size > item.Size && _options.IsCached)
        {
            // Contents come once the program has long been told that they are written: they must find room.
            error = await _fs.FallocateAsync(
                file.Ino, item.Size, size - item.Size, keepsSize: false, cancellationToken);
            if (error == FsError.None)
                (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        }
        else if (error == FsError.None && size != item.Size)
        {
            // NTFS refuses a size that does not fit. SetEndOfFile would otherwise fail in its second step, which sets
            // the allocation, and leave the new size behind.
            if (size > item.Size)
                error = await _fs.CheckAllocationAsync(file.Ino, item.Size, size - item.Size, cancellationToken);
            if (error == FsError.None)
                (error, item) = await _fs.TruncateAsync(file.Ino, size, cancellationToken);
        }
        else if (error == FsError.None && file.TakenBytes == 0 && InodeAccess.IsRegular(item))
        {
            // As truncate(2) does. No handle has asked for this space; a crash may have left it.
            error = await _fs.FreePreallocatedAsync(file.Ino, size, cancellationToken);
        }

        if (error == FsError.None && shrinks)
            _open.SetAllocation(file, 0);
        file.HasWrittenSince |= error == FsError.None;

        return error != FsError.None ? StatusMap.Of(error) : await DescribeAsync(file, item, cancellationToken);
    }

    /// <summary>Takes space for a file ahead of its contents, or cuts contents that lie beyond the space.</summary>
    public async ValueTask<NtResult<FileStat>> SetAllocationAsync(
        OpenFile file, ulong bytes, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (file.HasDataInXattr)
        {
            // Streams have no space of their own, and the system asks for whole blocks.
            _open.SetAllocation(file, bytes);
            var facts = await GetFactsAsync(file, cancellationToken);
            return facts.Status == NtStatus.Success && bytes < facts.Value.SizeBytes
                ? await SetSizeAsync(file, bytes, cancellationToken)
                : facts;
        }

        if (bytes < item.Size)
            return await SetSizeAsync(file, bytes, cancellationToken);
        if (item.OfflineBlocks == 0UL)
        {
            if (bytes > item.OnlineBlocks * FormatConstants.SmallBlockBytes)
                error = await _fs.FallocateAsync(file.Ino, 0, bytes, keepsSize: true, cancellationToken);
            if (error == FsError.None && InodeAccess.IsRegular(item))
                error = await _fs.FreePreallocatedAsync(file.Ino, bytes, cancellationToken);
        }

        if (error != FsError.None)
            return StatusMap.Of(error);
        _open.SetAllocation(file, bytes);
        return await GetFactsAsync(file, cancellationToken);
    }

    /// <summary>Makes a file durable; without one, everything.</summary>
    public async ValueTask<NtResult<FileStat>> FlushAsync(OpenFile? file, CancellationToken cancellationToken)
    {
        var error = file is null
            ? await _fs.SyncAsync(cancellationToken)
            : await _fs.SyncFileAsync(cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        return file is null ? default(FileStat) : await GetFactsAsync(file, cancellationToken);
    }

    // A write of several pieces gets its blocks first, so that it cannot run out of space half-way. Null: at EOF.
    private async ValueTask<FsError> ReserveAsync(
        ulong ino, ulong? offset, ulong length, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(ino, cancellationToken);
        return error != FsError.None || item.OfflineBlocks != 0UL
            ? error
            : await _fs.FallocateAsync(ino, offset ?? item.Size.Value, length, keepsSize: true, cancellationToken);
    }

    // After a change of more than contents: what a program does through such a file is durable before it is answered.
    private async ValueTask<NtStatus> WriteThroughAsync(
        OpenFile file, NtStatus status, CancellationToken cancellationToken) =>
        status == NtStatus.Success && file.IsWriteThrough
            ? StatusMap.Of(await _fs.SyncFileAsync(cancellationToken))
            : status;

    // These have lambdas, which cost an object a call where they are.
    private async ValueTask<(FsError Error, int Bytes)> ReadFromArchiveAsync(
        OpenFile file, ulong offset, Memory<byte> target)
    {
        var (error, bytes) = await RecallAsync(
            file,
            offset,
            needsAll: false,
            token => _fs.ReadAsync(file.Ino, offset, target, waitsForStaging: true, token, isAccess: true));

        // Whoever reads what he may write is going to: through a mapping perhaps, whose pages cannot wait for long.
        if (error == FsError.None && (file.Granted & AccessRights.WriteData) != 0)
            _recalls.Ask(file.Ino, 0, needsAll: true);
        return (error, bytes);
    }

    private ValueTask<(FsError Error, int Bytes)> WriteFromArchiveOnAsync(
        OpenFile file, ulong offset, ReadOnlyMemory<byte> source, bool isAppend) => RecallAsync(
        file,
        0,
        needsAll: true,
        token => _fs.WriteAsync(file.Ino, offset, source, isAppend, true, token));

    // The system takes no later answer: one of its threads waits.
    private ValueTask<(FsError Error, InodeItem Item)> ResizeFromArchiveAsync(
        OpenFile file, ulong size, CancellationToken cancellationToken) => RecallAsync(
        file,
        0,
        needsAll: true,
        token => _fs.TruncateAsync(file.Ino, size, token),
        ThreadTimeout,
        cancellationToken);

    private async ValueTask<(FsError Error, T Value)> RecallAsync<T>(
        OpenFile file,
        ulong offset,
        bool needsAll,
        Func<CancellationToken, ValueTask<(FsError Error, T Value)>> step,
        TimeSpan? limit = null,
        CancellationToken cancellationToken = default)
    {
        if (!_recalls.IsWaiting(file.Ino))
            RecallBegun(file.Path);
        var result = await _recalls.RunAsync(
            file, limit ?? LimitOf(file), offset, needsAll, step, cancellationToken);
        if (result.Error == FsError.Offline)
            RecallTimedOut(file.Path);
        return result;
    }

    private bool MayRecall(OpenFile file)
    {
        bool mayRecall = _options.RecallsFiles && !file.NeverRecalls
            && !IsAmong(_options.NeverRecallingPrograms, file.ProcessId);
        if (!mayRecall)
            RecallRefused(file.Path);
        return mayRecall;
    }

    private TimeSpan LimitOf(OpenFile file) =>
        IsAmong(_options.AlwaysRecallPrograms, file.ProcessId) ? Timeout.InfiniteTimeSpan : _options.RecallLimit;

    private bool IsAmong(ImmutableArray<string> programs, int processId)
    {
        if (processId == 0 || programs.IsEmpty)
            return false;
        string program = ProgramOf(processId);
        foreach (string one in programs)
        {
            if (program.Equals(one, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }

    // Space behind the end, the time that a program has set before its last writes, and the attribute for archives.
    private async ValueTask<FsError> TidyUpAsync(
        OpenFile file, CleanupTasks tasks, CancellationToken cancellationToken)
    {
        bool freesSpace = (tasks & CleanupTasks.SetAllocation) != 0;
        bool setsArchive = (tasks & CleanupTasks.SetArchive) != 0;
        bool keepsTime = file.MustKeepWriteTime;
        var error = FsError.Stale;
        while (error == FsError.Stale && (freesSpace || setsArchive || keepsTime))
        {
            (error, var item, var traits) = await GetTraitsAsync(file.Ino, cancellationToken);
            if (error != FsError.None)
                return error;
            bool hasMore = false;
            if (freesSpace && InodeAccess.IsRegular(item) && item.OfflineBlocks == 0UL)
                (error, hasMore) = await HasSpaceBehindAsync(file.Ino, item.Size, cancellationToken);
            var xattrs = setsArchive ? SetArchive(file, item, traits) : null;
            if (error != FsError.None || !(hasMore || keepsTime || xattrs is not null))
                return error;
            var changes = new AttributeChanges
            {
                Mtime = keepsTime ? FileTimes.ToTimespec(file.KeptWriteTime) : item.Mtime,
                Ctime = xattrs is null ? item.Ctime : null,
                Xattrs = xattrs,
                Version = item.Version,
            };
            (error, _) = hasMore
                ? await _fs.TruncateAsync(file.Ino, item.Size, changes, cancellationToken)
                : await _fs.SetAttributesAsync(file.Ino, changes, cancellationToken);
        }

        return error == FsError.Stale ? FsError.None : error;
    }

    private async ValueTask<(FsError Error, bool HasSpace)> HasSpaceBehindAsync(
        ulong ino, ulong size, CancellationToken cancellationToken)
    {
        ulong end = FileIoContext.BlocksOf(size) * FormatConstants.SmallBlockBytes;
        var extents = new List<DataExtent>(1);
        var (error, _) = await _fs.ListExtentsAsync(
            ino, end, long.MaxValue - end, extents, 1, cancellationToken);
        return (error, extents.Count > 0);
    }
}
