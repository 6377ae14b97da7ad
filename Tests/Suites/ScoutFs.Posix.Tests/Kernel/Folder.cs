using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using NUnit.Framework;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>
/// An open directory, and system calls on names in it. Names are relative to it unless they begin with a slash; their
/// characters are bytes. Symbolic links at the end of a name are not followed unless a method says so.
/// </summary>
public sealed unsafe class Folder : IDisposable
{
    /// <summary>Tells time stamps not to change, or to be now; otherwise nanoseconds since 1970.</summary>
    public const long Omit = long.MinValue, Now = long.MaxValue;

    private const int AtSymlinkNofollow = 0x100, AtRemovedir = 0x200, AtSymlinkFollow = 0x400;

    private readonly OpenFile _folder;

    private Folder(OpenFile folder) => _folder = folder;

    /// <summary>Descriptor of the directory.</summary>
    public int Number => _folder.Number;

    /// <summary>Opens a directory by its path.</summary>
    public static Folder At(string path) => new(OpenFile.At(-100, path, OpenFlags.O_DIRECTORY, 0));

    public void Dispose() => _folder.Dispose();

    /// <summary>Opens a directory in this one.</summary>
    public Folder Enter(string name) => new(Open(name, OpenFlags.O_DIRECTORY));

    /// <summary>Makes a directory in this one and opens it.</summary>
    public Folder Make(string name, int mode = 755)
    {
        Mkdir(name).Ok();
        Chmod(name, mode).Ok();
        return Enter(name);
    }

    /// <summary>
    /// A path that leads to the name from anywhere in this process, whatever lies above, for calls that know paths
    /// only.
    /// </summary>
    [return: NotNullIfNotNull(nameof(name))]
    public string? PathOf(string? name) => name is null or "" or ['/', ..] ? name : $"/proc/self/fd/{Number}/{name}";

    /// <summary>A path that other processes can use.</summary>
    public string FullPathOf(string name) => ReadLink($"/proc/self/fd/{Number}") + "/" + name;

    /// <summary>Opens a file, which must succeed.</summary>
    public OpenFile Open(
        string name, OpenFlags flags = OpenFlags.O_RDONLY, int mode = 644,
        [CallerArgumentExpression(nameof(name))] string call = "")
        => OpenFile.At(Number, name, flags, mode, call);

    /// <summary>Opens a file to see what that gives, and closes it again.</summary>
    public Result TryOpen(string? name, OpenFlags flags = OpenFlags.O_RDONLY, int mode = 644)
    {
        var result = Result.Of(Libc.OpenAt(Number, name, flags.ForKernel(), Octal.Bits(mode)));
        if (result.Error == Errno.OK)
            _ = Libc.Close((int)result.Value);
        return result;
    }

    /// <summary>Makes a file with these contents, or replaces those it has.</summary>
    public void Write(string name, ReadOnlySpan<byte> contents, int mode = 644)
    {
        using OpenFile file = Open(name, OpenFlags.O_CREAT | OpenFlags.O_TRUNC | OpenFlags.O_WRONLY, mode);
        file.Write(contents).Ok();
    }

    /// <summary>The same with text of one byte a character.</summary>
    public void Write(string name, string contents = "", int mode = 644)
        => Write(name, Encoding.Latin1.GetBytes(contents), mode);

    /// <summary>Contents of a file.</summary>
    public byte[] ReadBytes(string name)
    {
        using OpenFile file = Open(name);
        return file.ReadToEnd();
    }

    /// <summary>Contents of a file, a character a byte.</summary>
    public string Read(string name) => Encoding.Latin1.GetString(ReadBytes(name));

    public Result Mkdir(string? name, int mode = 755) => Result.Of(Libc.MkdirAt(Number, name, Octal.Bits(mode)));

    public Result Rmdir(string? name) => Result.Of(Libc.UnlinkAt(Number, name, AtRemovedir));

    public Result Unlink(string? name) => Result.Of(Libc.UnlinkAt(Number, name, 0));

    /// <summary>Makes a node: a fifo, a device, a socket, a file.</summary>
    public Result Mknod(string? name, FileType type, int mode = 644, uint major = 0, uint minor = 0)
    {
        // The minor number was once a byte; its further bits lie above the major number.
        ulong device = minor & 0xff | major << 8 | (ulong)(minor & ~0xffu) << 12;
        return Result.Of(Libc.MknodAt(Number, name, ((uint)type << 12) | Octal.Bits(mode), device));
    }

    public Result Link(string? from, string? to, Folder? toFolder = null, bool follows = false)
        => Result.Of(Libc.LinkAt(Number, from, (toFolder ?? this).Number, to, follows ? AtSymlinkFollow : 0));

    public Result Symlink(string? text, string? name) => Result.Of(Libc.SymlinkAt(text, Number, name));

    public Result Rename(string? from, string? to, Folder? toFolder = null, uint flags = 0)
        => Result.Of(Libc.RenameAt2(Number, from, (toFolder ?? this).Number, to, flags));

    /// <summary>Text of a symbolic link.</summary>
    public string ReadLink(string name)
    {
        TryReadLink(name, out string text).Ok();
        return text;
    }

    public Result TryReadLink(string? name, out string text)
    {
        byte* bytes = stackalloc byte[4096];
        var result = Result.Of(Libc.ReadLinkAt(Number, name, bytes, 4096));
        text = Encoding.Latin1.GetString(bytes, (int)Math.Max(result.Value, 0));
        return result;
    }

    /// <summary>Changes permissions; follows links.</summary>
    public Result Chmod(string? name, int mode) => Result.Of(Libc.FchmodAt(Number, name, Octal.Bits(mode), 0));

