using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>Caches the Windows metadata of recently used inodes.</summary>
/// <remarks>Entries need no invalidation. An xattr change on any node increments the inode version, and every request
/// reads the inode again. Thread-safe.</remarks>
internal sealed class WindowsMetadataCache
{
    private readonly FileSystem _fs;
    private readonly WindowsMetadata?[] _slots;

    // Neighboring files usually have the same descriptor, and verifying one costs a SHA-256.
    private VerifiedDescriptor? _lastVerified;

    /// <summary>Creates an empty cache.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="inodes">Capacity; a power of two.</param>
    public WindowsMetadataCache(FileSystem fs, int inodes)
    {
        _fs = fs;
        _slots = new WindowsMetadata?[inodes];
    }

    /// <summary>Returns an inode's metadata, reading its xattrs on a cache miss.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, just read.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public ValueTask<(FsError Error, WindowsMetadata Metadata)> GetAsync(
        ulong ino, in InodeItem item, CancellationToken cancellationToken) =>
        Find(ino, item) is { } known ? new((FsError.None, known)) : ReadAsync(ino, item, cancellationToken);

    /// <summary>Returns an inode's metadata; null on a cache miss.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, just read.</param>
    public WindowsMetadata? Find(ulong ino, in InodeItem item)
    {
        if (item.NextXattrId == 0UL)
            return WindowsMetadata.None;
        var known = Volatile.Read(ref _slots[(int)ino & (_slots.Length - 1)]);
        return known is not null && known.Ino == ino && known.Version == item.Version ? known : null;
    }

    /// <summary>Whether an overwrite removes the xattr of this name.</summary>
    public static bool IsExtra(ReadOnlySpan<byte> name) =>
        StreamNames.Matches(name) || ExtendedAttributes.Matches(name) || NeededEas.XattrName.SequenceEqual(name);

    /// <summary>Keeps an entry valid across an inode change that did not affect the xattrs, owner or group.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="version">The inode version after the change.</param>
    /// <param name="mode">The mode after the change; null if it did not change.</param>
    public void KeepAfterChange(ulong ino, ulong version, uint? mode = null)
    {
        var known = Volatile.Read(ref _slots[(int)ino & (_slots.Length - 1)]);
        if (known is not null && known.Ino == ino && (mode ?? known.Mode) == known.Mode)
            known.HoldAfter(version);
    }

    /// <summary>Notes a truncation to size 0 that changed no xattr.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="before">The inode that was truncated.</param>
    /// <param name="after">The inode afterwards.</param>
    public void KeepAfterTruncation(ulong ino, in InodeItem before, in InodeItem after)
    {
        // Setting the size is one change, and freeing blocks at least one more. Any further change may come from
        // another caller.
        ulong last = before.Version + (before.OnlineBlocks + before.OfflineBlocks == 0 ? 1UL : 2UL);
        for (ulong version = before.Version + 1; after.Version == last && version <= last; version++)
            KeepAfterChange(ino, version, after.Mode);
    }

    /// <summary>Caches an inode's metadata, which must be complete.</summary>
    public void Keep(WindowsMetadata metadata) =>
        Volatile.Write(ref _slots[(int)metadata.Ino & (_slots.Length - 1)], metadata);

    private async ValueTask<(FsError Error, WindowsMetadata Metadata)> ReadAsync(
        ulong ino, InodeItem item, CancellationToken cancellationToken)
    {
        var (error, xattrs) = await _fs.ListXattrsAsync(ino, cancellationToken, IsInterpreted);
        if (error != FsError.None)
            return (error, WindowsMetadata.None);
        uint eaBytes = 0;
        int linkDataBytes = 0;
        bool hasExtras = false;
        foreach (var xattr in xattrs)
        {
            hasExtras |= IsExtra(xattr.Name);
            if (ExtendedAttributes.Matches(xattr.Name) && !LinuxAttributes.Matches(xattr.Name))
                eaBytes += ExtendedAttributes.SizeOf(xattr.Name, xattr.ValueBytes);
            if (ReparsePoint.LinkDataXattrName.SequenceEqual(xattr.Name))
                linkDataBytes = xattr.ValueBytes;
        }

        byte[] accessAcl = ValueOf(xattrs, PosixAcl.AccessName) ?? [];
        byte[] defaultAcl = ValueOf(xattrs, PosixAcl.DefaultName) ?? [];
        byte[]? dos = ValueOf(xattrs, DosAttributes.XattrName) ?? ValueOf(xattrs, DosAttributes.TrustedXattrName);
        var verified = Verify(ValueOf(xattrs, NtAcl.XattrName), item, accessAcl, defaultAcl);
        var metadata = new WindowsMetadata(ino, item.Mode)
        {
            Version = item.Version,
            AccessAcl = accessAcl,
            DefaultAcl = defaultAcl,
            NtDescriptor = verified?.Descriptor,
            Former = verified?.Former,
            Dos = dos is not null && DosAttributes.TryRead(dos, out var attributes) ? attributes : null,
            ReparseData = ValueOf(
                xattrs, InodeAccess.IsSymlink(item) ? ReparsePoint.LinkXattrName : ReparsePoint.XattrName),
            Pin = ValueOf(xattrs, Pin.XattrName) is { } pin ? Pin.Read(pin) : 0,
            IsDirectoryLink = ValueOf(xattrs, ReparsePoint.LinkKindXattrName) is { } kind ? kind is [(byte)'d'] : null,
            HasNeededEas = ValueOf(xattrs, NeededEas.XattrName) is { } needed && NeededEas.ContainsAny(needed, xattrs),
            HasExtras = hasExtras,
            EaBytes = eaBytes,
            LinkDataBytes = (ushort)linkDataBytes,
        };
        Keep(metadata);
        return (FsError.None, metadata);
    }

    private static bool IsInterpreted(byte[] name) => PosixAcl.AccessName.SequenceEqual(name)
        || PosixAcl.DefaultName.SequenceEqual(name) || NtAcl.XattrName.SequenceEqual(name)
        || DosAttributes.XattrName.SequenceEqual(name) || DosAttributes.TrustedXattrName.SequenceEqual(name)
        || ReparsePoint.XattrName.SequenceEqual(name) || ReparsePoint.LinkXattrName.SequenceEqual(name)
        || ReparsePoint.LinkKindXattrName.SequenceEqual(name) || Pin.XattrName.SequenceEqual(name)
        || NeededEas.XattrName.SequenceEqual(name);

    private static byte[]? ValueOf(List<ListedXattr> xattrs, ReadOnlySpan<byte> name)
    {
        foreach (ref readonly var xattr in CollectionsMarshal.AsSpan(xattrs))
        {
            if (name.SequenceEqual(xattr.Name))
                return xattr.Value;
        }

        return null;
    }

    private VerifiedDescriptor? Verify(byte[]? ntAcl, in InodeItem item, byte[] accessAcl, byte[] defaultAcl)
    {
        if (ntAcl is null)
            return null;
        var owner = (item.Uid.Value, item.Gid.Value, item.Mode.Value);
        var last = Volatile.Read(ref _lastVerified);
        if (last is null || last.Owner != owner || !NtAcl.DifferInTimeOnly(last.Value, ntAcl)
            || !accessAcl.AsSpan().SequenceEqual(last.AccessAcl) || !defaultAcl.AsSpan().SequenceEqual(last.DefaultAcl))
        {
            last = new VerifiedDescriptor(
                ntAcl, owner, accessAcl, defaultAcl, NtAcl.ReadFresh(ntAcl, item, accessAcl, defaultAcl));
            Volatile.Write(ref _lastVerified, last);
        }

        return last;
    }

    private sealed record VerifiedDescriptor(
        byte[] Value, (uint Uid, uint Gid, uint Mode) Owner, byte[] AccessAcl, byte[] DefaultAcl, byte[]? Descriptor)
    {
        public FormerAccounts? Former { get; } = Descriptor is null ? NtAcl.ReadStale(Value) : null;
    }
}
