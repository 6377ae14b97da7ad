using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>A listed xattr.</summary>
/// <param name="Name">Full name, including the namespace.</param>
/// <param name="Hash">Hash of the name, first part of the storage order.</param>
/// <param name="Id">Id, second part of the storage order.</param>
/// <param name="ValueBytes">Length of the value.</param>
public readonly record struct ListedXattr(byte[] Name, uint Hash, ulong Id, int ValueBytes)
{
    /// <summary>True if listxattr omits it.</summary>
    public bool IsHidden => (XattrName.TagsOf(Name) & XattrTags.Hide) != 0;

    /// <summary>The value, if the caller asked for it.</summary>
    public byte[]? Value { get; init; }
}

/// <summary>Lists all xattrs of an inode in storage order, except volume settings.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="names">Receives the xattrs.</param>
/// <param name="wantsValue">Selects by name the xattrs whose values are also read; null for none.</param>
public struct ListXattrsOperation(ulong ino, List<ListedXattr> names, Func<byte[], bool>? wantsValue = null)
    : IOperation
{
    /// <summary>None, NotFound or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        names.Clear();
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        Error = error;
        uint hash = 0;
        ulong id = 0;
        while (Error == FsError.None)
        {
            if (!Xattrs.Next(context, inode, hash, id, out bool isFound, out var xattr, out var name))
                return false;
            if (!isFound)
                return true;
            (hash, id) = (xattr.Hash, xattr.Id + 1);
            if (StoredSettings.Includes(ino, name))
                continue;
            var listed = new ListedXattr(name.ToArray(), xattr.Hash, xattr.Id, xattr.ValueBytes);
            if (wantsValue?.Invoke(listed.Name) == true)
            {
                listed = listed with { Value = new byte[xattr.ValueBytes] };
                if (!Xattrs.ReadValue(context, inode, xattr, listed.Value, out error))
                    return false;
                Error = error;
            }

            names.Add(listed);
        }

        return true;
    }
}
