using System;
using System.Runtime.InteropServices;
using System.Security.AccessControl;
using Fsp.Interop;
using ScoutFs.Testing.Windows.Recordings;

namespace ScoutFs.WinFsp.Sample;

/// <summary>Contents and attributes of open files.</summary>
internal sealed partial class SampleFileSystem
{
    public override int Read(
        object? FileNode, object? FileDesc, IntPtr Buffer, ulong Offset, uint Length, out uint BytesTransferred)
    {
        BytesTransferred = 0;
        var handle = (Handle)FileDesc!;
        Step step = Begin("Read", FileDesc, $"offset={Offset} length={Length}");
        if (step.IsRefused(out int status))
            return status;
        if (AnswersLater(step, "Read", handle, Buffer, Offset))
            return STATUS_PENDING;
        lock (_lock)
        {
            byte[] data = handle.File.Data;
            if (Offset >= (ulong)data.Length)
                return step.End(STATUS_END_OF_FILE);
            uint length = Math.Min(Length, step.Deviation?.Length ?? Length);
            BytesTransferred = (uint)Math.Min(length, (ulong)data.Length - Offset);
            Marshal.Copy(data, (int)Offset, Buffer, (int)BytesTransferred);
            return step.End(STATUS_SUCCESS, $"bytes={BytesTransferred}");
        }
    }

    public override int Write(
        object? FileNode, object? FileDesc, IntPtr Buffer, ulong Offset, uint Length, bool WriteToEndOfFile,
        bool ConstrainedIo, out uint BytesTransferred, out FileInfo FileInfo)
    {
        BytesTransferred = 0;
        FileInfo = default;
        var handle = (Handle)FileDesc!;
        string offset = Offset == ulong.MaxValue ? "end" : $"{Offset}";
        Step step = Begin(
            "Write", FileDesc,
            $"offset={offset} length={Length} toend={RecordedText.Flag(WriteToEndOfFile)} " +
            $"constrained={RecordedText.Flag(ConstrainedIo)}");
        if (step.IsRefused(out int status))
            return status;
        if (AnswersLater(step, "Write", handle, Buffer, Offset))
            return STATUS_PENDING;
        lock (_lock)
        {
            SampleFile file = handle.File;
            ulong size = (ulong)file.Data.Length;
            ulong start = WriteToEndOfFile ? size : Offset;
            ulong end = start + Math.Min(Length, step.Deviation?.Length ?? Length);
            if (ConstrainedIo)
                end = Math.Min(end, size);
            if (end > start)
            {
                BytesTransferred = (uint)(end - start);
                Store(file, start, Copy(Buffer, BytesTransferred));
            }

            FileInfo = file.Info();
            return step.End(STATUS_SUCCESS, $"bytes={BytesTransferred} size={FileInfo.FileSize}");
        }
    }

    /// <summary>Does the work of a pending request, and gives its answer.</summary>
    public void NtResult(LateAnswer late, int status, uint bytes)
    {
        FileInfo info;
        lock (_lock)
        {
            if (late.Callback == "Read" && bytes > 0)
                Marshal.Copy(late.File.Data, (int)late.Offset, late.Buffer, (int)bytes);
            else if (late.Callback == "Write" && bytes > 0)
                Store(late.File, late.Offset, Copy(late.Buffer, bytes));
            info = late.File.Info();
        }

        SendAgain(late, status, bytes, info);
    }

    /// <summary>Gives an answer without doing anything for it.</summary>
    public void SendAgain(LateAnswer late, int status, uint bytes, FileInfo info)
    {
        if (late.Callback == "Read")
            Host!.SendReadResponse(late.Hint, status, bytes);
        else if (late.Callback == "Write")
            Host!.SendWriteResponse(late.Hint, status, bytes, ref info);
        else
            Host!.SendReadDirectoryResponse(late.Hint, status, bytes);
    }

    public override int Flush(object? FileNode, object? FileDesc, out FileInfo FileInfo)
    {
        FileInfo = default;
        Step step = Begin("Flush", FileDesc, "");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
            FileInfo = (FileDesc as Handle)?.File.Info() ?? default;
        return step.End(STATUS_SUCCESS);
    }

