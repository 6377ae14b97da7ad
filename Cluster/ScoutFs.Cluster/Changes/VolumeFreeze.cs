using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>One freeze, during which neither the mounts nor the leader change the volume.</summary>
internal sealed class VolumeFreeze(ulong id, Participants all, TimeSpan limit, TimeProvider time)
{
    /// <summary>Why a thaw fails that has ended a freeze which may not be its caller's.</summary>
    public const string Ambiguous = "The volume is thawed, but an earlier freeze ended early and was never thawed, so "
        + "this thaw may belong to either. Discard the snapshots, and repeat freeze and thaw. This is expected once "
        + "after a snapshot job has crashed.";

    private readonly TaskCompletionSource _thawed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _frozenAt;

    /// <summary>Distinguishes it from all other freezes; never 0.</summary>
    public ulong Id => id;

    /// <summary>Completes when the leader commits again, and has told the mounts to continue.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>A message that says when it ends by itself.</summary>
    public string Notice => "The volume is frozen until \"scoutfs cluster thaw\", or for "
        + $"{(long)Math.Ceiling((limit - time.GetElapsedTime(_frozenAt)).TotalSeconds)} more seconds.";

    /// <summary>Freezes the volume, or leaves it thawed and refuses.</summary>
    public async Task BeginAsync(CancellationToken stopping)
    {
        _ = await all.Leader.Commit.OtherWrites.EnterAsync(CancellationToken.None);
        try
        {
            // A mount's own limit matters only if it loses the leader.
            ulong seconds = (ulong)(limit + Participants.ResponseTimeout).TotalSeconds;
            _ = await all.AskAllAsync(new(AdminKind.HoldChanges, seconds));
            await all.CommitAsync(_ =>
            {
                all.Leader.Commit.Pause = _thawed.Task;
                return new(FsError.None);
            });
        }
        catch (VolumeException)
        {
            End(FreezeEnd.Withdrawn);
            throw;
        }

        _frozenAt = time.GetTimestamp();
        Ended = WaitAsync(stopping);
    }

    /// <summary>Thaws the volume, and refuses unless every node has stayed frozen until now, and no earlier freeze
    /// awaits its thaw.</summary>
    public async Task<string> ThawAsync(FreezeEnd end)
    {
        var asking = Task.WhenAll(all.Mounts.Keys.Select(rid => ResumeAsync(rid, end)));
        bool hasLasted = _thawed.TrySetResult();
        await Ended;
        if ((await asking).Any(static lapsedCount => lapsedCount > 0))
            throw Participants.Refusal(Ambiguous);
        return hasLasted
            ? "The volume is thawed. It has not changed since it was frozen."
            : throw Participants.Refusal("The freeze has timed out.");
    }

    private async Task<ulong> ResumeAsync(ulong rid, FreezeEnd end)
    {
        try
        {
            return (await all.AskAsync(rid, new(AdminKind.ResumeChanges, (ulong)end))).First;
        }
        catch (VolumeException)
        {
            throw Participants.Refusal($"The freeze has ended. {all.NameOf(rid)} did not confirm that it was frozen.");
        }
    }

    private async Task WaitAsync(CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        _ = await _thawed.Task.OrCancelledAsync(either.Token);

        // The thread that stops the leader may hold a lock.
        await Task.Yield();

        // After a thaw, the mounts have continued already, and ignore this.
        End(FreezeEnd.Lapsed);
    }

    private void End(FreezeEnd end)
    {
        _ = _thawed.TrySetResult();
        all.Leader.Commit.OtherWrites.Leave();
        all.TellAll(new(AdminKind.ResumeChanges, (ulong)end));
    }
}
