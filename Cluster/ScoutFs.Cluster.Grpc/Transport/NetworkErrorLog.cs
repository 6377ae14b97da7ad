using System;
using System.Collections.Generic;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>Counts and logs what goes wrong between nodes; any thread.</summary>
/// <remarks>Whoever keeps trying fills no log: the same sentence about the same address is written once a minute.
/// </remarks>
internal sealed class NetworkErrorLog(ILogger log)
{
    private const int MaxRemembered = 256;
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    private readonly Lock _latch = new();

    // Guarded by _latch: when what was written.
    private readonly Dictionary<(string Address, string Reason), long> _written = [];

    /// <summary>The log, for what is no failure.</summary>
    public ILogger Log => log;

    /// <summary>Where it counts: the node's own counters, once there is a node.</summary>
    public Counters Counters { get; set; } = new();

    /// <summary>Something came in that no node sends, or from somebody who is none.</summary>
    /// <param name="address">Sender, without its port.</param>
    /// <param name="reason">A sentence: what was wrong, and what can be done.</param>
    /// <param name="counter">What it was.</param>
    public void Refuse(string address, string reason, Counter counter = Counter.NetRecvError)
    {
        Counters.Add(counter);
        if (IsNews(address, reason))
            log.Refused(address, reason);
    }

    /// <summary>A leader could not be reached.</summary>
    public void MissLeader(string address, string reason)
    {
        Counters.Add(Counter.NetSendError);
        if (IsNews(address, reason))
            log.LeaderUnreachable(address, reason);
    }

    private bool IsNews(string address, string reason)
    {
        long now = Environment.TickCount64;
        lock (_latch)
        {
            if (_written.TryGetValue((address, reason), out long last) && now - last < Quiet.TotalMilliseconds)
                return false;
            if (_written.Count == MaxRemembered)
                _written.Clear();
            _written[(address, reason)] = now;
            return true;
        }
    }
}
