using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>A drive of the simulated WinFsp, which caches no file data.</summary>
internal sealed class WindowsFiles(NtCalls kernel, string drive) : IMeasuredFiles
{
    private const int EndOfFile = unchecked((int)0xc0000011);
    private const int FullAttributesBytes = 56;

    private readonly Win32Calls _calls = new(kernel);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Expect(_calls.CreateDirectory(OnDrive(path)), path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string path)
    {
        Expect(_calls.FindFiles(OnDrive(path + "/*"), out var files), path);
        return [.. files.Select(static file => file.Name).Where(static name => name is not ("." or ".."))];
    }

    /// <inheritdoc/>
    public IMeasuredFile Open(string path, OpenKind kind)
    {
        uint access = kind switch
        {
            OpenKind.Create or OpenKind.Write => Rights.AllWrite,
            OpenKind.ReadWrite => Rights.AllRead | Rights.AllWrite,
            _ => Rights.AllRead,
        };
        var mode = kind == OpenKind.Create ? FileMode.CreateNew : FileMode.Open;
        var flags = kind == OpenKind.Direct ? OpenFlags.NoBuffering : OpenFlags.None;
        Expect(_calls.CreateFile(OnDrive(path), access, FileShare.ReadWrite, mode, out var file, flags), path);
        return new OpenFile(kernel, file!, path);
    }

    /// <inheritdoc/>
    public void Stat(string path)
    {
        var result = kernel.QueryFullAttributes(@"\??\" + OnDrive(path), stackalloc byte[FullAttributesBytes]);
        if (!result.IsSuccess)
            throw new IOException($"{path}: {result}");
    }

    /// <inheritdoc/>
    public void Sync()
    {
        string device = @"\\?\" + drive;
        Expect(_calls.CreateFile(device, Rights.AllWrite, FileShare.ReadWrite, FileMode.Open, out var volume), drive);
        using var file = new OpenFile(kernel, volume!, drive);
        file.Sync();
    }

    /// <inheritdoc/>
    public void PrepareCache(long bytes)
    {
    }

    private string OnDrive(string path) => drive + '\\' + path.Replace('/', '\\');

    private static void Expect(uint error, string path)
    {
        if (error != 0)
            throw new IOException($"{path}: Win32 error {error}");
    }

    private sealed class OpenFile(NtCalls kernel, NtFile file, string path) : IMeasuredFile
    {
        public int Read(long offset, IntPtr buffer, int length)
        {
            var result = kernel.ReadInPlace(file, offset, buffer, length);
            if (result.Status == EndOfFile)
                return 0;
            Expect(result, (int)result.Information);
            return (int)result.Information;
        }

        public void Write(long offset, IntPtr buffer, int length) =>
            Expect(kernel.WriteInPlace(file, offset, buffer, length), length);

        public void Sync() => Expect(kernel.Flush(file), 0);

        public void Dispose() => Expect(kernel.Close(file), 0);

        private void Expect(IoResult result, int length)
        {
            if (!result.IsSuccess || result.Information != length)
                throw new IOException($"{path}: {result}");
        }
    }
}
