using System;
using System.Threading.Tasks;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Contents and locks.</summary>
public sealed partial class NtCalls
{
    /// <summary>NtReadFile.</summary>
    /// <param name="offset">Null goes on behind the last transfer.</param>
    public IoResult Read(NtFile file, long? offset, Span<byte> target)
    {
        using var call = Activity.Enter();
        if (IsDenied(file, Rights.ReadContents, out IoResult denied))
            return denied;
        if (file.File is not { Node.IsDirectory: false } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        if (!IsAligned(file, offset, target.Length))
            return new IoResult(STATUS_INVALID_PARAMETER, IsFromIoManager: true);
        long at = offset ?? open.Position;
        int status = _volume.Data.Read(open, at, target, out uint bytesRead);
        if (status >= 0)
            open.Position = at + bytesRead;
        return new IoResult(status, bytesRead);
    }

    /// <summary>An overlapped NtReadFile, uncached and without checks. No thread waits for its data.</summary>
    public Task<(int Status, byte[] Bytes)> ReadOverlappedAsync(NtFile file, long offset, int length)
    {
        using var call = Activity.Enter();
        return _volume.Data.ReadAsync(file.File!, offset, (uint)length);
    }

    /// <summary>NtWriteFile.</summary>
    /// <param name="offset">Null goes on behind the last transfer, -1 is the end of the file.</param>
    public IoResult Write(NtFile file, long? offset, ReadOnlySpan<byte> data)
    {
        using var call = Activity.Enter();
        if (IsDenied(file, Rights.WriteContents | Rights.Append, out IoResult denied))
            return denied;
        if (file.File is not { Node.IsDirectory: false } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        if (!IsAligned(file, offset, data.Length))
            return new IoResult(STATUS_INVALID_PARAMETER, IsFromIoManager: true);
        long at = offset ?? open.Position;
        int status = _volume.Data.Write(open, at, data, out uint bytesWritten);
        if (status >= 0)
            open.Position = at == -1 ? (long)open.Node.FileSize : at + bytesWritten;
        return new IoResult(status, bytesWritten);
    }

    /// <summary>NtReadFile for benchmarks: uncached, without checks, and without copying the buffer.</summary>
    public IoResult ReadInPlace(NtFile file, long offset, IntPtr buffer, int length)
    {
        using var call = Activity.Enter();
        int status = _volume.Data.ReadInPlace(file.File!, offset, buffer, (uint)length, out uint bytesRead);
        return new IoResult(status, bytesRead);
    }

    /// <summary>NtWriteFile for benchmarks: uncached, without checks, and without copying the buffer.</summary>
    public IoResult WriteInPlace(NtFile file, long offset, IntPtr buffer, int length)
    {
        using var call = Activity.Enter();
        int status = _volume.Data.WriteInPlace(file.File!, offset, buffer, (uint)length, out uint bytesWritten);
        return new IoResult(status, bytesWritten);
    }

    /// <summary>NtFlushBuffersFile, of a file or the volume.</summary>
    public IoResult Flush(NtFile file)
    {
        using var call = Activity.Enter();
        if (IsDenied(file, Rights.WriteContents | Rights.Append, out IoResult denied))
            return denied;
        OpenFile? open = file.File;
        if (open is { Node.IsDirectory: true })
            return default;
        foreach (MappedFile section in _volume.Sections.Keys)
        {
            if ((open is null || section == open.Node.Mapping) && section.Flush() is < 0 and int unflushed)
                return new IoResult(unflushed);
        }

        open?.Node.Lock.EnterExclusive();
        int status = _volume.Dispatcher.Run(
            open is null ? GuardMode.Exclusive : GuardMode.None,
            () => _volume.Dispatcher.Call(files => files.Flush(open?.FileNode, open?.FileDesc, out _)));
        open?.Node.Lock.Exit();
        return new IoResult(status);
    }

    /// <summary>NtLockFile, without waiting for others.</summary>
    public IoResult Lock(NtFile file, long offset, long length, bool isExclusive)
    {
        using var call = Activity.Enter();
        if (file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        open.Node.Oplocks.BreakLevel2();
        bool isGranted = open.Node.Ranges.TryAdd(open, offset, length, isExclusive);
        return new IoResult(isGranted ? STATUS_SUCCESS : STATUS_LOCK_NOT_GRANTED);
    }

    /// <summary>NtUnlockFile.</summary>
    public IoResult Unlock(NtFile file, long offset, long length)
    {
        using var call = Activity.Enter();
        if (file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        bool wasHeld = open.Node.Ranges.TryRemove(open, offset, length);
        return new IoResult(wasHeld ? STATUS_SUCCESS : STATUS_RANGE_NOT_LOCKED);
    }

    /// <summary>NtCreateSection and NtMapViewOfSection: the whole file, as it is now.</summary>
    /// <param name="view">Null when the result is an error.</param>
    public IoResult Map(NtFile file, out NtView? view)
    {
        using var call = Activity.Enter();
        view = null;
        if (IsDenied(file, Rights.ReadContents, out IoResult denied))
            return denied;
        if (file.File is not { Node.IsDirectory: false } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        int status = _volume.Queries.GetInfo(open, out var info);
        if (status < 0)
            return new IoResult(status);
        open.Node.Lock.EnterExclusive();
        if (open.Node.Mapping?.TryAddView() != true)
            _volume.Sections[open.Node.Mapping = new MappedFile(_volume, open)] = true;
        open.Node.Lock.Exit();
        view = new NtView(_volume, open.Node.Mapping, (long)info.FileSize);
        return default;
    }

    /// <summary>Windows needs memory: it writes all modified pages, and ends the sections without a view.</summary>
    public void TrimMemory()
    {
        using var call = Activity.Enter();
        foreach (MappedFile section in _volume.Sections.Keys)
            section.Purge();
    }

    /// <summary>Returns when the driver has sent the Close requests that are due.</summary>
    public void WaitForCloses() => _volume.Closings.Drain();

    private bool IsAligned(NtFile file, long? offset, int length)
        => !file.IsUnbuffered ||
            (length % _volume.Host.SectorSize == 0 && (offset is null or -1 || offset % _volume.Host.SectorSize == 0));
}
