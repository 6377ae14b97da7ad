using System;
using System.IO;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>
/// The functions of Win32 for files, each with the calls of the kernel that Windows makes for it. They return 0 when
/// they succeed, otherwise what GetLastError says. Names have a drive: "X:\dir\file".
/// </summary>
public sealed partial class Win32Calls(NtCalls calls)
{
    private const uint AttributeBits = 0x7FB7;
    private const uint AllShare = 7;

    /// <summary>Options of calls that mean a name, whatever it is and wherever it leads.</summary>
    private const uint NameOptions =
        FILE_SYNCHRONOUS_IO_NONALERT | FILE_OPEN_FOR_BACKUP_INTENT | FILE_OPEN_REPARSE_POINT;

    /// <summary>CreateFile.</summary>
    /// <param name="access">Rights, also the generic ones.</param>
    /// <param name="mode">All but Append, which Win32 does not have.</param>
    public uint CreateFile(
        string name, uint access, FileShare share, FileMode mode, out NtFile? file, OpenFlags flags = OpenFlags.None,
        uint attributes = 0)
    {
        bool deletes = flags.HasFlag(OpenFlags.DeleteOnClose);
        var parameters = new CreateParameters
        {
            Access = access | Rights.Synchronize | Rights.ReadAttributes | (deletes ? Rights.Delete : 0),
            Share = (uint)share & AllShare,
            Disposition = mode switch
            {
                FileMode.CreateNew => Disposition.Create,
                FileMode.Create => Disposition.OverwriteIf,
                FileMode.Open => Disposition.Open,
                FileMode.OpenOrCreate => Disposition.OpenIf,
                FileMode.Truncate => Disposition.Overwrite,
                _ => throw new ArgumentOutOfRangeException(nameof(mode)),
            },
            Options = OptionsOf(flags),
            Attributes = attributes & AttributeBits,
        };
        IoResult result = calls.Create(Win32Names.ToKernel(name), parameters, out file);
        return ErrorOfCreation(result, mode == FileMode.CreateNew);
    }

    public uint CloseHandle(NtFile file) => Error(calls.Close(file));

    /// <summary>ReadFile. The end of the file is no error, unless an offset was given.</summary>
    /// <param name="offset">Null goes on behind the last transfer.</param>
    public uint ReadFile(NtFile file, Span<byte> buffer, out int bytesRead, long? offset = null)
    {
        IoResult result = calls.Read(file, offset, buffer);
        bytesRead = result.IsSuccess ? (int)result.Information : 0;
        return result.Status == STATUS_END_OF_FILE && offset is null ? 0 : Error(result);
    }

    /// <summary>WriteFile.</summary>
    /// <param name="offset">Null goes on behind the last transfer, -1 is the end of the file.</param>
    public uint WriteFile(NtFile file, ReadOnlySpan<byte> data, out int bytesWritten, long? offset = null)
    {
        IoResult result = calls.Write(file, offset, data);
        bytesWritten = result.IsSuccess ? (int)result.Information : 0;
        return Error(result);
    }

    public uint FlushFileBuffers(NtFile file) => Error(calls.Flush(file));

    /// <summary>SetFilePointerEx and SetEndOfFile in one.</summary>
    public uint SetEndOfFile(NtFile file, long size) => Error(calls.SetEndOfFile(file, size));

    /// <summary>LockFileEx, without waiting for others.</summary>
    public uint LockFile(NtFile file, long offset, long length, bool isExclusive)
        => Error(calls.Lock(file, offset, length, isExclusive));

    public uint UnlockFile(NtFile file, long offset, long length) => Error(calls.Unlock(file, offset, length));

    private static uint Error(IoResult result) => result.IsSuccess ? 0 : ErrorNumbers.FromStatus(result.Status);

    private static uint OptionsOf(OpenFlags flags)
    {
        uint options = flags.HasFlag(OpenFlags.Overlapped) ? 0 : FILE_SYNCHRONOUS_IO_NONALERT;
        options |= flags.HasFlag(OpenFlags.BackupSemantics) ? FILE_OPEN_FOR_BACKUP_INTENT : FILE_NON_DIRECTORY_FILE;
        foreach ((OpenFlags flag, uint option) in (ReadOnlySpan<(OpenFlags, uint)>)
        [
            (OpenFlags.WriteThrough, FILE_WRITE_THROUGH),
            (OpenFlags.NoBuffering, FILE_NO_INTERMEDIATE_BUFFERING),
            (OpenFlags.RandomAccess, FILE_RANDOM_ACCESS),
            (OpenFlags.SequentialScan, FILE_SEQUENTIAL_ONLY),
            (OpenFlags.DeleteOnClose, FILE_DELETE_ON_CLOSE),
            (OpenFlags.OpenReparsePoint, FILE_OPEN_REPARSE_POINT),
            (OpenFlags.OpenNoRecall, FILE_OPEN_NO_RECALL),
        ])
        {
            if (flags.HasFlag(flag))
                options |= option;
        }

        return options;
    }

    /// <summary>Opens what a name stands for, lets something be done with it, and closes it.</summary>
    private uint WithName(string name, uint access, uint options, Func<NtFile, IoResult> use)
        => Error(Use(name, access, options, use));

    private IoResult Use(string name, uint access, uint options, Func<NtFile, IoResult> use)
    {
        var parameters = new CreateParameters { Access = access, Options = options };
        IoResult result = calls.Create(Win32Names.ToKernel(name), parameters, out NtFile? file);
        if (file is null)
            return result;
        result = use(file);
        calls.Close(file);
        return result;
    }
}
