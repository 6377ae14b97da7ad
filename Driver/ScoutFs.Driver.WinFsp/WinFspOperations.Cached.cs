using System;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp;

/// <content>Synchronous paths for ordinary files and directories whose metadata is cached. Each returns false without
/// any effect if the request needs a wait, fails or is unusual; the asynchronous path then handles it.</content>
internal sealed partial class WinFspOperations
{
    private bool TryGetSecurity(string path, bool wantsDescriptor, out FileSecurityView facts)
    {
        facts = default;
        if (path.Contains(':', StringComparison.Ordinal) || _paths.TryFollow(path, isOpening: false) is not { } last)
            return false;
        ref readonly var item = ref last.Found.ItemRef;
        if (FindPlainTraits(last.Found.Ino, item) is not { } traits || CheckWaiting(last.Found.Ino) != NtStatus.Success)
            return false;
        facts = new FileSecurityView(
            AttributesOf(item, traits, InodeAccess.IsDirectory(item), last.Name[0] == '.', TagOf(item, traits) != 0),
            wantsDescriptor ? DescriptorOf(item, traits) : []);
        return true;
    }

    private bool TryOpen(string path, OpenOptions options, AccessRights granted, int processId, out OpenedFile opened)
    {
        opened = default;
        long stamp = _open.Stamp;
        if (_options.IsCached || path.Contains(':', StringComparison.Ordinal)
            || _paths.TryFollow(path, isOpening: true) is not { } last)
        {
            return false;
        }

        ref readonly var found = ref last.Found;
        if (FindPlainTraits(found.Ino, found.ItemRef) is { } traits && CheckWaiting(found.Ino) == NtStatus.Success
            && CheckOptions(found.ItemRef, traits, isStream: false, options) == NtStatus.Success)
        {
            var file = NewOpenFile(found, EntryOf(found, last.Buffer), null, found.Path, options, granted, processId);
            file.AppearsAsDirectory = file.IsDirectory;
            var facts = FactsOf(found.Ino, found.ItemRef, traits, file.IsDotName);
            if (_open.TryAdd(file, stamp, out _))
            {
                opened = Opened(file, found.Path, facts, isUncached: false);
                return true;
            }
        }

        _fs.Close(found.Ino, hasNoLinks: false);
        return false;
    }

    private bool TryGetFacts(OpenFile file, out FileStat facts)
    {
        facts = default;
        if (!file.IsPlain || !_fs.TryGetAttributes(file.Ino, out var item)
            || FindPlainTraits(file.Ino, item) is not { } traits || !_fs.IsKnownToLackPreallocation(file.Ino, item))
        {
            return false;
        }

        facts = FactsOf(file.Ino, item, traits, file.IsDotName);
        return true;
    }

    // Null for a symlink, whose description needs its target.
    private WindowsMetadata? FindPlainTraits(ulong ino, in InodeItem item) =>
        InodeAccess.IsSymlink(item) ? null : _traits.Find(ino, item);
}
