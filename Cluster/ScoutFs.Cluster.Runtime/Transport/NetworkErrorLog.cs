using System;
using System.Collections.Generic;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Counts and logs errors between nodes. Thread-safe.</summary>
/// <remarks>Rate-limited: the same message about the same address is logged once per minute.</remarks>
internal sealed class NetworkErrorLog(ILogger log)
{
    private const int MaxRemembered = 256;
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    private readonly Lock _mutex = new();

    // Guarded by _mutex: when each message was last logged.
    private readonly Dictionary<(string Address, string Reason), long> _written = [];

    /// <summary>The underlying log, for messages that are not errors.</summary>
    public ILogger Log => log;

    /// <summary>The counters to update; the node's own once the network is open.</summary>
    public Counters Counters { get; set; } = new();

    /// <summary>Records an invalid message or an unauthorized peer.</summary>
    /// <param name="address">Sender, without its port.</param>
    /// <param name="reason">A message with the cause and the next step.</param>
    /// <param name="counter">The counter to increment.</param>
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
        lock (_mutex)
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
