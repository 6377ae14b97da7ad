using System;
using System.Buffers;
using System.Numerics;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <content>Calls that act on the file on which they are made.</content>
public sealed partial class ArchiveInterface
{
    // End offset of each field of ArchiveAttrX, indexed by its bit in the mask.
    private static ReadOnlySpan<byte> FieldEnds => [24, 32, 40, 48, 56, 68, 80, 88, 96, 104];

    private async ValueTask<(FsError Error, int Result)> ReleaseAsync(ArchiveCall call, ArchiveRelease release)
    {
        if (release.Length == 0)
            return (FsError.None, 0);
        if (!FileSystem.IsBlockRange(release.Offset, release.Length) || !call.Caller.HasOpenFor(OpenUses.Write))
            return (FsError.Invalid, 0);
        if (await CheckRetentionAsync(call) is not FsError.None and var refusal)
            return (refusal, 0);

        return (await _files.ReleaseAsync(
            call.Ino, release.Offset, release.Length, release.DataVersion, call.Cancelled), 0);
    }

    // Unlike in Linux scoutfs, only an administrator may release or stage a retained file: these calls can replace its
    // data, and leave its data_version and mtime as they are.
    private async ValueTask<FsError> CheckRetentionAsync(ArchiveCall call)
    {
        var (error, inode) = await _fs.GetAttributesAsync(call.Ino, call.Cancelled);
        bool isRefused = error == FsError.None && InodeAccess.IsRetained(inode) && !call.Caller.IsAdministrator;
        return isRefused ? FsError.NotPermitted : error;
    }

    private async ValueTask<(FsError Error, int Result)> StageAsync(ArchiveCall call, ArchiveStage stage)
    {
        if (stage.Length < 0 || stage.Offset % FormatConstants.SmallBlockBytes != 0
            || (ulong)stage.Length > ulong.MaxValue - stage.Offset)
        {
            return (FsError.Invalid, 0);
        }

        if (stage.Length == 0)
            return (FsError.None, 0);
        if (!call.Caller.HasOpenFor(OpenUses.Stage))
            return (FsError.Invalid, 0);
        var (error, inode) = await _fs.GetAttributesAsync(call.Ino, call.Cancelled);
        if (error == FsError.None)
        {
            error = WriteOperation.CheckStage(
                inode, stage.Offset, stage.Offset + (ulong)stage.Length, stage.DataVersion);
        }

        int done = 0;
        byte[] piece = ArrayPool<byte>.Shared.Rent(Math.Min(stage.Length, WriteOperation.MaxBytes));
        while (error == FsError.None && done < stage.Length)
        {
            var bytes = piece.AsMemory(0, Math.Min(WriteOperation.MaxBytes, stage.Length - done));
            if (!await call.Caller.Memory.ReadAsync(stage.Buffer + (ulong)done, bytes))
            {
                error = FsError.BadAddress;
                break;
            }

            // For each chunk, because retention may be set during a long call.
            error = await CheckRetentionAsync(call);
            if (error != FsError.None)
                break;
            (error, int staged) = await _fs.StageAsync(
                call.Ino, stage.Offset + (ulong)done, bytes, stage.DataVersion, call.Cancelled);
            done += staged;
        }

        ArrayPool<byte>.Shared.Return(piece);
        if (done == 0)
            return (error, 0);

        // Cached pages belong to the same version. Invalidating them could block on a reader of other offline blocks.
        _caches.DropAttributes(call.Ino);
        return (FsError.None, done);
    }

