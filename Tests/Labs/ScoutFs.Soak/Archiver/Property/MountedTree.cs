using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Soak.Mounted;
using ScoutFs.Soak.Posix;
using ScoutFs.Testing.FileScripts;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>System calls on a mounted volume. Paths are byte strings relative to its root. Every error is thrown as a
/// <see cref="ProgramFailure"/>, wrong data as a <see cref="SoakFailure"/>. Thread-safe.</summary>
internal sealed unsafe class MountedTree(string mountPoint)
{
    private const int Cwd = -100;
    private const int NoFollow = 0x100;
    private const int RemoveDirectory = 0x200;
    private const int DontNeed = 4;
    private const int ChunkBytes = 1 << 20;
    private const int ListBytes = 64 << 10;

    private readonly string _root = ByteStrings.Of(mountPoint);

    /// <summary>The absolute path.</summary>
    public string Full(string path) => $"{_root}/{path}";

    public SafeFileHandle Open(string path, OpenFlags flags) => new(
        (nint)Check(Libc.OpenAt(Cwd, Full(path), (flags | OpenFlags.O_CLOEXEC).ForKernel(), 0b110_100_100), path),
        ownsHandle: true);

    /// <summary>Creates an inode of any kind. A device is the null device, and is never opened.</summary>
    public void Create(string path, InodeKind kind, string target) => Check(
        kind switch
        {
            InodeKind.Directory => Libc.MkdirAt(Cwd, Full(path), 0b111_101_101),
            InodeKind.Symlink => Libc.SymlinkAt(target, Cwd, Full(path)),
            _ => Libc.MknodAt(Cwd, Full(path), (uint)kind << 12 | 0b110_100_100, kind == InodeKind.Device ? 259u : 0),
        },
        path);

    public void Write(string path, long offset, long length, ulong seed)
    {
        using var file = Open(path, OpenFlags.O_WRONLY);
        using var buffer = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        for (long end = offset + length; offset < end;)
        {
            var chunk = buffer.Memory.Span[..(int)Math.Min(ChunkBytes, end - offset)];
            Pattern.Fill(chunk, seed, offset);
            fixed (byte* bytes = chunk)
                offset += Check(Libc.Pwrite(Number(file), bytes, (nuint)chunk.Length, offset), path);
        }
    }

    public void Resize(string path, long size) => Check(Libc.Truncate(Full(path), size), path);

    public void Allocate(string path, long offset, long length, bool keepsSize)
    {
        using var file = Open(path, OpenFlags.O_WRONLY);
        _ = Check(Libc.Fallocate(Number(file), keepsSize ? 1 : 0, offset, length), path);
    }

    /// <summary>Reads ranges past the page cache, and compares them with the model.</summary>
    public void Compare(string path, ModelContents model, IEnumerable<(long Start, long End)> ranges, bool keepsAtime)
    {
        using var file = Open(path, keepsAtime ? OpenFlags.O_NOATIME : OpenFlags.O_RDONLY);
        using var buffer = MemoryPool<byte>.Shared.Rent(2 * ChunkBytes);
        _ = Libc.Fadvise(Number(file), 0, 0, DontNeed);
        foreach (var (start, end) in ranges)
        {
            for (long offset = start; offset < end;)
            {
                var read = buffer.Memory.Span[..(int)Math.Min(ChunkBytes, end - offset)];
                fixed (byte* bytes = read)
                    read = read[..(int)Check(Libc.Pread(Number(file), bytes, (nuint)read.Length, offset), path)];
                if (read.IsEmpty)
                    throw new SoakFailure($"{ByteStrings.Quote(path)} ends at {offset}, not at {model.Size}.");
                var expected = buffer.Memory.Span.Slice(ChunkBytes, read.Length);
                model.Fill(expected, offset);
                int same = read.CommonPrefixLength(expected);
                if (same < read.Length)
                {
                    throw new SoakFailure($"{ByteStrings.Quote(path)} has wrong data at {offset + same} of "
                        + $"{model.Size}: {Show(read[same..])}, not {Show(expected[same..])}.");
                }

                offset += read.Length;
            }
        }

        static string Show(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes[..Math.Min(8, bytes.Length)]);
    }

    public void Link(string from, string to) => Check(Libc.LinkAt(Cwd, Full(from), Cwd, Full(to), 0), to);