    /// <summary>Changes owner and group; −1 leaves one as it is.</summary>
    public Result Chown(string? name, int uid, int gid)
        => Result.Of(Libc.FchownAt(Number, name, (uint)uid, (uint)gid, AtSymlinkNofollow));

    /// <summary>Sets times of access and change.</summary>
    public Result Utimens(string? name, long atime, long mtime)
    {
        long* times = stackalloc long[4];
        PutTime(times, atime);
        PutTime(times + 2, mtime);
        return Result.Of(Libc.UtimensAt(Number, name, times, AtSymlinkNofollow));
    }

    /// <summary>Asks for access as access(2): 4 to read, 2 to write, 1 to execute; follows links.</summary>
    public Result Access(string? name, int mode) => Result.Of(Libc.FaccessAt(Number, name, mode, 0));

    public Result Truncate(string? name, long sizeBytes)
        => Result.Of(Libc.Truncate(PathOf(name), sizeBytes));

    /// <summary>What stat(2) says about a name.</summary>
    public FileStatus Stat(
        string name = ".", bool follows = false, [CallerArgumentExpression(nameof(name))] string call = "")
    {
        TryStat(name, out FileStatus status, follows).Ok($"Stat({call})");
        return status;
    }

    public Result TryStat(string? name, out FileStatus status, bool follows = false)
        => FileStatus.Get(Number, name, follows ? 0 : AtSymlinkNofollow, out status);

    /// <summary>
    /// Permissions as the kernel goes by when it starts a program: it does not ask the filesystem for anything that it
    /// believes to know. <see cref="Stat"/> asks, and so repairs what was wrong.
    /// </summary>
    public int ModeInUse(string name)
    {
        FileStatus.Get(Number, name, AtSymlinkNofollow, out FileStatus status, FileStatus.TypeAndMode).Ok();
        return status.Mode;
    }

    /// <summary>Whether there is anything of this name.</summary>
    public bool Exists(string name)
    {
        Result result = TryStat(name, out _);
        if (result.Error is not (Errno.OK or Errno.ENOENT))
            Assert.Fail($"stat of {name}: {result.Error}");
        return result.Error == Errno.OK;
    }

    /// <summary>Sets an extended attribute. Flag 1 demands that it is new, 2 that it exists.</summary>
    public Result SetXattr(string? name, string? attribute, ReadOnlySpan<byte> value, int flags = 0)
    {
        fixed (byte* bytes = value)
            return Result.Of(Libc.Lsetxattr(
                PathOf(name), attribute, bytes, (nuint)value.Length, flags));
    }

    public Result SetXattr(string? name, string? attribute, string value, int flags = 0)
        => SetXattr(name, attribute, Encoding.Latin1.GetBytes(value), flags);

    /// <summary>Reads an extended attribute into a buffer; the result's value is its size.</summary>
    public Result GetXattr(string? name, string? attribute, Span<byte> value)
    {
        fixed (byte* bytes = value)
            return Result.Of(Libc.Lgetxattr(
                PathOf(name), attribute, bytes, (nuint)value.Length));
    }

    /// <summary>Value of an extended attribute, a character a byte, or null when there is none.</summary>
    public string? Xattr(string name, string attribute)
    {
        byte[] value = new byte[65536];
        Result result = GetXattr(name, attribute, value);
        if (result.Error == Errno.ENODATA)
            return null;
        return Encoding.Latin1.GetString(value, 0, (int)result.Ok($"getxattr of {attribute}"));
    }

    public Result RemoveXattr(string? name, string? attribute)
        => Result.Of(Libc.Lremovexattr(PathOf(name), attribute));

    public Result ListXattrs(string? name, Span<byte> names)
    {
        fixed (byte* bytes = names)
            return Result.Of(Libc.Llistxattr(PathOf(name), bytes, (nuint)names.Length));
    }

    /// <summary>Names of extended attributes, sorted, but those that security modules add by themselves.</summary>
    public IReadOnlyList<string> Xattrs(string name)
    {
        byte[] names = new byte[65536];
        int size = (int)ListXattrs(name, names).Ok();
        return [.. Encoding.Latin1.GetString(names, 0, size)
            .Split('\0', StringSplitOptions.RemoveEmptyEntries)
            .Where(attribute => !attribute.StartsWith("security.", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)];
    }

    /// <summary>Names in the directory but "." and "..", sorted.</summary>
    public IReadOnlyList<string> List()
    {
        using var listing = new Listing(this);
        return [.. listing.Rest().Select(entry => entry.Name).Where(name => name is not ("." or ".."))
            .Order(StringComparer.Ordinal)];
    }

    /// <summary>Removes everything below a name, and it.</summary>
    public void RemoveTree(string name)
    {
        Errno error = Unlink(name).Error;
        if (error is Errno.OK or Errno.ENOENT)
            return;
        if (error is not (Errno.EISDIR or Errno.EPERM))
            Assert.Fail($"unlink of {name}: {error}");
        using (Folder folder = Enter(name))
        {
            foreach (string child in folder.List())
                folder.RemoveTree(child);
        }

        Rmdir(name).Ok($"rmdir of {name}");
    }

    internal static void PutTime(long* time, long nanoseconds)
    {
        const long UtimeNow = (1 << 30) - 1, UtimeOmit = (1 << 30) - 2;
        if (nanoseconds is Omit or Now)
        {
            (time[0], time[1]) = (0, nanoseconds == Now ? UtimeNow : UtimeOmit);
            return;
        }

        time[0] = (long)Math.Floor((decimal)nanoseconds / Clock.Second);
        time[1] = nanoseconds - time[0] * Clock.Second;
    }
}
