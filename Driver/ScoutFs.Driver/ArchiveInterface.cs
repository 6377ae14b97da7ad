using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>Implements the archive ioctls of Linux scoutfs: their structures, permission checks, counts and
/// errors.</summary>
/// <remarks>
/// <para>The engine (<see cref="FileSystem"/>) does the work. This class reads a call's structure, checks permissions
/// in the same order as Linux scoutfs, and copies out the results. It copies in batches, to bound memory use, and never
/// while a lock is held.</para>
/// <para>Thread-safe; calls may run concurrently.</para>
/// </remarks>
public sealed partial class ArchiveInterface
{
    // Entries per batch, each of up to 48 bytes.
    private const int BatchEntries = 1024;

    private readonly FileSystem _fs;
    private readonly IPageCacheControl _caches;
    private readonly ArchiveFiles _files;

    /// <summary>Creates the interface of a mount.</summary>
    /// <param name="fs">The mounted volume.</param>
    /// <param name="caches">Controls the OS page cache.</param>
    public ArchiveInterface(FileSystem fs, IPageCacheControl caches)
    {
        _fs = fs;
        _caches = caches;
        _files = new ArchiveFiles(fs, caches);
    }

    // The preconditions of a call, in the order in which they are checked.
    [Flags]
    private enum Needs
    {
        None = 0,
        Readable = 1 << 0,
        Writable = 1 << 1,
        Administrator = 1 << 2,
        Search = 1 << 3,
    }

    /// <summary>Whether an ioctl changes the volume.</summary>
    /// <param name="request">The ioctl number, which need not be an <see cref="ArchiveRequest"/>.</param>
    /// <returns>False for an unknown one.</returns>
    public static bool IsChange(uint request) => (ArchiveRequest)request is ArchiveRequest.Release
        or ArchiveRequest.Stage or ArchiveRequest.SetAttrMore or ArchiveRequest.MoveBlocks
        or ArchiveRequest.ResizeDevices or ArchiveRequest.SetAttrX or ArchiveRequest.AddQuotaRule
        or ArchiveRequest.DelQuotaRule or ArchiveRequest.PunchOffline or ArchiveRequest.InjectTotlDelta;

    /// <summary>Handles an ioctl.</summary>
    /// <param name="request">The ioctl number, which need not be an <see cref="ArchiveRequest"/>.</param>
    /// <param name="ino">The regular file or directory on which it is made, kept open during the call.</param>
    /// <param name="address">Address of its structure in the caller's memory.</param>
    /// <param name="caller">The calling process.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>None with 0 or a count; or UnknownRequest, BadAddress, BadHandle, NotPermitted, or an error of the
    /// specific call.</returns>
    public ValueTask<(FsError Error, int Result)> HandleAsync(
        uint request, ulong ino, ulong address, IArchiveCaller caller, CancellationToken cancellationToken)
    {
        const Needs readableByAdministrator = Needs.Readable | Needs.Administrator;
        if (IsChange(request) && !caller.MayChange)
            return new((FsError.ReadOnly, 0));
        var call = new ArchiveCall(ino, address, caller, cancellationToken);
        return (ArchiveRequest)request switch
        {
            ArchiveRequest.WalkInodes => RunAsync<ArchiveWalkInodes>(call, Needs.None, WalkInodesAsync),
            ArchiveRequest.InoPath => RunAsync<ArchiveInoPath>(call, Needs.Search, FindPathAsync),
            ArchiveRequest.Release => RunAsync<ArchiveRelease>(call, Needs.None, ReleaseAsync),
            ArchiveRequest.Stage => RunAsync<ArchiveStage>(call, Needs.None, StageAsync),
            ArchiveRequest.StatMore => StatAsync(call),
            ArchiveRequest.DataWaiting => RunAsync<ArchiveDataWaiting>(call, Needs.None, ListWaitingAsync),
            ArchiveRequest.SetAttrMore => RunAsync<ArchiveSetAttrMore>(
                call, Needs.Writable | Needs.Administrator, SetOlderAttributesAsync),
            ArchiveRequest.ListXattrHidden => RunAsync<ArchiveListXattrHidden>(call, Needs.None, ListHiddenAsync),
            ArchiveRequest.SearchXattrs => RunAsync<ArchiveSearchXattrs>(
                call, readableByAdministrator, SearchXattrsAsync),
            ArchiveRequest.StatFsMore => GetStatusAsync(call),
            ArchiveRequest.DataWaitErr => RunAsync<ArchiveDataWaitErr>(call, Needs.Administrator, FailWaitingAsync),
            ArchiveRequest.AllocDetail => RunAsync<ArchiveAllocDetail>(call, Needs.None, ListAllocatorsAsync),
            ArchiveRequest.MoveBlocks => RunAsync<ArchiveMoveBlocks>(call, Needs.None, MoveBlocksAsync),
            ArchiveRequest.ResizeDevices => RunAsync<ArchiveResizeDevices>(
                call, Needs.Readable | Needs.Administrator, ResizeAsync),
            ArchiveRequest.ReadXattrTotals => RunAsync<ArchiveReadXattrTotals>(
                call, readableByAdministrator, ListTotalsAsync),
            ArchiveRequest.GetAllocatedInos => RunAsync<ArchiveGetAllocatedInos>(
                call, readableByAdministrator, ListInodesAsync),
            ArchiveRequest.GetReferringEntries => RunAsync<ArchiveGetReferringEntries>(
                call, Needs.Search, ListLinksAsync),
            ArchiveRequest.GetAttrX => RunAsync<ArchiveAttrXMask>(call, Needs.None, GetAttributesAsync),
            ArchiveRequest.SetAttrX => RunAsync<ArchiveAttrXMask>(call, Needs.Administrator, SetAttributesAsync),
            ArchiveRequest.GetQuotaRules => RunAsync<ArchiveGetQuotaRules>(
                call, Needs.Administrator, ListQuotaRulesAsync),
            ArchiveRequest.AddQuotaRule => RunAsync<ArchiveQuotaRule>(
                call, Needs.Administrator, (made, rule) => ChangeQuotaRuleAsync(made, rule, isAdded: true)),
            ArchiveRequest.DelQuotaRule => RunAsync<ArchiveQuotaRule>(
                call, Needs.Administrator, (made, rule) => ChangeQuotaRuleAsync(made, rule, isAdded: false)),
            ArchiveRequest.ReadXattrIndex => RunAsync<ArchiveReadXattrIndex>(
                call, Needs.Administrator, ListXattrIndexAsync),
            ArchiveRequest.PunchOffline => RunAsync<ArchivePunchOffline>(call, Needs.None, PunchOfflineAsync),
            ArchiveRequest.InjectTotlDelta => RunAsync<ArchiveInjectTotlDelta>(
                call, Needs.Administrator, InjectTotalAsync),
            _ => new((FsError.UnknownRequest, 0)),
        };
    }

