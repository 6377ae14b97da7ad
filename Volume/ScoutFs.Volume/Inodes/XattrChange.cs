using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>An xattr change that is applied atomically with other changes of the inode.</summary>
/// <param name="Name">Full name, without tags.</param>
/// <param name="Value">The value; null removes the xattr if it exists.</param>
public readonly record struct XattrChange(byte[] Name, byte[]? Value);

/// <summary>Applies a list of xattr changes to an inode that an operation has loaded.</summary>
/// <remarks>Called from attempts, with the mount-wide lock held. If a call returns false, the attempt must return false
/// too.</remarks>
internal static class XattrChanges
{
    /// <summary>Validates the changes before any lookup.</summary>
    /// <returns>None, or the first error that setting one of the xattrs would return.</returns>
    public static FsError Check(IReadOnlyList<XattrChange>? changes, ulong formatVersion)
    {
        var error = FsError.None;
        for (int i = 0; error == FsError.None && i < (changes?.Count ?? 0); i++)
        {
            error = Xattrs.Check(changes![i].Name, changes[i].Value, formatVersion);
            Invariant.Require(XattrName.TagsOf(changes[i].Name) == XattrTags.None);
        }

        return error;
    }

    /// <summary>Loads the existing xattrs so that they can be replaced or removed.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="changes">The changes, or null.</param>
    /// <param name="present">The existing xattr for each change, or null if there is none.</param>
    /// <param name="error">None, NotPermitted for a volume setting, or Corrupt.</param>
    public static bool Prepare(
        OperationContext context,
        in InodeHandle inode,
        IReadOnlyList<XattrChange>? changes,
        out XattrRef?[] present,
        out FsError error)
    {
        error = FsError.None;
        present = changes is null ? [] : new XattrRef?[changes.Count];
        for (int i = 0; i < present.Length; i++)
        {
            if (StoredSettings.Includes(inode.Ino, changes![i].Name))
                error = FsError.NotPermitted;
        }

        if (inode.Item.NextXattrId == 0UL)
            return true;
        for (int i = 0; i < present.Length && error == FsError.None; i++)
        {
            if (!Xattrs.Find(context, inode, changes![i].Name, out bool isFound, out var xattr))
                return false;
            if (!isFound)
                continue;
            if (!Xattrs.PrepareParts(context, inode, xattr, out error))
                return false;
            present[i] = xattr;
        }

        return true;
    }

    /// <summary>Whether any of the changes needs metadata space.</summary>
    public static bool TakeSpace(IReadOnlyList<XattrChange>? changes)
    {
        for (int i = 0; i < (changes?.Count ?? 0); i++)
        {
            if (changes![i].Value is not null)
                return true;
        }

        return false;
    }

    /// <summary>Applies the changes; cannot fail. The caller stores the inode.</summary>
    public static void Apply(
        OperationContext context, ref InodeHandle inode, IReadOnlyList<XattrChange>? changes, XattrRef?[] present)
    {
        for (int i = 0; i < present.Length; i++)
        {
            if (changes![i].Value is { } value)
                _ = Xattrs.Store(context, ref inode, present[i], changes[i].Name, value);
            else if (present[i] is { } removed)
                Xattrs.RemoveParts(context, inode, removed, 0, removed.Parts);
        }
    }
}
