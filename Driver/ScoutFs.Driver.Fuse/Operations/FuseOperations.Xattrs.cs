using System;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <content>Extended attributes, including ACLs.</content>
internal sealed partial class FuseOperations
{
    private const uint AclKillsSetGid = 1;
    private const uint SetGid = 0x400;

    private async ValueTask GetXattrAsync(FuseRequest request)
    {
        if (!_options.HasAcl && IsAcl(request.Name.Span))
        {
            request.Reply(FsError.Unsupported);
            return;
        }

        var (error, value) = await _fs.GetXattrAsync(request.Header.Node, request.Name, request.Interrupted);
        if (error is FsError.None or FsError.NoXattr && request.Name.Span.SequenceEqual(SambaOfflineBit.XattrName))
            (error, value) = await ShowOfflineAsync(request, error, value);
        if (error != FsError.None)
            request.Reply(error);
        else
            ReplySized(request, value);
    }

    // Only smbd gets the offline attribute: a backup would store it, and see a change at each release and recall.
    private async ValueTask<(FsError Error, byte[] Value)> ShowOfflineAsync(
        FuseRequest request, FsError found, byte[] value)
    {
        var (error, item) = await _fs.GetAttributesAsync(request.Header.Node, request.Interrupted);
        if (error != FsError.None)
            return (error, value);
        bool isOffline = item.OfflineBlocks != 0UL;
        byte[]? shown = found == FsError.None ? SambaOfflineBit.Change(value, isOffline)
            : isOffline ? SambaOfflineBit.Alone
            : null;
        return shown is not null && CallerProcessName.IsSamba((int)request.Header.Pid)
            ? (FsError.None, shown)
            : (found, value);
    }

    private async ValueTask ListXattrAsync(FuseRequest request)
    {
        var (error, names) = await _fs.ListXattrsAsync(request.Header.Node, request.Interrupted);
        if (error != FsError.None)
        {
            request.Reply(error);
            return;
        }

        int bytes = 0;
        foreach (var name in names)
            bytes += name.IsHidden ? 0 : name.Name.Length + 1;
        byte[] list = new byte[bytes];
        bytes = 0;
        foreach (var name in names)
        {
            if (name.IsHidden)
                continue;
            name.Name.CopyTo(list, bytes);
            bytes += name.Name.Length + 1;
        }

        ReplySized(request, list);
    }

    private async ValueTask SetXattrAsync(FuseRequest request)
    {
        const uint create = 1;
        const uint replace = 2;
        var wanted = request.Arguments<FuseSetXattrIn>();
        uint extraFlags = (_flags & FuseFlags.SetXattrExt) != 0 ? wanted.ExtraFlags : 0;
        var name = request.Name;
        if (wanted.Flags > replace)
        {
            request.Reply(FsError.Invalid);
            return;
        }

        if (RefusalOf(request, name.Span) is var refusal && refusal != FsError.None)
        {
            request.Reply(refusal);
            return;
        }

        byte[] value = request.Payload.Slice(name.Length + 1, (int)wanted.ValueBytes).ToArray();
        if (name.Span.SequenceEqual(SambaOfflineBit.XattrName))
            value = SambaOfflineBit.Change(value, isOffline: false) ?? value;
        var mode = wanted.Flags switch
        {
            create => XattrMode.Create,
            replace => XattrMode.Replace,
            _ => XattrMode.Any,
        };
        ulong ino = request.Header.Node;
        var error = await _fs.SetXattrAsync(ino, name, value, mode, request.Interrupted);

        // The kernel sets this flag for both ACLs of a directory, but the default ACL does not affect the mode.
        if (error == FsError.None && (extraFlags & AclKillsSetGid) != 0 && name.Span.SequenceEqual(PosixAcl.AccessName))
        {
            (error, var item) = await _fs.GetAttributesAsync(ino, default);
            if (error == FsError.None && (item.Mode & SetGid) != 0)
            {
                uint permissions = item.Mode & FileMode.PermissionMask & ~SetGid;
                (error, _) = await _fs.SetAttributesAsync(
                    ino, new AttributeChanges { Permissions = permissions }, default);
            }
        }

        // setxattr(2) reports an oversized value as E2BIG, not EFBIG.
        if (error == FsError.FileTooLarge)
            request.Fail(ErrnoMap.TooBig);
        else
            request.Reply(error);
    }

    private async ValueTask RemoveXattrAsync(FuseRequest request)
    {
        // The kernel treats our own cache-control call as a write and tries to remove file capabilities. Keep them.
        if (_caches.IsOwn(request.Header.Pid))
        {
            request.Reply(FsError.None);
            return;
        }

        var refusal = RefusalOf(request, request.Name.Span);
        request.Reply(refusal != FsError.None
            ? refusal
            : await _fs.SetXattrAsync(
                request.Header.Node, request.Name, null, XattrMode.Replace, request.Interrupted));
    }

    // Tagged xattrs control searches, totals and quotas, so changing them requires CAP_SYS_ADMIN.
    private FsError RefusalOf(FuseRequest request, ReadOnlySpan<byte> name)
    {
        if (!_options.HasAcl && IsAcl(name))
            return FsError.Unsupported;
        bool isTagged = XattrName.TagsOf(name) != 0;
        return isTagged && !CallerCapabilities.Of(request.Header).IsAdministrator ? FsError.NotPermitted : FsError.None;
    }

    private static bool IsAcl(ReadOnlySpan<byte> name) => name.StartsWith("system.posix_acl_"u8);

    // A buffer size of 0 requests only the length.
    private static void ReplySized(FuseRequest request, ReadOnlySpan<byte> value)
    {
        uint space = request.Arguments<FuseXattrSize>().Bytes;
        if (space == 0)
            request.Reply(new FuseXattrSize { Bytes = (uint)value.Length });
        else if (space < value.Length)
            request.Reply(FsError.BufferTooSmall);
        else
            request.Reply(value);
    }
}
