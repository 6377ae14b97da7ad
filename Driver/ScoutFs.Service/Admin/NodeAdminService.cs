using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Platform.Files;
using ScoutFs.Service.Changes;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Service.Observability;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Admin;

/// <summary>Implements admin.proto, the local admin API.</summary>
internal sealed class NodeAdminService(VolumeNode node, TimeProvider time) : NodeAdmin.NodeAdminBase
{
    /// <inheritdoc/>
    public override Task<NodeStatus> GetStatus(StatusRequest request, ServerCallContext context) =>
        node.GetStatusAsync(request.MaxFileLocks, context.CancellationToken);

    /// <inheritdoc/>
    public override async Task WatchStatus(
        WatchRequest request, IServerStreamWriter<NodeStatus> responseStream, ServerCallContext context)
    {
        var interval = IntervalOf(request.IntervalMs);
        bool hasEnded;
        do
        {
            hasEnded = node.Ended.IsCompleted;
            await responseStream.WriteAsync(
                await node.GetStatusAsync(context.CancellationToken), context.CancellationToken);
            if (!hasEnded)
                _ = await Task.WhenAny(node.Ended, Task.Delay(interval, time, context.CancellationToken));
            context.CancellationToken.ThrowIfCancellationRequested();
        }
        while (!hasEnded);
    }

