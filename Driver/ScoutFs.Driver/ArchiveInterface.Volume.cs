using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Quota;

namespace ScoutFs.Driver;

/// <content>Calls that act on the whole volume.</content>
public sealed partial class ArchiveInterface
{
    private ValueTask<(FsError Error, int Result)> ListWaitingAsync(ArchiveCall call, ArchiveDataWaiting wanted)
    {
        if (wanted.Flags != 0)
            return new((FsError.Invalid, 0));
        return ListAsync<DataWaiting, ArchiveDataWaitingEntry>(
            call,
            wanted.Entries,
            wanted.EntryCount,
            (piece, count) =>
            {
                if (piece.Count > 0)
                    (wanted.AfterIno, wanted.AfterBlock) = (piece[^1].Ino, piece[^1].Block);
                piece.Clear();
                piece.AddRange(_fs.ListWaiting(wanted.AfterIno, wanted.AfterBlock, count));
                return new(FsError.None);
            },
            static waiting => new ArchiveDataWaitingEntry
            {
                Ino = waiting.Ino,
                Block = waiting.Block,
                Ops = (byte)waiting.Op,
            });
    }

    private ValueTask<(FsError Error, int Result)> FailWaitingAsync(ArchiveCall call, ArchiveDataWaitErr wanted)
    {
        const long greatestErrno = 4095;
        if (wanted.Length == 0)
            return new((FsError.None, 0));
        if (wanted.Ops > byte.MaxValue || wanted.Error is >= 0 or < -greatestErrno)
            return new((FsError.Invalid, 0));
        var reason = FsError.AgentError + (ushort)-wanted.Error;
        var (error, count) = _fs.FailWaitingRange(
            wanted.Ino, wanted.Offset, wanted.Length, (DataWaitOp)wanted.Ops, reason);
        return new((error, count));
    }

    private async ValueTask<(FsError Error, int Result)> GetStatusAsync(ArchiveCall call)
    {
        var (error, status) = await _fs.GetStatusAsync(call.Cancelled);
        if (error != FsError.None)
            return (error, 0);
        return Written(await call.WriteAsync(call.Address, new ArchiveStatFsMore
        {
            Fsid = status.Fsid,
            Rid = status.Rid,
            CommittedSeq = status.CommittedSeq,
            TotalMetaBlocks = status.TotalMetaBlocks,
            TotalDataBlocks = status.TotalDataBlocks,
            ReservedMetaBlocks = status.ReservedMetaBlocks,
        }));
    }

    private async ValueTask<(FsError Error, int Result)> ListAllocatorsAsync(
        ArchiveCall call, ArchiveAllocDetail wanted)
    {
        var details = new List<AllocatorDetail>();
        var error = await _fs.ListAllocatorsAsync(details, call.Cancelled);
        if (error == FsError.None && (ulong)details.Count > wanted.EntryCount)
            error = FsError.Overflow;
        if (error != FsError.None)
            return (error, 0);
        int next = 0;
        return await ListAsync<AllocatorDetail, ArchiveAllocDetailEntry>(
            call,
            wanted.Entries,
            (ulong)details.Count,
            (piece, count) =>
            {
                piece.Clear();
                piece.AddRange(details.GetRange(next, count));
                next += count;
                return new(FsError.None);
            },
            static detail => new ArchiveAllocDetailEntry
            {
                Id = detail.Id,
                Blocks = detail.Blocks,
                Flags = (byte)((detail.IsMeta ? ArchiveAllocDetailEntry.IsMeta : 0)
                    | (detail.IsAvailable ? ArchiveAllocDetailEntry.IsAvailable : 0)),
            });
    }

    private async ValueTask<(FsError Error, int Result)> ResizeAsync(ArchiveCall call, ArchiveResizeDevices wanted) =>
        (await _fs.ResizeAsync(wanted.TotalMetaBlocks, wanted.TotalDataBlocks, call.Cancelled), 0);

    private async ValueTask<(FsError Error, int Result)> ListTotalsAsync(
        ArchiveCall call, ArchiveReadXattrTotals wanted)
    {
        const int entryBytes = 40;
        if (!IsValidBuffer(wanted.Totals, wanted.TotalsBytes, entryBytes))
            return (FsError.Invalid, 0);
        var at = ToName(wanted.Name);
        var greatest = new TotalName(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue);
        return await ListAsync<XattrTotal, ArchiveXattrTotal>(
            call,
            wanted.Totals,
            wanted.TotalsBytes / entryBytes,
            (piece, count) =>
            {
                if (piece.Count > 0 && piece[^1].Name == greatest)
                {
                    piece.Clear();
                    return new(FsError.None);
                }

                if (piece.Count > 0)
                    at = After(piece[^1].Name);
                return _fs.ListTotalsAsync(at, piece, count, call.Cancelled);
            },
            static total =>
            {
                var entry = new ArchiveXattrTotal { Total = total.Total, Count = total.Count };
                (entry.Name[0], entry.Name[1], entry.Name[2]) = (total.Name.A, total.Name.B, total.Name.C);
                return entry;
            });
    }

