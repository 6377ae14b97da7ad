using System;
using System.Collections.Generic;
using System.Security.AccessControl;
using System.Threading;
using System.Threading.Tasks;
using Fsp;
using Fsp.Interop;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Mounting;

/// <summary>Implements the WinFsp callbacks. Forwards requests to <see cref="WinFspOperations"/>, and blocks for those
/// that must complete synchronously.</summary>
/// <remarks>Reads, writes and listings that have to wait complete asynchronously and hold no thread.</remarks>
internal sealed partial class WinFspFileSystem : FileSystemBase
{
    // Windows sends one open at most 32 times, and a trip to the wait volume takes two.
    private const int MaxTrips = 10;

    private readonly WinFspOperations _operations;
    private readonly DispatcherWaits _waits;
    private readonly MountProperties _properties;
    private readonly Action<Exception, bool> _failed;
    private FileSystemHost _host = null!;

    /// <summary>Creates the file system.</summary>
    /// <param name="operations">Implements the requests.</param>
    /// <param name="waits">Blocks dispatcher threads.</param>
    /// <param name="properties">The volume parameters.</param>
    /// <param name="failed">Called with an unexpected exception from a request, and whether the engine threw it. If so,
    /// all writing must stop.</param>
    public WinFspFileSystem(
        WinFspOperations operations, DispatcherWaits waits, MountProperties properties, Action<Exception, bool> failed)
    {
        _operations = operations;
        _waits = waits;
        _properties = properties;
        _failed = failed;
    }

    /// <summary>Called when the volume is mounted, before the first request.</summary>
    public Action<FileSystemHost> Prepare { get; set; } = static _ => { };

    /// <summary>Returns whether the caller of this thread's open request is an administrator.</summary>
    public Func<bool> IsAdministrator { get; set; } = CallerToken.IsAdministrator;

    /// <summary>Returns the details of this thread's open request.</summary>
    public Func<OpenDetails> GetOpenDetails { get; set; } = CreationRetry.GetDetails;

    /// <summary>The volume on which opens wait; null if there is none.</summary>
    public WaitVolume? WaitVolume { get; set; }

    /// <summary>Returns whether this thread's rename request has POSIX semantics.</summary>
    public Func<bool> IsPosixRename { get; set; } = NativeCalls.IsPosixRename;

    /// <summary>Disables the system cache for this thread's open request.</summary>
    public Action DisableCache { get; set; } = CreationRetry.DisableCache;

    /// <summary>Called when the dispatcher stops; the argument is false if it stopped because of an error.</summary>
    public Action<bool> Stopped { get; set; } = static _ => { };

    /// <inheritdoc/>
    public override int ExceptionHandler(Exception ex)
    {
        _failed(ex, InvariantException.IsOfEngine(ex));
        return STATUS_UNEXPECTED_IO_ERROR;
    }

    /// <inheritdoc/>
    public override int Init(object Host)
    {
        _host = (FileSystemHost)Host;
        PrepareReplies();
        _properties.ApplyTo(_host);
        return STATUS_SUCCESS;
    }

    /// <inheritdoc/>
    public override int Mounted(object Host)
    {
        Prepare(_host);
        return STATUS_SUCCESS;
    }

    /// <inheritdoc/>
    public override void DispatcherStopped(bool Normally) => Stopped(Normally);

    /// <inheritdoc/>
    public override int GetVolumeInfo(out VolumeInfo VolumeInfo)
    {
        using var call = _waits.Begin(FileOperation.StatFs);
        return ToStatus(call.Finish(_operations.Volume.GetVolumeAsync(call.Token)), out VolumeInfo);
    }

    /// <inheritdoc/>
    public override int SetVolumeLabel(string VolumeLabel, out VolumeInfo VolumeInfo)
    {
        using var call = _waits.Begin(FileOperation.Other);
        return ToStatus(call.Finish(_operations.Volume.SetLabelAsync(VolumeLabel, call.Token)), out VolumeInfo);
    }