    public override int GetFileInfo(object? FileNode, object? FileDesc, out FileInfo FileInfo)
    {
        FileInfo = default;
        Step step = Begin("GetFileInfo", FileDesc, "");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
            FileInfo = ((Handle)FileDesc!).File.Info();
        return step.End(STATUS_SUCCESS, Describe(FileInfo));
    }

    public override int SetBasicInfo(
        object? FileNode, object? FileDesc, uint FileAttributes, ulong CreationTime, ulong LastAccessTime,
        ulong LastWriteTime, ulong ChangeTime, out FileInfo FileInfo)
    {
        FileInfo = default;
        Step step = Begin(
            "SetBasicInfo", FileDesc,
            $"attributes={RecordedText.Hex(FileAttributes)} created={RecordedText.Time(CreationTime)} " +
            $"accessed={RecordedText.Time(LastAccessTime)} written={RecordedText.Time(LastWriteTime)} " +
            $"changed={RecordedText.Time(ChangeTime)}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            SampleFile file = ((Handle)FileDesc!).File;
            SampleFile owner = file.Owner;
            owner.Attributes = FileAttributes == uint.MaxValue ? owner.Attributes : FileAttributes;
            owner.Created = CreationTime == 0 ? owner.Created : CreationTime;
            owner.Accessed = LastAccessTime == 0 ? owner.Accessed : LastAccessTime;
            owner.Written = LastWriteTime == 0 ? owner.Written : LastWriteTime;
            owner.Changed = ChangeTime == 0 ? owner.Changed : ChangeTime;
            FileInfo = file.Info();
            return step.End(STATUS_SUCCESS, Describe(FileInfo));
        }
    }

    public override int SetFileSize(
        object? FileNode, object? FileDesc, ulong NewSize, bool SetAllocationSize, out FileInfo FileInfo)
    {
        FileInfo = default;
        Step step = Begin(
            "SetFileSize", FileDesc, $"size={NewSize} allocation={RecordedText.Flag(SetAllocationSize)}");
        if (step.IsRefused(out int status))
            return status;
        if (NewSize > LargestFile)
            return step.End(STATUS_DISK_FULL);
        lock (_lock)
        {
            SampleFile file = ((Handle)FileDesc!).File;
            if (SetAllocationSize)
                file.AllocationSize = SampleFile.Round(NewSize);
            else if (file.AllocationSize < NewSize)
                file.AllocationSize = 0;
            if (!SetAllocationSize || NewSize < (ulong)file.Data.Length)
                file.Resize(NewSize);
            FileInfo = file.Info();
            return step.End(STATUS_SUCCESS, Describe(FileInfo));
        }
    }

    public override int GetSecurity(object? FileNode, object? FileDesc, ref byte[]? SecurityDescriptor)
    {
        Step step = Begin("GetSecurity", FileDesc, "");
        if (step.IsRefused(out int status))
            return status;
        SecurityDescriptor = ((Handle)FileDesc!).File.Owner.Security;
        return step.End(STATUS_SUCCESS);
    }

    public override int SetSecurity(
        object? FileNode, object? FileDesc, AccessControlSections Sections, byte[] SecurityDescriptor)
    {
        string sections = $"{Sections}".Replace(", ", "+", StringComparison.Ordinal);
        Step step = Begin(
            "SetSecurity", FileDesc, $"sections={sections} sd={RecordedText.Descriptor(SecurityDescriptor)}");
        if (step.IsRefused(out int status))
            return status;
        SampleFile owner = ((Handle)FileDesc!).File.Owner;
        byte[]? modified = null;
        status = ModifySecurityDescriptorEx(owner.Security, Sections, SecurityDescriptor, ref modified);
        if (status < 0)
            return step.End(status);
        owner.Security = modified!;
        return step.End(status, $"now={RecordedText.Descriptor(modified)}");
    }

    private static void Store(SampleFile file, ulong offset, byte[] data)
    {
        if (offset + (ulong)data.Length > (ulong)file.Data.Length)
            file.Resize(offset + (ulong)data.Length);
        data.CopyTo(file.Data, (int)offset);
    }
}
