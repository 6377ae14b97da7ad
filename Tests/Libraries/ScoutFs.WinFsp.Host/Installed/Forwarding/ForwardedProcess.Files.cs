using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Text;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>
/// Calls that take a file handle. None waits for another process: STATUS_PENDING makes the DLL repeat the call.
/// </summary>
internal sealed partial class ForwardedProcess
{
    private const long UseFilePosition = -2;
    private const int NotifyEnumDirectory = 0x10C;
    private const int LongestVolumeInformation = 1024;
    private const uint RequestLevel2 = 0x90004, RequestBatch = 0x90008, AcknowledgeBreak = 0x9000C;
    private const int BrokenToLevel2 = 7, BrokenToNone = 8;

    private ForwardedReply RunOnFile(ForwardedRequest request, ForwardedFile open)
    {
        NtFile file = open.File;
        long[] numbers = request.Arguments;
        uint first = request.Number(0);
        return request.Call switch
        {
            ForwardedCall.Close => new ForwardedReply(
                _files.TryRemove(request.Handle, out _) ? calls.Close(file) : new IoResult(STATUS_INVALID_HANDLE)),
            ForwardedCall.Read
                => Fill(request, output => Transfer(open, numbers[0], at => calls.Read(file, at, output))),
            ForwardedCall.Write => new ForwardedReply(
                Transfer(open, numbers[0], at => calls.Write(file, at, request.Input))),
            ForwardedCall.Flush => new ForwardedReply(calls.Flush(file)),
            ForwardedCall.Lock => LockRange(request, file),
            ForwardedCall.Unlock => new ForwardedReply(calls.Unlock(file, numbers[0], numbers[1])),
            ForwardedCall.QueryInformation => Fill(request, output => calls.QueryInformation(file, first, output)),
            ForwardedCall.SetInformation => new ForwardedReply(SetInformation(request, file)),
            ForwardedCall.QueryVolume => QueryVolume(request),
            ForwardedCall.QueryDirectory => Fill(request, output => calls.QueryDirectory(
                file, first, request.Input is [] ? null : request.Text, request.Flag(1), request.Flag(2), output)),
            ForwardedCall.NotifyChange => TakeChanges(request, open),
            ForwardedCall.QuerySecurity => new ForwardedReply(
                calls.QuerySecurity(file, first, request.OutputLength, out SecurityDescriptor? descriptor),
                descriptor?.ToBytes()),
            ForwardedCall.SetSecurity => new ForwardedReply(
                calls.SetSecurity(file, first, SecurityDescriptor.Read(request.Input))),
            ForwardedCall.QueryEa => Fill(request, output => calls.QueryEa(
                file, EaNamesOf(request.Input), request.Flag(0), request.Flag(1), output)),
            ForwardedCall.SetEa => new ForwardedReply(calls.SetEa(file, request.Input)),
            ForwardedCall.FsControl when first is RequestLevel2 or RequestBatch or AcknowledgeBreak
                => new ForwardedReply(HoldOplock(open, first)),
            ForwardedCall.FsControl => Fill(request, output => calls.FsControl(file, first, request.Input, output)),
            ForwardedCall.DeviceControl
                => Fill(request, output => calls.DeviceControl(file, first, request.Input, output)),
            ForwardedCall.Map => Map(file),
            _ => throw new NotSupportedException("The call is unknown."),
        };
    }

    private static IoResult Transfer(ForwardedFile open, long offset, Func<long?, IoResult> transfer)
    {
        if (offset != UseFilePosition)
            return transfer(offset);
        lock (open.PositionLock)
            return transfer(null);
    }

    /// <summary>A granted request is pending until the break. So is an acknowledgement that keeps level 2.</summary>
    private IoResult HoldOplock(ForwardedFile open, uint code)
    {
        OplockLevel level = code == RequestBatch ? OplockLevel.Batch : OplockLevel.Level2;
        if (!open.HasOplockRequest)
        {
            IoResult result = code == AcknowledgeBreak
                ? calls.AcknowledgeOplockBreak(open.File)
                : calls.RequestOplock(open.File, level);
            open.HasOplockRequest = result.Status == STATUS_PENDING || (result.IsSuccess && open.File.Oplock == level);
            return open.HasOplockRequest ? new IoResult(STATUS_PENDING) : result;
        }

        open.HasOplockRequest = open.File.Oplock == level;
        return open.HasOplockRequest
            ? new IoResult(STATUS_PENDING)
            : new IoResult(STATUS_SUCCESS, open.File.Oplock == OplockLevel.None ? BrokenToNone : BrokenToLevel2);
    }

