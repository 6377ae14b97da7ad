using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Identity;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A node in standalone (single-node) mode: quorum records, leader, session and mount in one
/// process.</summary>
/// <remarks>
/// <para>The mount exchanges frames with its leader as it would over a network. The quorum block and the mounted client
/// item mark the volume as in use for all other nodes, including Linux scoutfs. A volume in use is refused unless every
/// holder is confirmed dead. The node also sends heartbeats, because kernel-module members that start later trust the
/// quorum block for only a few seconds.</para>
/// <para>Any fault isolates the mount: nothing more is written, and the last commit remains. The volume then stays in
/// use until it is taken over.</para>
/// <para><see cref="Fs"/> is thread-safe. Starting, unmounting and disposing are not.</para>
/// </remarks>
public sealed class StandaloneNode : IMountedNode
{
    /// <summary>Ends each mount error that a takeover can resolve, so that callers can append their option.</summary>
    public const string TakeOverAdvice = "If every holder is down, take it over.";

    private static readonly TimeSpan FarewellTimeout = TimeSpan.FromSeconds(10);

    // Limits how long discard delays an unmount; the next mount discards the rest.
    private static readonly TimeSpan DiscardTimeout = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<string> _damaged = new();
    private readonly Counters _counters = new();
    private readonly StandaloneOwnership _claim;
    private readonly LeaderHost _host;
    private LeaderChannel? _channel;
    private InProcessLink? _link;
    private Mount? _mount;
    private ITimer? _heartbeat;
    private string _brokenReason = "";
    private bool _isDown;
    private volatile bool _isExiting;

    private StandaloneNode(StandaloneOwnership claim, TimeProvider time)
    {
        _claim = claim;
        _host = new LeaderHost(claim.Term, time, _counters)
        {
            Broken = reason => Isolate($"The leader stopped: {reason}. Check the volume."),
            Damaged = _damaged.SetResult,
        };
        _counters.Add(Counter.QuorumElected);
        _counters.Add(
            Counter.QuorumFenceLeader,
            claim.FormerUse.Holders.Count(holder => holder.Kind == VolumeHolderKind.Leader));
    }

    /// <summary>The mount.</summary>
    public Mount Mount => _mount!;

    /// <summary>The filesystem.</summary>
    public FileSystem Fs => Mount.FileSystem;

    /// <inheritdoc/>
    public NodeChanges Changes { get; private set; } = null!;

    /// <summary>The term in which this node is the leader.</summary>
    public ulong Term => _claim.Term;

    /// <summary>Why the node was isolated; empty if it is not.</summary>
    public string IsolationReason => _mount?.Transaction.IsolationReason is { Length: > 0 } reason
        ? reason
        : _brokenReason;

    /// <summary>A message that says what <see cref="UnmountAsync"/> is waiting for; empty if it is not
    /// waiting.</summary>
    public string UnmountStep
    {
        get
        {
            if (_mount?.UnmountStep is { Length: > 0 } step)
                return step;
            if (!_isExiting)
                return "";
            var error = Leader.FarewellError;
            return error == FsError.None
                ? "Waiting for the leader to reclaim this mount."
                : $"The leader cannot reclaim this mount ({FsErrorTable.TextOf(error)}) and is retrying.";
        }
    }

    /// <summary>The leader.</summary>
    internal LeaderServer Leader => _host.Server!;

