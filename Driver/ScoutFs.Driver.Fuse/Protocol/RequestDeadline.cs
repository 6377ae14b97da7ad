using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Fails requests shortly before the kernel's request timeout, which would abort the whole mount.</summary>
/// <remarks>
/// <para>An administrator can make the kernel abort any connection that leaves a request unanswered for too long
/// (fs.fuse.default_request_timeout, fs.fuse.max_request_timeout), but a recall from tape can take longer. A connection
/// can override the default, but not the maximum.</para>
/// <para>A request that nears the limit therefore fails with EINTR, which most applications retry. It is the only error
/// that does not imply a problem with the file.</para>
/// </remarks>
internal sealed class RequestDeadline
{
    /// <summary>The longest timeout that a connection can request: 18 hours.</summary>
    public const int MaxSec = ushort.MaxValue;

    // The kernel's check interval, to which it raises shorter timeouts.
    private const int MinSec = 15;
    private const int PollMs = 1000;

    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, (FuseRequest Request, long SinceMs)> _waiting = [];
    private readonly List<(FuseRequest Request, ulong Unique)> _late = [];
    private bool _isPolling;

    /// <summary>Seconds after which the kernel aborts the connection; 0 for never.</summary>
    public int LimitSec { get; private set; }

    private long TimeoutMs => (LimitSec - Math.Clamp(LimitSec / 4, 5, 60)) * 1000L;

    /// <summary>Chooses the timeout to request from the kernel.</summary>
    /// <param name="wantedSec">The mount option; 0 if it is not set.</param>
    /// <param name="read">Reads a sysctl by name; returns 0 if it is not set.</param>
    /// <returns>The timeout to request, or 0 for none.</returns>
    public int Choose(int wantedSec, Func<string, int> read)
    {
        int max = read("max_request_timeout");
        int asked = wantedSec != 0 ? wantedSec : max != 0 || read("default_request_timeout") != 0 ? MaxSec : 0;
        LimitSec = asked == 0 ? 0 : Math.Max(MinSec, max == 0 ? asked : Math.Min(asked, max));
        return asked;
    }

    /// <summary>Reads an fs.fuse sysctl; returns 0 on older kernels that lack it.</summary>
    public static int ReadSystem(string name)
    {
        try
        {
            string text = File.ReadAllText("/proc/sys/fs/fuse/" + name);
            return int.Parse(text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
        {
            return 0;
        }
    }

    /// <summary>Whether a request that began at a given tick count is old enough to have been failed here.</summary>
    public bool HasExpired(long startedMs) =>
        LimitSec != 0 && Environment.TickCount64 - startedMs >= TimeoutMs - PollMs;

    /// <summary>Starts tracking a pending request.</summary>
    public void Add(FuseRequest request)
    {
        lock (_mutex)
        {
            _waiting[request.Header.Unique] = (request, Environment.TickCount64);
            if (_isPolling)
                return;
            _isPolling = true;
        }

        _ = Task.Run(PollAsync);
    }

    /// <summary>Stops tracking a request that has completed.</summary>
    public void Remove(FuseRequest request)
    {
        lock (_mutex)
            _ = _waiting.Remove(request.Header.Unique);
    }

    private async Task PollAsync()
    {
        while (true)
        {
            await Task.Delay(PollMs);
            long now = Environment.TickCount64;
            lock (_mutex)
            {
                if (_waiting.Count == 0)
                {
                    _isPolling = false;
                    return;
                }

                _late.Clear();
                foreach (var (unique, (request, since)) in _waiting)
                {
                    if (now - since >= TimeoutMs)
                        _late.Add((request, unique));
                }
            }

            foreach (var (request, unique) in _late)
                _ = request.Interrupt(unique);
        }
    }
}
