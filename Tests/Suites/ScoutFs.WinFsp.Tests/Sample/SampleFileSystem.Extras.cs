using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using Fsp.Interop;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host.Wrapper;

namespace ScoutFs.WinFsp.Sample;

/// <summary>Reparse points, streams and extended attributes.</summary>
internal sealed partial class SampleFileSystem
{
    public override int ResolveReparsePoints(
        string FileName, uint ReparsePointIndex, bool ResolveLastPathComponent, out IoStatusBlock IoStatus,
        IntPtr Buffer, IntPtr PSize)
    {
        string call = $". ResolveReparsePoints name={RecordedText.Text(FileName)}";
        Write($"{call} index={ReparsePointIndex} last={RecordedText.Flag(ResolveLastPathComponent)} = ENTERED");
        int status = base.ResolveReparsePoints(
            FileName, ReparsePointIndex, ResolveLastPathComponent, out IoStatus, Buffer, PSize);
        uint tag = (uint)IoStatus.Information;
        string link = "";
        if (status == STATUS_REPARSE && tag == ReparseBuffer.SymbolicLinkTag)
        {
            string path = ReparseBuffer.LinkTarget(Copy(Buffer, (uint)Marshal.ReadIntPtr(PSize)), out bool isRelative);
            link = $" path={RecordedText.Text(path)} relative={(isRelative ? 1 : 0)}";
        }

        Write($"{call} = {RecordedText.Status(status)} information={RecordedText.Hex(tag)}{link}");
        return status;
    }

    public override int GetReparsePointByName(string FileName, bool IsDirectory, ref byte[]? ReparseData)
    {
        Step step = Begin(
            "GetReparsePointByName", FileName,
            $"name={RecordedText.Text(FileName)} directory={RecordedText.Flag(IsDirectory)} " +
            $"data={(ReparseData is null ? "null" : "wanted")}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            SampleFile? file = tree.Find(FileName, out status);
            if (file is null)
                return step.End(status);
            if (file.Reparse is null)
                return step.End(STATUS_NOT_A_REPARSE_POINT);
            ReparseData = file.Reparse;
            return step.End(STATUS_SUCCESS, $"tag={RecordedText.Hex(GetReparseTag(file.Reparse))}");
        }
    }

    public override int GetReparsePoint(
        object? FileNode, object? FileDesc, string FileName, ref byte[]? ReparseData)
    {
        Step step = Begin("GetReparsePoint", FileDesc, $"name={RecordedText.Text(FileName)}");
        if (step.IsRefused(out int status))
            return status;
        byte[]? data = ((Handle)FileDesc!).File.Reparse;
        if (data is null)
            return step.End(STATUS_NOT_A_REPARSE_POINT);
        ReparseData = data;
        return step.End(STATUS_SUCCESS, $"tag={RecordedText.Hex(GetReparseTag(data))} length={data.Length}");
    }

