using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Platform.Text;

namespace ScoutFs.Service.Observability;

/// <summary>Sums up a front end's requests by process, until it is disposed. Thread-safe.</summary>
internal sealed class ProcessTally : IDisposable
{
    /// <summary>Maximum number of callers in one sample.</summary>
    public const int MaxCallers = 4096;

    private readonly RequestStatistics _requests;

    // Guarded by _mutex. FUSE reports threads, so several callers can belong to one process.
    private readonly Lock _mutex = new();
    private Dictionary<int, ProcessActivity> _callers = [];
    private ulong _untracked;

    /// <summary>Starts counting.</summary>
    public ProcessTally(RequestStatistics requests)
    {
        _requests = requests;
        requests.Completed += Add;
    }

    /// <summary>Adds the busiest processes since the previous call to a sample, and starts again.</summary>
    public void MoveTo(ActivitySample sample, int rows)
    {
        Dictionary<int, ProcessActivity> callers;
        lock (_mutex)
        {
            (callers, _callers) = (_callers, []);
            (sample.UntrackedOperations, _untracked) = (_untracked, 0);
        }

        var processes = callers.Values.GroupBy(static caller => caller.ProcessId)
            .Select(static threads => threads.Aggregate(static (sum, thread) =>
            {
                sum.Operations += thread.Operations;
                sum.ReadBytes += thread.ReadBytes;
                sum.WrittenBytes += thread.WrittenBytes;
                sum.TotalNs += thread.TotalNs;
                return sum;
            }));
        foreach (var process in processes.OrderByDescending(static process => process.TotalNs).Take(rows))
        {
            // The process may have called exec since its first request.
            process.Name = NameText.Escape(Find(process.ProcessId)?.Program ?? process.Name);
            sample.Processes.Add(process);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _requests.Completed -= Add;

    private void Add(CompletedRequest request)
    {
        if (TryAdd(request, first: null))
            return;

        // Look it up while it waits for its reply: many processes exit before the sample is taken.
        var (process, name) = Find(request.CallerId) ?? (request.CallerId, "");
        _ = TryAdd(request, new ProcessActivity { ProcessId = process, Name = name });
    }

    private bool TryAdd(in CompletedRequest request, ProcessActivity? first)
    {
        lock (_mutex)
        {
            if (!_callers.TryGetValue(request.CallerId, out var caller))
            {
                if (_callers.Count == MaxCallers)
                {
                    _untracked++;
                    return true;
                }

                if (first is null)
                    return false;
                _callers.Add(request.CallerId, caller = first);
            }

            caller.Operations++;
            caller.TotalNs += (ulong)Math.Max(request.DurationNs, 0);
            if (request.Operation == FileOperation.Read)
                caller.ReadBytes += (ulong)request.Bytes;
            else
                caller.WrittenBytes += (ulong)request.Bytes;
            return true;
        }
    }

    private (int Process, string Program)? Find(int callerId)
    {
        try
        {
            return _requests.FindProcess(callerId);
        }
#pragma warning disable CA1031 // A missing name must not fail the request that is being counted.
        catch (Exception)
#pragma warning restore CA1031
        {
            return null;
        }
    }
}
