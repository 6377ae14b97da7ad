using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Scratch;

/// <summary>A temporary file that is appended to, and then read at any offset. Only reading is thread-safe.</summary>
/// <remarks>Only its owner can read it, and it vanishes with the process.</remarks>
internal sealed class ScratchFile : IDisposable
{
    private readonly FileStream _file;
    private readonly SafeFileHandle _handle;

    /// <summary>Creates the file.</summary>
    public ScratchFile()
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite };
        if (OperatingSystem.IsWindows())
            options.Options = FileOptions.DeleteOnClose;
        else
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        _file = new FileStream(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), options);
        if (!OperatingSystem.IsWindows())
            File.Delete(_file.Name);
        (_handle, Writer) = (_file.SafeFileHandle, new BinaryWriter(_file));
    }

    /// <summary>Appends to it. Flush it before reading.</summary>
    public BinaryWriter Writer { get; }

    /// <summary>Bytes appended so far.</summary>
    public long Length => _file.Position;

    /// <summary>Starts a sequential read.</summary>
    public BinaryReader ReadFrom(long offset) => new(new BufferedStream(new Cursor(this, offset)));

    /// <summary>Fills a buffer.</summary>
    public void Read(long offset, Span<byte> buffer)
    {
        if (RandomAccess.Read(_handle, buffer, offset) != buffer.Length)
            throw new IOException($"The temporary file {_file.Name} is truncated.");
    }

    /// <summary>Overwrites bytes that were flushed.</summary>
    public void Write(long offset, ReadOnlySpan<byte> bytes) => RandomAccess.Write(_handle, bytes, offset);

    /// <inheritdoc/>
    public void Dispose()
    {
        Writer.Dispose();
        _file.Dispose();
    }

    private sealed class Cursor(ScratchFile file, long position) : ReadOnlyStream
    {
        public override int Read(Span<byte> buffer)
        {
            int count = RandomAccess.Read(file._handle, buffer, position);
            position += count;
            return count;
        }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(Read(buffer.Span));
    }
}