    /// <inheritdoc/>
    public override int GetSecurityByName(
        string FileName, out uint FileAttributes, ref byte[]? SecurityDescriptor)
    {
        FileAttributes = 0;
        if (FileName == RenameLockMonitor.ProbePath)
        {
            _operations.RenameLock.NoteArrival();
            return STATUS_OBJECT_NAME_NOT_FOUND;
        }

        // Lookups without a descriptor follow an open, and only refine its result.
        bool checksAccess = SecurityDescriptor is not null;
        if (checksAccess && OpenReparse.BeginLookup())
            return STATUS_REPARSE;
        if (WaitVolume is { IsProven: false } && OpenReparse.IsPossible && WaitVolume.TryParkProbe(FileName))
            return unchecked((int)NtStatus.Retry);
        using var call = _waits.BeginLocked(
            FileOperation.Lookup, checksAccess && OpenReparse.IsPossible ? FileName : null);
        var (status, stat) = call.Finish(
            _operations.Opener.GetSecurityByNameAsync(FileName, checksAccess, call.Token));
        if (status == NtStatus.Retry)
            OpenReparse.Request(FileName, FileName);
        if (status != NtStatus.Success && checksAccess)
            _ = NoteArrival(FileName);
        FileAttributes = (uint)stat.Attributes;
        if (SecurityDescriptor is not null && status == NtStatus.Success)
            SecurityDescriptor = stat.Descriptor;
        return (int)status;
    }

    /// <inheritdoc/>
    public override int CreateEx(
        string FileName,
        uint CreateOptions,
        uint GrantedAccess,
        uint FileAttributes,
        byte[]? SecurityDescriptor,
        ulong AllocationSize,
        IntPtr ExtraBuffer,
        uint ExtraLength,
        bool ExtraBufferIsReparsePoint,
        out object? FileNode,
        out object? FileDesc,
        out FileInfo FileInfo,
        out string? NormalizedName)
    {
        FileNode = FileDesc = NormalizedName = null;
        FileInfo = default;
        var extra = RequestMemory.Take(ExtraBuffer, ExtraLength);
        byte trips = NoteArrival(FileName);
        var creation = new Creation
        {
            Path = FileName,
            Options = (OpenOptions)CreateOptions,
            Granted = (AccessRights)GrantedAccess,
            Share = GetOpenDetails().Share,
            Attributes = (WindowsAttributes)FileAttributes,
            Descriptor = SecurityDescriptor,
            ExtendedAttributes = ExtraBufferIsReparsePoint ? default : extra.Memory,
            ReparseData = ExtraBufferIsReparsePoint ? extra.Memory : default,
            AllocatedBytes = AllocationSize,
            ProcessId = GetOperationProcessId(),
            IsOfAdministrator = ExtraLength != 0 && IsAdministrator(),
            Limits = _operations.GetOwnerLimits(),
            MayRetry = OpenReparse.IsPossible,
            MayPark = OpenReparse.IsPossible && MayPark(trips),
            Trips = trips,
        };

        // A canceled create removes its file again, but not its stream.
        using var call = _waits.BeginLocked(
            FileOperation.Create, creation.MayRetry && PathParts.StreamOf(FileName).IsEmpty ? FileName : null);
        var opened = call.Finish(_operations.Creator.CreateAsync(creation, call.Token));
        extra.Relinquish();
        return ToStatus(creation.Request, opened, out FileDesc, out FileInfo, out NormalizedName);
    }

    /// <inheritdoc/>
    public override int Open(
        string FileName,
        uint CreateOptions,
        uint GrantedAccess,
        out object? FileNode,
        out object? FileDesc,
        out FileInfo FileInfo,
        out string? NormalizedName)
    {
        FileNode = null;
        byte trips = NoteArrival(FileName);
        bool mayRetry = OpenReparse.IsPossible;
        var details = GetOpenDetails();
        var request = new OpenRequest(
            FileName, (OpenOptions)CreateOptions, (AccessRights)GrantedAccess, GetOperationProcessId(), mayRetry)
        {
            MayPark = mayRetry && MayPark(trips),
            Trips = trips,
            IsRenameTarget = details.IsRenameTarget,
            WantsMaximum =
                (details.Desired & (AccessRights.MaximumAllowed | AccessRights.Data)) == AccessRights.MaximumAllowed,
        };
        using var call = _waits.BeginLocked(FileOperation.Open, mayRetry ? FileName : null);
        var opened = call.Finish(_operations.Opener.OpenAsync(request, call.Token, details.Share));
        return ToStatus(request, opened, out FileDesc, out FileInfo, out NormalizedName);
    }