    private async ValueTask<(FsError Error, int Result)> MoveBlocksAsync(ArchiveCall call, ArchiveMoveBlocks move)
    {
        if (move.Length == 0)
            return (FsError.None, 0);
        ulong lastByte = move.Length - 1;
        if (lastByte > ulong.MaxValue - move.FromOffset || lastByte > ulong.MaxValue - move.ToOffset)
            return (FsError.Overflow, 0);
        var error = call.Caller.FindOpenFile(move.FromHandle, out ulong fromIno);
        if (error == FsError.None && (fromIno == call.Ino || (move.Flags & ~ArchiveMoveBlocks.Stage) != 0))
            error = FsError.Invalid;
        bool isStaging = move.Flags != 0;
        if (error == FsError.None && isStaging)
            error = await CheckRetentionAsync(call);
        if (error != FsError.None)
            return (error, 0);
        bool isPermitted = await call.Caller.MayWriteAsync(call.Ino, call.Cancelled)
            && await call.Caller.MayWriteAsync(fromIno, call.Cancelled);
        var blocks = new BlockMove(
            fromIno,
            move.FromOffset,
            move.Length,
            call.Ino,
            move.ToOffset,
            isStaging,
            move.DataVersion,
            isPermitted);
        return (await _files.MoveBlocksAsync(blocks, call.Cancelled), 0);
    }

    private async ValueTask<(FsError Error, int Result)> PunchOfflineAsync(ArchiveCall call, ArchivePunchOffline punch)
    {
        if (punch.Length == 0)
            return (FsError.None, 0);
        if (!FileSystem.IsBlockRange(punch.Offset, punch.Length))
            return (FsError.Overflow, 0);
        if (punch.Flags != 0 || !call.Caller.HasOpenFor(OpenUses.Write))
            return (FsError.Invalid, 0);
        if (!await call.Caller.MayWriteAsync(call.Ino, call.Cancelled))
            return (FsError.AccessDenied, 0);
        return (await _files.PunchOfflineAsync(
            call.Ino, punch.Offset, punch.Length, punch.DataVersion, call.Cancelled), 0);
    }

    private async ValueTask<(FsError Error, int Result)> StatAsync(ArchiveCall call)
    {
        var (error, inode) = await _files.PinVersionAsync(call.Ino, call.Cancelled);
        if (error != FsError.None)
            return (error, 0);
        return Written(await call.WriteAsync(call.Address, new ArchiveStatMore
        {
            MetaSeq = inode.MetaSeq,
            DataSeq = inode.DataSeq,
            DataVersion = inode.DataVersion,
            OnlineBlocks = inode.OnlineBlocks,
            OfflineBlocks = inode.OfflineBlocks,
            CrtimeSec = (ulong)inode.Crtime.Sec.Value,
            CrtimeNsec = inode.Crtime.Nsec,
        }));
    }

    // A caller built against an older, shorter structure has no memory past the fields that it knows, so access only up
    // to the last requested field.
    private async ValueTask<(FsError Error, int Result)> GetAttributesAsync(ArchiveCall call, ArchiveAttrXMask asked)
    {
        if (asked.Flags != 0)
            return (FsError.Invalid, 0);
        var fields = (AttributeFields)asked.Mask;
        const AttributeFields unchanging = AttributeFields.Crtime | AttributeFields.Retention | AttributeFields.Project;
        var (error, inode) = await _fs.GetFieldsAsync(call.Ino, fields, call.Cancelled);
        if (error == FsError.None && (fields & ~unchanging) != 0)
            (error, inode) = await _files.PinVersionAsync(call.Ino, call.Cancelled);
        if (error != FsError.None || asked.Mask == 0)
            return (error, 0);
        byte[] bytes = new byte[Disk.SizeOf<ArchiveAttrX>()];
        var known = bytes.AsMemory(0, FieldEnds[BitOperations.Log2(asked.Mask)]);
        if (!await call.Caller.Memory.ReadAsync(call.Address, known))
            return (FsError.BadAddress, 0);
        var attributes = ArchiveCall.ToStructure<ArchiveAttrX>(bytes);
        Fill(ref attributes, fields, inode);
        Disk.Bytes(in attributes).CopyTo(bytes);
        return Written(await call.WriteAsync(call.Address, known));
    }

