using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Links;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>What xattrs say about inodes that were looked at last.</summary>
/// <remarks>Nobody has to drop anything here, whichever node changes an xattr: the inode then counts one change more,
/// and it is read anew for each answer. Any thread.</remarks>
internal sealed class TraitCache
{
    private readonly FileSystem _fs;
    private readonly InodeTraits?[] _slots;

    /// <summary>Creates the cache, empty.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="inodes">Inodes at most, a power of two.</param>
    public TraitCache(FileSystem fs, int inodes)
    {
        _fs = fs;
        _slots = new InodeTraits?[inodes];
    }

    /// <summary>Reads them.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, just read.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public ValueTask<(FsError Error, InodeTraits Traits)> GetAsync(
        ulong ino, in InodeItem item, CancellationToken cancellationToken)
    {
        if (item.NextXattrId == 0UL)
            return new((FsError.None, InodeTraits.None));
        var known = Volatile.Read(ref _slots[(int)ino & (_slots.Length - 1)]);
        return known is not null && known.Ino == ino && known.Version == item.Version
            ? new((FsError.None, known))
            : ReadAsync(ino, item, cancellationToken);
    }

    /// <summary>Notes that an inode was changed, and that neither its xattrs nor owner and group were.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="version">Its count of changes, this one included.</param>
    /// <param name="mode">Its mode after the change; null: that has not changed either.</param>
    public void KeepAfterChange(ulong ino, ulong version, uint? mode = null)
    {
        var known = Volatile.Read(ref _slots[(int)ino & (_slots.Length - 1)]);
        if (known is not null && known.Ino == ino && (mode ?? known.Mode) == known.Mode)
            known.HoldAfter(version);
    }

    /// <summary>Keeps what is known of an inode, which must be all.</summary>
    public void Keep(InodeTraits traits) => Volatile.Write(ref _slots[(int)traits.Ino & (_slots.Length - 1)], traits);

    private async ValueTask<(FsError Error, InodeTraits Traits)> ReadAsync(
        ulong ino, InodeItem item, CancellationToken cancellationToken)
    {
        var traits = new InodeTraits(ino, item.Mode) { Version = item.Version };
        byte[] ntAcl = [];
        var (error, names) = await _fs.ListXattrsAsync(ino, cancellationToken);
        foreach (var listed in names)
        {
            byte[] name = listed.Name;
            bool isAccess = name.AsSpan().SequenceEqual(PosixAcl.AccessName);
            bool isDefault = name.AsSpan().SequenceEqual(PosixAcl.DefaultName);
            bool isNtAcl = name.AsSpan().SequenceEqual(NtAcl.XattrName);
            bool isDos = name.AsSpan().SequenceEqual(DosAttributes.XattrName)
                || name.AsSpan().SequenceEqual(DosAttributes.TrustedXattrName);
            bool isKind = name.AsSpan().SequenceEqual(ReparsePoint.LinkKindXattrName);
            bool isNeeded = name.AsSpan().SequenceEqual(NeededEas.XattrName);
            bool isReparse = name.AsSpan().SequenceEqual(
                InodeAccess.IsSymlink(item) ? ReparsePoint.LinkXattrName : ReparsePoint.XattrName);
            bool isPin = name.AsSpan().SequenceEqual(Pin.XattrName);
            if (ExtendedAttributes.IsOne(name) && !LinuxAttributes.IsOne(name))
                traits = traits with { EaBytes = traits.EaBytes + ExtendedAttributes.SizeOf(name, listed.ValueBytes) };
            if (name.AsSpan().SequenceEqual(ReparsePoint.LinkDataXattrName))
                traits = traits with { LinkDataBytes = (ushort)listed.ValueBytes };
            bool isWanted = isAccess || isDefault || isNtAcl || isDos || isReparse || isPin || isKind || isNeeded;
            if (error != FsError.None || !isWanted)
                continue;
            (error, byte[] value) = await _fs.GetXattrAsync(ino, name, cancellationToken);

            // Removed meanwhile: the inode has another version by now.
            if (error == FsError.NoXattr)
                error = FsError.None;
            else if (isAccess)
                traits = traits with { AccessAcl = value };
            else if (isDefault)
                traits = traits with { DefaultAcl = value };
            else if (isNtAcl)
                ntAcl = value;
            else if (isDos && DosAttributes.TryRead(value, out var dos))
                traits = traits with { Dos = dos };
            else if (isReparse)
                traits = traits with { ReparseData = value };
            else if (isPin)
                traits = traits with { Pin = Pin.Read(value) };
            else if (isKind)
                traits = traits with { IsDirectoryLink = value is [(byte)'d'] };
            else if (isNeeded)
                traits = traits with { HasNeededEas = NeededEas.ContainsAny(value, names) };
        }

        if (error != FsError.None)
            return (error, InodeTraits.None);
        if (ntAcl.Length > 0)
            traits = traits with { NtDescriptor = NtAcl.ReadFresh(ntAcl, item, traits.AccessAcl, traits.DefaultAcl) };
        Keep(traits);
        return (FsError.None, traits);
    }
}