    /// <inheritdoc/>
    public override int OverwriteEx(
        object? FileNode,
        object? FileDesc,
        uint FileAttributes,
        bool ReplaceFileAttributes,
        ulong AllocationSize,
        IntPtr Ea,
        uint EaLength,
        out FileInfo FileInfo)
    {
        var extra = RequestMemory.Take(Ea, EaLength);
        using var call = _waits.BeginLocked(FileOperation.SetAttr, null, FileDesc as OpenFile);
        var stat = call.Finish(_operations.Overwriter.OverwriteAsync(
            FileOf(FileDesc), (WindowsAttributes)FileAttributes, ReplaceFileAttributes, extra.Memory, call.Token,
            AllocationSize));
        extra.Relinquish();

        // A failed overwrite fails the open. No cleanup follows, and the close may be delayed.
        if (stat.Status != NtStatus.Success)
            _operations.Sharing.ReleaseClaim(FileOf(FileDesc));
        return ToStatus(stat, out FileInfo);
    }

    /// <inheritdoc/>
    public override void Cleanup(object? FileNode, object? FileDesc, string? FileName, uint Flags)
    {
        if (FileDesc is not OpenFile file)
            return;
        file.HasNoHandle = true;
        if (file.MayMap)
            _operations.Mapped.CleanUp(file);
        if (FileCloser.HasNothingToCleanUp(file, (CleanupTasks)Flags))
        {
            _operations.Sharing.ReleaseClaim(file);
            return;
        }

        // Cleanup must finish however long it takes: the application already considers the file closed or deleted.
        var work = CleanUpAsync(file, (CleanupTasks)Flags);
        if (work.IsCompleted)
            return;
        file.CleaningUp = work;
        _waits.WaitFor(work);
    }

    /// <inheritdoc/>
    public override void Close(object? FileNode, object? FileDesc)
    {
        if (FileDesc is not OpenFile file)
            return;
        if (file.CleaningUp.IsCompleted)
            _operations.Closer.Close(file);
        else
            _ = CloseBehindAsync(file);
    }

    /// <inheritdoc/>
    public override int Flush(object? FileNode, object? FileDesc, out FileInfo FileInfo)
    {
        using var call = _waits.Begin(FileOperation.Fsync, FileDesc as OpenFile);
        return ToStatus(call.Finish(_operations.Contents.FlushAsync(FileDesc as OpenFile, call.Token)), out FileInfo);
    }

    /// <inheritdoc/>
    public override int GetFileInfo(object? FileNode, object? FileDesc, out FileInfo FileInfo)
    {
        using var call = _waits.Begin(FileOperation.GetAttr, FileDesc as OpenFile);
        var file = FileOf(FileDesc);
        file.HasQueriedSize = true;
        if (_operations.Dirty.IsMissing(file)
            && call.Finish(_operations.Dirty.ClaimAsync(file, call.Token)) is var refusal and not NtStatus.Success)
        {
            FileInfo = default;
            return (int)refusal;
        }

        return ToStatus(call.Finish(_operations.Stats.GetStatAsync(file, call.Token)), out FileInfo);
    }

    /// <inheritdoc/>
    public override int SetBasicInfo(
        object? FileNode,
        object? FileDesc,
        uint FileAttributes,
        ulong CreationTime,
        ulong LastAccessTime,
        ulong LastWriteTime,
        ulong ChangeTime,
        out FileInfo FileInfo)
    {
        var times = new NewTimes(CreationTime, LastAccessTime, LastWriteTime, ChangeTime);
        using var call = _waits.Begin(FileOperation.SetAttr, FileDesc as OpenFile);
        return ToStatus(
            call.Finish(_operations.Attributes.SetBasicAsync(
                FileOf(FileDesc), (WindowsAttributes)FileAttributes, times, call.Token)),
            out FileInfo);
    }

    /// <inheritdoc/>
    public override int SetFileSize(
        object? FileNode, object? FileDesc, ulong NewSize, bool SetAllocationSize, out FileInfo FileInfo)
    {
        var file = FileOf(FileDesc);
        using var call = _waits.Begin(FileOperation.SetAttr, FileDesc as OpenFile);
        return ToStatus(
            call.Finish(SetAllocationSize
                ? _operations.Contents.SetAllocationAsync(file, NewSize, call.Token)
                : _operations.Contents.SetSizeAsync(file, NewSize, call.Token)),
            out FileInfo);
    }

