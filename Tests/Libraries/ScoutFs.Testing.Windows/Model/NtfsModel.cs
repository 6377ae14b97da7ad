using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>What Windows programs may expect of files: a tree in memory, and why a call must fail.</summary>
/// <remarks>A call may have several reasons to fail; then any of them may be told, and nothing may change.</remarks>
internal sealed class NtfsModel
{
    public const uint ReadOnly = 0x1;
    public const uint Hidden = 0x2;
    public const uint OfSystem = 0x4;

    private const uint WriteRights = Rights.WriteContents | Rights.Append;

    public ModelNode Root { get; } = new("", isDirectory: true);

    /// <summary>What a path means; null: nothing.</summary>
    public ModelNode? Find(string path)
    {
        ModelNode? node = Root;
        foreach (string name in path.Split('\\', StringSplitOptions.RemoveEmptyEntries))
            node = node?.Entries.GetValueOrDefault(name);
        return node;
    }

    /// <summary>The directory that a path's last name is in; null: there is none.</summary>
    public ModelNode? ParentOf(string path)
        => Find(path[..path.LastIndexOf('\\')]) is { IsDirectory: true } parent ? parent : null;

    public static string NameOf(string path) => path[(path.LastIndexOf('\\') + 1)..];

    /// <summary>Why a path cannot be opened or created.</summary>
    public IEnumerable<int> CannotOpen(string path, CreateParameters how)
    {
        bool overwrites = how.Disposition is Disposition.Supersede or Disposition.Overwrite or Disposition.OverwriteIf;
        bool deletes = Has(how, FILE_DELETE_ON_CLOSE);
        bool isContradiction = deletes && (how.Attributes & ReadOnly) != 0;
        if (ParentOf(path) is null)
        {
            // There may be a file in the place of the directory.
            yield return STATUS_OBJECT_PATH_NOT_FOUND;
            yield return STATUS_NOT_A_DIRECTORY;
        }

        if (Find(path) is not { } node)
        {
            if (how.Disposition is Disposition.Open or Disposition.Overwrite)
                yield return STATUS_OBJECT_NAME_NOT_FOUND;
            if (isContradiction)
                yield return STATUS_CANNOT_DELETE;
            yield break;
        }

        if (how.Disposition == Disposition.Create)
        {
            yield return STATUS_OBJECT_NAME_COLLISION;
            if (isContradiction)
                yield return STATUS_CANNOT_DELETE;
        }

        if (node.IsDirectory && Has(how, FILE_NON_DIRECTORY_FILE))
            yield return STATUS_FILE_IS_A_DIRECTORY;
        if (!node.IsDirectory && Has(how, FILE_DIRECTORY_FILE))
            yield return STATUS_NOT_A_DIRECTORY;
        if (node.IsDoomed)
            yield return STATUS_DELETE_PENDING;
        if (overwrites && node.IsDirectory)
            yield return STATUS_FILE_IS_A_DIRECTORY;
        uint implied = !overwrites ? 0 : how.Disposition == Disposition.Supersede ? Rights.Delete : WriteRights;
        if (IsReadOnly(node) && !node.IsDirectory && ((how.Access | implied) & WriteRights) != 0)
            yield return STATUS_ACCESS_DENIED;
        if (IsReadOnly(node) && deletes)
            yield return STATUS_CANNOT_DELETE;
        if (overwrites && (node.Attributes & (Hidden | OfSystem) & ~how.Attributes) != 0)
            yield return STATUS_ACCESS_DENIED;
        if (node.Handles.Any(other => Conflict(other, how.Access | implied, how.Share)))
            yield return STATUS_SHARING_VIOLATION;
    }

