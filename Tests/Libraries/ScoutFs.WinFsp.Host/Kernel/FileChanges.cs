using System;
using System.Linq;
using System.Runtime.InteropServices;
using System.Security.AccessControl;
using Fsp;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Changes what is known of an open file. Nobody reads or writes it meanwhile.</summary>
internal sealed class FileChanges(SimulatedVolume volume)
{
    public const uint DeleteFlag = 0x1;
    public const uint PosixFlag = 0x2;
    public const uint OnCloseFlag = 0x8;
    public const uint IgnoreReadOnlyFlag = 0x10;

    private const uint NormalAttribute = 0x80;
    private const uint TemporaryAttribute = 0x100;
    private const uint Unchanged = uint.MaxValue;
    private const int MaxEaLength = 16256;
    private const string ForbiddenInEaNames = "\\/:*?\"<>|,+=[];";

    private delegate int InfoCallback(FileSystemBase files, out FileInfo info);

    /// <summary>Sets attributes and times; 0 leaves each as it is, and so does -1 for a time.</summary>
    public int SetBasic(OpenFile file, uint attributes, long created, long accessed, long written, long changed)
    {
        if (file.Node.IsDirectory && (attributes & TemporaryAttribute) != 0)
            return STATUS_INVALID_PARAMETER;
        uint given = attributes == 0
            ? Unchanged
            : (attributes & ~(NormalAttribute | SecurityChecks.DirectoryAttribute)) |
                (file.Node.IsDirectory ? SecurityChecks.DirectoryAttribute : 0);
        int status = Change(file, (FileSystemBase files, out FileInfo info) => files.SetBasicInfo(
            file.FileNode, file.FileDesc, given, Time(created), Time(accessed), Time(written), Time(changed),
            out info));
        if (status < 0)
            return status;
        file.HasChangedAttributes = true;
        file.HasSetAttributes |= attributes != 0;
        file.HasSetAccessTime |= Time(accessed) != 0;
        file.HasSetWriteTime |= Time(written) != 0;
        file.HasSetChangeTime |= Time(changed) != 0;
        volume.Nodes.ChangeListing(file.Node.Path);
        volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeAttributes | NotifyFilter.ChangeLastWrite);
        return status;
    }

    /// <summary>Sets the size, or the space set aside.</summary>
    public int SetSize(OpenFile file, ulong size, bool isAllocation)
    {
        file.Node.Oplocks.BreakLevel2();
        if (file.Node.Mapping?.HasViews == true && size < file.Node.FileSize)
            return KernelNode.UserMappedFile;
        if (size < file.Node.FileSize)
            file.Node.Mapping?.Purge();
        ulong given = isAllocation ? OpenRequest.Round(size, volume.AllocationUnit) : size;
        int status = Change(file, (FileSystemBase files, out FileInfo info)
            => files.SetFileSize(file.FileNode, file.FileDesc, given, isAllocation, out info));
        if (status < 0)
            return status;
        file.HasWritten = true;
        file.Node.HasSizeChanged = true;
        volume.Nodes.ChangeListing(file.Node.Path);
        volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeSize);
        return status;
    }

    /// <summary>Marks a file for deletion, or takes that back.</summary>
    public int SetDisposition(OpenFile file, uint flags)
    {
        KernelNode node = file.Node;
        bool deletes = (flags & DeleteFlag) != 0;
        if ((flags & OnCloseFlag) != 0)
            return STATUS_NOT_SUPPORTED;
        if (node.IsDetached)
            return STATUS_FILE_DELETED;
        if (node.Path == "\\" || (deletes && node.Mapping?.HasViews == true))
            return STATUS_CANNOT_DELETE;
        if (deletes && volume.Nodes.Below(node.Path).Any(
                inner => inner.WaitsForDeletion && PathNames.MainOf(inner.Path) is null))
            return STATUS_DIRECTORY_NOT_EMPTY;
        node.Lock.EnterExclusive();
        int status = volume.Dispatcher.Run(GuardMode.Shared, () =>
        {
            int allowed = deletes && (flags & IgnoreReadOnlyFlag) == 0 ? CheckReadOnly(file) : STATUS_SUCCESS;
            return allowed < 0 ? allowed : volume.Dispatcher.Call(
                files => files.SetDelete(file.FileNode, file.FileDesc, node.Path, deletes));
        });
        if (status >= 0)
        {
            node.WaitsForDeletion = deletes;
            file.DeletesAtOnce = deletes && (flags & PosixFlag) != 0;
        }

        node.Lock.Exit();
        return status;
    }

    public int SetSecurity(OpenFile file, AccessControlSections sections, byte[] descriptor)
    {
        file.Node.Lock.EnterExclusive();
        int status = volume.Dispatcher.Run(GuardMode.None, () => volume.Dispatcher.Call(
            files => files.SetSecurity(file.FileNode, file.FileDesc, sections, descriptor)));
        file.Node.Security.Drop();
        file.Node.Lock.Exit();
        if (status < 0)
            return status;
        file.HasChangedSecurity = true;
        volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeSecurity);
        return status;
    }

    public int SetEas(OpenFile file, byte[] list)
    {
        if (list.Length > MaxEaLength)
            return STATUS_INVALID_PARAMETER;
        if (ExtendedAttributes.Read(list).Any(ea => ea.Name.Length == 0 || ea.Name.Any(
                unit => unit < ' ' || ForbiddenInEaNames.Contains(unit, StringComparison.Ordinal))))
            return STATUS_INVALID_EA_NAME;
        GCHandle pinned = GCHandle.Alloc(list, GCHandleType.Pinned);
        int status = Change(file, (FileSystemBase files, out FileInfo info) => files.SetEa(
            file.FileNode, file.FileDesc, pinned.AddrOfPinnedObject(), (uint)list.Length, out info));
        pinned.Free();
        file.Node.Eas.Drop();
        if (status >= 0)
            volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeEa);
        return status;
    }

    /// <summary>Sets or deletes a reparse point.</summary>
    public int SetReparsePoint(OpenFile file, byte[] data, bool deletes)
    {
        int status = deletes ? STATUS_SUCCESS : ReparseBuffer.Check(data);
        if (status < 0)
            return status;
        file.Node.Lock.EnterExclusive();
        string name = file.Node.Path;
        status = volume.Dispatcher.Run(GuardMode.None, () => volume.Dispatcher.Call(files => deletes
            ? files.DeleteReparsePoint(file.FileNode, file.FileDesc, name, data)
            : files.SetReparsePoint(file.FileNode, file.FileDesc, name, data)));
        file.Node.Info.Drop();
        file.Node.Lock.Exit();
        if (status < 0)
            return status;
        file.HasChangedAttributes = true;
        volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeAttributes);
        return status;
    }

    /// <summary>A time of -1 means: keep it as it is, here as later.</summary>
    private static ulong Time(long time) => time == -1 ? 0 : (ulong)time;

    private int CheckReadOnly(OpenFile file)
    {
        FileInfo info = default;
        int status = volume.Dispatcher.Call(files => files.GetFileInfo(file.FileNode, file.FileDesc, out info));
        return status < 0 ? status
            : (info.FileAttributes & SecurityChecks.ReadOnlyAttribute) != 0 ? STATUS_CANNOT_DELETE
            : STATUS_SUCCESS;
    }

    private int Change(OpenFile file, InfoCallback callback)
    {
        FileInfo info = default;
        file.Node.Lock.EnterExclusive();
        int status = volume.Dispatcher.Run(
            GuardMode.None, () => volume.Dispatcher.Call(files => callback(files, out info)));
        if (status >= 0)
            file.Node.Learn(info);
        file.Node.Lock.Exit();
        return status;
    }
}
