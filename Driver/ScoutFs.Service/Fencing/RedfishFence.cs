using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Fencing.Redfish;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Hosting;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Fencing;

/// <summary><c>fence=redfish</c>: powers a host off through its baseboard management controller.</summary>
/// <remarks>The file is read for each attempt, so a correction takes effect while the cluster waits.</remarks>
/// <param name="path">The <see cref="RedfishFile"/>.</param>
/// <param name="power">Talks to the controllers.</param>
/// <param name="time">Clock.</param>
/// <param name="log">Log.</param>
internal sealed class RedfishFence(string path, RedfishPower power, TimeProvider time, ILogger log) : IFenceAgent
{
    private const int MaxPowerOnAttempts = 12;

    // Passwords and certificates expire, and nothing else would show that before a fence is needed.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<ulong, Guid> _uuids = new();
    private readonly ConcurrentDictionary<string, string> _warnings = new();
    private readonly CancellationTokenSource _stop = new();

    /// <inheritdoc/>
    public string Name => "redfish";

    /// <inheritdoc/>
    public string Remedy => $"Check the host's controller and {path}";

    /// <inheritdoc/>
    public Guid? HostUuid => power.OwnUuid;

    /// <inheritdoc/>
    public IEnumerable<string> Warnings => _warnings.Values.Order(StringComparer.Ordinal);

    /// <summary>Wait before each attempt to power a host on. It lets other nodes that fence the same host see it off.
    /// </summary>
    public TimeSpan PowerOnDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public void OnHostUuid(ulong rid, Guid uuid) => _uuids[rid] = uuid;

    /// <inheritdoc/>
    /// <remarks>Contacts no controller: one that is down must not keep the volume from being mounted.</remarks>
    public Task JoinAsync(IReadOnlyList<VolumeHolder> others, CancellationToken cancellationToken)
    {
        try
        {
            return power.FindOwnFault(RedfishFile.ReadInstalled(path)) is { } fault
                ? throw new NodeException(fault, ExitCodes.Usage)
                : Task.CompletedTask;
        }
        catch (VolumeException exception)
        {
            throw new NodeException(exception.Message, ExitCodes.Usage);
        }
    }

    /// <inheritdoc/>
    public async Task WatchAsync(Action<string> isolate, CancellationToken cancellationToken)
    {
        try
        {
            do
                await Task.Run(() => CheckAllAsync(cancellationToken), cancellationToken);
            while (await time.DelayAsync(CheckInterval, cancellationToken));
        }
        catch (OperationCanceledException)
        {
            // Unmounting.
        }
    }

    /// <inheritdoc/>
    public async Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        try
        {
            string address = request.AddressText;
            var file = RedfishFile.ReadInstalled(path);
            string evidence = await power.PowerOffAsync(file, address, UuidOf(request.Rid), cancellationToken);
            log.HostPower(address, evidence);
            if (power.TakePowerOn(address))
                _ = PowerOnAsync(file, address, _stop.Token);
            return new FenceResult(true, evidence);
        }
        catch (Exception exception) when (exception is RedfishException or VolumeException)
        {
            return new FenceResult(false, exception.Message);
        }
    }

    /// <inheritdoc/>
    public async Task<FenceCheck> CheckAsync(ulong rid, string address, CancellationToken cancellationToken)
    {
        try
        {
            var file = RedfishFile.ReadInstalled(path);
            SetWarning(path, null);
            var check = await power.CheckAsync(file, address, UuidOf(rid), cancellationToken);
            bool isFault = check.Verdict is FenceVerdict.Failed or FenceVerdict.Inaccessible;
            SetWarning(address, isFault ? $"The host at {address} could not be fenced now. {check.Text}" : null);
            return check;
        }
        catch (VolumeException exception)
        {
            WarnAboutFile(exception);
            return new FenceCheck(FenceVerdict.Failed, exception.Message);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _stop.Dispose();
    }

    private Guid? UuidOf(ulong rid) => _uuids.TryGetValue(rid, out var uuid) ? uuid : null;

    private async Task CheckAllAsync(CancellationToken cancellationToken)
    {
        try
        {
            string[] addresses = [.. RedfishFile.ReadInstalled(path).Addresses];
            foreach (string removed in _warnings.Keys.Except(addresses))
                SetWarning(removed, null);
            _ = await Task.WhenAll(addresses.Select(address => CheckAsync(0, address, cancellationToken)));
        }
        catch (VolumeException exception)
        {
            WarnAboutFile(exception);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // An exception from a background loop would isolate the mount.
            log.Fault(exception);
        }
    }

    private void WarnAboutFile(VolumeException fault) =>
        SetWarning(path, $"No host could be fenced now. {fault.Message}");

    private void SetWarning(string subject, string? warning)
    {
        _ = _warnings.TryRemove(subject, out string? previous);
        if (warning is not null && _warnings.TryAdd(subject, warning) && warning != previous)
            log.FencingAtRisk(warning);
    }

    private async Task PowerOnAsync(RedfishFile file, string address, CancellationToken cancellationToken)
    {
        string failure = "Its controller still reports that it is off.";
        try
        {
            for (int attempt = 0; attempt < MaxPowerOnAttempts; attempt++)
            {
                await Task.Delay(PowerOnDelay, time, cancellationToken);
                try
                {
                    if (!await power.PowerOnAsync(file, address, cancellationToken))
                        continue;
                    log.HostPower(address, "It is powered on again.");
                    return;
                }
                catch (RedfishException exception)
                {
                    failure = exception.Message;
                }
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            failure = "This node is shutting down.";
        }

        log.NotPoweredOn(address, failure);
    }
}
