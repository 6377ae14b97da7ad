using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>Requests changes of the running cluster, and does this node's part of them. Thread-safe.</summary>
public sealed class NodeChanges
{
    /// <summary>The longest freeze. Windows fails a call that has waited for 240 seconds.</summary>
    public const int MaxFreezeSeconds = 180;

    /// <summary>Ends a sentence about a node that lacks <see cref="LinkFeatures.Admin"/>.</summary>
    internal const string CannotTakePart =
        "runs the kernel module or an earlier release, and cannot take part. Upgrade or unmount it first.";

    // An election and the reconnects after it take a few seconds. A fence can take minutes, and is not awaited.
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly Mount _mount;
    private readonly LeaderChannel _channel;
    private readonly KnownSizes _sizes;
    private readonly TimeProvider _time;

    // Guarded by _mutex, which is taken before the mount-wide lock.
    private readonly Lock _mutex = new();
    private (ITimer Timer, ulong Term)? _freeze;

    // A thaw without an ID must fail while it could be that of a freeze that has lapsed. Every mount counts
    // those, which outlasts the leader. The node that requested one also remembers it until it is asked for a thaw.
    private ulong _lapsedCount;
    private bool _isOwnFreeze;
    private bool _hasOwnLapsed;

    /// <summary>Begins to serve the leader's requests.</summary>
    internal NodeChanges(Mount mount, LeaderChannel channel, KnownSizes sizes, TimeProvider time)
    {
        (_mount, _channel, _sizes, _time) = (mount, channel, sizes, time);
        sizes.Extended = mount.UseDeviceSizes;
        channel.AdminHandler = RespondAsync;
    }

    /// <summary>Serves the requests that the leader forwards. Must not block.</summary>
    public Func<AdminMessage, Task<AdminMessage>> Forwarded { get; set; } =
        static _ => Task.FromResult(AdminMessage.Refusal("It is still mounting. Try again."));

    /// <summary>Returns why this node refuses a freeze; null if it does not.</summary>
    public Func<string?> FindFreezeObstacle { get; set; } = static () => null;

    /// <summary>The node; null in standalone mode.</summary>
    internal NodeEnvironment? Context { get; init; }

    /// <summary>Returns the slot of the leader.</summary>
    internal Func<QuorumSlot?> FindLeader { get; init; } = static () => null;

    /// <summary>Sends a request to the leader. Cancellation ends only the wait.</summary>
    public async Task<AdminMessage> RequestAsync(AdminMessage request, CancellationToken cancellationToken)
    {
        var response = await _channel.AdministerAsync(request, cancellationToken);
        bool isUnderLinux = response == AdminMessage.Unknown && _channel.IsLedByLinux;
        if (request.IsForMount && Context is { } node && (isUnderLinux || response.IsUnsupported))
        {
            return request.First == node.Rid
                ? await RespondAsync(request)
                : await MixedRequests.AskAsync(node, request, isUnderLinux ? null : response, cancellationToken);
        }

        // A leader that lacks this kind only says that the volume is frozen, as it does for any other change.
        if (request.Kind == AdminKind.ThawById && response is { IsDone: false, IsTransient: false }
            && await _channel.AdministerAsync(new(AdminKind.Thaw) { IsDry = true }, cancellationToken)
                is { IsDone: true, First: 0 })
        {
            return AdminMessage.Refusal(
                "The leader runs an earlier release, whose freezes have no ID, and the volume stays frozen. Upgrade "
                + "the leader, or thaw without an ID.");
        }

        return response == AdminMessage.Unknown
            ? AdminMessage.Refusal($"The leader at {FindLeader()?.AddressText} {CannotTakePart}")
            : TrackOwnFreeze(request, response);
    }

    /// <summary>Like <see cref="RequestAsync"/>, but repeats the request for a limited time while the refusal is
    /// transient. Every request is idempotent. Cancellation ends the retries, but not the wait for a response, so
    /// the result tells whether the change was made.</summary>
    public async Task<AdminMessage> RequestWithRetriesAsync(AdminMessage request, CancellationToken cancellationToken)
    {
        long start = _time.GetTimestamp();
        AdminMessage response;
        do
        {
            response = await RequestAsync(request, CancellationToken.None);
        }
        while (response.IsTransient && _time.GetElapsedTime(start) < SettleTimeout
            && await _time.DelayAsync(RetryInterval, cancellationToken));
        return response;
    }

    /// <summary>Ends a freeze on all nodes, also one that is still beginning.</summary>
    /// <param name="isWithdrawn">Its caller has given up, and will not thaw.</param>
    public async Task EndFreezeAsync(bool isWithdrawn = false)
    {
        var thaw = new AdminMessage(AdminKind.Thaw, (ulong)(isWithdrawn ? FreezeEnd.Withdrawn : FreezeEnd.Lapsed));
        while (_mount.IsFrozen && !(await RequestAsync(thaw, CancellationToken.None)).IsDone)
            await Task.Delay(TimeSpan.FromSeconds(1), _time);
    }

