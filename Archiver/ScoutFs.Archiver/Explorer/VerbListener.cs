using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Pipes;
using System.Runtime.Versioning;
using System.Security;
using System.Security.AccessControl;
using System.Security.Principal;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Offers the Explorer menu of a mount point, and accepts the connections of its verbs.</summary>
[SupportedOSPlatform("windows")]
internal static class VerbListener
{
    // Each request opens the stores. Explorer starts at most 100 verbs at once.
    private const int MaxClients = 128;

    /// <summary>Listens until stopped. A failure is only logged, because the mover must continue.</summary>
    public static async Task RunAsync(
        VerbService service, string mountPoint, MoverReport report, CancellationToken stop)
    {
        if (!ExplorerMenu.IsInstalled)
        {
            report.Inform($"Not serving the Explorer menu of {mountPoint}, because the installer has not added it.");
            return;
        }

        string path = ExplorerMenu.PipeOf(mountPoint, Environment.IsPrivilegedProcess);
        var answers = new List<Task>();
        NamedPipeServerStream? listening = null;
        try
        {
            // An instance exists at all times, so that no other process can take the name.
            listening = Create(path, PipeOptions.FirstPipeInstance);
            using var menu = ExplorerMenu.Add(mountPoint);
            report.Inform($"Serving the Explorer menu of {mountPoint}.");
            while (true)
            {
                await WaitForClientAsync(listening, stop);
                var connected = listening;
                listening = Create(path, PipeOptions.None);
                _ = answers.RemoveAll(answer => answer.IsCompleted);
                answers.Add(AnswerAsync(service, connected, stop));
                if (answers.Count >= MaxClients)
                    _ = await Task.WhenAny(answers);
            }
        }
        catch (OperationCanceledException)
        {
            // The archiver is stopping.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or SecurityException)
        {
            report.Warn($"The Explorer menu of {mountPoint} is unavailable until the next start: {exception.Message}");
        }
        finally
        {
            if (listening is not null)
                await listening.DisposeAsync();
            await Task.WhenAll(answers);
        }
    }

    // Local users may connect, but not create instances.
    private static NamedPipeServerStream Create(string path, PipeOptions options)
    {
        var security = NodePipes.Security();
        if (Environment.IsPrivilegedProcess)
        {
            var users = new SecurityIdentifier(WellKnownSidType.InteractiveSid, null);
            security.AddAccessRule(new PipeAccessRule(users, PipeAccessRights.ReadWrite, AccessControlType.Allow));
        }

        return NamedPipeServerStreamAcl.Create(
            NodePipes.NameOf(path),
            PipeDirection.InOut,
            NamedPipeServerStream.MaxAllowedServerInstances,
            PipeTransmissionMode.Byte,
            options | PipeOptions.Asynchronous,
            inBufferSize: 0,
            outBufferSize: 0,
            security);
    }

    private static async Task WaitForClientAsync(NamedPipeServerStream pipe, CancellationToken stop)
    {
        try
        {
            await pipe.WaitForConnectionAsync(stop);
        }
        catch (IOException)
        {
            // ERROR_NO_DATA: the client has already disconnected.
        }
    }

    private static async Task AnswerAsync(VerbService service, NamedPipeServerStream pipe, CancellationToken stop)
    {
        await using (pipe)
        {
            if (pipe.IsConnected)
                await service.AnswerAsync(pipe, stop);
        }
    }
}
