using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.WinFsp.Host.Installed;

/// <summary>What scripts do with a volume: the commands of drive.exe.</summary>
internal sealed class DriveCommands(Win32Calls files, string device, DriveConnection caller)
{
    private const uint InvalidParameter = 87;
    private const int BufferLength = 1 << 20;
    private const uint Directory = 0x10;

    private const string Usage = """
        write NAME              makes or replaces a file from the input
        append NAME             adds the input to a file
        read NAME               prints a file
        list NAME               prints the names in a directory; directories end in \
        info NAME               prints size, attributes and times
        delete NAME             deletes a file
        mkdir NAME              makes a directory
        rmdir NAME              removes an empty directory
        rename NAME NEW-NAME    renames; replace NAME NEW-NAME may replace a file
        attributes NAME NUMBER  sets attributes: 1 read-only, 2 hidden, 4 system, 32 archive
        hold NAME               keeps a file open until the input ends
        volume                  prints label, file system, total and free bytes
        """;

    /// <returns>An error of Win32, or 0.</returns>
    public uint Run(string[] arguments) => arguments switch
    {
        ["write", var name] => Write(name, FileMode.Create),
        ["append", var name] => Write(name, FileMode.OpenOrCreate),
        ["read", var name] => Read(name),
        ["list", var name] => List(name),
        ["info", var name] => Describe(name),
        ["delete", var name] => files.DeleteFile(Full(name)),
        ["mkdir", var name] => files.CreateDirectory(Full(name)),
        ["rmdir", var name] => files.RemoveDirectory(Full(name)),
        ["rename", var name, var newName] => files.MoveFileEx(Full(name), Full(newName)),
        ["replace", var name, var newName] => files.MoveFileEx(Full(name), Full(newName), replaces: true),
        ["attributes", var name, var number] when uint.TryParse(number, out uint attributes)
            => files.SetFileAttributes(Full(name), attributes),
        ["hold", var name] => Hold(name),
        ["volume"] => DescribeVolume(),
        ["help"] => Explain(0),
        _ => Explain(InvalidParameter),
    };

    private string Full(string name) => device + "\\" + name;

    private uint Explain(uint error)
    {
        caller.SendLine(Usage);
        return error;
    }

    /// <summary>Opens a file, lets something be done with it, and closes it, whatever happens to the caller.</summary>
    private uint With(string name, uint access, FileShare share, FileMode mode, Func<NtFile, uint> use)
    {
        uint error = files.CreateFile(Full(name), access, share, mode, out NtFile? file);
        if (file is null)
            return error;
        try
        {
            error = use(file);
        }
        finally
        {
            _ = files.CloseHandle(file);
        }

        return error;
    }

    private uint Write(string name, FileMode mode) => With(name, Rights.AllWrite, FileShare.Read, mode, file =>
    {
        byte[] buffer = new byte[BufferLength];
        uint error = 0;
        while (error == 0 && caller.Receive(buffer) is > 0 and int length)
            error = files.WriteFile(file, buffer.AsSpan(0, length), out _, -1);
        return error;
    });

    private uint Read(string name)
        => With(name, Rights.AllRead, FileShare.ReadWrite | FileShare.Delete, FileMode.Open, file =>
        {
            byte[] buffer = new byte[BufferLength];
            while (true)
            {
                uint error = files.ReadFile(file, buffer, out int length);
                if (error != 0 || length == 0)
                    return error;
                caller.Send(buffer.AsSpan(0, length));
            }
        });

    private uint Hold(string name)
        => With(name, Rights.AllRead, FileShare.ReadWrite | FileShare.Delete, FileMode.Open, _ =>
        {
            caller.SendLine("open");
            byte[] buffer = new byte[BufferLength];
            while (caller.Receive(buffer) > 0)
                continue;
            return 0;
        });

    private uint List(string name)
    {
        string pattern = Full(name).TrimEnd('\\', '/') + "\\*";
        uint error = files.FindFiles(pattern, out List<(string Name, FileInformation Stat)> found);
        foreach ((string entry, FileInformation facts) in found)
        {
            if (entry is not ("." or ".."))
                caller.SendLine((facts.Attributes & Directory) != 0 ? entry + "\\" : entry);
        }

        return error;
    }

    private uint Describe(string name)
    {
        uint error = files.GetFileAttributesEx(Full(name), out FileInformation facts);
        if (error != 0)
            return error;
        caller.SendLine(string.Create(CultureInfo.InvariantCulture, $"""
            size {facts.Size}
            allocated {facts.AllocationSize}
            attributes {facts.Attributes}
            created {TimeOf(facts.CreationTime)}
            accessed {TimeOf(facts.LastAccessTime)}
            written {TimeOf(facts.LastWriteTime)}
            changed {TimeOf(facts.ChangeTime)}
            """));
        return 0;
    }

    private uint DescribeVolume()
    {
        uint error = files.GetVolumeInformation(out VolumeInformation? facts);
        if (facts is null)
            return error;
        error = files.GetDiskFreeSpaceEx(out long total, out long free);
        if (error == 0)
            caller.SendLine($"label {facts.Label}\nfilesystem {facts.FileSystemName}\ntotal {total}\nfree {free}");
        return error;
    }

    private static string TimeOf(long time)
        => DateTime.FromFileTimeUtc(time).ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", CultureInfo.InvariantCulture);
}