    /// <summary>Serves a request that another node has sent directly.</summary>
    internal Task<AdminMessage> RespondToPeerAsync(AdminMessage request) =>
        request.IsForMount && request.First == Context?.Rid
            ? RespondAsync(request)
            : Task.FromResult(AdminMessage.Refusal("It has mounted again. Try again."));

    /// <summary>Ends the freeze of an earlier leader.</summary>
    internal void OnLeader(ulong term)
    {
        lock (_mutex)
            _ = _freeze?.Term != term && TryThaw(FreezeEnd.Lapsed);
    }

    private AdminMessage TrackOwnFreeze(AdminMessage request, AdminMessage response)
    {
        lock (_mutex)
        {
            if (request is { Kind: AdminKind.Freeze, IsDry: false } && response.IsDone)
                (_isOwnFreeze, _hasOwnLapsed) = (_freeze is not null, _hasOwnLapsed || _freeze is null);
            if (request is not { Kind: AdminKind.Thaw, First: 0, IsDry: false } || response.IsTransient)
                return response;
            bool isAmbiguous = _hasOwnLapsed && response.IsDone;
            _hasOwnLapsed = false;
            return isAmbiguous ? AdminMessage.Refusal(VolumeFreeze.Ambiguous) : response;
        }
    }

    private async Task<AdminMessage> RespondAsync(AdminMessage request)
    {
        try
        {
            return request.Kind switch
            {
                AdminKind.MeasureDevices => await MeasureAsync(),
                AdminKind.ExtendDevices => Extend(request),
                AdminKind.ReadSlots when Context is { } node => await ReadSlotsAsync(node, (uint)request.First),
                AdminKind.HoldChanges when FindFreezeObstacle() is { } obstacle => AdminMessage.Refusal(obstacle),
                AdminKind.HoldChanges when request.IsDry => AdminMessage.Done(),
                AdminKind.HoldChanges => ResultOf("commit", await FreezeAsync(request.First)),
                AdminKind.ResumeChanges => Resume((FreezeEnd)request.First),
                _ when request.IsForMount => await Forwarded(request),
                _ => AdminMessage.Unknown,
            };
        }
        catch (OperationCanceledException)
        {
            return AdminMessage.Refusal("It is unmounting. Repeat the command when it has finished.");
        }
        catch (Exception exception)
        {
            return AdminMessage.Refusal(exception.Message);
        }
    }

    private static AdminMessage ResultOf(string action, FsError error) => error == FsError.None
        ? AdminMessage.Done()
        : AdminMessage.Refusal($"It cannot {action}: {FsErrorTable.TextOf(error)}.");

    private static async Task<AdminMessage> ReadSlotsAsync(NodeEnvironment node, uint address) =>
        address != 0 && node.Network.FindAddressFault(address) is { } fault
            ? AdminMessage.Refusal(fault)
            : ResultOf("read the superblock", await node.RefreshSlotsAsync(CancellationToken.None));

    private async Task<AdminMessage> MeasureAsync()
    {
        var (metaBytes, dataBytes) = await _sizes.MeasureAsync();
        return new(AdminKind.Done, metaBytes, dataBytes);
    }

    private AdminMessage Extend(AdminMessage sizes)
    {
        _sizes.Extend(sizes.First, sizes.Second);
        return AdminMessage.Done();
    }

    private ValueTask<FsError> FreezeAsync(ulong seconds)
    {
        lock (_mutex)
        {
            _freeze?.Timer.Dispose();
            var limit = TimeSpan.FromSeconds((long)seconds);
            var timer = _time.CreateTimer(_ => TryThaw(FreezeEnd.Lapsed), null, limit, Timeout.InfiniteTimeSpan);
            _freeze = (timer, _channel.Term);
            return _mount.FreezeAsync();
        }
    }

    private AdminMessage Resume(FreezeEnd end)
    {
        lock (_mutex)
        {
            // If the thaw was that of an earlier job, this freeze lapses.
            _hasOwnLapsed |= _isOwnFreeze && end == FreezeEnd.Thawed && _lapsedCount > 0;
            bool wasFrozen = TryThaw(end);
            ulong lapsedCount = end == FreezeEnd.Thawed ? _lapsedCount : 0;

            // A job that has crashed never thaws, so the thaw that fails for it clears the count.
            _lapsedCount -= wasFrozen ? lapsedCount : Math.Min(lapsedCount, 1);
            return wasFrozen ? new(AdminKind.Done, lapsedCount) : AdminMessage.Refusal("It was not frozen.");
        }
    }

    private bool TryThaw(FreezeEnd end)
    {
        lock (_mutex)
        {
            if (_freeze is not var (timer, _))
                return false;
            timer.Dispose();
            if (end == FreezeEnd.Lapsed)
                (_lapsedCount, _hasOwnLapsed) = (_lapsedCount + 1, _hasOwnLapsed || _isOwnFreeze);
            (_freeze, _isOwnFreeze) = (null, false);
            _mount.Thaw();
            return true;
        }
    }
}
