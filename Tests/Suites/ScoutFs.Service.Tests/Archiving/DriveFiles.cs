using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using NUnit.Framework;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using ScoutFs.WinFsp.Host.Wrapper;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>Win32 calls of a backup operator on drive X:. Paths begin at the root, with "/". Changes return the Win32
/// error; queries must succeed.</summary>
internal sealed class DriveFiles
{
    public const uint Offline = 0x1000;
    public const uint Pinned = 0x8_0000;

    private const uint SetPinCode = 0xa5c0_0000 | (0x809 << 2);
    private const uint OwnerGroupAndDacl = 7;
    private const int MaxFileBytes = 1 << 16;

    private readonly NtCalls _kernel;
    private readonly Win32Calls _calls;

    public DriveFiles(NtCalls kernel)
    {
        kernel.Caller = new Caller
        {
            User = Sid.System,
            PrimaryGroup = Sid.System,
            MayBackUp = true,
            MayRestore = true,
        };
        (_kernel, _calls) = (kernel, new Win32Calls(kernel));
    }

    /// <summary>Creates or replaces a file or stream.</summary>
    public uint Write(string path, string text) => With(
        path, Rights.AllWrite, file => _calls.WriteFile(file, Encoding.UTF8.GetBytes(text), out _), FileMode.Create);

    /// <summary>Overwrites a part of a file; at -1, appends.</summary>
    public uint WriteAt(string path, long offset, string text) =>
        With(path, Rights.AllWrite, file => _calls.WriteFile(file, Encoding.UTF8.GetBytes(text), out _, offset));

    public uint Resize(string path, long size) => With(path, Rights.AllWrite, file => _calls.SetEndOfFile(file, size));

    public uint MakeDirectory(string path) => _calls.CreateDirectory(Verbatim(path));

    public uint Rename(string path, string to) => _calls.MoveFileEx(Verbatim(path), Verbatim(to), replaces: true);

    /// <summary>Deletes a file or a tree.</summary>
    public uint Delete(string path)
    {
        if (!IsDirectory(Stat(path)))
            return _calls.DeleteFile(Verbatim(path));
        foreach (var (name, _) in List(path))
            _ = Delete($"{path}/{name}");
        return _calls.RemoveDirectory(Verbatim(path));
    }

    public uint SetAttributes(string path, uint attributes) => _calls.SetFileAttributes(Verbatim(path), attributes);

    public uint SetSecurity(string path, string sddl) =>
        _calls.SetFileSecurity(Verbatim(path), OwnerGroupAndDacl, Sddl.Parse(sddl));

    public uint SetEa(string path, string name, string value) => With(path, Rights.WriteEa, file =>
        (uint)_kernel.SetEa(file, ExtendedAttributes.ToBytes([(name, Encoding.UTF8.GetBytes(value))])).Status);

    /// <summary>Sets the pin state with its control code.</summary>
    public uint SetPin(string path, bool isPinned) => With(path, Rights.AllWrite, file =>
        (uint)_kernel.DeviceControl(file, SetPinCode, BitConverter.GetBytes(isPinned ? 1L : 0), new byte[64]).Status);

    /// <summary>All of a file or stream, which is recalled if necessary.</summary>
    public string Read(string path, int maxBytes = MaxFileBytes)
    {
        byte[] buffer = new byte[maxBytes];
        int bytes = 0;
        Assert.That(With(path, Rights.AllRead, file => _calls.ReadFile(file, buffer, out bytes)), Is.Zero, path);
        return Encoding.UTF8.GetString(buffer, 0, bytes);
    }

    /// <summary>Reads the first byte of a file, and returns the Win32 error.</summary>
    public uint TryRead(string path) => With(path, Rights.AllRead, file => _calls.ReadFile(file, new byte[1], out _));

    public FileInformation Stat(string path)
    {
        Assert.That(_calls.GetFileAttributesEx(Verbatim(path), out var stat), Is.Zero, path);
        return stat;
    }

    public bool Has(string path, uint attribute) => (Stat(path).Attributes & attribute) != 0;

    public string GetSecurity(string path)
    {
        Assert.That(_calls.GetFileSecurity(Verbatim(path), OwnerGroupAndDacl, out var descriptor), Is.Zero, path);
        return Sddl.Format(descriptor!);
    }

    /// <summary>The entries of a directory, ordered by name.</summary>
    public List<(string Name, FileInformation Stat)> List(string path)
    {
        Assert.That(_calls.FindFiles(Verbatim(path.TrimEnd('/') + "/*"), out var entries), Is.Zero, path);
        return [.. entries.Where(entry => entry.Name is not ("." or "..")).OrderBy(entry => entry.Name)];
    }

    /// <summary>Everything below a directory, with paths relative to it that begin with "/".</summary>
    public List<(string Path, FileInformation Stat)> Walk(string path) =>
    [
        .. List(path).SelectMany(entry => (IsDirectory(entry.Stat) ? Walk($"{path}/{entry.Name}") : [])
            .Prepend((Path: "", entry.Stat))
            .Select(below => ($"/{entry.Name}{below.Path}", below.Stat))),
    ];

    /// <summary>The size, descriptor, streams and EAs of a file, and the attributes that do not depend on where its
    /// data is. Nothing is recalled.</summary>
    public string Describe(string path)
    {
        const uint lasting = Pinned | (uint)(FileAttributes.ReadOnly | FileAttributes.Hidden | FileAttributes.System
            | FileAttributes.Directory | FileAttributes.Archive);
        var stat = Stat(path);
        _ = _calls.FindStreams(Verbatim(path), out var streams);
        var named = streams.Select(stream => stream.Name).Where(name => name != "::$DATA").Order();
        byte[] list = new byte[1024];
        var eas = With(path, Rights.ReadEa, file =>
            (uint)_kernel.QueryEa(file, names: null, isSingle: false, restarts: true, list).Status) == 0
            ? ExtendedAttributes.Read(list).Select(ea => $"{ea.Name}={Encoding.UTF8.GetString(ea.Value)}").Order()
            : Enumerable.Empty<string>();
        return $"{stat.Attributes & lasting:x} {stat.Size} {GetSecurity(path)} "
            + string.Join(' ', named.Select(name => $"{name}={Read(path + name)}").Concat(eas));
    }

    public static bool IsDirectory(FileInformation stat) => (stat.Attributes & (uint)FileAttributes.Directory) != 0;

    private static string Verbatim(string path) => @"\\?\X:" + path.Replace('/', '\\');

    private uint With(string path, uint access, Func<NtFile, uint> use, FileMode mode = FileMode.Open)
    {
        const FileShare share = FileShare.ReadWrite | FileShare.Delete;
        uint error = _calls.CreateFile(Verbatim(path), access, share, mode, out var file, OpenFlags.BackupSemantics);
        if (error != 0)
            return error;
        error = use(file!);
        _ = _calls.CloseHandle(file!);
        return error;
    }
}
