using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>Controls and checks the power of hosts, and refuses to act on a system that is not the intended one.
/// Thread-safe.</summary>
/// <param name="timeout">Limits each call.</param>
/// <param name="time">Clock.</param>
public sealed class RedfishPower(TimeSpan timeout, TimeProvider time)
{
    // Addresses of the hosts that are owed a power-on. An attempt may fail after its request took effect.
    private readonly ConcurrentDictionary<string, bool> _poweredOff = new();

    /// <summary>The UUID in this host's firmware; null: unknown.</summary>
    public Guid? OwnUuid { get; init; } = SystemUuid.Read();

    /// <summary>Returns the addresses of this host, other than loopback.</summary>
    public Func<IReadOnlySet<string>> OwnAddresses { get; init; } = HostAddresses.Others;

    /// <summary>Interval between two reads of the power state.</summary>
    internal TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Time for a ForceOff to take effect if the power state cannot show it, because it was Off before.
    /// </summary>
    internal TimeSpan BlindWait { get; init; } = TimeSpan.FromSeconds(Math.Min(10, timeout.TotalSeconds / 2));

    /// <summary>Why the file's entry for this host names another one, found without I/O; otherwise null.</summary>
    public string? FindOwnFault(RedfishFile file) => file.Controllers.FirstOrDefault(controller => IsOwn(controller)
        && controller is { MatchesFirmware: true, Uuid: { } uuid } && OwnUuid is not null
        && !SystemUuid.AreSame(uuid, OwnUuid)) is { } wrong
        ? $"{file.FilePath} gives this host, {wrong.Name}, the UUID {wrong.Uuid}, but its firmware has {OwnUuid}, so "
            + "another host would be powered off in its place. Correct the entry on all hosts."
        : null;

