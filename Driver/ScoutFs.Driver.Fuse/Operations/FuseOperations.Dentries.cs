using System;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.Fuse.Operations;

/// <content>Records the dentries and listings that replies give to the kernel of a cluster node.</content>
internal sealed partial class FuseOperations
{
    private const ulong StandaloneValidSec = 3600;

    // Null in standalone mode.
    private readonly DentryLeases? _leases;
    private readonly DirectoryGate? _gate;
    private readonly CachedListings? _listings;

    // A cluster mount whose kernel may cache dentries, listings and pages for read(2); valid after INIT.
    private bool _cachesUnderLocks;

    // An invalidation that cannot merely expire a dentry would detach the mounts below it.
    private bool CachesDentries => _cachesUnderLocks && _kernel.ExpiresDentries;

    // Returns the dentry's timeout in seconds.
    private ulong GrantDentry(FuseRequest request, ReadOnlySpan<byte> name, ulong ino, in InodeItem item)
    {
        if (_names is null)
            return StandaloneValidSec;
        if (request.Header.Opcode == FuseOpcode.TmpFile || IsDots(name))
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
        var reply = source == DentrySource.Creation && _durable.SyncsNames
            ? new DentryReply(ino, InodeAccess.IsDirectory(item), DentrySource.Lookup, DentryReply.NeverQuiet)
            : new DentryReply(ino, InodeAccess.IsDirectory(item), source, request.ReceivedMs);
        return CachesDentries ? (ulong)_leases!.Grant(directory, name, reply) : 0;
    }

    private void OnUnlinked(FuseRequest request)
    {
        _names?.Remove(request.Header.Node, request.Name.Span);
        OnDentryDiscarded(request);
    }

    // The kernel also discards a dentry that a reply proves wrong, such as the negative one of a name that exists.
    private void OnDentryDiscarded(FuseRequest request) =>
        _leases?.OnDiscarded(request.Header.Node, request.Name.Span);

    private void OnRenamed(FuseRequest request, ulong to, bool isExchange)
    {
        ulong from = request.Header.Node;
        var name = request.Name.Span;
        var newName = request.SecondName.Span;
        _names?.Rename(from, name, to, newName, isExchange);
        if (!CachesDentries || !_leases!.OnRenamed(from, name, to, newName, isExchange, request.ReceivedMs))
            return;
        _caches.DropAttributes(from);
        _caches.DropAttributes(to);
    }

    private Task BeginListingAsync(ulong directory, bool isStart) =>
        _cachesUnderLocks && _listings!.OnReadBegun(directory, isStart, _leases!.NowMs)
            ? _notifier.DropListingAsync(directory)
            : Task.CompletedTask;

    private Task EndListingAsync(ulong directory) => _cachesUnderLocks && _listings!.IsSuspect(directory)
        ? _notifier.DropListingAsync(directory)
        : Task.CompletedTask;
}
