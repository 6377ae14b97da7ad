using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>The sessions' interface to the leader.</summary>
public interface ILeaderHandlers
{
    /// <summary>Issues the next seq. Thread-safe and non-blocking; the caller may hold locks.</summary>
    ulong NextSeq();

    /// <summary>Ensures that later seqs are greater than this one. Same rules as <see cref="NextSeq"/>.</summary>
    void RaiseSeq(ulong seq);

    /// <summary>Handles a greeting: records the mount as a mounted client, or verifies that it is one.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="greeting">Its greeting, with volume and version already checked. If ServerTerm is 0, the mount is
    /// new, and its item is inserted and committed unless it exists. Otherwise the item must exist, unless the farewell
    /// flag is set.</param>
    /// <param name="peer">Source address of the connection.</param>
    /// <param name="cancellationToken">Signaled when the leader stops.</param>
    /// <returns>None; Isolated if the item is missing, which means that the mount was fenced; or a commit
    /// error.</returns>
    ValueTask<FsError> GreetAsync(
        ulong rid, WireGreeting greeting, InetAddress peer, CancellationToken cancellationToken);

    /// <summary>Reports a request whose response may renew the mount's lease. Must not block.</summary>
    void OnRenewal(ulong rid)
    {
    }

    /// <summary>Serves the command Admin.</summary>
    Task<AdminMessage> AdministerAsync(AdminMessage request) => Task.FromResult(AdminMessage.Unknown);

    /// <summary>Serves the command ResizeDevices.</summary>
    ValueTask<FsError> ResizeAsync(ulong rid, WireResize resize, CancellationToken cancellationToken) =>
        Requests.ResizeDevicesAsync(rid, resize, cancellationToken);

    /// <summary>Serves all other requests.</summary>
    ILeaderRequests Requests { get; }

    /// <summary>Reports that a mount's locks are recovered or dropped, so farewells must be re-evaluated.</summary>
    /// <remarks>Called with no lock held.</remarks>
    void OnLocksRecovered(ulong rid, bool isLast);

    /// <summary>Reports an otherwise unobserved exception from a request. The leader must stop.</summary>
    void OnFault(Exception exception);
}
