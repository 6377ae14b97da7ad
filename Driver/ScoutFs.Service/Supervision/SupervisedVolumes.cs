using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi;

namespace ScoutFs.Service.Supervision;

/// <summary>The volumes that the service keeps mounted: configured ones and requested ones. Thread-safe.</summary>
/// <param name="start">Starts a node with a command line and a working directory.</param>
/// <param name="unmountTimeout">How long a stopping node waits for applications with open files.</param>
/// <param name="time">Clock.</param>
/// <param name="log">Log.</param>
/// <param name="stop">Unmounts all volumes.</param>
/// <param name="force">Makes the unmounts forced ones.</param>
internal sealed class SupervisedVolumes(
    Func<IReadOnlyList<string>, string?, INodeChild> start,
    TimeSpan unmountTimeout,
    TimeProvider time,
    ILogger log,
    CancellationToken stop,
    CancellationToken force)
{
    private const string Stopping = "The ScoutFs service is stopping. Try again when it has stopped or restarted.";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private volatile bool _isUnclean;

    /// <summary>Whether all nodes have exited, and the stop has left no volume that was not unmounted cleanly.
    /// </summary>
    public bool HasEndedCleanly => WaitForEndAsync().IsCompletedSuccessfully && !_isUnclean;

    /// <summary>Keeps a configured volume mounted.</summary>
    public void Add(string name, string mountPoint)
    {
        var supervisor = new MountSupervisor(name, () => start(["--volume", name], null), unmountTimeout, time, log);
        lock (_lock)
            _ = Run(OperatingSystem.IsWindows() ? MountPointPath.Resolve(mountPoint) : mountPoint, supervisor);
    }

    /// <summary>Completes when all nodes have exited.</summary>
    public Task WaitForEndAsync()
    {
        lock (_lock)
            return Task.WhenAll(_entries.Select(static entry => entry.Running));
    }

    /// <summary>Serves one connection of the control pipe.</summary>
    /// <param name="pipe">The connection; the caller closes it.</param>
    /// <param name="isAllowed">Checks the client; called after its request has been read, as Windows requires.</param>
    public async Task AnswerAsync(Stream pipe, Func<bool> isAllowed)
    {
        try
        {
            using var timeout = new CancellationTokenSource(RequestTimeout, time);
            var request = await ServicePipe.ReadAsync<ServiceRequest>(pipe, timeout.Token);
            var closed = WaitForCloseAsync(pipe);
            ServiceReply reply;
            if (request?.MountPoint is null || request.Arguments?.Any(static word => word is null) == true)
                reply = new("The ScoutFs service cannot parse the request. Use the scoutfs program of its version.");
            else if (!isAllowed())
                reply = new("Only an elevated administrator may mount or unmount through the ScoutFs service.");
            else if (request.ConfiguredName is { } name)
                reply = AddOnce(name, request.MountPoint);
            else if (request.Arguments is null)
                reply = await ReleaseAsync(request.MountPoint);
            else
                reply = await MountAsync(request, request.Arguments, closed);
            await ServicePipe.WriteAsync(pipe, reply, CancellationToken.None);

            // Disconnecting first would discard a reply that the client has not read yet.
            await closed.WaitAsync(RequestTimeout, time);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or TimeoutException)
        {
            // The client has disconnected or is silent.
        }
    }

    private static async Task WaitForCloseAsync(Stream pipe)
    {
        try
        {
            _ = await pipe.ReadAsync(new byte[1]);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException
            or OperationCanceledException)
        {
            // Closed.
        }
    }

    private ServiceReply AddOnce(string name, string mountPoint)
    {
        lock (_lock)
        {
            if (stop.IsCancellationRequested)
                return new(Stopping);
            if (Find(mountPoint).Length == 0)
                Add(name, mountPoint);
            return new();
        }
    }

    private async Task<ServiceReply> MountAsync(ServiceRequest request, IReadOnlyList<string> arguments, Task closed)
    {
        // The administrator's confirmation covers only the current holders. At a restart, a new one may be running.
        int countStarts = 0;
        var first = new TaskCompletionSource<ServiceReply>(TaskCreationOptions.RunContinuationsAsynchronously);
        var supervisor = new MountSupervisor(request.MountPoint, StartNode, unmountTimeout, time, log)
        {
            FirstMount = first,
        };
        Entry entry;
        lock (_lock)
        {
            if (stop.IsCancellationRequested)
                return new(Stopping);
            if (Find(request.MountPoint).Length > 0)
            {
                return new(
                    $"The ScoutFs service is already trying to keep a volume mounted at {request.MountPoint}; "
                    + $"see service.log for the failure. \"scoutfs umount {request.MountPoint}\" stops the attempts.");
            }

            entry = Run(request.MountPoint, supervisor);
        }

        if (await Task.WhenAny(first.Task, entry.Running, closed) == closed)
            _ = entry.Released.TrySetResult();
        if (first.Task.IsCompleted && await first.Task is { Error: null } mounted)
            return mounted;
        await entry.Running;
        return first.Task.IsCompleted
            ? await first.Task
            : new("The mount was cancelled, or the ScoutFs service stopped, before the volume was mounted.");

        INodeChild StartNode() => start(
            request.IsTakeOver && countStarts++ == 0 ? [.. arguments, "--take-over"] : arguments,
            request.WorkingDirectory);
    }

    private async Task<ServiceReply> ReleaseAsync(string mountPoint)
    {
        Entry[] entries;
        lock (_lock)
            entries = Find(mountPoint);
        if (entries.Length == 0)
            return new($"The ScoutFs service does not supervise {mountPoint}.");
        log.VolumeReleased(mountPoint);
        foreach (var entry in entries)
            _ = entry.Released.TrySetResult();
        await Task.WhenAll(entries.Select(static entry => entry.Running));
        return new();
    }

    // The caller holds the lock, as for Run.
    private Entry[] Find(string mountPoint)
    {
        _ = _entries.RemoveAll(static entry => entry.Running.IsCompletedSuccessfully);
        return [.. _entries.Where(entry => entry.MountPoint.Equals(mountPoint, StringComparison.OrdinalIgnoreCase))];
    }

    private Entry Run(string mountPoint, MountSupervisor supervisor)
    {
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var entry = new Entry(mountPoint, released, KeepAsync(supervisor, released.Task));
        _entries.Add(entry);
        return entry;
    }

    private async Task KeepAsync(MountSupervisor supervisor, Task released)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = supervisor.RunAsync(end.Token, force);
        if (await Task.WhenAny(running, released) == released)
            await end.CancelAsync();
        await running;
        if (supervisor.IsUnclean && stop.IsCancellationRequested)
            _isUnclean = true;
    }

    private sealed record Entry(string MountPoint, TaskCompletionSource Released, Task Running);
}
