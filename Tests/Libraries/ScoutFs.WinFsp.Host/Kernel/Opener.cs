using System;
using System.Runtime.InteropServices;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>The driver's part of opening a path: share modes, pending deletions, overwriting.</summary>
internal sealed class Opener(SimulatedVolume volume)
{
    /// <summary>How often Windows sends one open.</summary>
    public const int MaxReparses = 32;

    private const uint HiddenAttribute = 0x2;
    private const uint SystemAttribute = 0x4;
    private const uint NormalAttribute = 0x80;
    private const uint ShareDelete = 0x4;

    /// <summary>An open that asks for no more breaks no oplock.</summary>
    private const uint AttributeRights = Rights.ReadAttributes | Rights.WriteAttributes | Rights.Synchronize;

    /// <summary>Opens a path; the caller holds the rename lock. A stream keeps its file open, which is made first where
    /// that is missing.</summary>
    /// <param name="reparseData">What Windows has to follow when the result is REPARSE.</param>
    public int Open(OpenRequest request, out OpenFile? file, out OpenOutcome outcome, out byte[] reparseData)
    {
        if (request.WantsDirectoryOfTarget || PathNames.MainOf(request.Path) is not { } mainPath)
            return OpenOne(request, null, out file, out outcome, out reparseData);
        var mainRequest = new OpenRequest
        {
            Path = mainPath,
            Caller = request.Caller,
            Access = Rights.ReadAttributes,
            Disposition = request.Creates ? Disposition.OpenIf : Disposition.Open,
            Options = FILE_OPEN_REPARSE_POINT,
        };
        int status = OpenOne(mainRequest, null, out OpenFile? main, out outcome, out reparseData);

        // The driver follows the reparses of this open itself, and keeps the rename lock meanwhile.
        file = null;
        for (int reparses = 0; status == STATUS_REPARSE
            && ReparseBuffer.TagOf(reparseData) == ReparseBuffer.SymbolicLinkTag;)
        {
            string target = ReparseBuffer.LinkTarget(reparseData, out bool isRelative);
            if (!isRelative && (status = volume.Devices.Follow(mainRequest, ref target, ref reparses)) < 0)
                return status;
            status = ++reparses == MaxReparses
                ? STATUS_REPARSE_POINT_NOT_RESOLVED
                : OpenOne(mainRequest with { Path = target }, null, out main, out outcome, out reparseData);
        }

        if (main is null)
            return status;
        status = OpenOne(request, main, out file, out outcome, out reparseData);
        if (file is null)
            volume.Closer.Close(main);
        else
            main.DeniesDeletion = KernelNode.Shares(file.GrantedAccess) != 0 && (request.Share & ShareDelete) == 0;
        return status;
    }

    private int OpenOne(
        OpenRequest request, OpenFile? main, out OpenFile? file, out OpenOutcome outcome, out byte[] reparseData)
    {
        file = null;
        outcome = OpenOutcome.Opened;
        var dispatch = new CreateDispatch(volume.Dispatcher, request, volume.AllocationUnit);
        int status = dispatch.Run();
        bool isUncached = Dispatcher.DisablesCache;
        reparseData = dispatch.ReparseData;
        if (status is < 0 or STATUS_REPARSE)
            return status;
        string asked = request.WantsDirectoryOfTarget ? PathNames.ParentOf(request.Path) : request.Path;
        if (NameOf(asked, dispatch.NormalizedName) is not { } path)
        {
            volume.Closer.Forget(dispatch.FileNode, dispatch.FileDesc);
            return STATUS_OBJECT_NAME_INVALID;
        }

        volume.Preemptions.OpenAnswered?.Invoke(path);
        if (request.Overwrites)
            volume.Nodes.Find(path)?.Mapping?.Purge();

        // A stream has the lock of its main file.
        (volume.Nodes.Find(path)?.Main ?? main?.Node)?.WaitForRequests();
        KernelNode node = LockNode(path);

        // A break precedes the check of share modes. The open keeps the rename lock during it, but not the file's lock.
        while ((request.Overwrites || (dispatch.GrantedAccess & ~AttributeRights) != 0)
            && node.Oplocks.BreakBatch(request.Overwrites ? OplockLevel.None : OplockLevel.Level2) is { } oplockBreak)
        {
            node.Lock.Exit();
            oplockBreak.Wait();
            node = LockNode(path);
        }

        node.Main ??= main?.Node;
        try
        {
            status = Admit(request, dispatch, node, out outcome);
            if (status < 0)
            {
                volume.Closer.Forget(dispatch.FileNode, dispatch.FileDesc);
                if (node.IsUnused)
                    volume.Nodes.Remove(node);
                return status;
            }

            file = new OpenFile(node, dispatch.FileNode, dispatch.FileDesc)
            {
                Caller = request.Caller,
                GrantedAccess = dispatch.GrantedAccess,
                ShareAccess = request.Share,
                Options = request.Options,
                Main = main,
                DeletesOnClose = request.Has(FILE_DELETE_ON_CLOSE),
                IsUncached = isUncached,
            };
            node.Opens = node.Opens.Add(file);
        }
        finally
        {
            node.Lock.Exit();
        }

        Report(node, outcome);
        return STATUS_SUCCESS;
    }