    /// <summary>Checks, without changing anything, that this host could power off another. For an address of this host
    /// it checks that the entry names this host.</summary>
    /// <param name="file">The controllers.</param>
    /// <param name="address">The node's address.</param>
    /// <param name="uuid">The UUID that the node has reported for its host; null: unknown.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    public async Task<FenceCheck> CheckAsync(
        RedfishFile file, string address, Guid? uuid, CancellationToken cancellationToken)
    {
        try
        {
            var controller = Find(file, address);
            var (check, found) = await RunAsync(
                controller,
                uuid,
                static async (system, token) =>
                    (await system.CheckAsync(token) with { IsReportedOff = system.IsOff }, system.Uuid),
                cancellationToken);
            if (IsOwn(controller))
                check = check.OfRunningHost();
            bool isCompared = controller.MatchesFirmware && found.HasValue && FirmwareUuid(controller, uuid).HasValue;
            return check.Verdict != FenceVerdict.Verified ? check
                : isCompared ? check with { Text = $"{check.Text} Its UUID is that of the host at {address}." }
                : check with
                {
                    Verdict = FenceVerdict.NotVerified,
                    Text = $"{check.Text} Not verified: that it is the host at {address}, whose UUID could not be "
                        + "compared.",
                };
        }
        catch (RedfishException exception)
        {
            // A controller that shares the host's network port is usually unreachable from that host.
            return !exception.IsUnreachable ? new(FenceVerdict.Failed, exception.Message)
                : IsOwn(Find(file, address)) ? new(FenceVerdict.NotVerified, $"Not verified: {exception.Message}")
                : new(FenceVerdict.Inaccessible, exception.Message);
        }
    }

    /// <summary>Returns a copy of the file with the UUIDs that the controllers report now. It keeps a later change of
    /// their addresses from redirecting a fence.</summary>
    public async Task<RedfishFile> RecordUuidsAsync(RedfishFile file, CancellationToken cancellationToken)
    {
        var uuids = new ConcurrentDictionary<string, Guid>();
        await Task.WhenAll(file.Controllers.Where(static one => one.MatchesFirmware).Select(async controller =>
        {
            try
            {
                var found = await RunAsync(
                    controller, null, static (system, _) => Task.FromResult(system.Uuid), cancellationToken);
                if (found is { } uuid)
                    uuids[controller.Name] = uuid;
            }
            catch (RedfishException)
            {
                // CheckAsync reports it.
            }
        }));
        return file.WithUuids(uuids);
    }

    /// <summary>Powers a host off, and returns the evidence when the controller reports that it is off.</summary>
    /// <remarks>Off alone is no evidence: some controllers report it for a host that has power but does not answer
    /// them. The controller must accept a ForceOff, or the state must change to Off during the call.</remarks>
    /// <exception cref="RedfishException">The host may still be running.</exception>
    internal Task<string> PowerOffAsync(
        RedfishFile file, string address, Guid? uuid, CancellationToken cancellationToken)
    {
        var controller = Find(file, address);
        if (IsOwn(controller))
            throw new RedfishException($"{address} is this host, which does not power itself off.");
        return RunAsync(controller, uuid, PowerOffAsync, cancellationToken);

        async Task<string> PowerOffAsync(RedfishSystem system, CancellationToken token)
        {
            bool wasOff = system.IsOff;
            bool isAccepted = await RequestOffAsync(system, address, controller.PowersOn && !wasOff, token);
            if (wasOff && isAccepted)
            {
                await Task.Delay(BlindWait, time, token);
                await system.RefreshAsync(token);
            }
            else if (wasOff)
            {
                // The refusal rests on the same report. Such a controller removes power only after it has applied it.
                await system.ResetAsync("On", token);
                await WaitForStateAsync(system, "On", token);
                _ = await RequestOffAsync(system, address, owesPowerOn: false, token);
            }

            await WaitForStateAsync(system, "Off", token);
            return $"{system} reports PowerState Off.";
        }
    }

    /// <summary>Whether this object has powered a host off that should be powered on again. True only once.</summary>
    internal bool TakePowerOn(string address) => _poweredOff.TryRemove(address, out _);

    /// <summary>Requests power for a host if it is off.</summary>
    /// <returns>True if the host already has power.</returns>
    /// <exception cref="RedfishException">The request failed.</exception>
    internal Task<bool> PowerOnAsync(RedfishFile file, string address, CancellationToken cancellationToken) => RunAsync(
        Find(file, address),
        null,
        static async (system, token) =>
        {
            if (system.IsOff)
                await system.ResetAsync("On", token);
            return system.PowerState is "On" or "PoweringOn";
        },
        cancellationToken);

    private static RedfishController Find(RedfishFile file, string address) =>
        file.Controllers.FirstOrDefault(controller => controller.Addresses.Contains(address))
        ?? throw new RedfishException($"{file.FilePath} has no entry for {address}. Add one on all hosts.");

    private bool IsOwn(RedfishController controller) => OwnAddresses().Overlaps(controller.Addresses);

    // A node that reports this host's UUID has cloned firmware, or is a container here. That identifies nothing.
    private Guid? FirmwareUuid(RedfishController controller, Guid? reported) =>
        IsOwn(controller) ? OwnUuid : reported == OwnUuid ? null : reported;

    private async Task WaitForStateAsync(RedfishSystem system, string powerState, CancellationToken cancellationToken)
    {
        while (system.PowerState != powerState)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            try
            {
                await system.RefreshAsync(cancellationToken);
            }
            catch (RedfishException exception) when (exception.IsUnreachable
                || exception.Status >= HttpStatusCode.InternalServerError)
            {
                // Controllers are often busy while the power changes.
            }
        }
    }

    // False: the controller has answered that the host has no power to remove.
    private async Task<bool> RequestOffAsync(
        RedfishSystem system, string address, bool owesPowerOn, CancellationToken cancellationToken)
    {
        bool isNew = owesPowerOn && _poweredOff.TryAdd(address, true);
        try
        {
            await system.ResetAsync("ForceOff", cancellationToken);
            return true;
        }
        catch (RedfishException exception) when (exception.Status is not null)
        {
            if (isNew)
                _ = TakePowerOn(address);

            // Controllers refuse with these to power off a host that is off. Any other refusal proves nothing.
            if (exception.Status is not (HttpStatusCode.BadRequest or HttpStatusCode.Conflict))
                throw;
            await system.RefreshAsync(cancellationToken);
            if (!system.IsOff)
                throw;
            return false;
        }
    }

    private async Task<T> RunAsync<T>(
        RedfishController controller,
        Guid? reported,
        Func<RedfishSystem, CancellationToken, Task<T>> run,
        CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using var system = new RedfishSystem(controller);
        bool isFound = false;
        try
        {
            await system.FindAsync(end.Token);
            isFound = true;
            RequireIntended(controller, system, FirmwareUuid(controller, reported));
            return await run(system, end.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            string seconds = timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture);
            throw new RedfishException(isFound
                ? $"Timed out after {seconds} s; {system} last reported PowerState {system.PowerState}. Check the "
                    + "controller, or raise fence_timeout_s."
                : $"{controller} did not respond within {seconds} s. Check the controller and the network to it.")
            {
                IsUnreachable = true,
            };
        }
    }

    private void RequireIntended(RedfishController controller, RedfishSystem system, Guid? firmware)
    {
        if (system.Uuid is not { } found)
            return;
        if (!IsOwn(controller) && SystemUuid.AreSame(found, OwnUuid))
        {
            throw new RedfishException(
                $"{system} is this host, not the one at {controller.Name}. Correct the entry of {controller.Name}.");
        }

        if (controller.MatchesFirmware && firmware is not null && !SystemUuid.AreSame(found, firmware))
        {
            throw new RedfishException(
                $"{system} has the UUID {found}, but the host at {controller.Name} has {firmware}. Correct the entry. "
                + "If it is certainly the same host, set \"matchFirmwareUuid\" to false.");
        }
    }
}