    private ValueTask<(FsError Error, int Result)> ListXattrIndexAsync(ArchiveCall call, ArchiveReadXattrIndex wanted)
    {
        var at = new IndexedXattr(wanted.First.Major, wanted.First.Minor, wanted.First.Ino);
        var last = new IndexedXattr(wanted.Last.Major, wanted.Last.Minor, wanted.Last.Ino);
        if ((at.Major, at.Minor, at.Ino).CompareTo((last.Major, last.Minor, last.Ino)) > 0)
            return new((FsError.Invalid, 0));
        return ListAsync<IndexedXattr, ArchiveXattrIndexEntry>(
            call,
            wanted.Entries,
            wanted.EntryCount,
            (piece, count) =>
            {
                if (piece.Count > 0 && piece[^1] == last)
                {
                    piece.Clear();
                    return new(FsError.None);
                }

                if (piece.Count > 0)
                    at = After(piece[^1]);
                return _fs.ListXattrIndexAsync(at, last, piece, count, call.Cancelled);
            },
            static entry => new ArchiveXattrIndexEntry { Major = entry.Major, Minor = entry.Minor, Ino = entry.Ino });
    }

    private async ValueTask<(FsError Error, int Result)> InjectTotalAsync(
        ArchiveCall call, ArchiveInjectTotlDelta wanted) =>
        (await _fs.InjectTotalAsync(ToName(wanted.Name), wanted.Total, wanted.Count, call.Cancelled), 0);

    private async ValueTask<(FsError Error, int Result)> ListQuotaRulesAsync(
        ArchiveCall call, ArchiveGetQuotaRules wanted)
    {
        if (_fs.FormatVersion < 2)
            return (FsError.Unsupported, 0);
        var at = new QuotaRulePosition(wanted.Iterator0, wanted.Iterator1);
        var (error, count) = await ListAsync<QuotaRuleItem, ArchiveQuotaRule>(
            call,
            wanted.Rules,
            wanted.RuleCount,
            async (piece, limit) =>
            {
                (var listed, at) = await _fs.ListQuotaRulesAsync(at, piece, limit, call.Cancelled);
                return listed;
            },
            static item => ToRule(item));
        if (error != FsError.None)
            return (error, 0);
        (wanted.Iterator0, wanted.Iterator1) = (at.Hash, at.Collision);
        return Written(await call.WriteAsync(call.Address, wanted), count);
    }

    private async ValueTask<(FsError Error, int Result)> ChangeQuotaRuleAsync(
        ArchiveCall call, ArchiveQuotaRule rule, bool isAdded) =>
        (await _fs.ChangeQuotaRuleAsync(ToItem(rule), isAdded, call.Cancelled), 0);

    private static ArchiveQuotaRule ToRule(in QuotaRuleItem item)
    {
        var rule = new ArchiveQuotaRule
        {
            Limit = item.Limit,
            Prio = item.Prio,
            Op = item.Op,
            RuleFlags = item.RuleFlags,
        };
        for (int i = 0; i < 3; i++)
        {
            rule.NameValue[i] = item.NameVal[i];
            rule.NameSource[i] = item.NameSource[i];
            rule.NameFlags[i] = item.NameFlags[i];
        }

        return rule;
    }

    // Omits the caller's padding, because rules are compared byte for byte.
    private static QuotaRuleItem ToItem(in ArchiveQuotaRule rule)
    {
        var item = new QuotaRuleItem
        {
            Limit = rule.Limit,
            Prio = rule.Prio,
            Op = rule.Op,
            RuleFlags = rule.RuleFlags,
        };
        for (int i = 0; i < 3; i++)
        {
            item.NameVal[i] = rule.NameValue[i];
            item.NameSource[i] = rule.NameSource[i];
            item.NameFlags[i] = rule.NameFlags[i];
        }

        return item;
    }

    private static TotalName ToName(in ArchiveNames names) => new(names[0], names[1], names[2]);

    private static TotalName After(TotalName name)
    {
        var (b, c) = Next(name.B, name.C);
        return new TotalName(b == 0 && c == 0 ? name.A + 1 : name.A, b, c);
    }

    private static IndexedXattr After(IndexedXattr place)
    {
        var (minor, ino) = Next(place.Minor, place.Ino);
        return new IndexedXattr((byte)(minor == 0 && ino == 0 ? place.Major + 1 : place.Major), minor, ino);
    }
}
