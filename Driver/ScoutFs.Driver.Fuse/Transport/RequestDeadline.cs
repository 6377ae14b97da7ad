using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Answers requests before the kernel loses patience, which would end the mount for everybody.</summary>
/// <remarks>
/// <para>Administrators can have the kernel end every connection that leaves one request unanswered for too long
/// (fs.fuse.default_request_timeout, fs.fuse.max_request_timeout). A file may have to come from a tape. The default
/// gives way to what a connection asks for, the maximum does not.</para>
/// <para>So whoever has waited nearly that long gets EINTR, for which most programs try again. It is the one error that
/// says that nothing is wrong with the file.</para>
/// </remarks>
internal sealed class RequestDeadline
{
    /// <summary>The longest limit that can be asked for: 18 hours.</summary>
    public const int MaxSec = ushort.MaxValue;

    // What the kernel raises shorter ones to: it looks so often.
    private const int MinSec = 15;
    private const int PollMs = 1000;

    private readonly Lock _latch = new();
    private readonly Dictionary<ulong, (FuseRequest Request, long SinceMs)> _waiting = [];
    private readonly List<(FuseRequest Request, ulong Unique)> _late = [];
    private bool _isLooking;

    /// <summary>Seconds after which the kernel ends the connection; 0: never.</summary>
    public int LimitSec { get; private set; }

    private long TimeoutMs => (LimitSec - Math.Clamp(LimitSec / 4, 5, 60)) * 1000L;

    /// <summary>Chooses the limit to ask the kernel for.</summary>
    /// <param name="wantedSec">Seconds that the mount is to have; 0: none.</param>
    /// <param name="read">Reads a limit of the system by its name; 0: not set.</param>
    /// <returns>What to ask for; 0: nothing.</returns>
    public int Choose(int wantedSec, Func<string, int> read)
    {
        int most = read("max_request_timeout");
        int asked = wantedSec != 0 ? wantedSec : most != 0 || read("default_request_timeout") != 0 ? MaxSec : 0;
        LimitSec = asked == 0 ? 0 : Math.Max(MinSec, most == 0 ? asked : Math.Min(asked, most));
        return asked;
    }

    /// <summary>Reads a limit of the system; 0 where older kernels have none.</summary>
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

    /// <summary>A request has to wait.</summary>
    public void Add(FuseRequest request)
    {
        lock (_latch)
        {
            _waiting[request.Header.Unique] = (request, Environment.TickCount64);
            if (_isLooking)
                return;
            _isLooking = true;
        }

        _ = Task.Run(PollAsync);
    }

    /// <summary>A request that had to wait has its answer.</summary>
    public void Remove(FuseRequest request)
    {
        lock (_latch)
            _ = _waiting.Remove(request.Header.Unique);
    }

    private async Task PollAsync()
    {
        while (true)
        {
            await Task.Delay(PollMs);
            long now = Environment.TickCount64;
            lock (_latch)
            {
                if (_waiting.Count == 0)
                {
                    _isLooking = false;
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
