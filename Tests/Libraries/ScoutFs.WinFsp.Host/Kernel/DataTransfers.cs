using System;
using System.Threading.Tasks;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>
/// Reads and writes files. Where the system's cache is used, it is as thin as can be: whole pages are read at the
/// caller's offset, and written data goes through at once, but errors come too late for the writer.
/// </summary>
internal sealed class DataTransfers(SimulatedVolume volume)
{
    private const uint PageSize = 4096;

    public int Read(OpenFile file, long offset, Span<byte> target, out uint bytesRead)
    {
        bytesRead = 0;
        if (target.Length == 0)
            return STATUS_SUCCESS;
        if (!file.Node.Ranges.Allow(file, offset, target.Length, isWrite: false))
            return STATUS_FILE_LOCK_CONFLICT;
        if (file.Node.Mapping?.Flush(offset, offset + target.Length) is < 0 and int unflushed)
            return unflushed;
        bool isCached = IsCached(file);
        ulong available = (ulong)target.Length;
        if (isCached)
        {
            int asked = volume.Queries.GetInfo(file, out FileInfo info);
            if (asked < 0)
                return asked;
            if ((ulong)offset >= info.FileSize)
                return STATUS_END_OF_FILE;
            available = Math.Min(available, info.FileSize - (ulong)offset);
        }

        uint length = isCached ? (uint)OpenRequest.Round(available, PageSize) : (uint)available;
        int status = ReadPage(file, offset, length, out byte[] bytes);
        if (isCached && status == STATUS_END_OF_FILE)
            return STATUS_SUCCESS;
        if (status < 0)
            return status;
        bytes.AsSpan(0, Math.Min(bytes.Length, target.Length)).CopyTo(target);
        bytesRead = isCached ? (uint)available : (uint)bytes.Length;
        return STATUS_SUCCESS;
    }

    /// <param name="offset">-1 is the end of the file.</param>
    public int Write(OpenFile file, long offset, ReadOnlySpan<byte> data, out uint bytesWritten)
    {
        bytesWritten = 0;
        if (data.Length == 0)
            return STATUS_SUCCESS;
        file.Node.Oplocks.BreakLevel2();
        if (!file.Node.Ranges.Allow(file, offset, data.Length, isWrite: true))
            return STATUS_FILE_LOCK_CONFLICT;
        if ((file.GrantedAccess & (Rights.WriteContents | Rights.Append)) == Rights.Append)
            offset = -1;
        if (IsCached(file))
            _ = volume.Queries.GetInfo(file, out _);
        if (LockWithoutPages(file.Node, offset, data.Length) is < 0 and int unflushed)
            return unflushed;
        var buffer = new PinnedBuffer((uint)data.Length);
        data.CopyTo(buffer.Bytes);
        try
        {
            return IsCached(file)
                ? WriteCached(file, offset, buffer, (uint)data.Length, out bytesWritten)
                : WriteThrough(file, offset, buffer.Address, (uint)data.Length, isConstrained: false, out bytesWritten);
        }
        finally
        {
            file.Node.Lock.Exit();
            volume.ReturnedBuffers.Add(buffer);
        }
    }

    /// <summary>Reads past all caches; gives as many bytes as there are.</summary>
    public int ReadPage(OpenFile file, long offset, uint length, out byte[] bytes)
    {
        var buffer = new PinnedBuffer(length);
        int status = ReadInPlace(file, offset, buffer.Address, length, out uint done);
        bytes = status < 0 ? [] : buffer.Bytes[..(int)done];
        volume.ReturnedBuffers.Add(buffer);
        return status;
    }

    /// <summary>Reads past all caches, into the caller's memory.</summary>
    public int ReadInPlace(OpenFile file, long offset, IntPtr buffer, uint length, out uint bytesRead)
    {
        uint done = 0;
        file.Node.Lock.EnterShared();
        int status = volume.Dispatcher.RunLong(GuardMode.None, () => volume.Dispatcher.Call(files => files.Read(
            file.FileNode, file.FileDesc, buffer, (ulong)offset, length, out done)), out var answer);
        file.Node.Lock.Exit();
        bytesRead = answer?.BytesTransferred ?? done;
        return status;
    }

