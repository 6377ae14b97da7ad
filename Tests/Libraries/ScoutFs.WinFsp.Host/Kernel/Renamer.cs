using System;
using System.Collections.Generic;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Gives files other names.</summary>
internal sealed class Renamer(SimulatedVolume volume)
{
    public const uint ReplaceFlag = 0x1;
    public const uint PosixFlag = 0x2;
    public const uint IgnoreReadOnlyFlag = 0x40;

    /// <summary>Flags of the rename that was begun last on this thread.</summary>
    [field: ThreadStatic]
    public static uint CurrentFlags { get; private set; }

    /// <summary>Renames to a bare name, or to a full path whose directory the caller has open. Nothing is opened
    /// meanwhile.</summary>
    public int Rename(OpenFile file, string target, uint flags)
    {
        volume.Renames.EnterExclusive();
        file.Node.Lock.EnterExclusive();
        try
        {
            if (!target.StartsWith('\\'))
                target = PathNames.Join(PathNames.ParentOf(file.Node.Path), target);
            return RenameLocked(file, target, flags);
        }
        finally
        {
            file.Node.Lock.Exit();
            volume.Renames.Exit();
        }
    }

    private int RenameLocked(OpenFile file, string target, uint flags)
    {
        KernelNode node = file.Node;
        string source = node.Path;
        if (source == "\\" || PathNames.MainOf(source) is not null)
            return STATUS_INVALID_PARAMETER;
        if (node.IsDetached)
            return STATUS_FILE_DELETED;
        if (source == target)
            return STATUS_SUCCESS;
        KernelNode? replaced = volume.Nodes.Find(target);
        if (replaced == node)
            replaced = null;
        replaced?.Oplocks.BreakBatch(OplockLevel.None)?.Wait();
        List<KernelNode> below = volume.Nodes.Below(source);
        below.ForEach(static inner => inner.Oplocks.BreakBatch(OplockLevel.None)?.Wait());
        bool isInUse = replaced is { Opens.Count: > 0 } || below.Exists(static inner => inner.Opens.Count > 0) ||
            (!SameFile(source, target) && volume.Nodes.Below(target).Count > 0);
        if (isInUse && (flags & PosixFlag) == 0)
            return STATUS_ACCESS_DENIED;
        if ((flags & ReplaceFlag) != 0 && replaced?.Conflicts(Rights.Delete, share: 7) == true)
            return STATUS_SHARING_VIOLATION;

        CurrentFlags = flags;
        bool replaces = (flags & ReplaceFlag) != 0;
        int status = volume.Dispatcher.RunFor(file.Caller, GuardMode.Exclusive, () =>
        {
            int allowed = replaces ? CheckTarget(file, target, flags) : STATUS_SUCCESS;
            return allowed < 0 ? allowed : volume.Dispatcher.Call(
                files => files.Rename(file.FileNode, file.FileDesc, source, target, replaces));
        });
        if (status < 0)
            return status;
        replaced?.WaitForRequests();
        volume.Nodes.Below(source).ForEach(static inner => inner.WaitForRequests());
        if (replaced is not null)
        {
            volume.Nodes.Remove(replaced);
            replaced.IsDetached = true;
        }

        volume.Nodes.ChangeListing(source);
        volume.Nodes.ChangeListing(target);
        volume.Watchers.ReportName(node, NotifyAction.RenamedOldName);
        volume.Nodes.Move(node, target);
        volume.Watchers.ReportName(node, NotifyAction.RenamedNewName);
        return STATUS_SUCCESS;
    }

    private bool SameFile(string path, string other) => string.Equals(path, other, volume.Names.Comparison);

    /// <summary>Whoever replaces a file must be allowed to delete it.</summary>
    private int CheckTarget(OpenFile file, string target, uint flags)
    {
        var checks = new SecurityChecks(volume.Dispatcher, file.Caller, hasBackupIntent: false);
        int status = checks.Ask(target);
        if (status == STATUS_OBJECT_NAME_NOT_FOUND)
            return STATUS_SUCCESS;
        if (status < 0)
            return status;
        bool isReadOnly = (checks.Attributes & SecurityChecks.ReadOnlyAttribute) != 0;
        if (isReadOnly && (flags & IgnoreReadOnlyFlag) == 0)
            return STATUS_CANNOT_DELETE;
        return checks.Authorize(target, Rights.Delete, 0, out _);
    }
}
