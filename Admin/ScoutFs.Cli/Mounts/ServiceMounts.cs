using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Runtime.Liveness;

namespace ScoutFs.Cli.Mounts;

/// <summary>Mounts through the Windows service, whose nodes survive logoff and are restarted after a failure.</summary>
internal static class ServiceMounts
{
    // The service has its own environment, so these would have no effect on its nodes.
    private static readonly string[] NodeVariables =
        [DaemonPath.Variable, "SCOUTFS_ALLOW_NO_FENCING", DeadMountProof.CopyVariable];

    /// <summary>Asks the service to mount a volume, and waits until it is mounted.</summary>
    /// <returns>False if there is no service that this user may use; nothing was done.</returns>
    /// <exception cref="AlreadyReportedException">The volume could not be mounted.</exception>
    public static async Task<bool> TryMountAsync(
        CliConsole console, NodeRequest request, CancellationToken cancellationToken)
    {
        if (Array.Exists(NodeVariables, static name => Environment.GetEnvironmentVariable(name) is { Length: > 0 }))
            return false;
        await using var pipe = await ServicePipe.TryConnectAsync(cancellationToken);
        if (pipe is null)
            return false;
        var call = ServicePipe.CallAsync(
            pipe,
            new ServiceRequest
            {
                MountPoint = request.MountPoint,
                Arguments = (request with { IsTakeOver = false }).ToArguments(),
                IsTakeOver = request.IsTakeOver,
                WorkingDirectory = Environment.CurrentDirectory,
            },
            cancellationToken);
        await NodeStart.ShowProgressAsync(console, call, request, cancellationToken);
        var reply = await call;
        if (reply.Error is not { } error)
            return true;
        throw reply.IsUsageError
            ? new AlreadyReportedException(error, CliExitCodes.Usage)
            : new AlreadyReportedException(
                $"{error} (Reported by the ScoutFs service; --no-service mounts under your own account.)", 1);
    }

    /// <summary>Stops the service from remounting a mount point, and waits until its node has exited.</summary>
    /// <returns>False if no service supervised the mount point.</returns>
    public static async Task<bool> ReleaseAsync(string mountPoint, CancellationToken cancellationToken)
    {
        await using var pipe = await ServicePipe.TryConnectAsync(cancellationToken);
        var request = new ServiceRequest { MountPoint = mountPoint };
        return pipe is not null && await ServicePipe.CallAsync(pipe, request, cancellationToken) is { Error: null };
    }
}
