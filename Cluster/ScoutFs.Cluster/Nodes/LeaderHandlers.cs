using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Adapts a leader and its sessions to each other's interfaces.</summary>
internal sealed class LeaderHandlers : ILeaderHandlers, ILeaderPeers
{
    private readonly Action<string> _onFault;

    /// <summary>Creates the adapter; set <see cref="Leader"/> and <see cref="Sessions"/> next.</summary>
    /// <param name="onFault">Called with the reason when the leader must stop.</param>
    public LeaderHandlers(Action<string> onFault) => _onFault = onFault;

    /// <summary>Called with the sender of each greeting, before the leader records or recognizes it.</summary>
    public Action<ulong> Greeted { get; init; } = static _ => { };

    /// <summary>Called with the sender of each greeting or request that may renew its lease.</summary>
    public Action<ulong> Renewed { get; init; } = static _ => { };

    /// <summary>The leader.</summary>
    public LeaderServer Leader { get; set; } = null!;

    /// <summary>Runs the changes that administrators request.</summary>
    public LeaderChanges Changes { get; init; } = null!;

    /// <summary>Its sessions; null while it starts.</summary>
    public SessionTable? Sessions { get; set; }

    /// <inheritdoc/>
    public ILeaderRequests Requests => Leader;

    /// <inheritdoc/>
    public ulong NextSeq() => Leader.NextSeq();

    /// <inheritdoc/>
    public void RaiseSeq(ulong seq) => Leader.RaiseSeq(seq);

    /// <inheritdoc/>
    public async ValueTask<FsError> GreetAsync(
        ulong rid, WireGreeting greeting, InetAddress peer, CancellationToken cancellationToken)
    {
        Greeted(rid);
        Renewed(rid);
        if (greeting.ServerTerm == 0UL)
        {
            bool isMember = (greeting.Flags & WireGreeting.FlagQuorum) != 0;
            var error = await Leader.GreetAsync(rid, peer, isMember, cancellationToken);

            // Here the leader is isolated or stopping. The mount must retry with the next one, not isolate itself.
            return error == FsError.Isolated ? FsError.Cancelled : error;
        }

        bool isLeaving = (greeting.Flags & WireGreeting.FlagFarewell) != 0;
        return Leader.TryRecognise(rid) || isLeaving ? FsError.None : FsError.Isolated;
    }

    /// <inheritdoc/>
    public Task<AdminMessage> AdministerAsync(AdminMessage request) => Changes.RunAsync(request);

    /// <inheritdoc/>
    public ValueTask<FsError> ResizeAsync(ulong rid, WireResize resize, CancellationToken cancellationToken) =>
        Changes.ResizeAsync(resize);

    /// <inheritdoc/>
    public void OnRenewal(ulong rid) => Renewed(rid);

    /// <inheritdoc/>
    public void OnLocksRecovered(ulong rid, bool isLast) => Leader.OnLocksRecovered(rid);

    /// <inheritdoc/>
    public void OnFault(Exception exception) => _onFault("internal error: " + exception.Message);

    /// <inheritdoc/>
    public bool IsConnected(ulong rid) => Sessions?.IsConnected(rid) == true;

    /// <inheritdoc/>
    public void DropLocks(ulong rid) => Sessions?.DropLocks(rid);

    /// <inheritdoc/>
    public void DropOpenMap(ulong rid) => Sessions?.DropOpenMap(rid);

    /// <inheritdoc/>
    public void SendSyncLogTrees(ulong rid) => Sessions?.SendSyncLogTrees(rid);
}
