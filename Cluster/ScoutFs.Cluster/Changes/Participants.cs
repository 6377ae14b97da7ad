using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>The mounts that a leader records at the start of a change, all of which take part in it.</summary>
/// <remarks>A refusal is a <see cref="VolumeException"/> that names the node.</remarks>
internal sealed class Participants(IRunningLeader host, TimeProvider time)
{
    /// <summary>How long a mount has to respond.</summary>
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The leader.</summary>
    public LeaderServer Leader => host.Server!;

    /// <summary>Canceled when the leader stops.</summary>
    public CancellationToken Stopping => host.Stopping;

    /// <summary>The mounts, by rid.</summary>
    public IReadOnlyDictionary<ulong, MountedClient> Mounts { get; } = host.Server!.Commit.Stable.Clients;

    /// <summary>Whether <see cref="AskAllAsync"/> omits the mounts that cannot take part.</summary>
    public bool SkipsUnable { get; init; }

    /// <summary>Creates a refusal.</summary>
    public static VolumeException Refusal(string message) => new(FsError.Invalid, message);

    /// <summary>Names a mount at the start of a sentence.</summary>
    public static string NameOf(ulong rid, uint address) =>
        $"The node at {QuorumSlot.TextOf(address)} (mount {rid:x16})";

    /// <summary>Names a recorded mount at the start of a sentence.</summary>
    public string NameOf(ulong rid) => NameOf(rid, Mounts.GetValueOrDefault(rid).Address.Addr);

    /// <summary>Whether a mount is connected, and runs the kernel module or an earlier release.</summary>
    public bool IsUnable(ulong rid) => host.Sessions!.Find(rid)?.Features?.HasFlag(LinkFeatures.Admin) == false;

    /// <summary>Refuses unless all mounts are connected and can take part.</summary>
    public void RequireAll()
    {
        foreach (ulong rid in Mounts.Keys)
            _ = SessionOf(rid);
    }

    /// <summary>Sends a request to all mounts, and refuses unless all succeed.</summary>
    public Task<(ulong Rid, AdminMessage Response)[]> AskAllAsync(AdminMessage request) =>
        Task.WhenAll(Mounts.Keys.Where(rid => !(SkipsUnable && IsUnable(rid)))
            .Select(async rid => (rid, await AskAsync(rid, request))));

    /// <summary>Sends a request to one mount, and refuses unless it succeeds.</summary>
    public async Task<AdminMessage> AskAsync(ulong rid, AdminMessage request)
    {
        var call = new PendingCall();
        SessionOf(rid).Send(WireCommand.Admin, request.ToPayload(), call);
        using var timeout = new CancellationTokenSource(ResponseTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, host.Stopping);
        if (await call.Task.OrCancelledAsync(either.Token) != FsError.None)
            throw Unavailable(rid, "does not answer");
        var response = AdminMessage.Read(call.Response);
        return response.IsDone ? response : throw Refusal($"{NameOf(rid)} reports: {response.Text}");
    }

    /// <summary>Sends a request to the mounts that can take part, without waiting. A mount that has lost its connection
    /// gets it when it reconnects, if <see cref="RequireAll"/> has checked it.</summary>
    public void TellAll(AdminMessage request, bool wasChecked = true)
    {
        foreach (ulong rid in Mounts.Keys.Where(rid => wasChecked || IsAble(rid)))
            host.Sessions!.Find(rid)?.Send(WireCommand.Admin, request.ToPayload());

        bool IsAble(ulong rid) => host.Sessions!.Find(rid)?.Features?.HasFlag(LinkFeatures.Admin) == true;
    }

    /// <summary>Commits a change, unless a mount has joined or left since the others were checked.</summary>
    public async Task CommitAsync(Func<LeaderTransaction, ValueTask<FsError>> change)
    {
        var error = await Leader.Commit.RunAsync(
            transaction => transaction.Clients.Keys.SequenceEqual(Mounts.Keys)
                ? change(transaction)
                : new(FsError.WouldBlock),
            host.Stopping);
        if (error != FsError.None)
        {
            throw new VolumeException(error, error == FsError.WouldBlock
                ? "A node has mounted or unmounted meanwhile, so nothing was changed. Try again."
                : $"The leader cannot commit ({FsErrorTable.TextOf(error)}). Check its status, and try again.");
        }
    }

    private VolumeException Unavailable(ulong rid, string clause) =>
        new(FsError.WouldBlock, $"{NameOf(rid)} {clause}. Try again when it is back, or has been fenced.");

    private LeaderSession SessionOf(ulong rid) =>
        host.Sessions!.Find(rid) is not { Features: { } features } session ? throw Unavailable(rid, "is not connected")
        : features.HasFlag(LinkFeatures.Admin) ? session
        : throw new VolumeException(FsError.Unsupported, $"{NameOf(rid)} {NodeChanges.CannotTakePart}");
}
