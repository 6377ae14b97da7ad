using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Primitives;

/// <summary>A temporary file that is appended to, and then read at any offset. Only reading is thread-safe.</summary>
/// <remarks>It stays in memory while it is small. Only its owner can read it, and it vanishes with the process.
/// </remarks>
internal sealed class ScratchFile : IDisposable
{
    private const int MaxMemoryBytes = 64 << 10;

    private readonly MemoryStream _memory = new();
    private BinaryWriter _writer;
    private FileStream? _file;
    private SafeFileHandle? _handle;

    /// <summary>Creates an empty file.</summary>
    public ScratchFile() => _writer = new BinaryWriter(_memory);

    /// <summary>Appends one item; it must not be kept for the next. Flush it before reading.</summary>
    public BinaryWriter Writer => WriterFor(0);

    /// <summary>Bytes appended so far.</summary>
    public long Length => _file?.Position ?? _memory.Length;

    /// <summary>Appends and flushes bytes.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        WriterFor(bytes.Length).Write(bytes);
        _writer.Flush();
    }

    /// <summary>Reads extents one after the other.</summary>
    public Stream Open(params IEnumerable<(long Offset, long Bytes)> extents) => new Cursor(this, new(extents));

    /// <summary>Starts a sequential read.</summary>
    public BinaryReader ReadFrom(long offset) => new(new BufferedStream(Open((offset, Length - offset))));

    /// <summary>All bytes, in chunks of up to 1 MiB.</summary>
    public IEnumerable<byte[]> ReadChunks()
    {
        using var reader = new BinaryReader(Open((0, Length)));
        for (long left = Length; left > 0; left -= 1 << 20)
            yield return reader.ReadBytes((int)Math.Min(left, 1 << 20));
    }

    /// <summary>Fills a buffer.</summary>
    public void Read(long offset, Span<byte> buffer)
    {
        if (_handle is null)
            _memory.GetBuffer().AsSpan((int)offset, buffer.Length).CopyTo(buffer);
        else if (RandomAccess.Read(_handle, buffer, offset) != buffer.Length)
            throw new IOException($"The temporary file {_file!.Name} is truncated.");
    }

    /// <summary>Overwrites bytes that were flushed.</summary>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        if (_handle is null)
            bytes.CopyTo(_memory.GetBuffer().AsSpan((int)offset));
        else
            RandomAccess.Write(_handle, bytes, offset);
    }

    /// <inheritdoc/>
    public void Dispose() => _writer.Dispose();

    private BinaryWriter WriterFor(int bytes)
    {
        if (_file is not null || Length + bytes <= MaxMemoryBytes)
            return _writer;
        string path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var options = OperatingSystem.IsWindows() ? FileOptions.DeleteOnClose : FileOptions.None;
        _file = PrivateFile.Open(path, access: FileAccess.ReadWrite, options: options);
        if (!OperatingSystem.IsWindows())
            File.Delete(path);
        _memory.WriteTo(_file);
        _file.Flush();
        _handle = _file.SafeFileHandle;
        return _writer = new BinaryWriter(_file);
    }

    private sealed class Cursor(ScratchFile file, Queue<(long Offset, long Bytes)> extents) : ReadOnlyStream
    {
        private (long Offset, long Bytes) _rest;

        public override int Read(Span<byte> buffer)
        {
            if (_rest.Bytes == 0 && !extents.TryDequeue(out _rest))
                return 0;
            int count = (int)Math.Min(buffer.Length, _rest.Bytes);
            file.Read(_rest.Offset, buffer[..count]);
            _rest = (_rest.Offset + count, _rest.Bytes - count);
            return count;
        }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(Read(buffer.Span));
    }
}
