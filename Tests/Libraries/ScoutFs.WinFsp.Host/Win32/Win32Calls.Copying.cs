using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>Copying.</summary>
public sealed partial class Win32Calls
{
    private const int CopyLength = 65536;
    private const uint CopyOptions = FILE_SYNCHRONOUS_IO_NONALERT | FILE_SEQUENTIAL_ONLY | FILE_NON_DIRECTORY_FILE;
    private const string MainStream = "::$DATA";

    /// <summary>CopyFile: contents, streams, attributes and the time of the last write.</summary>
    public uint CopyFile(string name, string newName, bool failsIfExists)
    {
        string source = Win32Names.ToKernel(name);
        string target = Win32Names.ToKernel(newName);
        uint error = GetFileAttributesEx(name, out FileInformation information);
        if (error != 0)
            return error;
        error = FindStreams(name, out List<(string Name, long Size)> streams);
        if (error != 0)
            return error;
        var disposition = failsIfExists ? Disposition.Create : Disposition.OverwriteIf;
        IoResult result = CopyStream(source, target, disposition, information.Attributes, file =>
        {
            foreach ((string stream, _) in streams.Where(stream => stream.Name != MainStream))
            {
                IoResult copied = CopyStream(
                    source + stream, target + stream, Disposition.OverwriteIf, 0, static _ => default);
                if (!copied.IsSuccess)
                    return copied;
            }

            return calls.SetBasic(file, information.Attributes, written: information.LastWriteTime);
        });
        return ErrorOfCreation(result, failsIfExists);
    }

    /// <summary>A file that exists is an error of its own for who wants to make it.</summary>
    private static uint ErrorOfCreation(IoResult result, bool mustBeNew)
    {
        const uint FileExists = 80;
        return mustBeNew && result.Status == STATUS_OBJECT_NAME_COLLISION ? FileExists : Error(result);
    }

    /// <param name="finish">What else to do before the copy is closed.</param>
    private IoResult CopyStream(
        string name, string newName, Disposition disposition, uint attributes, Func<NtFile, IoResult> finish)
    {
        var reading = new CreateParameters { Share = 5, Options = CopyOptions };
        IoResult result = calls.Create(name, reading, out NtFile? source);
        if (source is null)
            return result;
        var writing = new CreateParameters
        {
            Access = Rights.AllRead | Rights.AllWrite | Rights.Delete,
            Share = 0,
            Disposition = disposition,
            Options = CopyOptions,
            Attributes = attributes,
        };
        result = calls.Create(newName, writing, out NtFile? target);
        if (target is not null)
        {
            result = CopyContents(source, target);
            if (result.IsSuccess)
                result = finish(target);
            if (!result.IsSuccess)
                calls.SetDisposition(target, 1);
            calls.Close(target);
        }

        calls.Close(source);
        return result;
    }

    private IoResult CopyContents(NtFile source, NtFile target)
    {
        byte[] buffer = new byte[CopyLength];
        while (true)
        {
            IoResult result = calls.Read(source, null, buffer);
            if (result.Status == STATUS_END_OF_FILE)
                return default;
            if (result.IsSuccess)
                result = calls.Write(target, null, buffer.AsSpan(0, (int)result.Information));
            if (!result.IsSuccess)
                return result;
        }
    }
}