    /// <summary>Reads past all caches, and returns when the filesystem has the request.</summary>
    public Task<(int Status, byte[] Bytes)> ReadAsync(OpenFile file, long offset, uint length)
    {
        var completion = new TaskCompletionSource<(int, byte[])>(TaskCreationOptions.RunContinuationsAsynchronously);
        var buffer = new PinnedBuffer(length);
        uint done = 0;
        file.Node.Lock.EnterShared();
        volume.Dispatcher.Start(
            () => (volume.Dispatcher.Call(files => files.Read(
                file.FileNode, file.FileDesc, buffer.Address, (ulong)offset, length, out done)), done),
            answer =>
            {
                file.Node.Lock.Exit();
                completion.SetResult((answer.Status, buffer.Bytes[..(int)answer.BytesTransferred]));
                volume.ReturnedBuffers.Add(buffer);
            });
        return completion.Task;
    }

    /// <summary>Writes past all caches, from the caller's memory.</summary>
    public int WriteInPlace(OpenFile file, long offset, IntPtr buffer, uint length, out uint bytesWritten)
    {
        file.Node.Lock.EnterExclusive();
        int status = WriteThrough(file, offset, buffer, length, isConstrained: false, out bytesWritten);
        file.Node.Lock.Exit();
        return status;
    }

    /// <summary>Writes a page that was changed in memory. The file does not grow by that.</summary>
    public int WritePage(OpenFile file, long offset, byte[] page)
    {
        var buffer = new PinnedBuffer((uint)page.Length);
        page.CopyTo(buffer.Bytes, 0);
        file.Node.Lock.EnterExclusive();
        int status = volume.Dispatcher.RunLong(GuardMode.None, () => volume.Dispatcher.Call(files => files.Write(
            file.FileNode, file.FileDesc, buffer.Address, (ulong)offset, (uint)page.Length, WriteToEndOfFile: false,
            ConstrainedIo: true, out _, out _)), out _);
        file.Node.Lock.Exit();
        volume.ReturnedBuffers.Add(buffer);
        return status;
    }

    private static bool IsCached(OpenFile file)
        => file.Node.IsCached && !file.IsUncached && (file.Options & FILE_NO_INTERMEDIATE_BUFFERING) == 0;

    // The driver drops the mapped pages of a write under the file's lock, so no page fault comes in between.
    private static int LockWithoutPages(KernelNode node, long offset, int length)
    {
        while (true)
        {
            node.Lock.EnterExclusive();
            long start = offset == -1 ? (long)node.FileSize : offset;
            if (node.Mapping is not { } section || !section.MayHavePages(start, start + length))
                return STATUS_SUCCESS;
            node.Lock.Exit();
            if (section.Flush(start, start + length, drops: true) is < 0 and int unflushed)
                return unflushed;
        }
    }

    private int WriteThrough(
        OpenFile file, long offset, IntPtr buffer, uint length, bool isConstrained, out uint bytesWritten)
    {
        uint done = 0;
        FileInfo info = default;
        int status = volume.Dispatcher.RunLong(GuardMode.None, () => volume.Dispatcher.Call(files => files.Write(
            file.FileNode, file.FileDesc, buffer, (ulong)offset, length, offset == -1, isConstrained, out done,
            out info)), out var answer);
        bytesWritten = answer?.BytesTransferred ?? done;
        if (status < 0)
            return status;
        file.HasWritten = true;
        // What the cache writes does not tell the driver another size.
        if (!isConstrained && file.Node.LearnChanged(answer?.Info ?? info))
        {
            volume.Nodes.ChangeListing(file.Node.Path);
            volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeSize);
        }

        return STATUS_SUCCESS;
    }

    private int WriteCached(OpenFile file, long offset, PinnedBuffer buffer, uint length, out uint bytesWritten)
    {
        bytesWritten = 0;
        ulong start = offset == -1 ? file.Node.FileSize : (ulong)offset;
        if (start + length > file.Node.FileSize)
        {
            FileInfo info = default;
            int status = volume.Dispatcher.Run(GuardMode.None, () => volume.Dispatcher.Call(files => files.SetFileSize(
                file.FileNode, file.FileDesc, start + length, SetAllocationSize: false, out info)));
            if (status < 0)
                return status;
            if (file.Node.LearnChanged(info))
                volume.Watchers.ReportChange(file.Node, NotifyFilter.ChangeSize);
        }

        file.HasWritten = true;
        _ = WriteThrough(file, (long)start, buffer.Address, length, isConstrained: true, out _);
        bytesWritten = length;
        return STATUS_SUCCESS;
    }
}
