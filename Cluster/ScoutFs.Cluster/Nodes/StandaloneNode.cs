using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>One node that plays all parts in one process: quorum records, leader, session and mount.</summary>
/// <remarks>
/// <para>The mount talks to its leader by frames, as it would over a network. The quorum block and the mounted client
/// item say that the volume is in use, so that nobody else, Linux included, starts beside this node unnoticed; a volume
/// in use is refused unless every holder is confirmed dead. Linux members that start later hear of a living leader, as
/// they would trust the record for some seconds only.</para>
/// <para>Whatever breaks isolates the mount: nothing more is written, and the last committed state stands. Such a
/// volume counts as in use until somebody takes it over.</para>
/// <para>Any thread may use <see cref="Fs"/>; starting, unmounting and disposing are one caller's.</para>
/// </remarks>
public sealed class StandaloneNode : IMountedNode
{
    private static readonly TimeSpan FarewellTimeout = TimeSpan.FromSeconds(10);

    // Whoever unmounts waits for it; the next mount goes on where it ended.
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
    private volatile bool _isLeaving;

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

    /// <summary>Term that this node leads in.</summary>
    public ulong Term => _claim.Term;

    /// <summary>Why the node was cut off from the volume; empty while it works.</summary>
    public string IsolationReason => _mount?.Transaction.IsolationReason is { Length: > 0 } reason
        ? reason
        : _brokenReason;

    /// <summary>What <see cref="UnmountAsync"/> waits for at present, as a sentence; empty: for nothing.</summary>
    public string UnmountStep
    {
        get
        {
            if (_mount?.UnmountStep is { Length: > 0 } step)
                return step;
            if (!_isLeaving)
                return "";
            var error = Leader.FarewellError;
            return error == FsError.None
                ? "The leader takes back what the mount had."
                : $"The leader cannot take back what the mount had ({FsErrorTable.TextOf(error)}), and tries again.";
        }
    }

    /// <summary>The leader.</summary>
    internal LeaderServer Leader => _host.Server!;

