using System;
using System.IO;
using System.IO.Pipes;
using System.Runtime.Versioning;
using System.Security;
using System.Security.Principal;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi;
using ScoutFs.Service.Logging;

namespace ScoutFs.Service.Supervision;

/// <summary>Accepts connections to the service's <see cref="ServicePipe"/>.</summary>
/// <remarks>A request makes the service open disks, write files and run a fence program under its own account. The
/// pipe's DACL keeps users out, and the client's token is checked as well.</remarks>
internal static class ControlPipe
{
    /// <summary>Whether a client may send requests.</summary>
    /// <param name="isAdministrator">Administrators is an enabled group of its token, so it is elevated.</param>
    /// <param name="isSameAccount">It has the service's user SID.</param>
    /// <param name="isServiceElevated">Then the SID is not enough: it is the same without elevation.</param>
    public static bool IsAllowed(bool isAdministrator, bool isSameAccount, bool isServiceElevated) =>
        isAdministrator || (isSameAccount && !isServiceElevated);

    /// <summary>Listens until the service stops. If that fails, the configured volumes are still served.</summary>
    [SupportedOSPlatform("windows")]
    public static async Task ServeAsync(SupervisedVolumes volumes, ILogger log, CancellationToken stop)
    {
        NamedPipeServerStream? listening = null;
        try
        {
            // An instance exists at all times, so that no other process can take the name.
            listening = Create(PipeOptions.FirstPipeInstance);
            while (true)
            {
                await WaitForClientAsync(listening, stop);
                var connected = listening;
                listening = Create(PipeOptions.None);
                _ = AnswerAsync(connected, volumes, log);
            }
        }
        catch (OperationCanceledException)
        {
            // The service is stopping.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            log.ControlPipeFailed(ServicePipe.Path, exception.Message);
        }
        finally
        {
            if (listening is not null)
                await listening.DisposeAsync();
        }
    }

    [SupportedOSPlatform("windows")]
    private static NamedPipeServerStream Create(PipeOptions options) => NamedPipeServerStreamAcl.Create(
        NodePipes.NameOf(ServicePipe.Path),
        PipeDirection.InOut,
        NamedPipeServerStream.MaxAllowedServerInstances,
        PipeTransmissionMode.Byte,
        options | PipeOptions.Asynchronous,
        inBufferSize: 0,
        outBufferSize: 0,
        NodePipes.Security());

    private static async Task WaitForClientAsync(NamedPipeServerStream pipe, CancellationToken stop)
    {
        try
        {
            await pipe.WaitForConnectionAsync(stop);
        }
        catch (IOException)
        {
            // ERROR_NO_DATA: the client has already disconnected. The instance is replaced like any other.
        }
    }

    [SupportedOSPlatform("windows")]
    private static async Task AnswerAsync(NamedPipeServerStream pipe, SupervisedVolumes volumes, ILogger log)
    {
        await using (pipe)
        {
            try
            {
                if (pipe.IsConnected)
                    await volumes.AnswerAsync(pipe, () => IsAllowed(pipe));
            }
            catch (Exception exception)
            {
                log.Fault(exception);
            }
        }
    }

    [SupportedOSPlatform("windows")]
    private static bool IsAllowed(NamedPipeServerStream pipe)
    {
        // This also loads the assemblies, which a thread cannot do while it has the client's identification token.
        using var own = WindowsIdentity.GetCurrent();
        WindowsIdentity? client = null;
        try
        {
            pipe.RunAsClient(() => client = WindowsIdentity.GetCurrent(ifImpersonating: true));
            return client?.User is { } user && IsAllowed(
                new WindowsPrincipal(client).IsInRole(WindowsBuiltInRole.Administrator),
                user == own.User,
                Environment.IsPrivilegedProcess);
        }
        catch (Exception exception) when (exception is SecurityException or IOException or UnauthorizedAccessException)
        {
            // An anonymous client has no token.
            return false;
        }
        finally
        {
            client?.Dispose();
        }
    }
}
