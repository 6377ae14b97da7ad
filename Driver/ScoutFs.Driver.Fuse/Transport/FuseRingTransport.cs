using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>The io_uring transport, with one queue and one thread per CPU.</summary>
/// <remarks>Used if the kernel offers it. FORGET and INTERRUPT, which need no reply, still arrive through
/// /dev/fuse.</remarks>
internal sealed partial class FuseRingTransport : IDisposable
{
    // Each entry has a 1 MiB buffer, and a host may report hundreds of possible CPUs.
    private const int WantedEntries = 64;
    private const int MinDepth = 2;
    private const int MaxDepth = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly List<FuseRingQueue> _queues = [];
    private readonly FuseConnection _connection;
    private Timer? _killTimer;
    private volatile bool _isRefused;

    // Guarded by _mutex, on which the threads wait for the decision to start or exit.
    private readonly object _mutex = new();
    private bool? _isStarted;

    private FuseRingTransport(FuseConnection connection) => _connection = connection;

    /// <summary>Creates the queues with their threads and rings, which wait for <see cref="Start"/>.</summary>
    /// <returns>Null if a ring cannot be created. The kernel serves no request until every possible CPU has a ring, so
    /// they are created before INIT announces them.</returns>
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

    /// <summary>Whether FUSE over io_uring is enabled and this process may create rings.</summary>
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

        // Poll, because the kernel sends no INTERRUPT for a signal that arrives just before it queues the request.
        _killTimer = new Timer(_ => _queues.ForEach(queue => queue.EndSignaled()), null, PollInterval, PollInterval);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _killTimer?.Dispose();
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

    // The file has a list such as "0-7", which includes CPUs that may be hot-plugged later.
    private static int CountPossible()
    {
        string possible = File.ReadAllText("/sys/devices/system/cpu/possible").Trim();
        int last = possible.AsSpan().LastIndexOfAny('-', ',') + 1;
        return int.Parse(possible.AsSpan(last), CultureInfo.InvariantCulture) + 1;
    }

    private void Decide(bool isStarted)
    {
        lock (_mutex)
        {
            _isStarted ??= isStarted;
            Monitor.PulseAll(_mutex);
        }
    }

    private bool WaitForStart()
    {
        lock (_mutex)
        {
            while (_isStarted is null)
                _ = Monitor.Wait(_mutex);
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

    [LoggerMessage(4, LogLevel.Warning, "Cannot create an io_uring for each CPU; using /dev/fuse instead.")]
    private static partial void LogRefused(ILogger log);
}