    private static void Fill(ref ArchiveAttrX attributes, AttributeFields fields, in InodeItem inode)
    {
        if (Has(AttributeFields.MetaSeq))
            attributes.MetaSeq = inode.MetaSeq;
        if (Has(AttributeFields.DataSeq))
            attributes.DataSeq = inode.DataSeq;
        if (Has(AttributeFields.DataVersion))
            attributes.DataVersion = inode.DataVersion;
        if (Has(AttributeFields.OnlineBlocks))
            attributes.OnlineBlocks = inode.OnlineBlocks;
        if (Has(AttributeFields.OfflineBlocks))
            attributes.OfflineBlocks = inode.OfflineBlocks;
        if (Has(AttributeFields.Ctime))
            (attributes.CtimeSec, attributes.CtimeNsec) = ((ulong)inode.Ctime.Sec.Value, inode.Ctime.Nsec);
        if (Has(AttributeFields.Crtime))
            (attributes.CrtimeSec, attributes.CrtimeNsec) = ((ulong)inode.Crtime.Sec.Value, inode.Crtime.Nsec);
        if (Has(AttributeFields.Size))
            attributes.Size = inode.Size;
        if (Has(AttributeFields.Retention))
            attributes.Bits = (inode.Flags & InodeItem.FlagRetention) != 0 ? ArchiveAttrX.Retention : 0;
        if (Has(AttributeFields.Project))
            attributes.Project = inode.Proj;

        bool Has(AttributeFields field) => (fields & field) != 0;
    }

    private async ValueTask<(FsError Error, int Result)> SetAttributesAsync(ArchiveCall call, ArchiveAttrXMask asked)
    {
        var fields = (AttributeFields)asked.Mask;
        if ((fields & ~AttributeFields.All) != 0 || (asked.Flags & ~ArchiveAttrX.SizeOffline) != 0)
            return (FsError.Invalid, 0);
        if ((fields & AttributeFields.SinceVersion2) != 0 && _fs.FormatVersion < 2)
            return (FsError.Unsupported, 0);
        if (fields == 0)
            return (FsError.None, 0);
        byte[] bytes = new byte[Disk.SizeOf<ArchiveAttrX>()];
        if (!await call.Caller.Memory.ReadAsync(
            call.Address, bytes.AsMemory(0, FieldEnds[BitOperations.Log2(asked.Mask)])))
        {
            return (FsError.BadAddress, 0);
        }

        var wanted = ArchiveCall.ToStructure<ArchiveAttrX>(bytes);
        return await RestoreAsync(call, new ArchiveAttributes
        {
            DataVersion = Has(AttributeFields.DataVersion) ? wanted.DataVersion : null,
            Size = Has(AttributeFields.Size) ? wanted.Size : null,
            IsOffline = asked.Flags != 0,
            Ctime = Has(AttributeFields.Ctime) ? Time(wanted.CtimeSec, wanted.CtimeNsec) : null,
            Crtime = Has(AttributeFields.Crtime) ? Time(wanted.CrtimeSec, wanted.CrtimeNsec) : null,
            IsRetained = Has(AttributeFields.Retention) ? (wanted.Bits & ArchiveAttrX.Retention) != 0 : null,
            Project = Has(AttributeFields.Project) ? wanted.Project : null,
        });

        bool Has(AttributeFields field) => (fields & field) != 0;
    }

    private ValueTask<(FsError Error, int Result)> SetOlderAttributesAsync(ArchiveCall call, ArchiveSetAttrMore wanted)
    {
        if ((wanted.Flags & ~ArchiveSetAttrMore.Offline) != 0)
            return new((FsError.Invalid, 0));
        return RestoreAsync(call, ArchiveAttributes.Older(
            wanted.DataVersion,
            wanted.Size,
            wanted.Flags != 0,
            Time(wanted.CtimeSec, wanted.CtimeNsec),
            Time(wanted.CrtimeSec, wanted.CrtimeNsec)));
    }

    private async ValueTask<(FsError Error, int Result)> RestoreAsync(ArchiveCall call, ArchiveAttributes changes) =>
        (await _files.RestoreAsync(call.Ino, changes, call.Cancelled), 0);

    private static Timespec Time(ulong sec, uint nsec) => new() { Sec = (long)sec, Nsec = nsec };
}
