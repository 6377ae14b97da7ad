using System;
using System.Runtime.CompilerServices;
using System.Text;
using NUnit.Framework;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>Where a position of lseek(2) counts from.</summary>
public enum Whence
{
    Start = 0,
    Current = 1,
    End = 2,
    Data = 3,
    Hole = 4,
}

/// <summary>An open file, and system calls on it.</summary>
public sealed unsafe class OpenFile : IDisposable
{
    private int _number;

    private OpenFile(int number) => _number = number;

    /// <summary>The descriptor.</summary>
    public int Number => _number >= 0 ? _number : throw new ObjectDisposedException(nameof(OpenFile));

    /// <summary>Takes over a descriptor.</summary>
    public static OpenFile Own(long number) => new((int)number);

    /// <summary>Opens a name, which must succeed.</summary>
    public static OpenFile At(
        int folder, string name, OpenFlags flags, int mode, [CallerArgumentExpression(nameof(name))] string call = "")
        => new((int)Result.Of(Libc.OpenAt(folder, name, (flags | OpenFlags.O_CLOEXEC).ForKernel(), Octal.Bits(mode)))
            .Ok($"Open({call}, {flags})"));

    /// <summary>Another descriptor of the same open file, the first free one from a number on.</summary>
    public OpenFile DuplicateFrom(int number)
    {
        const int DupFd = 0;
        return Own(Result.Of(Libc.Fcntl(Number, DupFd, (void*)number)).Ok());
    }

    /// <summary>Closes it; an error of close(2) is one of the test.</summary>
    public void Dispose()
    {
        if (_number >= 0)
            Close().Ok("close");
    }

    public Result Close()
    {
        int number = Number;
        _number = -1;
        return Result.Of(Libc.Close(number));
    }

    public Result Read(Span<byte> bytes)
    {
        fixed (byte* start = bytes)
            return Result.Of(Libc.Read(Number, start, (nuint)bytes.Length));
    }

    public Result Write(ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
            return Result.Of(Libc.Write(Number, start, (nuint)bytes.Length));
    }

    public Result Write(string text) => Write(Encoding.Latin1.GetBytes(text));

    public Result ReadAt(long offset, Span<byte> bytes)
    {
        fixed (byte* start = bytes)
            return Result.Of(Libc.Pread(Number, start, (nuint)bytes.Length, offset));
    }

    public Result WriteAt(long offset, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
            return Result.Of(Libc.Pwrite(Number, start, (nuint)bytes.Length, offset));
    }

    public Result WriteAt(long offset, string text) => WriteAt(offset, Encoding.Latin1.GetBytes(text));

    /// <summary>Calls pwritev2(2) with the bytes in parts of equal length; offset -1 is the file offset.</summary>
    public Result WriteParts(long offset, ReadOnlySpan<byte> bytes, int parts, int flags)
    {
        nint* vectors = stackalloc nint[2 * parts];
        int each = bytes.Length / parts;
        fixed (byte* start = bytes)
        {
            for (int i = 0; i < parts; i++)
                (vectors[2 * i], vectors[2 * i + 1]) = ((nint)start + i * each, each);
            return Result.Of(Libc.Pwritev2(Number, vectors, parts, offset, flags));
        }
    }

    /// <summary>Bytes between the file offset and EOF (FIONREAD).</summary>
    public int CountReadable()
    {
        int count = 0;
        Ioctl(0x541b, &count).Ok();
        return count;
    }

    /// <summary>Lets the kernel copy a range to another file (copy_file_range).</summary>
    public Result CopyTo(OpenFile to, long offset, long toOffset, long sizeBytes)
        => Result.Of(Libc.CopyFileRange(Number, &offset, to.Number, &toOffset, (nuint)sizeBytes, 0));

    /// <summary>Everything from the start to the end.</summary>
    public byte[] ReadToEnd()
    {
        byte[] bytes = new byte[Stat().Size];
        int done = 0;
        while (done < bytes.Length)
        {
            int count = (int)ReadAt(done, bytes.AsSpan(done)).Ok();
            if (count == 0)
                Assert.Fail($"read of {bytes.Length} bytes ends after {done}");
            done += count;
        }

        Assert.That(ReadAt(done, new byte[1]).Ok(), Is.Zero, "bytes behind the end");
        return bytes;
    }

    /// <summary>Text of a range, a character a byte, shorter at the end of the file.</summary>
    public string TextAt(long offset, int count)
    {
        byte[] bytes = new byte[count];
        return Encoding.Latin1.GetString(bytes, 0, (int)ReadAt(offset, bytes).Ok());
    }

    public Result Seek(long offset, Whence whence = Whence.Start)
        => Result.Of(Libc.Lseek(Number, offset, (int)whence));

    public Result Truncate(long sizeBytes) => Result.Of(Libc.Ftruncate(Number, sizeBytes));

    /// <summary>Reserves or frees space; the modes are those of <see cref="Allocation"/>.</summary>
    public Result Fallocate(Allocation mode, long offset, long sizeBytes)
        => Result.Of(Libc.Fallocate(Number, (int)mode, offset, sizeBytes));

    public Result Sync() => Result.Of(Libc.Fsync(Number));

    public Result SyncContents() => Result.Of(Libc.Fdatasync(Number));

    public Result SyncVolume() => Result.Of(Libc.Syncfs(Number));

    /// <summary>Writes the file out and drops what the kernel has cached of it.</summary>
    public void DropCache()
    {
        const int DontNeed = 4;
        Sync().Ok();
        Assert.That(Libc.Fadvise(Number, 0, 0, DontNeed), Is.Zero);
    }

    public Result Chmod(int mode) => Result.Of(Libc.Fchmod(Number, Octal.Bits(mode)));

    public Result Chown(int uid, int gid) => Result.Of(Libc.Fchown(Number, (uint)uid, (uint)gid));

    /// <summary>Sets times of access and change, as <see cref="Folder.Utimens"/>.</summary>
    public Result Utimens(long atime, long mtime)
    {
        long* times = stackalloc long[4];
        Folder.PutTime(times, atime);
        Folder.PutTime(times + 2, mtime);
        return Result.Of(Libc.Futimens(Number, times));
    }

    public FileStatus Stat()
    {
        FileStatus.Get(Number, "", 0x1000, out FileStatus status).Ok("fstat");
        return status;
    }

    /// <summary>Takes or gives up a lock on the whole file: <see cref="Locking"/> has the operations.</summary>
    public Result Flock(int operation) => Result.Of(Libc.Flock(Number, operation));

    public Result Ioctl(uint request, void* argument = null) => Result.Of(Libc.Ioctl(Number, request, argument));
}

/// <summary>Modes of fallocate(2).</summary>
[Flags]
public enum Allocation
{
    Extend = 0,
    KeepSize = 1,
    PunchHole = 2 | KeepSize,
    CollapseRange = 8,
    ZeroRange = 16,
    InsertRange = 32,
    UnshareRange = 64,
}
