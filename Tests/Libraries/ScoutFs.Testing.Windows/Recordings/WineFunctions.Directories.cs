using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>Directories and the drive.</summary>
internal sealed partial class WineFunctions
{
    private const uint ToDirectory = FILE_DIRECTORY_FILE | FILE_SYNCHRONOUS_IO_NONALERT;
    private const uint ToList = ToDirectory | FILE_OPEN_FOR_BACKUP_INTENT;
    private const uint Listing = Rights.ReadContents | Rights.Synchronize;
    private const uint DirectoryAttribute = 0x10;

    /// <summary>Listing as .NET does it, and as Wine's FindFirstFile does: class, room, place of names.</summary>
    private static readonly (uint Class, int Length, int NameAt) NetListing = (2, 4096, 68);
    private static readonly (uint Class, int Length, int NameAt) WineListing = (3, 8192, 94);

    private string CallDirectory(string[] words)
    {
        switch (words[0])
        {
            case "Directory.GetFiles":
                string? pattern = words.ElementAtOrDefault(2);
                int files = 0;
                With(words[1], Listing | Rights.ReadAttributes, ToList & ~FILE_DIRECTORY_FILE, directory =>
                {
                    files = Entries(directory, NetListing, pattern).Count(entry => !entry.IsDirectory);
                    return default;
                });
                return $"{files}";
            case "Directory.GetFileSystemEntries":
                return $"{CountAll(words[1])}";
            case "Directory.CreateDirectory":
                return $"{CreateWithParent(words[1])}";
            case "Directory.Delete":
                // FindFirstFile of the name itself comes first.
                With("", Listing, ToList, root => calls.QueryDirectory(
                    root, WineListing.Class, words[1], isSingle: false, restarts: false, new byte[WineListing.Length]));
                RemoveAll(words[1]);
                return "";
            case "DriveInfo:":
                return DescribeDrive();
            default:
                throw new NotSupportedException($"{words[0]} is no function that can be played.");
        }
    }

    private IEnumerable<(string Name, bool IsDirectory)> Entries(
        NtFile directory, (uint Class, int Length, int NameAt) listing, string? pattern)
    {
        byte[] buffer = new byte[listing.Length];
        while (calls.QueryDirectory(
            directory, listing.Class, pattern, isSingle: false, restarts: false, buffer).IsSuccess)
        {
            int at = 0;
            int next;
            do
            {
                next = BitConverter.ToInt32(buffer, at);
                string name = Encoding.Unicode.GetString(
                    buffer, at + listing.NameAt, BitConverter.ToInt32(buffer, at + 60));
                if (name is not ("." or ".."))
                    yield return (name, (BitConverter.ToUInt32(buffer, at + 56) & DirectoryAttribute) != 0);
                at += next;
            }
            while (next != 0);
        }
    }

    /// <summary>Counts what lies below a directory. One inside is opened when it is met, and listed later.</summary>
    private int CountAll(string name)
    {
        int count = 0;
        Open(name, Listing | Rights.ReadAttributes, ToList & ~FILE_DIRECTORY_FILE, out NtFile? first);
        var directories = new Queue<NtFile>([first!]);
        while (directories.TryDequeue(out NtFile? directory))
        {
            foreach ((string inner, bool isDirectory) in Entries(directory, NetListing, null))
            {
                count++;
                if (!isDirectory)
                    continue;
                Open(inner, Listing, ToList, out NtFile? opened, root: directory);
                directories.Enqueue(opened!);
            }

            calls.Close(directory);
        }

        return count;
    }

    private bool CreateWithParent(string name)
    {
        string parent = name.Split('\\')[0];
        Find(name, out _);
        Find(name, out _);
        Find(parent, out _);
        foreach (string each in new[] { parent, name })
            With(each, Rights.AllRead, ToDirectory, _ => default, Disposition.Create);
        return Find(name, out _);
    }

    private void RemoveAll(string name)
    {
        With(name, Listing, ToList, directory =>
        {
            foreach ((string inner, bool isDirectory) in Entries(directory, WineListing, null))
            {
                if (isDirectory)
                    RemoveAll($@"{name}\{inner}");
                else
                    Delete($@"{name}\{inner}");
            }

            return default;
        });
        With(name, Deleting, ToDirectory | FILE_OPEN_REPARSE_POINT, directory => calls.SetDisposition(directory, 1));
    }

    private string DescribeDrive()
    {
        byte[] size = new byte[32];
        byte[] label = new byte[128];
        byte[] format = new byte[128];
        With("", Rights.Synchronize, ToDirectory, _ =>
        {
            calls.QueryVolume(7, size);
            return default;
        });
        calls.QueryVolume(1, label);
        calls.QueryVolume(5, format);
        long free = BitConverter.ToInt64(size, 16) * BitConverter.ToInt32(size, 24) * BitConverter.ToInt32(size, 28);
        return $"{free},{TextAt(label, 12, 18)},{TextAt(format, 8, 12)}";
    }

    private static string TextAt(byte[] buffer, int lengthAt, int textAt)
        => Encoding.Unicode.GetString(buffer, textAt, BitConverter.ToInt32(buffer, lengthAt));
}
