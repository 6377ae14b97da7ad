using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>Serves a request to a mount that the leader could not forward, because either runs the kernel module.
/// </summary>
internal static class MixedRequests
{
    /// <summary>Answers for a kernel-module node, which has neither a certificate nor settings to apply. Asks a
    /// user-mode node directly if that is possible.</summary>
    /// <param name="node">The requesting node.</param>
    /// <param name="request">A request whose first number is the rid of another mount.</param>
    /// <param name="refusal">The refusal of a user-mode leader; null under a kernel-module leader.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<AdminMessage> AskAsync(
        NodeEnvironment node, AdminMessage request, AdminMessage? refusal, CancellationToken cancellationToken)
    {
        using var records = node.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        var all = await RecordedClients.ReadAsync(node.Meta.Open(), cancellationToken);
        if (error != FsError.None || all is null)
            return AdminMessage.Refusal("The mounts cannot be read at the moment. Try again.", isTransient: true);
        uint address = all.Find(one => one.Rid == request.First).Client.Address.Addr;
        string name = Participants.NameOf(request.First, address);
        var (slot, block) = snapshot.Slots.FirstOrDefault(
            one => QuorumSnapshot.Event(one.Block, QuorumEventKind.Begin).Rid == request.First);

        // Nothing but its address tells the kind of a mount without a slot.
        bool hasSlot = slot != default;
        bool isLinux = hasSlot
            ? QuorumSnapshot.HasLinux(block)
            : await node.Admission.MayTalkAsync(request.First, address, cancellationToken);
        string text = request.Kind == AdminKind.ReloadSettings ? request.Text : "";
        if (isLinux)
            return hasSlot || refusal is not null ? AdminMessage.Done(text) : AdminMessage.Skipped(text);
        if (refusal is not null)
            return refusal;
        if (!hasSlot)
        {
            return AdminMessage.Refusal(
                $"{name} has no quorum slot, so it cannot be asked while a kernel-module node is the leader. Unmount "
                + "one of the two first.");
        }

        using var timeout = new CancellationTokenSource(Participants.ResponseTimeout, node.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await node.Network.AdministerAsync(slot, request, either.Token) switch
        {
            null => AdminMessage.Refusal($"{name} does not answer. Try again when it is back.", isTransient: true),
            { IsDone: true } response => response,
            var response => AdminMessage.Refusal($"{name} reports: {response.Text}"),
        };
    }
}
