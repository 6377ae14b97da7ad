using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <content>Changes of a running cluster; see docs/internals/online-changes.md.</content>
public sealed partial class LeaderChannel
{
    /// <summary>Why a change is refused while the node has no leader.</summary>
    public const string NoLeader = "This node has no leader. Try again when \"scoutfs status\" shows one.";

    /// <summary>Serves the leader's requests. It is called in their order, and must neither block nor throw.</summary>
    internal Func<AdminMessage, Task<AdminMessage>> AdminHandler { get; set; } =
        static _ => Task.FromResult(AdminMessage.Unknown);

    /// <summary>Waits until the mount can reach every block that the leader has named so far.</summary>
    internal Func<CancellationToken, ValueTask<FsError>> AwaitSizes { get; set; } = static _ => new(FsError.None);

    /// <summary>Sends a request to the current leader. Unlike other requests, it is not sent to a successor.</summary>
    internal async Task<AdminMessage> AdministerAsync(AdminMessage request, CancellationToken cancellationToken)
    {
        PendingCall call;
        lock (_mutex)
        {
            if (!_session.IsOpen || _link is not { } link)
                return AdminMessage.Refusal(NoLeader, isTransient: !_isIsolated);
            if (!link.Features.HasFlag(LinkFeatures.Admin))
                return AdminMessage.Unknown;
            call = Submit(WireCommand.Admin, request.ToPayload());
        }

        return await CallAsync(call, cancellationToken) == FsError.None
            ? AdminMessage.Read(call.Response)
            : AdminMessage.Refusal(
                "The leader has changed or does not answer, so the result is unknown. Try again.", isTransient: true);
    }

    // All block numbers that a mount learns from its leader pass through here.
    private async ValueTask<(FsError Error, T Value)> CallForBlocksAsync<T>(
        WireCommand command, CancellationToken cancellationToken)
        where T : unmanaged
    {
        var (error, value) = await CallAsync<T>(Submit(command), cancellationToken);
        return (error == FsError.None ? await AwaitSizes(cancellationToken) : error, value);
    }

    private async Task AnswerAdminAsync(ulong token, AdminMessage request) =>
        Respond(WireCommand.Admin, token, (await AdminHandler(request)).ToPayload());
}
