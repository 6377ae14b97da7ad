using System;
using System.Collections.Generic;
using Fsp;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>Follows the symbolic links of a path, as far as the volume knows them.</summary>
internal sealed class ReparseResolver(FileSystemBase files)
{
    private const int MaxLinks = 32;

    /// <summary>Answers REPARSE with a link to the resolved path, or with what Windows has to handle.</summary>
    /// <param name="start">Where the first component to look at begins.</param>
    public int Resolve(string path, int start, bool resolvesLast, out byte[] answer)
    {
        answer = [];
        int links = 0;
        start = Math.Max(start, 1);
        while (start <= path.Length)
        {
            int end = path.IndexOf('\\', start);
            bool isLast = end < 0;
            if (isLast && !resolvesLast)
                break;
            if (isLast)
                end = path.Length;
            byte[]? data = null;
            int status = files.GetReparsePointByName(path[..end], !isLast, ref data);
            if (status == STATUS_NOT_A_REPARSE_POINT || (isLast && status == STATUS_OBJECT_NAME_NOT_FOUND))
            {
                start = end + 1;
                continue;
            }

            if (status < 0)
                return status;
            if (data is null)
                return STATUS_IO_REPARSE_DATA_INVALID;
            if (++links == MaxLinks)
                return STATUS_REPARSE_POINT_NOT_RESOLVED;
            if (ReparseBuffer.TagOf(data) != ReparseBuffer.SymbolicLinkTag)
            {
                answer = ReparseBuffer.WithUnparsedLength(data, path.Length - end);
                return STATUS_REPARSE;
            }

            string target = ReparseBuffer.LinkTarget(data, out bool isRelative);
            if (!isRelative)
            {
                answer = ReparseBuffer.MakeLink(target + path[end..], isRelative: false);
                return STATUS_REPARSE;
            }

            path = Follow(path[..start], target, out start) + path[end..];
        }

        if (links == 0)
            return STATUS_NOT_A_REPARSE_POINT;
        answer = ReparseBuffer.MakeLink(path, isRelative: true);
        return STATUS_REPARSE;
    }

    /// <summary>Puts a target behind the link's directory.</summary>
    /// <param name="start">Where the first component begins that was not looked at.</param>
    private static string Follow(string directory, string target, out int start)
    {
        List<string> parts = [.. directory.Split('\\', StringSplitOptions.RemoveEmptyEntries)];
        if (target.StartsWith('\\'))
            parts.Clear();
        int known = parts.Count;
        foreach (string part in target.Split('\\', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == "..")
            {
                if (parts.Count > 0)
                    parts.RemoveAt(parts.Count - 1);
                known = Math.Min(known, parts.Count);
            }
            else if (part != ".")
            {
                parts.Add(part);
            }
        }

        start = 1;
        for (int i = 0; i < known; i++)
            start += parts[i].Length + 1;
        return "\\" + string.Join('\\', parts);
    }
}