    /// <inheritdoc/>
    public override int SetDelete(object? FileNode, object? FileDesc, string FileName, bool DeleteFile)
    {
        if (!DeleteFile)
        {
            _operations.Closer.CancelDeletion(FileOf(FileDesc));
            return STATUS_SUCCESS;
        }

        using var call = _waits.Begin(FileOperation.Other, FileDesc as OpenFile);
        return (int)call.Finish(_operations.Closer.MarkForDeletionAsync(FileOf(FileDesc), call.Token));
    }

    /// <inheritdoc/>
    public override int Rename(
        object? FileNode, object? FileDesc, string FileName, string NewFileName, bool ReplaceIfExists)
    {
        using var call = _waits.BeginLocked(FileOperation.Rename, null, FileDesc as OpenFile);
        return (int)Final(call.Finish(_operations.Renamer.RenameAsync(
            FileOf(FileDesc), NewFileName, ReplaceIfExists, call.Token, IsPosixRename())));
    }

    /// <inheritdoc/>
    public override int GetSecurity(object? FileNode, object? FileDesc, ref byte[]? SecurityDescriptor)
    {
        using var call = _waits.Begin(FileOperation.GetAttr, FileDesc as OpenFile);
        return ToStatus(
            call.Finish(_operations.Security.GetSecurityAsync(FileOf(FileDesc), call.Token)), ref SecurityDescriptor);
    }

    /// <inheritdoc/>
    public override int SetSecurity(
        object? FileNode, object? FileDesc, AccessControlSections Sections, byte[] SecurityDescriptor)
    {
        using var call = _waits.Begin(FileOperation.SetAttr, FileDesc as OpenFile);
        return (int)call.Finish(_operations.Security.SetSecurityAsync(
            FileOf(FileDesc), (SecuritySections)Sections, SecurityDescriptor, call.Token));
    }

    /// <inheritdoc/>
    public override int GetDirInfoByName(
        object? FileNode, object? FileDesc, string FileName, out string? NormalizedName, out FileInfo FileInfo)
    {
        using var call = _waits.Begin(FileOperation.Lookup, FileDesc as OpenFile);
        var (status, found) = call.Finish(_operations.Lister.FindEntryAsync(FileOf(FileDesc), FileName, call.Token));
        NormalizedName = found.Name;
        return ToStatus(new NtResult<FileStat>(status, found.Stat), out FileInfo);
    }

    /// <inheritdoc/>
    public override int ResolveReparsePoints(
        string FileName,
        uint ReparsePointIndex,
        bool ResolveLastPathComponent,
        out IoStatusBlock IoStatus,
        IntPtr Buffer,
        IntPtr PSize)
    {
        if (OpenReparse.IsResolving && !OpenReparse.LeavesDrive)
            _operations.Gate.Resent.Add(FileName, GetOperationProcessId());
        return OpenReparse.IsResolving
            ? (int)OpenReparse.Resolve(FileName, out IoStatus, Buffer, PSize)
            : base.ResolveReparsePoints(
                FileName, ReparsePointIndex, ResolveLastPathComponent, out IoStatus, Buffer, PSize);
    }

    /// <inheritdoc/>
    public override int GetReparsePointByName(string FileName, bool IsDirectory, ref byte[]? ReparseData)
    {
        using var call = _waits.BeginLocked(FileOperation.Lookup, null);
        return ToStatus(
            call.Finish(_operations.ReparsePoints.GetReparsePointAsync(FileName, call.Token)), ref ReparseData);
    }

    /// <inheritdoc/>
    public override int GetReparsePoint(
        object? FileNode, object? FileDesc, string FileName, ref byte[]? ReparseData)
    {
        using var call = _waits.Begin(FileOperation.ReadLink, FileDesc as OpenFile);
        return ToStatus(
            call.Finish(_operations.ReparsePoints.GetReparsePointAsync(FileOf(FileDesc), call.Token)), ref ReparseData);
    }