    /// <summary>A call has opened or created a path.</summary>
    public ModelHandle Opened(string path, CreateParameters how, NtFile file)
    {
        ModelNode? node = Find(path);
        if (node is null)
        {
            node = new ModelNode(NameOf(path), Has(how, FILE_DIRECTORY_FILE)) { Attributes = how.Attributes };
            ParentOf(path)!.Add(node);
        }
        else if (how.Disposition is Disposition.Supersede or Disposition.Overwrite or Disposition.OverwriteIf)
        {
            node.Contents = [];
            node.Streams.Clear();
            node.Attributes = how.Disposition == Disposition.Supersede
                ? how.Attributes
                : node.Attributes | how.Attributes;
        }

        var handle = new ModelHandle(node, file, how.Access, how.Share)
        {
            DeletesOnClose = Has(how, FILE_DELETE_ON_CLOSE),
        };
        node.Handles.Add(handle);
        return handle;
    }

    /// <summary>A handle is closed.</summary>
    public static void Closed(ModelHandle handle)
    {
        ModelNode node = handle.Node;
        _ = node.Handles.Remove(handle);
        node.IsDoomed |= handle.DeletesOnClose;
        if (node.IsDoomed && node.Parent is not null && (node.Handles.Count == 0 || handle.DeletesAtOnce))
            node.Remove();
    }

    /// <summary>Why a file cannot be marked for deletion.</summary>
    public static IEnumerable<int> CannotDelete(ModelHandle handle)
    {
        if ((handle.Access & Rights.Delete) == 0)
            yield return STATUS_ACCESS_DENIED;
        if (IsReadOnly(handle.Node))
            yield return STATUS_CANNOT_DELETE;
        if (handle.Node.Entries.Count > 0)
            yield return STATUS_DIRECTORY_NOT_EMPTY;
    }

    /// <summary>Why a file cannot get another path.</summary>
    public IEnumerable<int> CannotRename(ModelHandle handle, string path, bool replaces)
    {
        ModelNode node = handle.Node;
        if ((handle.Access & Rights.Delete) == 0)
            yield return STATUS_ACCESS_DENIED;
        if (ParentOf(path) is not { } parent)
        {
            yield return STATUS_OBJECT_PATH_NOT_FOUND;
            yield return STATUS_NOT_A_DIRECTORY;
            yield break;
        }

        ModelNode? target = Find(path);
        if (target == node && NameOf(path) == node.Name)
            yield break;
        if (node.IsInUseBelow)
            yield return STATUS_ACCESS_DENIED;
        if (parent.IsInside(node))
        {
            yield return STATUS_INVALID_PARAMETER;
            yield return STATUS_ACCESS_DENIED;
        }

        // WinFsp takes a file whose name changes its case alone for the one that is replaced.
        if (replaces && target is not null && IsReadOnly(target))
            yield return STATUS_CANNOT_DELETE;
        if (target is null || target == node)
            yield break;
        if (!replaces)
            yield return STATUS_OBJECT_NAME_COLLISION;
        if (target.Handles.Count > 0 || target.IsInUseBelow)
            yield return STATUS_ACCESS_DENIED;
        if (replaces && (target.IsDirectory || node.IsDirectory))
            yield return STATUS_ACCESS_DENIED;
    }

    /// <summary>A file has got another path.</summary>
    public void Renamed(ModelNode node, string path)
    {
        ModelNode parent = ParentOf(path)!;
        if (Find(path) is { } target && target != node)
            target.Remove();
        node.Remove();
        node.Name = NameOf(path);
        parent.Add(node);
    }

    private static bool IsReadOnly(ModelNode node) => (node.Attributes & ReadOnly) != 0;

    private static bool Has(CreateParameters how, uint option) => (how.Options & option) != 0;

    private static bool Conflict(ModelHandle other, uint access, uint share)
    {
        uint wanted = SharesOf(access);
        uint has = SharesOf(other.Access);
        return wanted != 0 && has != 0 && ((wanted & ~other.Share) != 0 || (has & ~share) != 0);
    }

    // What others must share for an access: 1 reading, 2 writing, 4 deleting.
    private static uint SharesOf(uint access) => ((access & (Rights.ReadContents | Rights.Traverse)) != 0 ? 1u : 0)
        | ((access & WriteRights) != 0 ? 2u : 0)
        | ((access & Rights.Delete) != 0 ? 4u : 0);
}
