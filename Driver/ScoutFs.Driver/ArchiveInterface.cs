using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>The calls by which archive agents steer a volume, as programs make them: structures in their memory, their
/// rights, counts and errors (archive §9).</summary>
/// <remarks>
/// <para>The engine does the work (<see cref="FileSystem"/>). Here a call's structure is read, rights are checked in
/// the order of the specification, and results are handed over: in pieces, so that no call needs much memory, and
/// never while anything is locked.</para>
/// <para>Any thread, any number of calls at a time.</para>
/// </remarks>
public sealed partial class ArchiveInterface
{
    // Entries handed over at a time, of up to 48 bytes.
    private const int PieceEntries = 1024;

    private readonly FileSystem _fs;
    private readonly IPageCacheControl _caches;
    private readonly ArchiveFiles _files;

    /// <summary>Creates the interface of a mount.</summary>
    /// <param name="fs">The mounted volume.</param>
    /// <param name="caches">What the system holds of its files.</param>
    public ArchiveInterface(FileSystem fs, IPageCacheControl caches)
    {
        _fs = fs;
        _caches = caches;
        _files = new ArchiveFiles(fs, caches);
    }

    // What a call asks of its caller before anything else, in the order of checks.
    [Flags]
    private enum Needs
    {
        None = 0,
        Change = 1 << 0,
        Readable = 1 << 1,
        Writable = 1 << 2,
        Administrator = 1 << 3,
        Search = 1 << 4,
    }

    /// <summary>Makes a call.</summary>
    /// <param name="request">Its number, an <see cref="ArchiveRequest"/> or anything else.</param>
    /// <param name="ino">The regular file or directory that it is made on, in use while the call lasts.</param>
    /// <param name="address">Where its structure lies in the caller's memory.</param>
    /// <param name="caller">Who calls.</param>
    /// <param name="cancellationToken">The caller does not wait any more.</param>
    /// <returns>None, and 0 or a count; UnknownRequest; BadAddress, BadHandle, NotPermitted and whatever the call
    /// lists.</returns>
    public ValueTask<(FsError Error, int Result)> HandleAsync(
        uint request, ulong ino, ulong address, IArchiveCaller caller, CancellationToken cancellationToken)
    {
        const Needs readableByAdministrator = Needs.Readable | Needs.Administrator;
        const Needs changeByAdministrator = Needs.Change | Needs.Administrator;
        var call = new ArchiveCall(ino, address, caller, cancellationToken);
        return (ArchiveRequest)request switch
        {
            ArchiveRequest.WalkInodes => RunAsync<ArchiveWalkInodes>(call, Needs.None, WalkInodesAsync),
            ArchiveRequest.InoPath => RunAsync<ArchiveInoPath>(call, Needs.Search, FindPathAsync),
            ArchiveRequest.Release => RunAsync<ArchiveRelease>(call, Needs.Change, ReleaseAsync),
            ArchiveRequest.Stage => RunAsync<ArchiveStage>(call, Needs.Change, StageAsync),
            ArchiveRequest.StatMore => StatAsync(call),
            ArchiveRequest.DataWaiting => RunAsync<ArchiveDataWaiting>(call, Needs.None, ListWaitingAsync),
            ArchiveRequest.SetAttrMore => RunAsync<ArchiveSetAttrMore>(
                call, Needs.Writable | changeByAdministrator, SetOlderAttributesAsync),
            ArchiveRequest.ListXattrHidden => RunAsync<ArchiveListXattrHidden>(call, Needs.None, ListHiddenAsync),
            ArchiveRequest.SearchXattrs => RunAsync<ArchiveSearchXattrs>(
                call, readableByAdministrator, SearchXattrsAsync),
            ArchiveRequest.StatFsMore => GetStatusAsync(call),
            ArchiveRequest.DataWaitErr => RunAsync<ArchiveDataWaitErr>(call, Needs.Administrator, FailWaitingAsync),
            ArchiveRequest.AllocDetail => RunAsync<ArchiveAllocDetail>(call, Needs.None, ListAllocatorsAsync),
            ArchiveRequest.MoveBlocks => RunAsync<ArchiveMoveBlocks>(call, Needs.Change, MoveBlocksAsync),
            ArchiveRequest.ResizeDevices => RunAsync<ArchiveResizeDevices>(
                call, Needs.Readable | changeByAdministrator, ResizeAsync),
            ArchiveRequest.ReadXattrTotals => RunAsync<ArchiveReadXattrTotals>(
                call, readableByAdministrator, ListTotalsAsync),
            ArchiveRequest.GetAllocatedInos => RunAsync<ArchiveGetAllocatedInos>(
                call, readableByAdministrator, ListInodesAsync),
            ArchiveRequest.GetReferringEntries => RunAsync<ArchiveGetReferringEntries>(
                call, Needs.Search, ListLinksAsync),
            ArchiveRequest.GetAttrX => RunAsync<ArchiveAttrXMask>(call, Needs.None, GetAttributesAsync),
            ArchiveRequest.SetAttrX => RunAsync<ArchiveAttrXMask>(call, changeByAdministrator, SetAttributesAsync),
            ArchiveRequest.GetQuotaRules => RunAsync<ArchiveGetQuotaRules>(
                call, Needs.Administrator, ListQuotaRulesAsync),
            ArchiveRequest.AddQuotaRule => RunAsync<ArchiveQuotaRule>(
                call, changeByAdministrator, (made, rule) => ChangeQuotaRuleAsync(made, rule, isAdded: true)),
            ArchiveRequest.DelQuotaRule => RunAsync<ArchiveQuotaRule>(
                call, changeByAdministrator, (made, rule) => ChangeQuotaRuleAsync(made, rule, isAdded: false)),
            ArchiveRequest.ReadXattrIndex => RunAsync<ArchiveReadXattrIndex>(
                call, Needs.Administrator, ListXattrIndexAsync),
            ArchiveRequest.PunchOffline => RunAsync<ArchivePunchOffline>(call, Needs.Change, PunchOfflineAsync),
            ArchiveRequest.InjectTotlDelta => RunAsync<ArchiveInjectTotlDelta>(
                call, changeByAdministrator, InjectTotalAsync),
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
        if ((needs & Needs.Change) != 0 && !caller.MayChange)
            return FsError.ReadOnly;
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

    // Hands entries over piece by piece.
    // next: fills the list, which holds the last piece still, with up to so many entries; less are the last ones.
    // keepsCount: an error after some entries is not told; the caller meets it when it goes on.
    private static async ValueTask<(FsError Error, int Result)> ListAsync<TFrom, TTo>(
        ArchiveCall call,
        ulong address,
        ulong limit,
        Func<List<TFrom>, int, ValueTask<FsError>> next,
        Func<TFrom, TTo> convert,
        bool keepsCount = false)
        where TTo : unmanaged
    {
        int most = (int)Math.Min(limit, int.MaxValue);
        int done = 0;
        int bytesEach = Disk.SizeOf<TTo>();
        var piece = new List<TFrom>();
        byte[] bytes = [];
        while (done < most)
        {
            int wanted = Math.Min(PieceEntries, most - done);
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

    // The caller's pointer to 8-byte numbers, with room for one entry at least.
    private static bool IsRoom(ulong address, ulong bytes, int entryBytes) =>
        address % sizeof(ulong) == 0 && bytes >= (ulong)entryBytes;
}
