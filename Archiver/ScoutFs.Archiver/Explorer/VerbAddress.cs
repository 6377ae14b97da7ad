using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Pipes;
using System.Linq;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Principal;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Archiver.Explorer;

/// <summary>How a user's process reaches the archiver of one mount, and proves its rights there. Not thread-safe.
/// </summary>
/// <param name="place">From <see cref="Find"/>.</param>
/// <param name="shown">A path of the mount, for messages.</param>
internal sealed class VerbAddress(string place, string shown) : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    // On Linux: the files of the tickets that have not been sent.
    private readonly List<SafeFileHandle> _files = [];

    /// <summary>The pipe for a path on Windows, and its mount point on Linux; null if there is none.</summary>
    public static string? Find(string path) =>
        OperatingSystem.IsWindows() ? ExplorerMenu.FindPipe(Path.GetFullPath(path)) : MountPointPath.FindVolume(path);

    /// <summary>Whether a path is on a volume that this user cannot administer.</summary>
    public static bool IsOfOtherUser(string path) => path.Length > 0 && (OperatingSystem.IsWindows()
        ? !Environment.IsPrivilegedProcess
            && ExplorerMenu.FindPipe(Path.GetFullPath(path), isPrivileged: true) is not null
        : MountPointPath.FindOfOtherUser(path) is not null);

    /// <summary>The message for a path that no archiver serves.</summary>
    public static string NoArchiver(string path) =>
        $"No archiver is running for {path} on this host. Try again later, or tell your administrator.";

    /// <summary>Opens a file or directory with some rights, and returns its ticket for the next message.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public byte[] Issue(string path, uint rights)
    {
        if (OperatingSystem.IsWindows())
            return FileTicket.Issue(Path.GetFullPath(path), rights);
        var file = UserTree.Open(path);
        _files.Add(file);
        _ = Libc.GetStatus(file, [0], ImportNative.AtEmptyPath, ImportNative.BasicStatus, out var status);
        return FileTicket.Unsigned(status.Ino);
    }

    /// <summary>Connects. It waits some seconds for an archiver that is starting.</summary>
    /// <exception cref="IOException">No archiver is running.</exception>
    public async Task<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await (OperatingSystem.IsWindows()
                ? ConnectPipeAsync(cancellationToken)
                : ConnectSocketAsync(cancellationToken));
        }
        catch (Exception exception) when (exception is TimeoutException or SocketException)
        {
            throw new IOException(NoArchiver(shown), exception);
        }
    }

    /// <summary>Closes the files that were not sent.</summary>
    public void Dispose() => Close(_files);

    private static void Close(List<SafeFileHandle> files)
    {
        files.ForEach(file => file.Dispose());
        files.Clear();
    }

    [SupportedOSPlatform("windows")]
    private async Task<Stream> ConnectPipeAsync(CancellationToken cancellationToken)
    {
        // Not GENERIC_WRITE, which includes the right to create instances.
        var pipe = new NamedPipeClientStream(
            ".",
            NodePipes.NameOf(place),
            PipeAccessRights.ReadWrite | PipeAccessRights.Synchronize,
            PipeOptions.Asynchronous,
            TokenImpersonationLevel.Identification,
            HandleInheritability.None);
        return await NodePipes.ConnectAsync(pipe, place, ConnectTimeout, cancellationToken);
    }

    private async Task<Stream> ConnectSocketAsync(CancellationToken cancellationToken)
    {
        string? path;
        for (var waited = TimeSpan.Zero; (path = ArchiverSockets.Find(place)) is null; waited += RetryInterval)
        {
            if (waited >= ConnectTimeout)
                throw new TimeoutException();
            await Task.Delay(RetryInterval, cancellationToken);
        }

        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new SendingStream(socket, _files);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // The descriptors precede a message, with spaces that its JSON ignores.
    private sealed class SendingStream(Socket socket, List<SafeFileHandle> files)
        : NetworkStream(socket, ownsSocket: true)
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            foreach (var some in files.Chunk(DescriptorPassing.MaxCount))
                DescriptorPassing.Send(Socket, (byte)' ', some);
            VerbAddress.Close(files);
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