    /// <summary>Takes a volume, starts its leader and mounts it.</summary>
    /// <param name="meta">Metadata device, writable; stays the caller's.</param>
    /// <param name="data">Data device, writable; stays the caller's.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="time">Clock.</param>
    /// <param name="prng">Randomness, never used for a node of this volume before.</param>
    /// <param name="cancellationToken">Gives up; what was taken is given back.</param>
    /// <returns>None and the node; else the error and a sentence that says what is in the way.</returns>
    public static async ValueTask<(FsError Error, StandaloneNode? Node, string Message)> StartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        StandaloneNodeOptions options,
        TimeProvider time,
        Prng prng,
        CancellationToken cancellationToken)
    {
        var (error, super, message) = await MountPreflight.ReadAsync(meta, data, options.Mount, cancellationToken);
        if (error != FsError.None)
            return (error, null, message);
        var slots = QuorumSlot.Of(super.QuorumConfig);
        var here = slots.Where(options.IsSlotHere).ToArray();
        int slot = options.Slot ?? (here.Length == 1 ? here : slots).Select(static slot => slot.Nr).FirstOrDefault();
        ulong rid = options.Rid ?? prng.Fork("rid").NextUInt64();
        rid = rid is 0 or ulong.MaxValue ? 1 : rid;

        // Records, leader, mount and its workers write to it, and each flushes for itself.
        var cut = new IsolationSwitch();
        var shared = new SharedDevice(new IsolatableDevice(meta, cut));
        (error, var claim, var use) = await StandaloneOwnership.TakeAsync(
            shared.Open(), slot, rid, options.Fencing, options.Settle, time, cancellationToken);
        if (claim is null)
            return (error, null, Refusal(meta.Name, slot, error, use));
        var node = new StandaloneNode(claim, time);
        cut.Refused = node.Isolate;
        if (here.Any(own => own.Nr == slot))
            node.BeginHeartbeats([.. slots.Where(other => other.Nr != slot)], slot, super.Header.Fsid, options, time);
        (error, message) = await node.StartPartsAsync(
            shared, new IsolatableDevice(data, cut), super, slot, rid, options, time, prng, cancellationToken);
        if (error == FsError.None)
            return (FsError.None, node, "");
        await node.GiveUpAsync(time);
        return (error, null, message);
    }

    /// <summary>Leaves the volume cleanly: everything committed, nothing left behind.</summary>
    /// <returns>None; Isolated when the node was cut off before; a device's or damage's error when everything is
    /// durable, but the volume could not be given back. After an error it counts as in use.</returns>
    public async ValueTask<FsError> UnmountAsync()
    {
        if (_isDown)
            return FsError.None;
        var error = await Mount.UnmountAsync();
        if (error != FsError.None)
            return error;
        _isLeaving = true;
        error = await _channel!.FarewellAsync(CancellationToken.None);
        _isLeaving = false;
        if (error != FsError.None)
        {
            _counters.Add(Counter.ClientFarewellError);
            _host.DiagnoseFailedRequest();
            Isolate($"The leader could not take back what the mount had: {FsErrorTable.TextOf(error)}. {_host.Damage}"
                .TrimEnd());
            return error;
        }

        await Leader.DiscardAllAsync(DiscardTimeout);
        await StopPartsAsync();
        return await _claim.ReleaseAsync();
    }

    /// <summary>Stops without unmounting, if it was not unmounted: like a crash, but in order.</summary>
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

    // By a timer and not by the mount's loops, as earlier mounts may take long to clear away.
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
                $"Quorum slot {slot} is not configured in the volume on {name}; choose one that is, or change the "
                + $"configuration.");
        }

        if (error != FsError.VolumeInUse || use is null)
            return $"The volume on {name} cannot be taken: {FsErrorTable.TextOf(error)}.";
        string holders = string.Join("; ", use.Holders.Select(holder => holder.ToString()));
        return $"The volume on {name} is in use, or was not unmounted: {holders}. Unmount it there. If all of these "
            + "are certainly dead, take it over.";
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
        // Whoever cuts the mount off may have given the volume to somebody else: the leader must not write on, nor
        // discard what is free here and in use there.
        var leaderCut = new IsolationSwitch();

        // What the mount writes counts from the leader's next commit on, which has to flush anyway.
        var pair = meta.OpenPair();
        _host.SetLogMergeWait(options.Mount.LogMergeWaitTimeout);
        var error = await _host.StartAsync(
            new IsolatableDevice(pair.Second, leaderCut),
            new IsolatableDevice(data, leaderCut),
            options.Leader,
            prng.Fork("leader"),
            cancellationToken);
        if (_host.Server is not { } leader)
            return Fail("");

        // All of them are confirmed dead: what they committed stays, what they had is taken back (cluster §4.6).
        foreach (ulong gone in leader.Recovery.PendingRids.ToArray())
        {
            error = await _host.ReclaimAsync(gone);
            if (error != FsError.None)
                return Fail($"The dead mount {gone:x16} cannot be cleared away.");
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
                leaderCut.Make();
                _channel.Isolate();
            },
        };
        _mount.Trim = TrimAsync;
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

    // A start that failed has changed nothing: what it can take back, it does, so that the volume is not in use.
    private async ValueTask GiveUpAsync(TimeProvider time)
    {
        // Also after a greeting that failed or was given up: the leader may have noted it. A farewell waits until the
        // device is good again, which may be what the start failed for.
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

        // What the mount has goes while no transaction of it is open.
        while (error == FsError.None && Leader.IsDiscardWaiting)
            error = await Mount.Transaction.CommitAsync(cancellationToken);
        return (error, Leader.DiscardedBytes - before);
    }

    private void Isolate(string reason)
    {
        _brokenReason = reason;
        _mount?.Isolate(reason);
    }

    // A fenced or displaced node must not write on.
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
                    Isolate("Another node leads the volume, or uses this node's quorum slot.");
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

    // Over a link that has ended nothing would ever be answered.
    private async Task WatchLinkAsync()
    {
        string reason = await EndOfLinkAsync();
        if (!_isDown)
            Isolate("The mount and its leader have lost each other." + reason);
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