    private ForwardedReply LockRange(ForwardedRequest request, NtFile file)
    {
        IoResult result = calls.Lock(file, request.Arguments[0], request.Arguments[1], request.Flag(2));
        bool waits = result.Status == STATUS_LOCK_NOT_GRANTED && !request.Flag(3);
        return ForwardedReply.Of(waits ? STATUS_PENDING : result.Status);
    }

    /// <summary>The reply's Information is the size of the file.</summary>
    private ForwardedReply Map(NtFile file)
    {
        IoResult result = calls.Map(file, out NtView? view);
        return view is null ? new ForwardedReply(result) : Add(_views, view, result with { Information = view.Length });
    }

    private IoResult SetInformation(ForwardedRequest request, NtFile file)
    {
        byte[] input = request.Input;
        long Number(int index) => BitConverter.ToInt64(input, index * sizeof(long));
        IoResult Rename(uint flags) => calls.Rename(
            file, ForwardedRequest.TextOf(input.AsSpan(20, BitConverter.ToInt32(input, 16))), flags,
            RootOf((int)request.Arguments[1]));

        return request.Number(0) switch
        {
            4 => calls.SetBasic(file, BitConverter.ToUInt32(input, 32), Number(0), Number(1), Number(2), Number(3)),
            10 => Rename(input[0] == 0 ? 0 : 1u),
            65 => Rename(BitConverter.ToUInt32(input)),
            13 => calls.SetDisposition(file, input[0] == 0 ? 0 : 1u),
            64 => calls.SetDisposition(file, BitConverter.ToUInt32(input)),
            14 => SetPosition(file, Number(0)),
            19 => calls.SetAllocation(file, Number(0)),
            20 => calls.SetEndOfFile(file, Number(0)),
            11 or 39 or 72 => calls.SetUnsupported(file, request.Number(0)),
            var other => throw new NotSupportedException($"Information class {other} is not simulated."),
        };
    }

    private static IoResult SetPosition(NtFile file, long position)
    {
        if (position < 0 || file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        open.Position = position;
        return default;
    }

    private ForwardedReply QueryVolume(ForwardedRequest request)
    {
        byte[] whole = new byte[LongestVolumeInformation];
        IoResult result = calls.QueryVolume(request.Number(0), whole);
        bool fits = result.Information <= request.OutputLength;
        return ForwardedReply.Of(fits ? result : new IoResult(STATUS_BUFFER_OVERFLOW, request.OutputLength), whole);
    }

    /// <summary>Returns the changes since the last call as a list of FILE_NOTIFY_INFORMATION.</summary>
    private ForwardedReply TakeChanges(ForwardedRequest request, ForwardedFile open)
    {
        open.Watch ??= calls.Watch(open.File, (NotifyFilter)request.Number(0), request.Flag(1));
        List<(NotifyAction Action, string Name)> changes = open.Watch.Take();
        if (changes.Count == 0)
            return ForwardedReply.Of(STATUS_PENDING);
        List<byte> output = [];
        for (int i = 0; i < changes.Count; i++)
        {
            ReadOnlySpan<byte> name = MemoryMarshal.AsBytes(changes[i].Name.AsSpan());
            int padding = name.Length % sizeof(int);
            int next = i == changes.Count - 1 ? 0 : 3 * sizeof(int) + name.Length + padding;
            ReadOnlySpan<int> header = [next, (int)changes[i].Action, name.Length];
            output.AddRange(MemoryMarshal.AsBytes(header));
            output.AddRange(name);
            output.AddRange(new byte[padding]);
        }

        return output.Count > request.OutputLength
            ? ForwardedReply.Of(NotifyEnumDirectory)
            : new ForwardedReply(new IoResult(STATUS_SUCCESS, output.Count), output.ToArray());
    }

    /// <summary>Reads a list of FILE_GET_EA_INFORMATION; null if there is none.</summary>
    private static List<string>? EaNamesOf(byte[] list)
    {
        if (list.Length == 0)
            return null;
        List<string> names = [];
        for (int at = 0, next = -1; next != 0; at += next)
        {
            next = BitConverter.ToInt32(list, at);
            names.Add(Encoding.Latin1.GetString(list, at + 5, list[at + 4]));
        }

        return names;
    }
}
