using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>Runs the changes that administrators request of a leader, one at a time. Thread-safe.</summary>
/// <param name="host">The leader.</param>
/// <param name="context">Its node; null in standalone mode.</param>
/// <param name="term">Its term.</param>
/// <param name="time">Clock.</param>
internal sealed class LeaderChanges(IRunningLeader host, NodeEnvironment? context, ulong term, TimeProvider time)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly AsyncMutex _mutex = new();
    private VolumeFreeze? _freeze;

    private VolumeFreeze? ActiveFreeze => _freeze is { Ended.IsCompleted: false } freeze ? freeze : null;

    /// <summary>Serves the command Admin.</summary>
    public async Task<AdminMessage> RunAsync(AdminMessage request)
    {
        if (request.IsForMount)
            return await ForwardAsync(request);
        ulong freezeId = 0;
        var (error, text) = await RunAloneAsync(async () =>
        {
            string result = await ChangeAsync(request);
            freezeId = ActiveFreeze?.Id ?? 0;
            return result;
        });
        if (error == FsError.None)
            return new(AdminKind.Done, freezeId, Text: text);

        // A freeze can last minutes.
        return AdminMessage.Refusal(text, isTransient: error == FsError.WouldBlock && ActiveFreeze is null);
    }

    /// <summary>Serves the command ResizeDevices. It waits for disconnected mounts. Those that cannot take part are not
    /// checked.</summary>
    public async ValueTask<FsError> ResizeAsync(WireResize resize)
    {
        do
        {
            var all = new Participants(host, time) { SkipsUnable = true };
            var (error, _) = await RunAloneAsync(async () =>
            {
                await SettleAsync(all);
                return await Growth.RunAsync(all, Growth.RequestOf(resize, all.Leader.Super));
            });
            if (error != FsError.WouldBlock)
                return error;
        }
        while (await time.DelayAsync(RetryInterval, host.Stopping));
        return FsError.Cancelled;
    }

    /// <summary>Waits until no change can write any more, once the leader is stopping.</summary>
    public async Task StopAsync()
    {
        _ = await _mutex.EnterAsync(CancellationToken.None);
        await (_freeze?.Ended ?? Task.CompletedTask);
    }

    private async Task<AdminMessage> ForwardAsync(AdminMessage request)
    {
        try
        {
            return await new Participants(host, time).AskAsync(request.First, request);
        }
        catch (VolumeException exception)
        {
            return exception.Error == FsError.Unsupported
                ? AdminMessage.Unsupported(exception.Message)
                : AdminMessage.Refusal(exception.Message, isTransient: exception.Error == FsError.WouldBlock);
        }
    }

    private async Task<(FsError Error, string Text)> RunAloneAsync(Func<Task<string>> change)
    {
        if (!_mutex.TryEnter())
            return (FsError.WouldBlock, "Another change of the cluster is in progress. Try again.");
        try
        {
            return (FsError.None, await change());
        }
        catch (VolumeException exception)
        {
            return (exception.Error, exception.Message);
        }
        finally
        {
            _mutex.Leave();

            // Whether an unmount must wait depends on the slots.
            host.Server!.EvaluateFarewells();
        }
    }

    private async Task<string> ChangeAsync(AdminMessage request)
    {
        var all = new Participants(host, time);
        if (request.Kind == AdminKind.Thaw)
            return await ThawAsync(all, request);
        if (request.Kind == AdminKind.ThawById)
            return await ThawByIdAsync(request);
        all.RequireAll();
        await SettleAsync(all);
        return request.Kind switch
        {
            AdminKind.Grow => await Growth.RunAsync(all, request),
            AdminKind.Freeze => await FreezeAsync(all, request),
            AdminKind.AddVoter or AdminKind.RemoveVoter or AdminKind.MoveVoter => await ChangeVotersAsync(all, request),
            _ => throw Participants.Refusal("The leader runs a release that lacks this operation; upgrade it."),
        };
    }

    private async Task<string> ThawAsync(Participants all, AdminMessage request)
    {
        var end = request.First == 0 ? FreezeEnd.Thawed : (FreezeEnd)request.First;
        if (ActiveFreeze is { } freeze)
            return request.IsDry ? freeze.Notice : await freeze.ThawAsync(end);

        // The caller learns that its freeze has lapsed, so the mounts need not remember that one.
        if (end == FreezeEnd.Thawed && !request.IsDry)
            all.TellAll(new(AdminKind.ResumeChanges, (ulong)end), wasChecked: false);
        throw Participants.Refusal("The volume is not frozen. A timeout, an unmount or a new leader thaws it.");
    }

    private async Task<string> ThawByIdAsync(AdminMessage request)
    {
        var freeze = ActiveFreeze;
        if (freeze?.Id == request.First)
            return request.IsDry ? freeze.Notice : await freeze.ThawAsync(FreezeEnd.ThawedById);
        throw Participants.Refusal(
            $"Freeze {request.First:x16} has ended, or was not of this volume. "
            + (freeze is null ? "The volume is not frozen." : "Another freeze is in progress, and continues."));
    }

    // Completes an earlier change whose commit has failed, so that the checks see what is on the disk.
    private Task SettleAsync(Participants all) => ActiveFreeze is { } freeze
        ? throw new VolumeException(FsError.WouldBlock, $"{freeze.Notice} Try again then.")
        : all.CommitAsync(static _ => new(FsError.None));

    private async Task<string> FreezeAsync(Participants all, AdminMessage request)
    {
        if (request.First is 0 or > NodeChanges.MaxFreezeSeconds)
            throw Participants.Refusal($"The timeout must be 1 to {NodeChanges.MaxFreezeSeconds} seconds.");
        _ = await all.AskAllAsync(new(AdminKind.HoldChanges) { IsDry = true });
        if (request.IsDry)
            return "All nodes can freeze the volume.";

        // The clock, in units of 100 ns, keeps the IDs of different leaders and volumes apart.
        ulong id = Math.Max((ulong)time.GetUtcNow().UtcTicks, (_freeze?.Id ?? 0) + 1);
        _freeze = new VolumeFreeze(id, all, TimeSpan.FromSeconds((long)request.First), time);
        await _freeze.BeginAsync(host.Stopping);
        return _freeze.Notice;
    }

    private async Task<string> ChangeVotersAsync(Participants all, AdminMessage request)
    {
        var node = context ?? throw Participants.Refusal(
            "The volume is mounted without -o cluster. Unmount it, and use \"scoutfs change-quorum-config\".");
        return await new VoterChange(node, term, all).RunAsync(request);
    }
}