    /// <summary>The name under which the driver goes on; null when the file system gave another file's.</summary>
    private string? NameOf(string asked, string? normalized)
    {
        if (volume.Names.IsCaseSensitive || normalized is null)
            return asked;
        if (asked.Length > PathNames.MaxNormalizedLength)
            return volume.Names.Fold(asked);
        return string.Equals(asked, normalized, volume.Names.Comparison) ? normalized : null;
    }

    /// <summary>Takes the lock of a path's node, which may change while that is waited for.</summary>
    private KernelNode LockNode(string path)
    {
        while (true)
        {
            KernelNode node = volume.Nodes.Get(path);
            node.LockForCompletion();
            if (volume.Nodes.Find(path) == node)
                return node;
            node.Lock.Exit();
        }
    }

    private int Admit(OpenRequest request, CreateDispatch dispatch, KernelNode node, out OpenOutcome outcome)
    {
        outcome = dispatch.HasCreated ? OpenOutcome.Created : OpenOutcome.Opened;
        bool overwrites = request.Overwrites && !dispatch.HasCreated;
        uint extra = !overwrites ? 0
            : request.Disposition == Disposition.Supersede ? Rights.Delete
            : Rights.WriteContents;
        if (node.WaitsForDeletion)
            return STATUS_DELETE_PENDING;
        if (node.Conflicts(dispatch.GrantedAccess | extra, request.Share))
            return STATUS_SHARING_VIOLATION;
        if (node.Opens.Count == 0 || !node.Info.TryGet(out _))
            node.Learn(dispatch.Info);
        node.IsDirectory = (dispatch.Info.FileAttributes & SecurityChecks.DirectoryAttribute) != 0;
        node.IndexNumber = dispatch.Info.IndexNumber;
        if (overwrites)
        {
            node.Oplocks.BreakLevel2();
            int status = Overwrite(request, dispatch, node);
            if (status < 0)
                return status;
            outcome = request.Disposition == Disposition.Supersede ? OpenOutcome.Superseded : OpenOutcome.Overwritten;
        }

        if (outcome != OpenOutcome.Opened && request.AllocationSize != 0)
            node.HasSizeChanged = true;
        return STATUS_SUCCESS;
    }

    private int Overwrite(OpenRequest request, CreateDispatch dispatch, KernelNode node)
    {
        uint mustMatch = dispatch.Info.FileAttributes & (HiddenAttribute | SystemAttribute);
        if ((mustMatch & ~request.Attributes) != 0)
            return STATUS_ACCESS_DENIED;
        if (node.Mapping?.HasViews == true)
            return KernelNode.UserMappedFile;
        uint attributes = (request.Attributes & ~(NormalAttribute | SecurityChecks.DirectoryAttribute)) |
            (node.IsDirectory ? SecurityChecks.DirectoryAttribute : 0);
        byte[]? eas = request.ExtendedAttributes;
        GCHandle pinned = eas is null ? default : GCHandle.Alloc(eas, GCHandleType.Pinned);
        IntPtr ea = eas is null ? 0 : pinned.AddrOfPinnedObject();
        FileInfo info = default;
        int status = volume.Dispatcher.Run(GuardMode.Exclusive, () => volume.Dispatcher.Call(files => files.OverwriteEx(
            dispatch.FileNode, dispatch.FileDesc, attributes, request.Disposition == Disposition.Supersede,
            OpenRequest.Round(request.AllocationSize, volume.AllocationUnit), ea, (uint)(eas?.Length ?? 0), out info)));
        if (pinned.IsAllocated)
            pinned.Free();
        if (status < 0)
            return status;
        bool wasOpen = node.Opens.Count > 0;
        node.Forget();
        if (wasOpen)
            node.LearnChanged(info);
        else
            node.Learn(info);
        if (PathNames.MainOf(node.Path) is null)
            volume.Nodes.Below(node.Path).ForEach(stream => stream.WaitsForDeletion = true);
        return STATUS_SUCCESS;
    }

    private void Report(KernelNode node, OpenOutcome outcome)
    {
        if (outcome == OpenOutcome.Opened)
            return;
        volume.Nodes.ChangeListing(node.Path);
        if (outcome == OpenOutcome.Created)
            volume.Watchers.ReportName(node, NotifyAction.Added);
        else
            volume.Watchers.ReportChange(node, NotifyFilter.ChangeSize | NotifyFilter.ChangeLastWrite);
    }
}
