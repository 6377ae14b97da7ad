using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.AdminApi;

/// <summary>A memfd of a client, for file data to or from the node. Linux only. Not thread-safe.</summary>
/// <remarks>It saves the copies and allocations of protobuf, HTTP/2 and the socket. Neither side maps it, so a process
/// that dies or truncates it cannot crash the other.</remarks>
public sealed class SharedBuffer : IDisposable
{
    /// <summary>The most data that one call may pass.</summary>
    public const int MaxBytes = 8 << 20;

    private const string NamePrefix = "scoutfs-";
    private const uint CloseOnExec = 1;

    private readonly SafeFileHandle _file;

    private SharedBuffer(SafeFileHandle file, SharedBufferId id) => (_file, Id) = (file, id);

    /// <summary>What a request names it by.</summary>
    public SharedBufferId Id { get; }

    /// <summary>Creates an empty buffer.</summary>
    /// <returns>Null if the OS cannot create one.</returns>
    public static SharedBuffer? TryCreate()
    {
        if (!OperatingSystem.IsLinux())
            return null;
        string token = Guid.NewGuid().ToString("n");
        int descriptor = CreateMemoryFile(Encoding.ASCII.GetBytes($"{NamePrefix}{token}\0"), CloseOnExec);
        if (descriptor < 0)
            return null;
        var id = new SharedBufferId { Pid = (uint)Environment.ProcessId, Fd = (uint)descriptor, Token = token };
        return new SharedBuffer(new SafeFileHandle(descriptor, ownsHandle: true), id);
    }

    /// <summary>Opens the buffer of a client.</summary>
    /// <returns>Null if it is out of reach, as in another PID namespace, or if the ID names any other file.</returns>
    public static SharedBuffer? TryOpen(SharedBufferId? id)
    {
        if (id is null || !OperatingSystem.IsLinux())
            return null;
        try
        {
            string path = $"/proc/{id.Pid}/fd/{id.Fd}";
            if (!IsBuffer(path))
                return null;
            var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);

            // The client may have closed the descriptor and reused its number since the first check.
            if (IsBuffer($"/proc/self/fd/{file.DangerousGetHandle()}"))
                return new SharedBuffer(file, id);
            file.Dispose();
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        bool IsBuffer(string link) => new FileInfo(link).LinkTarget == $"/memfd:{NamePrefix}{id.Token} (deleted)";
    }

    /// <summary>Stores bytes at an offset.</summary>
    /// <returns>False if they did not fit.</returns>
    public bool TryWrite(ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            RandomAccess.Write(_file, bytes, offset);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Reads bytes that the other side has stored.</summary>
    /// <exception cref="IOException">The buffer is shorter.</exception>
    public void Read(Span<byte> bytes, long offset)
    {
        if (RandomAccess.Read(_file, bytes, offset) != bytes.Length)
            throw new IOException("The shared buffer has less data than was reported.");
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    [DllImport("libc", EntryPoint = "memfd_create")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CreateMemoryFile(byte[] name, uint flags);
}
