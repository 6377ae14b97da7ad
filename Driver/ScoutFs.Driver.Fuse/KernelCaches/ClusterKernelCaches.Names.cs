using System;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.KernelCaches;

/// <content>Dentries and listings.</content>
internal sealed partial class ClusterKernelCaches
{
    // An invalidation that cannot merely expire a dentry would detach the mounts below it.
    private bool CachesDentries => _cachesUnderLocks && _kernel.ExpiresDentries;

    /// <inheritdoc/>
    public ulong GrantDentry(FuseRequest request, ReadOnlySpan<byte> name, ulong ino, in InodeItem item)
    {
        if (request.Header.Opcode == FuseOpcode.TmpFile || FuseWire.IsDots(name))
            return 0;
        ulong directory = request.Header.Node;
        bool isKnown = false;
        if (ino == 0)
            _names.Remove(directory, name);
        else
            isKnown = !_names.Add(directory, name, ino);
        var source = request.Header.Opcode switch
        {
            FuseOpcode.Lookup when isKnown => DentrySource.Revalidation,
            FuseOpcode.Lookup or FuseOpcode.ReadDirPlus => DentrySource.Lookup,
            _ => DentrySource.Creation,
        };

        // This reply waits for a commit, so the kernel's timeout would start later than the lease, and outlast it.
        var reply = source == DentrySource.Creation && _syncsNames
            ? new DentryReply(ino, InodeAccess.IsDirectory(item), DentrySource.Lookup, DentryReply.NeverQuiet)
            : new DentryReply(ino, InodeAccess.IsDirectory(item), source, request.ReceivedMs);
        return CachesDentries ? (ulong)_leases.Grant(directory, name, reply) : 0;
    }

    /// <inheritdoc/>
    public void OnDentryDiscarded(FuseRequest request) => _leases.OnDiscarded(request.Header.Node, request.Name.Span);

    /// <inheritdoc/>
    public void OnUnlinked(FuseRequest request)
    {
        _names.Remove(request.Header.Node, request.Name.Span);
        OnDentryDiscarded(request);
    }

    /// <inheritdoc/>
    public void OnRenamed(FuseRequest request, ulong to, bool isExchange)
    {
        ulong from = request.Header.Node;
        var name = request.Name.Span;
        var newName = request.SecondName.Span;
        _names.Rename(from, name, to, newName, isExchange);
        if (!CachesDentries || !_leases.OnRenamed(from, name, to, newName, isExchange, request.ReceivedMs))
            return;
        _ = _notifier.DropAttributes(from);
        _ = _notifier.DropAttributes(to);
    }

    /// <inheritdoc/>
    /// <remarks>The kernel resolves ".." and getcwd(3) from its dentries alone.</remarks>
    public async ValueTask ReportMoveAsync(ulong directory, ReadOnlyMemory<byte> name)
    {
        var (error, ino, item, _) = await _fs.FindNameAsync(directory, name, isOpening: false, default);
        if (error == FsError.None && InodeAccess.IsDirectory(item))
            await _notices.OnMovedAsync(ino);
    }

    /// <inheritdoc/>
    /// <remarks>As if another node had changed it.</remarks>
    public void OnDirectoryChanged(ulong directory)
    {
        _leases.OnLockLost([directory]);
        _ = Listings.OnExposed(directory);
    }

    /// <inheritdoc/>
    /// <remarks>The kernel allows linking a file with nlink 0 only for O_TMPFILE, but does not know of other nodes'
    /// unlinks.</remarks>
    public bool IsLinkable(ulong ino) => _pages.Files.FindOpen(ino) is { IsLinkable: true };

    /// <inheritdoc/>
    public void OnLinked(ulong ino) => _pages.Files.OnLinked(ino);
}
