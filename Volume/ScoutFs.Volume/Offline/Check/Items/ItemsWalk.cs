using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>One pass over all items. Groups them by inode and dispatches each item to the check for its type.</summary>
/// <remarks>
/// Zone 16 sorts items by inode and then by type, so each inode is checked in constant memory as its items are visited.
/// References between inodes go to <see cref="ItemsCrossReferences"/>.
/// </remarks>
internal sealed class ItemsWalk : IItemSink
{
    private readonly ItemsGroup _group = new();
    private readonly ItemsInodes _inodes;
    private readonly ItemsXattrs _xattrs;
    private readonly ItemsDirectories _directories;
    private readonly ItemsSymlinks _symlinks;
    private readonly ItemsExtents _extents;
    private readonly ItemsIndexes _indexes;
    private readonly ItemsQuota _quota;
    private bool _isInGroup;

    /// <summary>Creates an instance for one pass.</summary>
    /// <param name="super">The super block of the items.</param>
    /// <param name="findings">Receives the findings.</param>
    /// <param name="cross">Receives the cross-references.</param>
    /// <param name="extents">Receives the data extents. May be null.</param>
    public ItemsWalk(
        in SuperBlock super, ItemsFindings findings, ItemsCrossReferences cross, IExtentSink? extents)
    {
        _inodes = new ItemsInodes(super, findings, cross, _group);
        _xattrs = new ItemsXattrs(findings, cross, _group);
        _directories = new ItemsDirectories(findings, cross, _group);
        _symlinks = new ItemsSymlinks(findings, _group);
        _extents = new ItemsExtents(super, findings, extents, _group);
        _indexes = new ItemsIndexes(super, findings, cross);
        _quota = new ItemsQuota(super, findings);
    }

    /// <summary>Inode items so far.</summary>
    public ulong InodesSeen => _inodes.Seen;

    /// <inheritdoc/>
    public void OnItem(in ItemKey key, ulong seq, ReadOnlySpan<byte> value)
    {
        if (key.Zone == KeyZone.Fs)
        {
            OnFsItem(key, value);
            return;
        }

        // ItemPass reports unexpected zones and types (I39).
        switch (key.Zone)
        {
            case KeyZone.InodeIndex when key.Type is KeyType.MetaSeq or KeyType.DataSeq:
                _indexes.OnInodeIndex(key, value);
                break;
            case KeyZone.Orphan when key.Type == KeyType.Orphan:
                _indexes.OnOrphan(key, value);
                break;
            case KeyZone.Quota when key.Type == KeyType.QuotaRule:
                _quota.OnRule(key, value);
                break;
            case KeyZone.XattrTotal when key.Type == 0:
                _indexes.OnTotal(key, value);
                break;
            case KeyZone.XattrIndex when key.Type == 0:
                _indexes.OnXattrIndex(key, value);
                break;
        }
    }

    /// <summary>Ends the pass.</summary>
    public void Finish()
    {
        EndGroup();
        _inodes.Finish();
    }

    private void OnFsItem(in ItemKey key, ReadOnlySpan<byte> value)
    {
        byte type = key.Type;
        if (type < KeyType.Inode || type > KeyType.DataExtent || (type & 3) != 0)
            return;
        if (!_isInGroup || key.First != _group.Ino)
        {
            EndGroup();
            BeginGroup(key.First);
        }

        if (type != KeyType.Inode)
            _group.AttachedItems++;
        switch (type)
        {
            case KeyType.Inode:
                _inodes.OnInode(key, value);
                break;
            case KeyType.Xattr:
                _xattrs.OnPart(key, value);
                break;
            case KeyType.Dirent:
                _directories.OnDirent(key, value);
                break;
            case KeyType.Readdir:
                _directories.OnReaddir(key, value);
                break;
            case KeyType.LinkBackref:
                _directories.OnBackref(key, value);
                break;
            case KeyType.Symlink:
                _symlinks.OnPart(key, value);
                break;
            default:
                _extents.OnExtent(key, value);
                break;
        }
    }

    private void BeginGroup(ulong ino)
    {
        _isInGroup = true;
        _group.Begin(ino);
        _xattrs.Begin();
        _directories.Begin();
        _symlinks.Begin();
        _extents.Begin();
    }

    // The inode and directory checks may mark the type as unclear, so they run before the checks that use the type.
    private void EndGroup()
    {
        if (!_isInGroup)
            return;
        _inodes.End();
        _xattrs.End();
        _directories.End(_extents.HasExtents);
        _symlinks.End();
        _extents.End();
        _isInGroup = false;
    }
}