    /// <summary>Takes ownership of a volume, starts its leader and mounts it.</summary>
    /// <param name="meta">Writable metadata device; the caller keeps ownership.</param>
    /// <param name="data">Writable data device; the caller keeps ownership.</param>
    /// <param name="options">Validated options.</param>
    /// <param name="time">Clock.</param>
    /// <param name="prng">Random source with a seed that no node of this volume has used.</param>
    /// <param name="cancellationToken">Cancels the mount and releases the volume.</param>
    /// <returns>None and the node; or the error and an error message.</returns>
    public static async ValueTask<(FsError Error, StandaloneNode? Node, string Message)> StartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        StandaloneNodeOptions options,
        TimeProvider time,
        Prng prng,
        CancellationToken cancellationToken)
    {
        var cut = new IsolationSwitch();
        meta = new IsolatableDevice(meta, cut, options.MetaHealth);
        data = new IsolatableDevice(data, cut, options.DataHealth);
        var (error, super, message) = await MountPreflight.ReadAsync(
            meta, data, options.Mount, options.AcceptsOlderDisk, cancellationToken);
        if (error != FsError.None)
            return (error, null, message);
        var slots = QuorumSlot.Of(super.QuorumConfig);
        var here = slots.Where(options.IsSlotHere).ToArray();
        int slot = options.Slot ?? (here.Length > 0 ? here : slots).Select(static slot => slot.Nr).FirstOrDefault();
        ulong rid = options.Rid ?? prng.Fork("rid").NextUInt64();
        rid = rid is 0 or ulong.MaxValue ? 1 : rid;

        // Shared by the quorum records, the leader, the mount and its workers, which flush independently.
        var shared = new SharedDevice(meta);
        (error, var claim, var use) = await StandaloneOwnership.TakeAsync(
            shared.Open(), slot, rid, options.Fencing, options.Settle, time, cancellationToken);
        if (claim is null)
            return (error, null, Refusal(meta.Name, slot, error, use));
        var node = new StandaloneNode(claim, time);
        cut.Refused = node.Isolate;
        if (here.Any(own => own.Nr == slot))
            node.BeginHeartbeats([.. slots.Where(other => other.Nr != slot)], slot, super.Header.Fsid, options, time);
        (error, message) = await node.StartPartsAsync(
            shared, data, super, slot, rid, options, time, prng, cancellationToken);
        if (error == FsError.None)
        {
            node.Changes = new NodeChanges(node.Mount, node._channel!, new KnownSizes(meta, data), time);
            return (FsError.None, node, "");
        }

        await node.GiveUpAsync(time);
        return (error, null, message);
    }

    /// <summary>Unmounts cleanly: commits everything and releases the volume.</summary>
    /// <returns>None; Isolated if the node was isolated; a device or corruption error if all changes are durable but
    /// the volume could not be released. After an error the volume remains in use.</returns>
    public async ValueTask<FsError> UnmountAsync()
    {
        if (_isDown)
            return FsError.None;
        var error = await Mount.UnmountAsync();
        if (error != FsError.None)
            return error;
        _isExiting = true;
        error = await _channel!.FarewellAsync(CancellationToken.None);
        _isExiting = false;
        if (error != FsError.None)
        {
            _counters.Add(Counter.ClientFarewellError);
            _host.DiagnoseFailedRequest();
            Isolate($"The leader could not reclaim this mount: {FsErrorTable.TextOf(error)}. {_host.Damage}"
                .TrimEnd());
            return error;
        }

        await Leader.DiscardAllAsync(DiscardTimeout);
        await StopPartsAsync();
        return await _claim.ReleaseAsync();
    }

    /// <summary>Stops the node. Without a prior unmount, the volume is left as after a crash.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isDown)
        {
            _mount?.Isolate("The node was stopped without being unmounted.");
            await StopPartsAsync();
        }

        if (_mount is not null)
            await _mount.DisposeAsync();
        _host.Dispose();
        _claim.Dispose();
    }

    // Uses a timer instead of a mount loop, because reclaiming earlier mounts can delay the mount's start.
    private void BeginHeartbeats(
        QuorumSlot[] others, int slot, ulong fsid, StandaloneNodeOptions options, TimeProvider time)
    {
        if (others.Length == 0)
            return;
        var heartbeat = new QuorumMessage(QuorumMessageKind.Heartbeat, slot, Term);
        _heartbeat = time.CreateTimer(
            _ =>
            {
                foreach (var other in others)
                    options.SendHeartbeat(other, heartbeat, fsid);
            },
            null,
            TimeSpan.Zero,
            QuorumMember.HeartbeatInterval);
    }

    private static string Refusal(string name, int slot, FsError error, VolumeHolders? use)
    {
        if (error == FsError.Invalid)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"Quorum slot {slot} is not configured in the volume on {name}; choose a configured slot, or change "
                + $"the quorum configuration.");
        }

        if (error != FsError.VolumeInUse || use is null)
            return MountPreflight.DescribeFailure(name, error, "", "").Message;
        string holders = string.Join("; ", use.Holders.Select(holder => holder.ToString()));
        return $"The volume on {name} is in use or was not cleanly unmounted. Held by: {holders}. Unmount it there. "
            + TakeOverAdvice;
    }

    private async ValueTask<(FsError Error, string Message)> StartPartsAsync(
        SharedDevice meta,
        IBlockDevice data,
        SuperBlock super,
        int slot,
        ulong rid,
        StandaloneNodeOptions options,
        TimeProvider time,
        Prng prng,
        CancellationToken cancellationToken)
    {
        // Once the mount is isolated, another node may own the volume. The leader must then stop writing, and must not
        // discard blocks that the new owner may be using.
        var leaderSwitch = new IsolationSwitch();

        var sharedData = options.StampsDisks ? new SharedDevice(data) : null;
        data = sharedData?.Open() ?? data;

        // The mount's writes take effect with the leader's next commit, whose flush covers them too.
        var pair = meta.OpenPair();
        _host.SetLogMergeWait(options.Mount.LogMergeWaitTimeout);
        var error = await _host.StartAsync(
            new IsolatableDevice(pair.Second, leaderSwitch),
            new IsolatableDevice(data, leaderSwitch),
            options.Leader,
            prng.Fork("leader"),
            cancellationToken);
        if (_host.Server is not { } leader)
            return Fail("");
        if (sharedData is not null)
        {
            var stamps = new PairStamps(
                new IsolatableDevice(meta.Open(), leaderSwitch),
                new IsolatableDevice(sharedData.Open(), leaderSwitch),
                super.Header.Fsid);
            await stamps.AdoptAsync(rid);
            _host.Track(stamps.RunAsync(leader, rid, time, _host.Stopping));
        }

        // All these mounts are confirmed dead. Their commits remain; their locks and allocators are reclaimed.
        foreach (ulong gone in leader.Recovery.PendingRids.ToArray())
        {
            error = await _host.ReclaimAsync(gone);
            if (error != FsError.None)
                return Fail($"The dead mount {gone:x16} cannot be reclaimed.");
        }

        error = await _claim.RecordServingAsync();
        if (error != FsError.None)
            return (error, $"The quorum block on {meta.Name} cannot be written: {FsErrorTable.TextOf(error)}.");
        _channel = new LeaderChannel(super.Header.Fsid, super.FormatVersion, rid, isQuorumMember: true, _counters);
        _mount = new Mount(
            new MountDependencies(meta, data, _channel, _channel, time, prng.Fork("mount"), _counters)
            {
                WithLeader = pair,
            },
            leader.Super,
            options.Mount)
        {
            OptionsChanged = changed => _host.SetLogMergeWait(changed.LogMergeWaitTimeout),
            Isolated = _ =>
            {
                _heartbeat?.Dispose();
                leaderSwitch.Trip();
                _channel.Isolate();
            },
        };
        _mount.Trim = TrimAsync;
        _mount.Cache.ShareWith(leader.Cache);
        var messages = new MountMessageDispatcher(_mount);
        _channel.Attach(messages, messages);
        var address = super.QuorumConfig.Slots[slot];
        _link = InProcessLink.Connect(_channel, _host.Sessions!.Accept(address));
        error = await _channel.GreetAsync(cancellationToken);
        if (error == FsError.None)
            error = await _mount.StartAsync(cancellationToken);
        if (error == FsError.Io)
            _host.DiagnoseFailedRequest();
        if (error != FsError.None)
            return Fail(IsolationReason);
        _mount.AddLoop(leader.DiscardAsync);
        _mount.AddLoop(token => WatchClaimAsync(options.ClaimCheckInterval, time, token));
        _ = IsolateOnDamageAsync();
        _ = WatchLinkAsync();
        return (FsError.None, "");

        (FsError, string) Fail(string detail) => MountPreflight.DescribeFailure(meta.Name, error, _host.Damage, detail);
    }

    // A failed start has changed no files. Release the volume if possible, so that it does not remain in use.
    private async ValueTask GiveUpAsync(TimeProvider time)
    {
        // Send a farewell even after a failed or canceled greeting, which the leader may have recorded. It needs a
        // timeout, because it waits for the device to recover, and a device error may be why the start failed.
        using var timeout = new CancellationTokenSource(FarewellTimeout, time);
        bool isLeft = _link is null || await _channel!.FarewellAsync(timeout.Token) == FsError.None;
        await StopPartsAsync();
        if (isLeft)
            _ = await _claim.ReleaseAsync();
        await DisposeAsync();
    }

    private async ValueTask StopPartsAsync()
    {
        _isDown = true;
        _channel?.Isolate();
        _link?.Close();
        await _host.StopAsync();
        _heartbeat?.Dispose();
        _ = await EndOfLinkAsync();
    }

    private async ValueTask<(FsError Error, long Bytes)> TrimAsync(CancellationToken cancellationToken)
    {
        long before = Leader.DiscardedBytes;
        var error = await Leader.TrimAsync(cancellationToken);

        // The mount's own free blocks are discarded between its transactions.
        while (error == FsError.None && Leader.IsDiscardWaiting)
            error = await Mount.Transaction.CommitAsync(cancellationToken);
        return (error, Leader.DiscardedBytes - before);
    }

    private void Isolate(string reason)
    {
        _brokenReason = reason;
        _mount?.Isolate(reason);
    }

    // A fenced or displaced node must stop writing.
    private async Task WatchClaimAsync(TimeSpan interval, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(interval, time, cancellationToken);
                var error = await _claim.CheckAsync(cancellationToken);
                if (error == FsError.Corrupt)
                    _counters.Add(Counter.QuorumReadInvalidBlock);
                if (error == FsError.Isolated)
                {
                    Isolate("Another node has become the leader or is using this node's quorum slot.");
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Unmounting.
        }
    }

    // Only once the mount has started: a failed start needs its devices to release the claim.
    private async Task IsolateOnDamageAsync() => Isolate(await _damaged.Task);

    // Requests would hang forever on a closed link.
    private async Task WatchLinkAsync()
    {
        string reason = await EndOfLinkAsync();
        if (!_isDown)
            Isolate("The link between the mount and its leader has closed." + reason);
    }

    private async ValueTask<string> EndOfLinkAsync()
    {
        try
        {
            if (_link is not null)
                await _link.Completion;
            return "";
        }
        catch (Exception exception)
        {
            return " " + exception;
        }
    }
}
