using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>
/// ReplaceFile as Microsoft documents it: the replacement gets the name, the creation time and the DACL of the replaced
/// file, and those of its named streams that it does not have itself.
/// </summary>
internal sealed class FileReplacement(Win32Calls files)
{
    private const uint DaclSection = 4;
    private const uint UnableToRemoveReplaced = 1175;
    private const uint UnableToMoveReplacement = 1177;
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    /// <returns>A Win32 error, or 0.</returns>
    public uint Replace(string name, string replacement, string? backup)
    {
        uint error = files.CreateFile(name, Rights.AllRead | Rights.Delete, ShareAll, FileMode.Open, out NtFile? old);
        if (old is null)
            return error;
        error = Merge(name, old, replacement);
        _ = files.CloseHandle(old);
        if (error != 0)
            return error;

        // The old file is renamed first, since a plain rename cannot replace a file that is open.
        string aside = backup ?? $"{name}~RF{Random.Shared.Next():x}.TMP";
        if (files.MoveFileEx(name, aside, replaces: true) != 0)
            return UnableToRemoveReplaced;
        if (files.MoveFileEx(replacement, name) != 0)
            return UnableToMoveReplacement;
        return backup is null ? files.DeleteFile(aside) : 0;
    }

    private uint Merge(string name, NtFile old, string replacement)
    {
        const uint Access = Rights.AllRead | Rights.AllWrite | Rights.Delete;
        uint error = files.CreateFile(replacement, Access, FileShare.None, FileMode.Open, out NtFile? file);
        if (file is null)
            return error;
        error = files.GetFileInformationByHandle(old, out FileInformation facts);
        if (error == 0)
            error = files.SetFileTime(file, facts.CreationTime, 0, 0);
        _ = files.CloseHandle(file);
        if (error == 0)
            error = MergeStreams(name, replacement);
        if (error != 0)
            return error;
        error = files.GetFileSecurity(name, DaclSection, out SecurityDescriptor? security);
        return security is null ? error : files.SetFileSecurity(replacement, DaclSection, security);
    }

    private uint MergeStreams(string name, string replacement)
    {
        uint error = files.FindStreams(name, out List<(string Name, long Size)> wanted);
        if (error != 0)
            return error;
        error = files.FindStreams(replacement, out List<(string Name, long Size)> present);
        var missing = wanted.ExceptBy(present.Select(s => s.Name), s => s.Name, StringComparer.OrdinalIgnoreCase);
        foreach ((string stream, long size) in missing)
            error = error != 0 ? error : CopyStream(name + stream, replacement + stream, new byte[size]);
        return error;
    }

    private uint CopyStream(string name, string target, byte[] contents)
    {
        uint error = files.CreateFile(name, Rights.AllRead, ShareAll, FileMode.Open, out NtFile? file);
        if (file is null)
            return error;
        error = files.ReadFile(file, contents, out _);
        _ = files.CloseHandle(file);
        if (error != 0)
            return error;
        error = files.CreateFile(target, Rights.AllWrite, ShareAll, FileMode.CreateNew, out file);
        if (file is null)
            return error;
        error = files.WriteFile(file, contents, out _);
        _ = files.CloseHandle(file);
        return error;
    }
}
