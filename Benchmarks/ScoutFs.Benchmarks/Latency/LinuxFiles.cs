using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>A mounted filesystem, through plain system calls: the file classes of .NET would add fstat and flock.
/// </summary>
internal sealed class LinuxFiles(string root) : IMeasuredFiles
{
    private const int ReadOnly = 0;
    private const int WriteOnly = 1;
    private const int ReadWrite = 2;
    private const int CreateNew = 0xc0;
    private const int Mode = 0x1a4;

    private static readonly int Direct =
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x10000 : 0x4000;

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Directory.CreateDirectory(Path.Join(root, path));

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string path) =>
        [.. Directory.EnumerateFiles(Path.Join(root, path)).Select(static file => Path.GetFileName(file))];

    /// <inheritdoc/>
    public IMeasuredFile Open(string path, OpenKind kind) => new OpenFile(Path.Join(root, path), kind switch
    {
        OpenKind.Create => WriteOnly | CreateNew,
        OpenKind.Write => WriteOnly,
        OpenKind.ReadWrite => ReadWrite,
        OpenKind.Direct => ReadOnly | Direct,
        _ => ReadOnly,
    });

    /// <inheritdoc/>
    public void Stat(string path) => _ = new FileInfo(Path.Join(root, path)).Length;

    /// <inheritdoc/>
    /// <remarks>syncfs does not reach a FUSE daemon, but an fsync of the root does.</remarks>
    public void Sync()
    {
        using var directory = new OpenFile(root, ReadOnly);
        directory.SyncFileSystem();
        directory.Sync();
    }

    /// <inheritdoc/>
    /// <remarks>A virtual machine pays for the first use of memory that it has returned to its host.</remarks>
    public unsafe void PrepareCache(long bytes)
    {
        byte* memory = (byte*)NativeMemory.Alloc((nuint)bytes);
        for (long at = 0; at < bytes; at += Environment.SystemPageSize)
            memory[at] = 1;
        NativeMemory.Free(memory);
    }

    private sealed class OpenFile : IMeasuredFile
    {
        private readonly string _path;
        private readonly int _descriptor;

        public OpenFile(string path, int flags)
        {
            _path = path;
            _descriptor = Libc.Open(path, flags, Mode);
            Expect(Math.Min(_descriptor, 0), 0);
        }

        public int Read(long offset, IntPtr buffer, int length)
        {
            int read = (int)Libc.Read(_descriptor, buffer, length, offset);
            Expect(Math.Min(read, 0), 0);
            return read;
        }

        public void Write(long offset, IntPtr buffer, int length) =>
            Expect(Libc.Write(_descriptor, buffer, length, offset), length);

        public void Sync() => Expect(Libc.Sync(_descriptor), 0);

        public void SyncFileSystem() => Expect(Libc.SyncFileSystem(_descriptor), 0);

        public void Dispose() => Expect(Libc.Close(_descriptor), 0);

        private void Expect(long result, long expected)
        {
            if (result != expected)
                throw new IOException($"{_path}: {(result < 0 ? Marshal.GetLastPInvokeErrorMessage() : "short I/O")}");
        }
    }
}
