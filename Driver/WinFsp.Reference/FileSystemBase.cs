using System;
using System.Security.AccessControl;
using Fsp.Interop;

namespace Fsp;

/// <summary>
/// Base class of a file system. WinFsp calls these members, which return an NTSTATUS. FileNode and FileDesc are the
/// values returned by Open or Create. Both are null for volume requests, and after an Open that returned
/// STATUS_PENDING.
/// </summary>
public partial class FileSystemBase
{
    /// <summary>Returns the status for a callback that threw.</summary>
    public virtual int ExceptionHandler(Exception ex) => STATUS_UNEXPECTED_IO_ERROR;

    public virtual int Init(object Host) => STATUS_SUCCESS;

    public virtual int Mounted(object Host) => STATUS_SUCCESS;

    public virtual void Unmounted(object Host)
    {
    }

    public virtual void DispatcherStopped(bool Normally)
    {
    }

    public virtual int GetVolumeInfo(out VolumeInfo VolumeInfo)
    {
        VolumeInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int SetVolumeLabel(string VolumeLabel, out VolumeInfo VolumeInfo)
    {
        VolumeInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    /// <param name="SecurityDescriptor">Null when only the attributes are wanted.</param>
    public virtual int GetSecurityByName(string FileName, out uint FileAttributes, ref byte[]? SecurityDescriptor)
    {
        FileAttributes = 0;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int Create(
        string FileName, uint CreateOptions, uint GrantedAccess, uint FileAttributes, byte[]? SecurityDescriptor,
        ulong AllocationSize, out object? FileNode, out object? FileDesc, out FileInfo FileInfo,
        out string? NormalizedName)
    {
        FileNode = FileDesc = NormalizedName = null;
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    /// <param name="ExtraBuffer">Extended attributes, or the data of a reparse point; may be null.</param>
    public virtual int CreateEx(
        string FileName, uint CreateOptions, uint GrantedAccess, uint FileAttributes, byte[]? SecurityDescriptor,
        ulong AllocationSize, IntPtr ExtraBuffer, uint ExtraLength, bool ExtraBufferIsReparsePoint,
        out object? FileNode, out object? FileDesc, out FileInfo FileInfo, out string? NormalizedName)
        => Create(
            FileName, CreateOptions, GrantedAccess, FileAttributes, SecurityDescriptor, AllocationSize, out FileNode,
            out FileDesc, out FileInfo, out NormalizedName);

    public virtual int Open(
        string FileName, uint CreateOptions, uint GrantedAccess, out object? FileNode, out object? FileDesc,
        out FileInfo FileInfo, out string? NormalizedName)
    {
        FileNode = FileDesc = NormalizedName = null;
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int Overwrite(
        object? FileNode, object? FileDesc, uint FileAttributes, bool ReplaceFileAttributes, ulong AllocationSize,
        out FileInfo FileInfo)
    {
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int OverwriteEx(
        object? FileNode, object? FileDesc, uint FileAttributes, bool ReplaceFileAttributes, ulong AllocationSize,
        IntPtr Ea, uint EaLength, out FileInfo FileInfo)
        => Overwrite(FileNode, FileDesc, FileAttributes, ReplaceFileAttributes, AllocationSize, out FileInfo);

    /// <param name="FileName">Null unless the flags include CleanupDelete.</param>
    public virtual void Cleanup(object? FileNode, object? FileDesc, string? FileName, uint Flags)
    {
    }

    public virtual void Close(object? FileNode, object? FileDesc)
    {
    }

    public virtual int Read(
        object? FileNode, object? FileDesc, IntPtr Buffer, ulong Offset, uint Length, out uint BytesTransferred)
    {
        BytesTransferred = 0;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    /// <param name="ConstrainedIo">The file must not grow.</param>
    public virtual int Write(
        object? FileNode, object? FileDesc, IntPtr Buffer, ulong Offset, uint Length, bool WriteToEndOfFile,
        bool ConstrainedIo, out uint BytesTransferred, out FileInfo FileInfo)
    {
        BytesTransferred = 0;
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int Flush(object? FileNode, object? FileDesc, out FileInfo FileInfo)
    {
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int GetFileInfo(object? FileNode, object? FileDesc, out FileInfo FileInfo)
    {
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    /// <param name="FileAttributes">0xFFFFFFFF leaves the attributes unchanged, as 0 does for each time.</param>
    public virtual int SetBasicInfo(
        object? FileNode, object? FileDesc, uint FileAttributes, ulong CreationTime, ulong LastAccessTime,
        ulong LastWriteTime, ulong ChangeTime, out FileInfo FileInfo)
    {
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int SetFileSize(
        object? FileNode, object? FileDesc, ulong NewSize, bool SetAllocationSize, out FileInfo FileInfo)
    {
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int CanDelete(object? FileNode, object? FileDesc, string FileName)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int SetDelete(object? FileNode, object? FileDesc, string FileName, bool DeleteFile)
        => DeleteFile ? CanDelete(FileNode, FileDesc, FileName) : STATUS_SUCCESS;

    public virtual int Rename(
        object? FileNode, object? FileDesc, string FileName, string NewFileName, bool ReplaceIfExists)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int GetSecurity(object? FileNode, object? FileDesc, ref byte[]? SecurityDescriptor)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int SetSecurity(
        object? FileNode, object? FileDesc, AccessControlSections Sections, byte[] SecurityDescriptor)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int ReadDirectory(
        object? FileNode, object? FileDesc, string? Pattern, string? Marker, IntPtr Buffer, uint Length,
        out uint BytesTransferred)
        => SeekableReadDirectory(
            FileNode, FileDesc, Pattern, Marker, Buffer, Length, out BytesTransferred);

    /// <param name="Context">Null on the first call of a request; afterwards the value set by the previous
    /// call.</param>
    public virtual bool ReadDirectoryEntry(
        object? FileNode, object? FileDesc, string? Pattern, string? Marker, ref object? Context,
        out string? FileName, out FileInfo FileInfo)
    {
        FileName = null;
        FileInfo = default;
        return false;
    }

    public virtual int GetDirInfoByName(
        object? FileNode, object? FileDesc, string FileName, out string? NormalizedName, out FileInfo FileInfo)
    {
        NormalizedName = null;
        FileInfo = default;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int ResolveReparsePoints(
        string FileName, uint ReparsePointIndex, bool ResolveLastPathComponent, out IoStatusBlock IoStatus,
        IntPtr Buffer, IntPtr PSize)
        => NativeSide.Current.ResolveReparsePoints(
            this, FileName, ReparsePointIndex, ResolveLastPathComponent, out IoStatus, Buffer, PSize);

    public virtual int GetReparsePointByName(string FileName, bool IsDirectory, ref byte[]? ReparseData)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int GetReparsePoint(
        object? FileNode, object? FileDesc, string FileName, ref byte[]? ReparseData)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int SetReparsePoint(object? FileNode, object? FileDesc, string FileName, byte[] ReparseData)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int DeleteReparsePoint(object? FileNode, object? FileDesc, string FileName, byte[] ReparseData)
        => STATUS_INVALID_DEVICE_REQUEST;

    public virtual int GetStreamInfo(
        object? FileNode, object? FileDesc, IntPtr Buffer, uint Length, out uint BytesTransferred)
        => NativeSide.Current.GetStreamEntries(this, FileNode, FileDesc, Buffer, Length, out BytesTransferred);

    public virtual bool GetStreamEntry(
        object? FileNode, object? FileDesc, ref object? Context, out string? StreamName, out ulong StreamSize,
        out ulong StreamAllocationSize)
    {
        StreamName = null;
        StreamSize = StreamAllocationSize = 0;
        return false;
    }

    public virtual int Control(
        object? FileNode, object? FileDesc, uint ControlCode, IntPtr InputBuffer, uint InputBufferLength,
        IntPtr OutputBuffer, uint OutputBufferLength, out uint BytesTransferred)
    {
        BytesTransferred = 0;
        return STATUS_INVALID_DEVICE_REQUEST;
    }

    public virtual int GetEa(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength, out uint BytesTransferred)
        => NativeSide.Current.GetEaEntries(this, FileNode, FileDesc, Ea, EaLength, out BytesTransferred);

    public virtual bool GetEaEntry(
        object? FileNode, object? FileDesc, ref object? Context, out string? EaName, out byte[]? EaValue,
        out bool NeedEa)
    {
        EaName = null;
        EaValue = null;
        NeedEa = false;
        return false;
    }

    public virtual int SetEa(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength, out FileInfo FileInfo)
    {
        int status = SetEaEntries(FileNode, FileDesc, Ea, EaLength);
        if (status >= 0)
            return GetFileInfo(FileNode, FileDesc, out FileInfo);
        FileInfo = default;
        return status;
    }

    /// <param name="EaValue">Empty removes the attribute.</param>
    public virtual int SetEaEntry(
        object? FileNode, object? FileDesc, ref object? Context, string EaName, byte[]? EaValue, bool NeedEa)
        => STATUS_INVALID_DEVICE_REQUEST;

    /// <summary>Fills a reply from <see cref="ReadDirectoryEntry"/>.</summary>
    public int SeekableReadDirectory(
        object? FileNode, object? FileDesc, string? Pattern, string? Marker, IntPtr Buffer, uint Length,
        out uint BytesTransferred)
        => NativeSide.Current.ReadDirectory(
            this, FileNode, FileDesc, Pattern, Marker, Buffer, Length, out BytesTransferred);

    /// <summary>Fills a reply for file systems that can list a directory only from its start.</summary>
    public int BufferedReadDirectory(
        DirectoryBuffer DirectoryBuffer, object? FileNode, object? FileDesc, string? Pattern, string? Marker,
        IntPtr Buffer, uint Length, out uint BytesTransferred)
        => NativeSide.Current.ReadBufferedDirectory(
            this, DirectoryBuffer, FileNode, FileDesc, Pattern, Marker, Buffer, Length, out BytesTransferred);

    /// <summary>Returns true and the component's index if a directory in the path is a reparse point.</summary>
    public bool FindReparsePoint(string FileName, out uint ReparsePointIndex)
        => NativeSide.Current.FindReparsePoint(this, FileName, out ReparsePointIndex);

    /// <summary>Calls <see cref="SetEaEntry"/> for each attribute of a list.</summary>
    public int SetEaEntries(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength)
        => NativeSide.Current.SetEaEntries(this, FileNode, FileDesc, Ea, EaLength);

    public static int NtStatusFromWin32(uint Error) => NativeSide.Current.NtStatusFromWin32(Error);

    public static uint Win32FromNtStatus(int Status) => NativeSide.Current.Win32FromNtStatus(Status);

    /// <summary>The PID of the caller of this thread's callback. Available in Create, Open and Rename.</summary>
    public static int GetOperationProcessId() => NativeSide.Current.GetOperationProcessId();

    public static int ModifySecurityDescriptorEx(
        byte[] SecurityDescriptor, AccessControlSections Sections, byte[] ModificationDescriptor,
        ref byte[]? ModifiedSecurityDescriptor)
        => NativeSide.Current.ModifySecurityDescriptor(
            SecurityDescriptor, Sections, ModificationDescriptor, ref ModifiedSecurityDescriptor);

    public static byte[] MakeReparsePoint(IntPtr Buffer, uint Length)
        => NativeSide.Current.MakeReparsePoint(Buffer, Length);

    public static uint GetReparseTag(byte[] ReparseData) => NativeSide.Current.GetReparseTag(ReparseData);

    public static int CanReplaceReparsePoint(byte[] CurrentReparseData, byte[] ReplaceReparseData)
        => NativeSide.Current.CanReplaceReparsePoint(CurrentReparseData, ReplaceReparseData);

    /// <summary>Bytes that an extended attribute adds to <see cref="FileInfo.EaSize"/>.</summary>
    public static uint GetEaEntrySize(string EaName, byte[]? EaValue, bool NeedEa)
        => NativeSide.Current.GetEaEntrySize(EaName, EaValue, NeedEa);
}
