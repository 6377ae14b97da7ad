using System;
using System.Buffers.Binary;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <content>Inode flags and project IDs for lsattr(1) and chattr(1). The only supported flag is immutable, which maps
/// to retention.</content>
internal sealed partial class FuseOperations
{
    /// <summary>The ioctls that set them.</summary>
    public const uint SetFlags = 0x40086602, SetExtendedFlags = 0x401c5820;

    private const uint GetFlags = 0x80086601, GetExtendedFlags = 0x801c581f;

    private const uint Immutable = 0x10;
    private const uint ExtendedImmutable = 0x8;
    private const int ProjectAt = 12;

    private static bool IsOfInodeFlags(uint command) =>
        command is GetFlags or SetFlags or GetExtendedFlags or SetExtendedFlags;

    private async ValueTask InodeFlagsAsync(FuseRequest request, FuseIoctlIn wanted, FuseCaller caller)
    {
        bool isExtended = wanted.Command is GetExtendedFlags or SetExtendedFlags;
        if (wanted.Command is SetFlags or SetExtendedFlags)
        {
            var changed = await SetInodeFlagsAsync(request, isExtended, caller);
            if (changed == FsError.None)
                ReplyResult(request, 0, []);
            else
                request.Reply(changed);
            return;
        }

        var (error, item) = await _fs.GetAttributesAsync(request.Header.Node, request.Interrupted);
        if (error == FsError.None && isExtended && item.Proj > uint.MaxValue)
            error = FsError.Overflow;
        if (error != FsError.None)
        {
            request.Reply(error);
            return;
        }

        ReplyFlags(request, item, isExtended, (int)wanted.RoomBytes);
    }

    private static void ReplyFlags(FuseRequest request, in InodeItem item, bool isExtended, int bufferBytes)
    {
        Span<byte> flags = stackalloc byte[Math.Min(bufferBytes, 64)];
        flags.Clear();
        uint immutable = isExtended ? ExtendedImmutable : Immutable;
        _ = BinaryPrimitives.TryWriteUInt32LittleEndian(flags, InodeAccess.IsRetained(item) ? immutable : 0);
        if (isExtended && flags.Length >= ProjectAt + sizeof(uint))
            BinaryPrimitives.WriteUInt32LittleEndian(flags[ProjectAt..], (uint)item.Proj.Value);
        ReplyResult(request, 0, flags);
    }

    // The kernel holds the inode lock during this request. Earlier mmap changes are written back first, because they
    // belong to the retained data.
    private async ValueTask<FsError> SetInodeFlagsAsync(FuseRequest request, bool isExtended, FuseCaller caller)
    {
        var (error, changes) = await FindFlagChangesAsync(request, isExtended);
        if (error != FsError.None || changes == default)
            return error;
        if (!caller.IsAdministrator)
            return FsError.NotPermitted;
        ulong ino = request.Header.Node;
        if (changes.IsRetained == true)
        {
            await _caches.WriteOutHeldAsync(ino);
            if (_caches.HasWaitingChanges(ino))
                return FsError.WouldBlock;
        }

        (error, _) = await _fs.RestoreAsync(ino, changes, request.Interrupted);
        if (error == FsError.None)
            _caches.DropAttributes(ino);
        return error;
    }

    private async ValueTask<(FsError Error, ArchiveAttributes Changes)> FindFlagChangesAsync(
        FuseRequest request, bool isExtended)
    {
        var payload = request.Payload;
        if (payload.Length < (isExtended ? ProjectAt + sizeof(uint) : sizeof(uint)))
            return (FsError.Invalid, default);
        uint flags = BinaryPrimitives.ReadUInt32LittleEndian(payload.Span);
        ulong? project = isExtended ? BinaryPrimitives.ReadUInt32LittleEndian(payload.Span[ProjectAt..]) : null;
        uint immutable = isExtended ? ExtendedImmutable : Immutable;
        if ((flags & ~immutable) != 0)
            return (FsError.Unsupported, default);
        var (error, item) = await _fs.GetAttributesAsync(request.Header.Node, request.Interrupted);
        bool isRetained = (flags & immutable) != 0;
        return (error, new ArchiveAttributes
        {
            IsRetained = isRetained == InodeAccess.IsRetained(item) ? null : isRetained,
            Project = project == item.Proj.Value ? null : project,
        });
    }
}
