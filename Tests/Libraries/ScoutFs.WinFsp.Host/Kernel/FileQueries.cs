using System;
using Fsp;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Asks what is known of an open file, and keeps the answers for as long as the host allows.</summary>
internal sealed class FileQueries(SimulatedVolume volume)
{
    /// <summary>Room that streams and extended attributes have in an answer.</summary>
    private const uint ListLength = 16256;

    private delegate int ListCallback(FileSystemBase files, IntPtr buffer, out uint bytesTransferred);

    public int GetInfo(OpenFile file, out FileInfo info)
    {
        if (file.Node.Info.TryGet(out FileAnswer? known))
        {
            info = known.Info;
            return STATUS_SUCCESS;
        }

        int status = Ask(file, out info);
        if (status < 0)
            return status;
        file.Node.LockForCompletion();
        file.Node.Learn(info);
        file.Node.Lock.Exit();
        return STATUS_SUCCESS;
    }

    /// <summary>Asks the file system, whatever is cached.</summary>
    public int Ask(OpenFile file, out FileInfo info)
    {
        FileInfo answer = default;
        int status = volume.Dispatcher.Run(GuardMode.None, () => volume.Dispatcher.Call(
            files => files.GetFileInfo(file.FileNode, file.FileDesc, out answer)));
        info = answer;
        return status;
    }

    public int GetSecurity(OpenFile file, out byte[] descriptor)
    {
        if (file.Node.Security.TryGet(out byte[]? known))
        {
            descriptor = known;
            return STATUS_SUCCESS;
        }

        byte[]? answer = [];
        int status = volume.Dispatcher.Run(GuardMode.None, () => volume.Dispatcher.Call(
            files => files.GetSecurity(file.FileNode, file.FileDesc, ref answer)));
        descriptor = answer ?? [];
        return Keep(status, file.Node.Security, descriptor);
    }

    /// <summary>The list of streams, as <see cref="StreamEntries"/> has it.</summary>
    public int GetStreams(OpenFile file, out byte[] list) => GetList(
        file.Node.Streams,
        (FileSystemBase files, IntPtr buffer, out uint bytes)
            => files.GetStreamInfo(file.FileNode, file.FileDesc, buffer, ListLength, out bytes),
        out list);

    /// <summary>The extended attributes, as <see cref="ExtendedAttributes"/> has them.</summary>
    public int GetEas(OpenFile file, out byte[] list) => GetList(
        file.Node.Eas,
        (FileSystemBase files, IntPtr buffer, out uint bytes)
            => files.GetEa(file.FileNode, file.FileDesc, buffer, ListLength, out bytes),
        out list);

    private static int Keep(int status, CachedAnswer<byte[]> cache, byte[] answer)
    {
        if (status >= 0)
            cache.Keep(answer);
        return status;
    }

    private int GetList(CachedAnswer<byte[]> cache, ListCallback callback, out byte[] list)
    {
        if (cache.TryGet(out byte[]? known))
        {
            list = known;
            return STATUS_SUCCESS;
        }

        var buffer = new PinnedBuffer(ListLength);
        uint bytes = 0;
        int status = volume.Dispatcher.Run(GuardMode.None, () => volume.Dispatcher.Call(
            files => callback(files, buffer.Address, out bytes)));
        list = buffer.Bytes[..(int)bytes];
        volume.ReturnedBuffers.Add(buffer);
        return Keep(status, cache, list);
    }
}
