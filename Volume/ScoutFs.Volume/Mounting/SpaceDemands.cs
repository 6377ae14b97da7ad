using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Mounting;

/// <summary>A call on any node that waits for free data blocks.</summary>
/// <param name="Id">Increases in the order in which this mount has learned of the demands.</param>
/// <param name="Ino">The file that it writes, or its directory; 0 for a recall.</param>
/// <param name="Bytes">The space that it needs.</param>
public readonly record struct SpaceDemand(ulong Id, ulong Ino, ulong Bytes);

/// <summary>The demands for space that this mount's archive agent is to serve, and the agent's answer.</summary>
/// <remarks>Both expire unless they are repeated, so neither outlives its process. Thread-safe.</remarks>
/// <param name="time">Clock.</param>
public sealed class SpaceDemands(TimeProvider time)
{
    private static readonly TimeSpan DemandLifetime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(20);

    // An agent that is connected but silent may only be stalled, as on a host that swaps.
    private static readonly TimeSpan AnswerLifetime = TimeSpan.FromMinutes(2);

    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly SortedDictionary<ulong, (SpaceDemand Demand, long RepeatedAt)> _demands = [];
    private (SpaceOutlook Outlook, ulong LastId, long At, CancellationToken Disconnected) _answer;
    private TaskCompletionSource? _next;
    private ulong _lastId;

    /// <summary>Whether an agent is answering.</summary>
    internal bool HasAgent
    {
        get
        {
            lock (_mutex)
            {
                return _answer is { Outlook: not SpaceOutlook.None, Disconnected.IsCancellationRequested: false }
                    && time.GetElapsedTime(_answer.At) < AnswerLifetime;
            }
        }
    }

    /// <summary>Records the agent's answer.</summary>
    /// <param name="outlook">The answer; None if the agent is gone.</param>
    /// <param name="lastId">The last demand to which a final answer applies.</param>
    /// <param name="disconnected">Is canceled when the agent's connection ends, which ends the answer.</param>
    public void Answer(SpaceOutlook outlook, ulong lastId, CancellationToken disconnected)
    {
        lock (_mutex)
            _answer = (outlook, lastId, time.GetTimestamp(), disconnected);
    }

    /// <summary>Lists the current demands.</summary>
    /// <param name="next">Completes with the next new one.</param>
    public List<SpaceDemand> List(out Task next)
    {
        lock (_mutex)
        {
            next = (_next ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            foreach (var (ino, _) in _demands.Where(one => IsExpired(one.Value.RepeatedAt)).ToList())
                _ = _demands.Remove(ino);
            return [.. _demands.Values.Select(static one => one.Demand)];
        }
    }

    /// <summary>Adds or repeats the demand of a file, and returns the answer. A demand of 0 bytes ends it.</summary>
    internal SpaceOutlook Put(ulong ino, ulong bytes)
    {
        lock (_mutex)
        {
            bool isKnown = _demands.Remove(ino, out var old) && !IsExpired(old.RepeatedAt);
            if (bytes == 0 || !HasAgent)
                return SpaceOutlook.None;
            ulong id = isKnown ? old.Demand.Id : ++_lastId;
            _demands[ino] = (new(id, ino, bytes), time.GetTimestamp());
            if (!isKnown)
                Interlocked.Exchange(ref _next, null)?.SetResult();
            if (time.GetElapsedTime(_answer.At) > ResponseTimeout)
                return SpaceOutlook.Unresponsive;
            return _answer.Outlook >= SpaceOutlook.NothingReleasable && id > _answer.LastId
                ? SpaceOutlook.Releasing
                : _answer.Outlook;
        }
    }

    private bool IsExpired(long repeatedAt) => time.GetElapsedTime(repeatedAt) >= DemandLifetime;
}