    public override int SetReparsePoint(object? FileNode, object? FileDesc, string FileName, byte[] ReparseData)
    {
        Step step = BeginReparse("SetReparsePoint", FileDesc, FileName, ReparseData);
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            SampleFile file = ((Handle)FileDesc!).File;
            if (file.Children.Count > 0)
                return step.End(STATUS_DIRECTORY_NOT_EMPTY);
            status = file.Reparse is null ? STATUS_SUCCESS : CanReplaceReparsePoint(file.Reparse, ReparseData);
            if (status < 0)
                return step.End(status);
            file.Reparse = ReparseData;
            file.Attributes |= ReparseAttribute;
            return step.End(STATUS_SUCCESS);
        }
    }

    public override int DeleteReparsePoint(object? FileNode, object? FileDesc, string FileName, byte[] ReparseData)
    {
        Step step = BeginReparse("DeleteReparsePoint", FileDesc, FileName, ReparseData);
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            SampleFile file = ((Handle)FileDesc!).File;
            status = file.Reparse is null
                ? STATUS_NOT_A_REPARSE_POINT
                : CanReplaceReparsePoint(file.Reparse, ReparseData);
            if (status < 0)
                return step.End(status);
            file.Reparse = null;
            file.Attributes &= ~ReparseAttribute;
            return step.End(STATUS_SUCCESS);
        }
    }

    public override int GetStreamInfo(
        object? FileNode, object? FileDesc, IntPtr Buffer, uint Length, out uint BytesTransferred)
    {
        BytesTransferred = 0;
        Step step = Begin("GetStreamInfo", FileDesc, $"length={Length}");
        if (step.IsRefused(out int status))
            return status;
        _offered = [];
        status = base.GetStreamInfo(FileNode, FileDesc, Buffer, Length, out BytesTransferred);
        return step.End(status, $"bytes={BytesTransferred} offered={_offered.Count}:{Offered()}");
    }

    public override bool GetStreamEntry(
        object? FileNode, object? FileDesc, ref object? Context, out string? StreamName, out ulong StreamSize,
        out ulong StreamAllocationSize)
    {
        StreamName = null;
        StreamSize = StreamAllocationSize = 0;
        lock (_lock)
        {
            SampleFile owner = ((Handle)FileDesc!).File.Owner;
            Context ??= new Queue<SampleFile>(
                owner.IsDirectory ? owner.Streams.Values : owner.Streams.Values.Prepend(owner));
            if (!((Queue<SampleFile>)Context).TryDequeue(out SampleFile? stream))
                return false;
            StreamName = stream.Main is null ? "" : stream.Name;
            StreamSize = (ulong)stream.Data.Length;
            StreamAllocationSize = SampleFile.Round(StreamSize);
            _offered?.Add(StreamName);
            return true;
        }
    }

    public override int GetEa(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength, out uint BytesTransferred)
    {
        BytesTransferred = 0;
        Step step = Begin("GetEa", FileDesc, $"length={EaLength}");
        if (step.IsRefused(out int status))
            return status;
        _offered = [];
        status = base.GetEa(FileNode, FileDesc, Ea, EaLength, out BytesTransferred);
        return step.End(status, $"bytes={BytesTransferred} offered={_offered.Count}:{Offered()}");
    }

    public override bool GetEaEntry(
        object? FileNode, object? FileDesc, ref object? Context, out string? EaName, out byte[]? EaValue,
        out bool NeedEa)
    {
        Context ??= new Queue<KeyValuePair<string, (byte[] Value, bool IsNeeded)>>(
            ((Handle)FileDesc!).File.Owner.Eas);
        bool hasMore = ((Queue<KeyValuePair<string, (byte[] Value, bool IsNeeded)>>)Context).TryDequeue(out var ea);
        (EaName, EaValue, NeedEa) = (ea.Key, ea.Value.Value, ea.Value.IsNeeded);
        if (hasMore)
            _offered?.Add(ea.Key);
        return hasMore;
    }

    public override int SetEa(object? FileNode, object? FileDesc, IntPtr Ea, uint EaLength, out FileInfo FileInfo)
    {
        FileInfo = default;
        Step step = Begin("SetEa", FileDesc, $"length={EaLength}");
        if (step.IsRefused(out int status))
            return status;
        status = SetEaEntries(FileNode, FileDesc, Ea, EaLength);
        if (status >= 0)
            FileInfo = ((Handle)FileDesc!).File.Info();
        return step.End(status, $"easize={FileInfo.EaSize}");
    }

    public override int SetEaEntry(
        object? FileNode, object? FileDesc, ref object? Context, string EaName, byte[]? EaValue, bool NeedEa)
    {
        var handle = (Handle)FileDesc!;
        string file = handle.Number == 0 ? "new" : NameOf(handle);
        string value = EaValue is null ? "null" : RecordedText.Data(EaValue);
        Write($". SetEaEntry file={file} name={RecordedText.Text(EaName)} value={value} " +
            $"need={RecordedText.Flag(NeedEa)} = SUCCESS");
        if (EaValue is null)
            handle.File.Owner.Eas.Remove(EaName);
        else
            handle.File.Owner.Eas[EaName] = (EaValue, NeedEa);
        return STATUS_SUCCESS;
    }

    private Step BeginReparse(string callback, object? handle, string name, byte[] data)
        => Begin(
            callback, name,
            $"file={NameOf(handle)} name={RecordedText.Text(name)} tag={RecordedText.Hex(GetReparseTag(data))} " +
            $"length={data.Length}");
}