    /// <inheritdoc/>
    public override int SetReparsePoint(object? FileNode, object? FileDesc, string FileName, byte[] ReparseData)
    {
        using var call = _waits.Begin(FileOperation.Link, FileDesc as OpenFile);
        return (int)call.Finish(_operations.ReparsePoints.SetReparsePointAsync(
            FileOf(FileDesc), ReparseData, call.Token));
    }

    /// <inheritdoc/>
    public override int DeleteReparsePoint(object? FileNode, object? FileDesc, string FileName, byte[] ReparseData)
    {
        using var call = _waits.Begin(FileOperation.SetAttr, FileDesc as OpenFile);
        return (int)call.Finish(_operations.ReparsePoints.DeleteReparsePointAsync(
            FileOf(FileDesc), ReparseData, call.Token));
    }

    /// <inheritdoc/>
    public override int GetStreamInfo(
        object? FileNode, object? FileDesc, IntPtr Buffer, uint Length, out uint BytesTransferred)
    {
        using var call = _waits.Begin(FileOperation.GetXattr, FileDesc as OpenFile);
        var (status, streams) = call.Finish(_operations.Streams.ListStreamsAsync(FileOf(FileDesc), call.Token));
        BytesTransferred = 0;

        // GetStreamEntry cannot fail, so it receives the finished list in place of the file node.
        return status == NtStatus.Success
            ? base.GetStreamInfo(new Queue<StreamStat>(streams), FileDesc, Buffer, Length, out BytesTransferred)
            : (int)status;
    }

    /// <inheritdoc/>
    public override bool GetStreamEntry(
        object? FileNode,
        object? FileDesc,
        ref object? Context,
        out string? StreamName,
        out ulong StreamSize,
        out ulong StreamAllocationSize)
    {
        bool isFound = ((Queue<StreamStat>)FileNode!).TryDequeue(out var stream);
        (StreamName, StreamSize, StreamAllocationSize) = (stream.Name, stream.SizeBytes, stream.AllocatedBytes);
        return isFound;
    }

    /// <inheritdoc/>
    public override int GetEa(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength, out uint BytesTransferred)
    {
        var target = RequestMemory.Take(Ea, EaLength);
        using var call = _waits.Begin(FileOperation.GetXattr, FileDesc as OpenFile);
        var (status, bytes) = call.Finish(
            _operations.Eas.GetExtendedAttributesAsync(FileOf(FileDesc), target.Memory, call.Token));
        target.Relinquish();
        BytesTransferred = (uint)bytes;
        return (int)status;
    }

    /// <inheritdoc/>
    public override int SetEa(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength, out FileInfo FileInfo)
    {
        var list = RequestMemory.Take(Ea, EaLength);
        using var call = _waits.Begin(FileOperation.SetXattr, FileDesc as OpenFile);
        var stat = call.Finish(
            _operations.Eas.SetExtendedAttributesAsync(FileOf(FileDesc), list.Memory, call.Token));
        list.Relinquish();
        return ToStatus(stat, out FileInfo);
    }

    /// <inheritdoc/>
    public override int Control(
        object? FileNode,
        object? FileDesc,
        uint ControlCode,
        IntPtr InputBuffer,
        uint InputBufferLength,
        IntPtr OutputBuffer,
        uint OutputBufferLength,
        out uint BytesTransferred)
    {
        // The input and output buffers may be the same.
        var input = RequestMemory.Take(InputBuffer, InputBufferLength);
        using var call = _waits.Begin(FileOperation.Ioctl, FileDesc as OpenFile);
        var (status, answer) = call.Finish(_operations.Controls.ControlAsync(
            FileOf(FileDesc), ControlCode, input.Memory, checked((int)OutputBufferLength), call.Token));
        input.Relinquish();
        BytesTransferred = 0;
        if (status == NtStatus.Success)
        {
            var output = RequestMemory.Take(OutputBuffer, OutputBufferLength);
            answer.CopyTo(output.Memory);
            output.Relinquish();
            BytesTransferred = (uint)answer.Length;
        }

        return (int)status;
    }

    private static OpenFile FileOf(object? fileDesc) => (OpenFile)fileDesc!;

    // Returns how often the open has been parked.
    private byte NoteArrival(string path) =>
        (byte)(_operations.Gate.Resent.HasOpens ? _operations.Gate.Resent.Remove(path, GetOperationProcessId()) : 0);

