using System;
using System.Collections.Concurrent;
using System.Threading;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>The open files and mapped views of another process on one volume, and its calls. Thread-safe.</summary>
internal sealed partial class ForwardedProcess(NtCalls calls)
{
    private readonly ConcurrentDictionary<int, ForwardedFile> _files = [];
    private readonly ConcurrentDictionary<int, NtView> _views = [];
    private readonly Win32Calls _win32 = new(calls);
    private int _lastHandle;

    /// <summary>Runs a call. An exception of the simulation goes to the caller, which prints it and exits.</summary>
    public ForwardedReply Run(ForwardedRequest request)
    {
        try
        {
            return request.Call switch
            {
                ForwardedCall.Create => Create(request),
                ForwardedCall.QueryAttributes
                    => Fill(request, output => calls.QueryFullAttributes(request.Text, output)),
                >= ForwardedCall.DeleteFile => new ForwardedReply(new IoResult(STATUS_SUCCESS, RunWin32(request))),
                >= ForwardedCall.ReadView => RunOnView(request, _views[request.Handle]),
                _ => _files.TryGetValue(request.Handle, out ForwardedFile? file)
                    ? RunOnFile(request, file)
                    : ForwardedReply.Of(STATUS_INVALID_HANDLE),
            };
        }
        catch (Exception exception)
        {
            return ForwardedReply.NotSimulated($"{request.Call} failed in the simulated WinFsp: {exception}");
        }
    }

    /// <summary>Does what the kernel does when a process exits.</summary>
    public void CloseAll()
    {
        foreach (NtView view in _views.Values)
            view.Dispose();
        foreach (ForwardedFile file in _files.Values)
            calls.Close(file.File);
    }

    private static ForwardedReply Fill(ForwardedRequest request, Func<byte[], IoResult> call)
    {
        byte[] output = new byte[request.OutputLength];
        return ForwardedReply.Of(call(output), output);
    }

    /// <summary>The input is the name, the extended attributes and the descriptor; the output is the handle.</summary>
    private ForwardedReply Create(ForwardedRequest request)
    {
        int easAt = (int)request.Arguments[6];
        int securityAt = easAt + (int)request.Arguments[7];
        byte[] input = request.Input;
        var parameters = new CreateParameters
        {
            Access = request.Number(0),
            Share = request.Number(1),
            Disposition = (Disposition)request.Number(2),
            Options = request.Number(3),
            Attributes = request.Number(4),
            AllocationSize = (ulong)request.Arguments[5],
            ExtendedAttributes = securityAt > easAt ? input[easAt..securityAt] : null,
            Security = input.Length > securityAt ? SecurityDescriptor.Read(input.AsSpan(securityAt)) : null,
            Root = RootOf(request.Handle),
        };
        IoResult result = calls.Create(ForwardedRequest.TextOf(input.AsSpan(0, easAt)), parameters, out NtFile? file);
        return file is null ? new ForwardedReply(result) : Add(_files, new ForwardedFile(file), result);
    }

    private NtFile? RootOf(int handle) => handle == 0 ? null : _files[handle].File;

    private ForwardedReply Add<T>(ConcurrentDictionary<int, T> table, T opened, IoResult result)
    {
        int handle = Interlocked.Increment(ref _lastHandle);
        table[handle] = opened;
        return new ForwardedReply(result, BitConverter.GetBytes(handle));
    }

    private ForwardedReply RunOnView(ForwardedRequest request, NtView view)
    {
        switch (request.Call)
        {
            case ForwardedCall.ReadView:
                int status = view.Read(request.Arguments[0], request.OutputLength, out byte[] bytes);
                return ForwardedReply.Of(new IoResult(status, bytes.Length), bytes);
            case ForwardedCall.WriteView:
                return ForwardedReply.Of(view.Write(request.Arguments[0], request.Input));
            case ForwardedCall.FlushView:
                return ForwardedReply.Of(view.Flush());
            default:
                _views.TryRemove(request.Handle, out _);
                view.Dispose();
                return default;
        }
    }

    /// <summary>The input is the names, with a NUL between them.</summary>
    private uint RunWin32(ForwardedRequest request) => (request.Call, request.Text.Split('\0')) switch
    {
        (ForwardedCall.DeleteFile, [var name]) => _win32.DeleteFile(name),
        (ForwardedCall.RemoveDirectory, [var name]) => _win32.RemoveDirectory(name),
        (ForwardedCall.SetFileAttributes, [var name]) => _win32.SetFileAttributes(name, request.Number(0)),
        (ForwardedCall.MoveFile, [var name, var target]) => _win32.MoveFileEx(name, target, request.Flag(0)),
        (ForwardedCall.CopyFile, [var name, var target]) => _win32.CopyFile(name, target, request.Flag(0)),
        (ForwardedCall.ReplaceFile, [var name, var replacement, .. var backup])
            => new FileReplacement(_win32).Replace(name, replacement, backup is [var kept] ? kept : null),
        (ForwardedCall.CreateSymbolicLink, [var name, var target])
            => _win32.CreateSymbolicLink(name, target, request.Flag(0)),
        _ => throw new NotSupportedException("The call is unknown, or has the wrong number of names."),
    };
}
