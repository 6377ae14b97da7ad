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

        return response == AdminMessage.Unknown
            ? AdminMessage.Refusal($"The leader at {FindLeader()?.AddressText} {CannotTakePart}")
            : response;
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
    public async Task EndFreezeAsync()
    {
        while (_mount.IsFrozen && !(await RequestAsync(new(AdminKind.Thaw), CancellationToken.None)).IsDone)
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
            _ = _freeze?.Term != term && TryThaw();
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
                AdminKind.ResumeChanges => TryThaw() ? AdminMessage.Done() : AdminMessage.Refusal("It was not frozen."),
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
            _freeze = (_time.CreateTimer(_ => TryThaw(), null, limit, Timeout.InfiniteTimeSpan), _channel.Term);
            return _mount.FreezeAsync();
        }
    }

    private bool TryThaw()
    {
        lock (_mutex)
        {
            if (_freeze is not var (timer, _))
                return false;
            timer.Dispose();
            _freeze = null;
            _mount.Thaw();
            return true;
        }
    }
}