    private bool MayPark(int trips) => WaitVolume is { IsProven: true } && trips < MaxTrips;

    private async Task CleanUpAsync(OpenFile file, CleanupTasks tasks)
    {
        ulong ino = file.Ino;
        var timer = _waits.StartTimer(
            (tasks & CleanupTasks.Delete) != 0 ? FileOperation.Unlink : FileOperation.Close, file);
        bool isCounted = Unanswered.TryBegin(ino);
        try
        {
            _ = await _operations.Closer.CleanUpAsync(file, tasks, CancellationToken.None);
        }
#pragma warning disable CA1031 // There is no caller to handle it.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            _ = ExceptionHandler(exception);
        }

        // Release last, so that no other node opens a file that is about to be deleted.
        _operations.Sharing.ReleaseClaim(file);
        if (isCounted)
            Unanswered.End(ino);
        timer.Stop();
    }

    private async Task CloseBehindAsync(OpenFile file)
    {
#pragma warning disable VSTHRD003 // The task was started here and depends on no dispatcher thread.
        await file.CleaningUp;
#pragma warning restore VSTHRD003
        _operations.Closer.Close(file);
    }

    private static int ToStatus(NtResult<VolumeSizeAndLabel> answer, out VolumeInfo info)
    {
        const int maxLabelUnits = 32;
        info = new VolumeInfo { TotalSize = answer.Value.TotalBytes, FreeSize = answer.Value.FreeBytes };
        if (answer.Status == NtStatus.Success)
        {
            string label = answer.Value.Label;
            info.SetVolumeLabel(label[..Math.Min(label.Length, maxLabelUnits)]);
        }

        return (int)answer.Status;
    }

    private int ToStatus(
        in OpenRequest request, in NtResult<OpenedFile> result, out object? file, out FileInfo info, out string? name)
    {
        var opened = result.Value;
        (file, name) = (opened.File, opened.Path);
        info = InfoOf(opened.Stat);
        if (result.Status != NtStatus.Success)
            return (int)Redirect(request, result.Status, name);
        if (opened.File.MayBeForAdministration)
            opened.File.IsOfAdministrator = IsAdministrator();
        if ((request.Granted & AccessRights.WriteOwner) != 0 && _operations.GetOwnerLimits() is { } limits)
            opened.File.Limits = limits;
        if (opened.IsUncached)
            DisableCache();
        return STATUS_SUCCESS;
    }

    // Has Windows send an open again, if its status asks for that.
    private NtStatus Redirect(in OpenRequest request, NtStatus status, string? target)
    {
        if (status == NtStatus.Park)
            WaitVolume!.Park(ResultAsync<string>(new(_operations.Parked.WaitAsync(request))).AsTask());
        else if (status == NtStatus.RetryByAlias)
            OpenReparse.Request(request.Path, PathAlias.Of(request.Path));
        else if (status == NtStatus.Retry)
            OpenReparse.Request(request.Path, target ?? request.Path);
        else
            return Final(status);
        return NtStatus.Retry;
    }

    // WinFsp treats every non-error status as success, and normally resolves links during its own lookup. But
    // kernel-mode opens skip that lookup, and a link may have been created since.
    private static NtStatus Final(NtStatus status) =>
        status == NtStatus.Reparse ? NtStatus.ReparsePointNotResolved : status;

    private static int ToStatus(NtResult<byte[]> answer, ref byte[]? target)
    {
        if (answer.Status == NtStatus.Success)
            target = answer.Value;
        return (int)Final(answer.Status);
    }

    private static int ToStatus(in NtResult<FileStat> answer, out FileInfo info)
    {
        info = InfoOf(answer.Value);
        return (int)answer.Status;
    }

    private static FileInfo InfoOf(in FileStat stat) => new()
    {
        FileAttributes = (uint)stat.Attributes,
        ReparseTag = stat.ReparseTag,
        AllocationSize = stat.AllocatedBytes,
        FileSize = stat.SizeBytes,
        CreationTime = stat.CreationTime,
        LastAccessTime = stat.AccessTime,
        LastWriteTime = stat.WriteTime,
        ChangeTime = stat.ChangeTime,
        IndexNumber = stat.Ino,
        HardLinks = stat.Links,
        EaSize = stat.EaBytes,
    };
}
