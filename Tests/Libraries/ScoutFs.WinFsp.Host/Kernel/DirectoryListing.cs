using System;
using System.Collections.Generic;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Lists directories: asks for entries from a marker on, and filters them by a pattern.</summary>
internal sealed class DirectoryListing(SimulatedVolume volume)
{
    /// <summary>Gives the next entries of a handle.</summary>
    /// <param name="pattern">Counts for the first call and with <paramref name="restarts"/>.</param>
    public int Query(
        OpenFile file, DirectoryFormat format, string? pattern, bool isSingle, bool restarts, Span<byte> buffer,
        out int length)
    {
        length = 0;
        DirectoryScan scan = file.Scan;
        if (!file.Node.IsDirectory)
            return STATUS_INVALID_PARAMETER;
        if (buffer.Length < format.NameAt + sizeof(char))
            return STATUS_INFO_LENGTH_MISMATCH;
        if (!scan.HasBegun || (restarts && pattern is not null))
            scan.Pattern = string.IsNullOrEmpty(pattern) || pattern == "*" ? null : volume.Names.Fold(pattern);
        scan.HasBegun = true;
        if (restarts)
            scan.Restart();

        int last = -1;
        while (true)
        {
            int status = Next(file, format, (uint)buffer.Length, out var entries, out bool isEnd);
            if (status < 0)
                return status;
            foreach ((string name, FileInfo info) in entries)
            {
                if (Matches(scan.Pattern, name))
                {
                    if (!format.TryAdd(buffer, ref last, ref length, name, info))
                        return last < 0 ? STATUS_BUFFER_OVERFLOW : STATUS_SUCCESS;
                    scan.HasFound = true;
                }

                scan.Marker = name;
                if (isSingle && last >= 0)
                    return STATUS_SUCCESS;
            }

            if (last >= 0)
                return STATUS_SUCCESS;
            if (isEnd)
                return scan.HasFound ? STATUS_NO_MORE_FILES : STATUS_NO_SUCH_FILE;
        }
    }

    private bool Matches(string? pattern, string name)
        => pattern is null || Wildcards.Match(pattern, name, volume.Names.IsCaseSensitive);

    private int Next(
        OpenFile file, DirectoryFormat format, uint length, out List<(string Name, FileInfo Info)> entries,
        out bool isEnd)
    {
        DirectoryScan scan = file.Scan;
        if (file.Node.Listing.TryGet(out var kept))
        {
            int next = scan.Marker is null ? 0 : 1 + kept.FindIndex(entry => entry.Name == scan.Marker);
            entries = kept[next..];
            isEnd = true;
            return STATUS_SUCCESS;
        }

        if (scan.Pattern is not null && volume.Host.PassQueryDirectoryFileName && !Wildcards.AreIn(scan.Pattern))
            return AskOne(file, scan.Pattern, out entries, out isEnd);
        bool keeps = scan.Pattern is null && scan.Marker is null && volume.Host.DirInfoTimeout > 0;
        uint asked = keeps ? DirectoryFormat.CacheLength : format.RequestLength(length);
        int status = Ask(file, asked, out entries, out isEnd);
        if (status >= 0 && keeps && isEnd && entries.Count > 0)
            file.Node.Listing.Keep(entries);
        return status;
    }

    /// <summary>A name without wildcards is looked up once.</summary>
    private int AskOne(OpenFile file, string name, out List<(string Name, FileInfo Info)> entries, out bool isEnd)
    {
        entries = [];
        isEnd = true;
        if (file.Scan.Marker is not null)
            return STATUS_SUCCESS;
        string? normalized = null;
        FileInfo info = default;
        int status = volume.Dispatcher.Run(GuardMode.Shared, () => volume.Dispatcher.Call(
            files => files.GetDirInfoByName(file.FileNode, file.FileDesc, name, out normalized, out info)));
        if (status >= 0)
            entries = [(normalized ?? name, info)];
        return status == STATUS_OBJECT_NAME_NOT_FOUND ? STATUS_SUCCESS : status;
    }

    private int Ask(OpenFile file, uint length, out List<(string Name, FileInfo Info)> entries, out bool isEnd)
    {
        var buffer = new PinnedBuffer(length);
        DirectoryScan scan = file.Scan;
        string? pattern = volume.Host.PassQueryDirectoryPattern ? scan.Pattern : null;
        uint bytes = 0;
        file.Node.Lock.EnterShared();
        int status = volume.Dispatcher.RunLong(GuardMode.Shared, () => volume.Dispatcher.Call(
            files => files.ReadDirectory(
                file.FileNode, file.FileDesc, pattern, scan.Marker, buffer.Address, length, out bytes)),
            out var answer);
        file.Node.Lock.Exit();
        bytes = answer?.BytesTransferred ?? bytes;
        entries = DirectoryEntries.Read(buffer.Bytes.AsSpan(0, status < 0 ? 0 : (int)bytes), out isEnd);
        isEnd |= entries.Count == 0;
        volume.ReturnedBuffers.Add(buffer);
        return status;
    }
}
