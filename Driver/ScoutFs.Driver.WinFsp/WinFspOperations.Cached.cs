using System;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Driver.WinFsp;

/// <content>Synchronous paths for ordinary files and directories whose metadata is cached. Each returns false without
/// any effect if the request needs a wait, fails or is unusual; the asynchronous path then handles it.</content>
internal sealed partial class WinFspOperations
{
    private bool TryGetSecurity(string path, bool wantsDescriptor, out FileSecurityView stat)
    {
        stat = default;
        if (path.Contains(':', StringComparison.Ordinal) || _paths.TryFollow(path, isOpening: false) is not { } last)
            return false;
        ref readonly var item = ref last.Found.ItemRef;
        if (FindMetadata(last.Found.Ino, item) is not { } metadata || CheckWaiting(last.Found.Ino) != NtStatus.Success)
            return false;
        stat = new FileSecurityView(
            AttributesOf(
                item, metadata, InodeAccess.IsDirectory(item), last.Name[0] == '.', TagOf(item, metadata) != 0),
            wantsDescriptor ? DescriptorOf(item, metadata) : []);
        return true;
    }

    private bool TryOpen(
        string path, OpenOptions options, AccessRights granted, int processId, ShareBits bits, out OpenedFile opened)
    {
        opened = default;
        long stamp = _open.Stamp;
        if (_options.IsCached || path.Contains(':', StringComparison.Ordinal)
            || _paths.TryFollow(path, isOpening: true) is not { } last)
        {
            return false;
        }

        ref readonly var found = ref last.Found;
        if (FindMetadata(found.Ino, found.ItemRef) is { } metadata && CheckWaiting(found.Ino) == NtStatus.Success
            && CheckOptions(found.ItemRef, metadata, isStream: false, options) == NtStatus.Success
            && TryClaim(last, bits, out var claim))
        {
            var file = NewOpenFile(found, EntryOf(found, last.Buffer), null, found.Path, options, granted, processId);
            file.AppearsAsDirectory = file.IsDirectory;
            var stat = ToFileStat(found.Ino, found.ItemRef, metadata, file.IsDotName);
            if (_open.TryAdd(file, stamp, out _))
            {
                KeepClaim(file, claim);
                opened = Opened(file, found.Path, stat, isUncached: false);
                return true;
            }

            Release(claim);
        }

        _fs.Close(found.Ino, hasNoLinks: false);
        return false;
    }

    private bool TryGetStat(OpenFile file, out FileStat stat)
    {
        stat = default;
        if (!file.IsPlain || !_fs.TryGetAttributes(file.Ino, out var item)
            || FindMetadata(file.Ino, item) is not { } metadata || !_fs.IsKnownToLackPreallocation(file.Ino, item))
        {
            return false;
        }

        stat = ToFileStat(file.Ino, item, metadata, file.IsDotName);
        return true;
    }

    // Null for a symlink, whose description needs its target.
    private WindowsMetadata? FindMetadata(ulong ino, in InodeItem item) =>
        InodeAccess.IsSymlink(item) ? null : _metadata.Find(ino, item);
}
