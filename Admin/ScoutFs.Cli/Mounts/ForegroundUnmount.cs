using System;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Cli.Mounts;

/// <summary>Has a node that runs in the foreground unmount its volume, and says what that waits for.</summary>
/// <param name="console">Where to say it.</param>
/// <param name="process">The node.</param>
/// <param name="client">Talks to it.</param>
internal sealed class ForegroundUnmount(CliConsole console, NodeProcess process, NodeAdminClient client)
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    /// <summary>Unmounts as soon as nobody uses the volume.</summary>
    public async Task LeaveWhenUnusedAsync(CancellationToken cancellationToken)
    {
        string told = "";
        while (await UnmountAsync(isForced: false, cancellationToken) is { } busy
            && !cancellationToken.IsCancellationRequested)
        {
            if (busy != told)
            {
                console.Note(
                    $"{busy} This waits for the former; Ctrl-C once more does the latter, and its users get errors.");
            }

            told = busy;
            _ = await Task.WhenAny(Task.Delay(AskInterval, console.Time, cancellationToken));
        }
    }

    /// <summary>Unmounts whoever uses the volume.</summary>
    public Task LeaveAtOnceAsync() => UnmountAsync(isForced: true, CancellationToken.None);

    // Null when it was unmounted, or will be; else who uses it.
    private async Task<string?> UnmountAsync(bool isForced, CancellationToken cancellationToken)
    {
        try
        {
            await client.UnmountAsync(isForced, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The next call is another one.
        }
        catch (NodeAdminException exception) when (exception.Code == StatusCode.FailedPrecondition && !isForced)
        {
            return exception.Message;
        }
        catch (NodeAdminException exception)
        {
            // This program ends without waiting.
            if (exception.Code == StatusCode.Cancelled)
                return null;

            // Gone already, or in trouble: then it is told as service managers do.
            if (exception.Code != StatusCode.Unavailable)
                console.Note(exception.Message);
            process.Terminate();
        }

        return null;
    }
}
