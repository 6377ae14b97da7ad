using System;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Cli.Mounts;

/// <summary>Unmounts a foreground node's volume and reports what blocks the unmount.</summary>
/// <param name="console">Receives the messages.</param>
/// <param name="process">The node's process.</param>
/// <param name="client">The node's admin client.</param>
internal sealed class ForegroundUnmount(CliConsole console, NodeProcess process, NodeAdminClient client)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Unmounts as soon as the volume is no longer busy.</summary>
    public async Task UnmountWhenIdleAsync(CancellationToken cancellationToken)
    {
        string reported = "";
        while (await UnmountAsync(isForced: false, cancellationToken) is { } busy
            && !cancellationToken.IsCancellationRequested)
        {
            if (busy != reported)
            {
                console.Note(
                    $"{busy} Waiting. Press Ctrl-C again to force the unmount; open files then return errors.");
            }

            reported = busy;
            _ = await Task.WhenAny(Task.Delay(RetryInterval, console.Time, cancellationToken));
        }
    }

    /// <summary>Forces the unmount, even if the volume is busy.</summary>
    public Task ForceUnmountAsync() => UnmountAsync(isForced: true, CancellationToken.None);

    // Returns null if the volume is unmounted or unmounting, otherwise the message that says why it is busy.
    private async Task<string?> UnmountAsync(bool isForced, CancellationToken cancellationToken)
    {
        try
        {
            await client.UnmountAsync(isForced, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The caller follows up with a forced unmount.
        }
        catch (NodeAdminException exception) when (exception.Code == StatusCode.FailedPrecondition && !isForced)
        {
            return exception.Message;
        }
        catch (NodeAdminException exception)
        {
            // scoutfs is exiting without waiting for the node.
            if (exception.Code == StatusCode.Cancelled)
                return null;

            // The node has exited or is failing. Terminate it as a service manager would.
            if (exception.Code != StatusCode.Unavailable)
                console.Note(exception.Message);
            process.Terminate();
        }

        return null;
    }
}