    private static async ValueTask<(FsError Error, int Result)> RunAsync<T>(
        ArchiveCall call, Needs needs, Func<ArchiveCall, T, ValueTask<(FsError Error, int Result)>> run)
        where T : unmanaged
    {
        var error = Check(call.Caller, needs);
        if (error != FsError.None)
            return (error, 0);
        var (isRead, arguments) = await call.ReadAsync<T>();
        return isRead ? await run(call, arguments) : (FsError.BadAddress, 0);
    }

    private static FsError Check(IArchiveCaller caller, Needs needs)
    {
        if ((needs & Needs.Readable) != 0 && !caller.HasOpenFor(OpenUses.Read))
            return FsError.BadHandle;
        if ((needs & Needs.Writable) != 0 && !caller.HasOpenFor(OpenUses.Write))
            return FsError.BadHandle;
        bool isRefused = ((needs & Needs.Administrator) != 0 && !caller.IsAdministrator)
            || ((needs & Needs.Search) != 0 && !caller.MaySearchAll);
        return isRefused ? FsError.NotPermitted : FsError.None;
    }

    private static (FsError Error, int Result) Written(bool isWritten, int result = 0) =>
        isWritten ? (FsError.None, result) : (FsError.BadAddress, 0);

    // Copies entries to the caller in batches.
    // next: replaces the previous batch in the list with up to the given number of entries; a short batch is the last.
    // keepsCount: an error after some entries is suppressed; the caller gets it from its next call.
    private static async ValueTask<(FsError Error, int Result)> ListAsync<TFrom, TTo>(
        ArchiveCall call,
        ulong address,
        ulong limit,
        Func<List<TFrom>, int, ValueTask<FsError>> next,
        Func<TFrom, TTo> convert,
        bool keepsCount = false)
        where TTo : unmanaged
    {
        int max = (int)Math.Min(limit, int.MaxValue);
        int done = 0;
        int bytesEach = Disk.SizeOf<TTo>();
        var piece = new List<TFrom>();
        byte[] bytes = [];
        while (done < max)
        {
            int wanted = Math.Min(BatchEntries, max - done);
            var error = await next(piece, wanted);
            if (error == FsError.None && piece.Count > 0)
            {
                int length = piece.Count * bytesEach;
                if (bytes.Length < length)
                    bytes = new byte[length];
                for (int i = 0; i < piece.Count; i++)
                {
                    var entry = convert(piece[i]);
                    Disk.Bytes(in entry).CopyTo(bytes.AsSpan(i * bytesEach));
                }

                ulong target = address + ((ulong)done * (ulong)bytesEach);
                if (!await call.WriteAsync(target, bytes.AsMemory(0, length)))
                    error = FsError.BadAddress;
            }

            if (error != FsError.None)
                return keepsCount && done > 0 ? (FsError.None, done) : (error, 0);
            done += piece.Count;
            if (piece.Count < wanted)
                break;
        }

        return (FsError.None, done);
    }

    // Whether the caller's buffer is 8-byte aligned and holds at least one entry.
    private static bool IsValidBuffer(ulong address, ulong bytes, int entryBytes) =>
        address % sizeof(ulong) == 0 && bytes >= (ulong)entryBytes;
}
