using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>
/// A file in memory. Its bytes are moved by the kernel to and from another file, so that a page that cannot be had is
/// an error (EFAULT) of the test and not the death of all tests.
/// </summary>
public sealed unsafe class Mapping : IDisposable
{
    private const int ProtRead = 1, ProtWrite = 2, MapShared = 1, MapPrivate = 2;

    private readonly nint _address;
    private readonly long _sizeBytes;
    private readonly OpenFile _aside = OpenFile.Own(Result.Of(Libc.MemfdCreate("aside", 1)).Ok());
    private bool _isDisposed;

    private Mapping(nint address, long sizeBytes) => (_address, _sizeBytes) = (address, sizeBytes);

    /// <summary>The mapped bytes, for system calls alone: .NET does not survive a page that cannot be had.</summary>
    public Span<byte> Memory => new((void*)_address, (int)_sizeBytes);

    /// <summary>Maps a file from an offset on.</summary>
    public static Mapping Of(
        OpenFile file, long sizeBytes, bool isWritable = true, bool isShared = true, long offset = 0)
    {
        TryMap(file, sizeBytes, isWritable, isShared, offset, out nint address).Ok("mmap");
        return new Mapping(address, sizeBytes);
    }

    /// <summary>What mapping a file gives.</summary>
    public static Result Try(OpenFile file, long sizeBytes, bool isWritable = true, bool isShared = true)
    {
        Result result = TryMap(file, sizeBytes, isWritable, isShared, 0, out nint address);
        if (result.Error == Errno.OK)
            _ = Libc.Munmap(address, (nuint)sizeBytes);
        return result;
    }

    /// <summary>The bytes whose pages are in this process's page tables.</summary>
    public long CountResidentBytes() => 1024 * long.Parse(
        File.ReadLines("/proc/self/smaps")
            .SkipWhile(line => !line.StartsWith($"{_address:x}-", StringComparison.Ordinal))
            .First(static line => line.StartsWith("Rss:", StringComparison.Ordinal))["Rss:".Length..^"kB".Length],
        CultureInfo.InvariantCulture);

    public void Dispose()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        Result.Of(Libc.Munmap(_address, (nuint)_sizeBytes)).Ok("munmap");
        _aside.Dispose();
    }

    public Result Read(long offset, Span<byte> bytes)
    {
        Require(offset, bytes.Length);
        var moved = Result.Of(Libc.Pwrite(_aside.Number, (void*)(_address + offset), (nuint)bytes.Length, 0));
        if (moved.Error != Errno.OK)
            return moved;
        _aside.ReadAt(0, bytes[..(int)moved.Value]).Ok();
        return moved;
    }

    public Result Write(long offset, ReadOnlySpan<byte> bytes)
    {
        Require(offset, bytes.Length);
        _aside.WriteAt(0, bytes).Ok();
        return Result.Of(Libc.Pread(_aside.Number, (void*)(_address + offset), (nuint)bytes.Length, 0));
    }

    public Result Write(long offset, string text) => Write(offset, Encoding.Latin1.GetBytes(text));

    /// <summary>Text of a range, a character a byte.</summary>
    public string TextAt(long offset, int count)
    {
        byte[] bytes = new byte[count];
        return Encoding.Latin1.GetString(bytes, 0, (int)Read(offset, bytes).Ok());
    }

    /// <summary>Writes changed pages to the file.</summary>
    public Result Sync()
    {
        const int Synchronous = 4;
        return Result.Of(Libc.Msync(_address, (nuint)_sizeBytes, Synchronous));
    }

    /// <summary>Makes the next access find the page anew.</summary>
    public Result Forget()
    {
        const int DontNeed = 4;
        return Result.Of(Libc.Madvise(_address, (nuint)_sizeBytes, DontNeed));
    }

    private static Result TryMap(
        OpenFile file, long sizeBytes, bool isWritable, bool isShared, long offset, out nint address)
    {
        int protection = isWritable ? ProtRead | ProtWrite : ProtRead;
        address = Libc.Mmap(0, (nuint)sizeBytes, protection, isShared ? MapShared : MapPrivate, file.Number, offset);
        return address == -1 ? new Result(-1, Result.Last) : new Result(0, Errno.OK);
    }

    private void Require(long offset, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset + count, _sizeBytes);
    }
}
