using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.AdminApi;

/// <summary>The control pipe of the Windows service. A connection carries one <see cref="ServiceRequest"/> and one
/// <see cref="ServiceReply"/>, each a line of JSON.</summary>
public static class ServicePipe
{
    private const int MaxLineBytes = 64 * 1024;
    private const int ErrorFileNotFound = 2;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The pipe. No node has this name, because a volume name cannot begin with a dot.</summary>
    [SupportedOSPlatform("windows")]
    public static string Path => NodePipes.PathOf(".service", isPrivileged: true);

    /// <summary>Connects to the service.</summary>
    /// <returns>Null if no service runs, or if this user may not use it.</returns>
    /// <exception cref="IOException">The service does not accept the connection.</exception>
    public static async Task<Stream?> TryConnectAsync(CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsWindows())
            return null;
        try
        {
            return await ConnectIfPresentAsync(cancellationToken);
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
        catch (TimeoutException exception)
        {
            throw new IOException("The ScoutFs service does not accept connections. Restart it.", exception);
        }
    }

    /// <summary>Sends a request and waits for the reply. Closing the pipe aborts a mount that is in progress.</summary>
    public static async Task<ServiceReply> CallAsync(
        Stream pipe, ServiceRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await WriteAsync(pipe, request, cancellationToken);
            if (await ReadAsync<ServiceReply>(pipe, cancellationToken) is { } reply)
                return reply;
        }
        catch (IOException)
        {
            // The same as no reply.
        }

        return new ServiceReply("The ScoutFs service closed the connection without a reply. Check service.log.");
    }

    /// <summary>Writes one message.</summary>
    public static async Task WriteAsync<T>(Stream pipe, T message, CancellationToken cancellationToken)
    {
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(message), (byte)'\n'];
        await pipe.WriteAsync(line, cancellationToken);
    }

    /// <summary>Reads the only message of the peer; null if it is missing, malformed or too long.</summary>
    public static async Task<T?> ReadAsync<T>(Stream pipe, CancellationToken cancellationToken)
        where T : class
    {
        byte[] line = new byte[MaxLineBytes];
        int byteCount = 0;
        while (byteCount == 0 || line[byteCount - 1] != '\n')
        {
            if (byteCount == line.Length)
                return null;
            int read = await pipe.ReadAsync(line.AsMemory(byteCount), cancellationToken);
            if (read == 0)
                return null;
            byteCount += read;
        }

        try
        {
            return JsonSerializer.Deserialize<T>(line.AsSpan(0, byteCount));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // A connect with a timeout would wait for a missing pipe to appear, and one without fails for a busy pipe too.
    [SupportedOSPlatform("windows")]
    private static async Task<Stream?> ConnectIfPresentAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await NodePipes.ConnectAsync(Path, TimeSpan.Zero, cancellationToken);
        }
        catch (TimeoutException)
        {
            bool isMissing = WaitNamedPipe(Path, 1) == 0 && Marshal.GetLastPInvokeError() == ErrorFileNotFound;
            return isMissing ? null : await NodePipes.ConnectAsync(Path, ConnectTimeout, cancellationToken);
        }
    }

    [DllImport("kernel32", EntryPoint = "WaitNamedPipeW", CharSet = CharSet.Unicode, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int WaitNamedPipe(string path, uint timeoutMs);
}