    public void Rename(string from, string to) => Check(Libc.RenameAt2(Cwd, Full(from), Cwd, Full(to), 0), from);

    public void Remove(string path, bool isDirectory) =>
        Check(Libc.UnlinkAt(Cwd, Full(path), isDirectory ? RemoveDirectory : 0), path);

    public void SetMode(string path, uint mode) => Check(Libc.FchmodAt(Cwd, Full(path), mode, 0), path);

    public void SetOwner(string path, uint uid, uint gid) =>
        Check(Libc.FchownAt(Cwd, Full(path), uid, gid, NoFollow), path);

    public void SetTimes(string path, (long Seconds, long Nanoseconds) atime, (long Seconds, long Nanoseconds) mtime)
    {
        long* times = stackalloc long[] { atime.Seconds, atime.Nanoseconds, mtime.Seconds, mtime.Nanoseconds };
        _ = Check(Libc.UtimensAt(Cwd, Full(path), times, NoFollow), path);
    }

    public void SetXattr(string path, string name, byte[] value)
    {
        fixed (byte* bytes = value)
            _ = Check(Libc.Lsetxattr(Full(path), name, bytes, (nuint)value.Length, 0), path);
    }

    public void RemoveXattr(string path, string name) => Check(Libc.Lremovexattr(Full(path), name), path);

    public string[] ListXattrs(string path)
    {
        byte* names = stackalloc byte[ListBytes];
        int length = (int)Check(Libc.Llistxattr(Full(path), names, ListBytes), path);
        return [.. Encoding.Latin1.GetString(names, length).Split('\0')[..^1].Order(StringComparer.Ordinal)];
    }

    public Status Stat(string path)
    {
        _ = Check(Status.Get(Cwd, Full(path), out var status).Value, path);
        return status;
    }

    /// <summary>Type, mode, owner, links, size, mtime, link target and extended attributes, as one line.</summary>
    public string Describe(string path)
    {
        var status = Stat(path);
        string text = $"mode {Convert.ToString(status.Mode, 8)}, owner {status.Uid}:{status.Gid}, "
            + $"mtime {status.MtimeSec}.{status.MtimeNsec:d9}, device {status.RdevMajor}:{status.RdevMinor}";
        if (!status.IsDirectory)
            text += $", {status.Links} links, {status.Size} bytes";
        byte* value = stackalloc byte[ListBytes];
        if (status.Mode >> 12 == (int)InodeKind.Symlink)
            text += $", target {Digest(value, Check(Libc.ReadLinkAt(Cwd, Full(path), value, ListBytes), path))}";
        var xattrs = new List<string>();
        foreach (string name in ListXattrs(path))
        {
            long length = Check(Libc.Lgetxattr(Full(path), name, value, ListBytes), path);
            xattrs.Add($"{ByteStrings.Quote(name)}={Digest(value, length)}");
        }

        return $"{text}, xattrs [{string.Join(' ', xattrs)}]";
    }

    /// <summary>The entries of a directory.</summary>
    public List<string> List(string path)
    {
        const int LengthOffset = 16;
        const int NameOffset = 19;
        using var directory = Open(path, OpenFlags.O_DIRECTORY);
        var names = new List<string>();
        byte* entries = stackalloc byte[ListBytes];
        while (Check(Libc.Getdents64(Number(directory), entries, ListBytes), path) is var length and > 0)
        {
            for (byte* entry = entries; entry < entries + length; entry += *(ushort*)(entry + LengthOffset))
            {
                var name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + NameOffset);
                names.Add(Encoding.Latin1.GetString(name));
            }
        }

        return names.FindAll(static name => name is not ("." or ".."));
    }

    private static int Number(SafeFileHandle file) => (int)file.DangerousGetHandle();

    private static string Digest(byte* bytes, long length) =>
        $"{length}:{Convert.ToHexStringLower(SHA256.HashData(new ReadOnlySpan<byte>(bytes, (int)length)), 0, 4)}";

    private static long Check(long result, string path, [CallerMemberName] string call = "") =>
        Reply.Of(result) is { IsOk: false } reply
            ? throw new ProgramFailure($"{call} of {ByteStrings.Quote(path)} failed with {reply}.")
            : result;
}
