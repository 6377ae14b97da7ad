using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Accepts the connections of a mount point's users on Linux.</summary>
[SupportedOSPlatform("linux")]
internal static class VerbSocket
{
    private const int MaxClients = 256;
    private const int MaxOfUser = 32;
    private const UnixFileMode FolderMode = (UnixFileMode)0b111_101_101;
    private const UnixFileMode SocketMode = (UnixFileMode)0b110_110_110;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    /// <summary>Listens until stopped. A failure is only logged, because the mover must continue.</summary>
    public static async Task RunAsync(
        VerbService service, string mountPoint, MoverReport report, TimeProvider time, CancellationToken stop)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            report.Inform($"Not serving other users of {mountPoint}, because that needs root.");
            return;
        }

        var answers = new List<(uint Uid, Task Task)>();
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // Another archiver of this mount may serve them, until it exits.
                if (!NodeSockets.IsListening(ArchiverSockets.PathOf(mountPoint)))
                    await ListenAsync();
            }
            catch (OperationCanceledException)
            {
                break;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
                or SocketException)
            {
                report.Warn($"Cannot serve users at {ArchiverSockets.PathOf(mountPoint)}: {exception.Message}");
            }

            await Task.Delay(RetryInterval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(answers.Select(answer => answer.Task));

        async Task ListenAsync()
        {
            string path = ArchiverSockets.PathOf(mountPoint);
            TrustedPaths.CreateDirectory(ArchiverSockets.Folder, "socket directory");
            File.SetUnixFileMode(ArchiverSockets.Folder, FolderMode);
            File.Delete(path);
            using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, SocketMode);
            listener.Listen();
            report.Inform($"Serving the users of {mountPoint}.");
            while (true)
            {
                var client = new PeerStream(await listener.AcceptAsync(stop), mountPoint);
                _ = answers.RemoveAll(answer => answer.Task.IsCompleted);
                if (answers.Count(answer => answer.Uid == client.Uid) >= MaxOfUser)
                    await RefuseAsync(client, stop);
                else
                    answers.Add((client.Uid, AnswerAsync(service, client, stop)));
                if (answers.Count >= MaxClients)
                    _ = await Task.WhenAny(answers.Select(answer => answer.Task)).WaitAsync(stop);
            }
        }
    }

    private static async Task AnswerAsync(VerbService service, PeerStream client, CancellationToken stop)
    {
        await using (client)
            await service.AnswerAsync(client, stop);
    }

    private static async Task RefuseAsync(PeerStream client, CancellationToken stop)
    {
        string error = $"You have {MaxOfUser} requests in progress. Wait for them, and name many files in one command.";
        await using (client)
        {
            await ServicePipe.WriteAsync(client, new VerbReply([], null, IsLast: true, error), stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
