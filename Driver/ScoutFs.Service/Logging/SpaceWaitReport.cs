using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Logging;

/// <summary>Says who waits for free space, and why a wait has failed. Thread-safe.</summary>
internal sealed class SpaceWaitReport
{
    private const int MaxListed = 100;

    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromMinutes(10);

    private readonly SpaceWaits _waits;
    private readonly RequestStatistics _requests;
    private readonly TimeProvider _time;
    private volatile Refusal? _refusal;

    /// <summary>Begins to log the refusals of a mount.</summary>
    public SpaceWaitReport(SpaceWaits waits, RequestStatistics requests, TimeProvider time, ILogger log)
    {
        (_waits, _requests, _time) = (waits, requests, time);
        waits.Refused = wait =>
        {
            var call = Describe(wait);
            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"{call.Program} (process {call.ProcessId}) got ENOSPC for inode {call.Ino}. {CauseOf(wait.Outlook)}");
            _refusal = new(text, wait.Since);
            log.SpaceRefused(text);
        };
    }

    /// <summary>The last refusal of the last 10 minutes, or null.</summary>
    public string? Notice => _refusal is { } last && _time.GetUtcNow() - last.Time < RefusalLifetime
        ? string.Create(CultureInfo.InvariantCulture, $"At {last.Time:u}, {last.Text}")
        : null;

    /// <summary>The oldest calls that wait.</summary>
    public IEnumerable<SpaceWaiter> List() => _waits.List().Take(MaxListed).Select(Describe);

    private static string ReasonOf(SpaceOutlook outlook) => outlook switch
    {
        SpaceOutlook.Releasing => "The archiver is copying and releasing files.",
        SpaceOutlook.AwaitsCopies => "The archiver can release files when replication or the tape has their copies.",
        SpaceOutlook.AwaitsStore => "A store fails, and the archiver is retrying.",
        SpaceOutlook.Unresponsive => "The archiver is running, but does not respond.",
        _ => "The node is asking the archivers.",
    };

    private static string CauseOf(SpaceOutlook outlook) => outlook switch
    {
        SpaceOutlook.None => "The archiver has stopped or does not respond. Start \"scoutfs-archiver run\".",
        SpaceOutlook.NothingReleasable =>
            "The archiver may release no further file; its log says why. Unpin or delete files, or grow the volume.",
        SpaceOutlook.StoreUnavailable =>
            "The archiver cannot use a store, so it releases nothing. See \"scoutfs-archiver status\".",
        _ => $"Its wait has timed out (space_wait_seconds). {ReasonOf(outlook)}",
    };

    private SpaceWaiter Describe(SpaceWait wait)
    {
        var (process, program) = _requests.FindProcess(wait.Need.CallerId) ?? (wait.Need.CallerId, "");
        return new SpaceWaiter
        {
            Ino = wait.Need.Ino,
            Bytes = wait.Need.Bytes,
            SinceMs = wait.Since.ToUnixTimeMilliseconds(),
            ProcessId = (uint)process,
            Program = program.Length > 0 ? NameText.Escape(program) : "a program",
            Reason = ReasonOf(wait.Outlook),
        };
    }

    private sealed record Refusal(string Text, DateTimeOffset Time);
}