    /// <inheritdoc/>
    public override async Task WatchActivity(
        ActivityRequest request, IServerStreamWriter<ActivitySample> responseStream, ServerCallContext context)
    {
        var (interval, token) = (IntervalOf(request.IntervalMs), context.CancellationToken);
        if (request.Rows is < 1 or > 100)
            throw Failure(StatusCode.InvalidArgument, $"The number of rows is {request.Rows}; it must be 1..100.");
        using var sampler = await RunAsync(
            () => Task.FromResult(new ActivitySampler(node, (int)request.Rows, !request.WithoutPaths, time)));
        for (ulong sent = 0; request.Count == 0 || sent < request.Count; sent++)
        {
            await ((Task)node.Ended).WaitAsync(interval, time, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (node.Ended.IsCompleted || token.IsCancellationRequested)
                return;
            await responseStream.WriteAsync(await sampler.TakeAsync(token), token);
        }
    }

    /// <inheritdoc/>
    public override async Task<UnmountReply> Unmount(UnmountRequest request, ServerCallContext context)
    {
        string failure = await RunAsync(() => node.UnmountAsync(request.IsForced, context.CancellationToken));
        return failure.Length == 0 ? new UnmountReply() : throw Failure(StatusCode.DataLoss, failure);
    }

    /// <inheritdoc/>
    public override Task<CountersReply> ListCounters(CountersRequest request, ServerCallContext context)
    {
        var reply = new CountersReply();
        foreach (var (name, value) in NodeCounters.Read(node.Mount))
            reply.Counters[name] = value;
        return Task.FromResult(reply);
    }

    /// <inheritdoc/>
    public override Task<OptionReply> SetOption(OptionRequest request, ServerCallContext context)
    {
        try
        {
            node.SetOption(request.Name, request.IsReset ? null : request.Value);
            return Task.FromResult(new OptionReply());
        }
        catch (NodeException exception)
        {
            throw Failure(StatusCode.InvalidArgument, exception.Message);
        }
    }

    /// <inheritdoc/>
    public override Task<FenceReply> ConfirmFence(FenceConfirmation request, ServerCallContext context) =>
        RunAsync(async () =>
        {
            await node.ConfirmFenceAsync(request.Rid, context.CancellationToken);
            return new FenceReply();
        });

    /// <inheritdoc/>
    public override Task<FencingReply> CheckFencing(FencingRequest request, ServerCallContext context) =>
        RunAsync(() => node.Survey?.RunAsync(context.CancellationToken)
            ?? throw new NodeException($"{node.MountPoint} has not joined a cluster, so it fences no other nodes."));

    /// <inheritdoc/>
    public override Task<DirectoryCheckReply> CheckDirectory(DirectoryCheckRequest request, ServerCallContext context)
    {
        if (!Path.IsPathFullyQualified(request.Path) || request.Path.Contains('\0', StringComparison.Ordinal))
            throw Failure(StatusCode.InvalidArgument, $"\"{request.Path}\" is not an absolute path.");

        // A file server that does not respond must not block a pool thread.
        return Task.Factory.StartNew(
            () => new DirectoryCheckReply
            {
                Account = DirectoryAccess.Account,
                Fault = DirectoryAccess.FindWriteFault(request.Path) ?? "",
            },
            context.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    /// <inheritdoc/>
    public override Task<LinuxNodesReply> SetLinuxNodes(LinuxNodesChange request, ServerCallContext context) =>
        RunAsync(async () =>
        {
            var (nodes, warnings) = await new LinuxNodesSetting(node.Mount?.FileSystem, node.Member, time)
                .ChangeAsync(request, context.CancellationToken);
            string shortage = node.LinuxSpace is { } space ? await space.RefreshAsync(context.CancellationToken) : "";
            return new LinuxNodesReply
            {
                Allowed = { nodes.Allowed.Select(QuorumSlot.TextOf) },
                Warning = string.Join(' ', warnings.Append(shortage)).Trim(),
            };
        });

    /// <inheritdoc/>
    public override Task<SingleWriterReply> SetSingleWriter(SingleWriterChange request, ServerCallContext context) =>
        RunAsync(() => SingleWriterSetting.ChangeAsync(node.Mount?.FileSystem, request, context.CancellationToken));

    /// <inheritdoc/>
    public override Task<IdMapReply> SetIdMap(IdMapChange request, ServerCallContext context) =>
        RunAsync(() => IdMapSetting.ChangeAsync(node, request, context.CancellationToken));

    /// <inheritdoc/>
    public override async Task ListLocks(
        LocksRequest request, IServerStreamWriter<LocksPiece> responseStream, ServerCallContext context)
    {
        const int maxPerMessage = 1000;
        foreach (var piece in HeldLocks.List(node.Mount).Chunk(maxPerMessage))
            await responseStream.WriteAsync(new LocksPiece { Locks = { piece } }, context.CancellationToken);
    }

    /// <inheritdoc/>
    public override Task<SessionsReply> ListSessions(SessionsRequest request, ServerCallContext context) =>
        RunAsync(() => node.ListSessionsAsync(context.CancellationToken));

    /// <inheritdoc/>
    public override Task<LeaderReply> MoveLeader(LeaderRequest request, ServerCallContext context)
    {
        int? slot = request.HasSlot ? (int)Math.Min(request.Slot, int.MaxValue) : null;
        return RunAsync(() => node.MoveLeaderAsync(slot, context.CancellationToken));
    }

    /// <inheritdoc/>
    public override Task<ChangeReply> ChangeCluster(ClusterChange request, ServerCallContext context) =>
        RunAsync(async () => new ChangeReply { Text = await node.ChangeAsync(request, context.CancellationToken) });

    /// <inheritdoc/>
    public override Task<ScrubStatus> Scrub(ScrubRequest request, ServerCallContext context) =>
        RunAsync(() => Task.FromResult(node.Scrub?.Control(request)
            ?? throw new NodeException($"{node.MountPoint} is not mounted yet; try again when it is.")));

    private static TimeSpan IntervalOf(uint intervalMs) => intervalMs is >= 100 and <= 60_000
        ? TimeSpan.FromMilliseconds(intervalMs)
        : throw Failure(StatusCode.InvalidArgument, $"The interval is {intervalMs} ms; it must be 100..60000.");

    // Maps a NodeException to InvalidArgument for a bad request, or FailedPrecondition for one that cannot run now.
    private static async Task<T> RunAsync<T>(Func<Task<T>> run)
    {
        try
        {
            return await run();
        }
        catch (NodeException exception)
        {
            var code = exception.ExitCode == ExitCodes.Usage
                ? StatusCode.InvalidArgument
                : StatusCode.FailedPrecondition;
            throw Failure(code, exception.Message);
        }
    }

    private static RpcException Failure(StatusCode code, string message) => new(new Status(code, message));
}
