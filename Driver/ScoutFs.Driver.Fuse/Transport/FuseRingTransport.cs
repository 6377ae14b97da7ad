using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Requests and replies through io_uring: a queue and a thread for each processor.</summary>
/// <remarks>Where the kernel offers it. It still sends what nobody waits for (FORGET, INTERRUPT) through /dev/fuse.
/// </remarks>
internal sealed partial class FuseRingTransport : IDisposable
{
    // Each entry of a queue has a MiB of memory, and machines may say that they could have hundreds of processors.
    private const int WantedEntries = 64;
    private const int MinDepth = 2;
    private const int MaxDepth = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly List<FuseRingQueue> _queues = [];
    private readonly FuseConnection _connection;
    private Timer? _look;
    private volatile bool _isRefused;

    // Guarded by _latch, which threads wait on until it is decided whether they start.
    private readonly object _latch = new();
    private bool? _isStarted;

    private FuseRingTransport(FuseConnection connection) => _connection = connection;

    /// <summary>Creates the queues with their threads and rings, which wait for <see cref="Start"/>.</summary>
    /// <returns>Null when the system refuses a ring. The kernel serves nobody until each possible processor has one, so
    /// this comes before it is told that there will be.</returns>
    public static FuseRingTransport? TryCreate(FuseConnection connection)
    {
        var transport = new FuseRingTransport(connection);
        transport.Prepare();
        if (!transport._isRefused)
        {
            connection.AddTransport(transport.Find, transport.List);
            return transport;
        }

        LogRefused(connection.Log);
        transport.Dispose();
        return null;
    }

    /// <summary>Whether the kernel has FUSE over io_uring switched on, and lets this process have rings.</summary>
    public static bool IsOffered()
    {
        const string setting = "/sys/module/fuse/parameters/enable_uring";
        try
        {
            if (!File.Exists(setting) || File.ReadAllText(setting).Trim() != "Y")
                return false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }

        using var ring = IoUring.TryCreate(1);
        return ring is not null;
    }

    /// <summary>Starts serving.</summary>
    public void Start()
    {
        foreach (var _ in _queues)
            _connection.Enter();
        Decide(isStarted: true);

        // The kernel does not tell of a signal that comes just before it puts a request into a ring.
        _look = new Timer(_ => _queues.ForEach(queue => queue.EndKilled()), null, PollInterval, PollInterval);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _look?.Dispose();
        Decide(isStarted: false);
        foreach (var queue in _queues)
            queue.Dispose();
    }

    private void Prepare()
    {
        int processors = CountPossible();
        int depth = Math.Clamp(WantedEntries / processors, MinDepth, MaxDepth);
        using var prepared = new CountdownEvent(processors);
        for (int i = 0; i < processors; i++)
        {
            var queue = new FuseRingQueue(_connection, i, depth);
            _queues.Add(queue);
            var thread = new Thread(() => Run(queue, prepared))
            {
                IsBackground = true,
                Name = string.Create(CultureInfo.InvariantCulture, $"fuse ring {i}"),
            };
            thread.Start();
        }

        prepared.Wait();
    }

    // "0-7": also processors that are not there yet.
    private static int CountPossible()
    {
        string possible = File.ReadAllText("/sys/devices/system/cpu/possible").Trim();
        int last = possible.AsSpan().LastIndexOfAny('-', ',') + 1;
        return int.Parse(possible.AsSpan(last), CultureInfo.InvariantCulture) + 1;
    }

    private void Decide(bool isStarted)
    {
        lock (_latch)
        {
            _isStarted ??= isStarted;
            Monitor.PulseAll(_latch);
        }
    }

    private bool WaitForStart()
    {
        lock (_latch)
        {
            while (_isStarted is null)
                _ = Monitor.Wait(_latch);
            return _isStarted.Value;
        }
    }

    // A ring belongs to the thread that created it.
    private void Run(FuseRingQueue queue, CountdownEvent prepared)
    {
        queue.Bind();
        using (var ring = IoUring.TryCreate(64))
        {
            if (ring is null)
                _isRefused = true;
            _ = prepared.Signal();
            if (!WaitForStart())
                return;
            queue.Run(ring!);
        }

        _connection.Leave();
    }

    private FuseRequest[] List() => [.. _queues.SelectMany(static queue => queue.List())];

    private FuseRequest? Find(ulong unique)
    {
        foreach (var queue in _queues)
        {
            if (queue.Find(unique) is { } request)
                return request;
        }

        return null;
    }

    [LoggerMessage(4, LogLevel.Warning, "The system refuses a ring for each processor; /dev/fuse is used instead.")]
    private static partial void LogRefused(ILogger log);
}
