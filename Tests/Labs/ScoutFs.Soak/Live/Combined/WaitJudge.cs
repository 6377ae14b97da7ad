using System;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using ScoutFs.Soak.Mounted;
using static System.FormattableString;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>Requires that the status of some node explains every long wait, and that the wait ends.</summary>
internal sealed class WaitJudge(Site site)
{
    private static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // Far longer than a busy host delays a program.
    private static readonly TimeSpan LongestUnexplained = TimeSpan.FromSeconds(120);

    // Every fault is over long before, and no other begins.
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(6);

    private TimeSpan _explainedAt;

    /// <summary>Looks at the oldest call, and takes some seconds.</summary>
    public void Look()
    {
        Thread.Sleep(Interval);
        if (site.Oldest is not { } call || site.Elapsed - call.Since < Noticeable)
            return;
        string reasons = string.Join("; ", site.Hosts
            .Select(host => (host.Name, Reason: ReasonIn(site.StatusOf(host))))
            .Where(static one => one.Reason is not null)
            .Select(static one => $"{one.Name}: {one.Reason}"));
        if (reasons.Length > 0)
            _explainedAt = site.Elapsed;
        if (site.Oldest != call)
            return;
        var age = site.Elapsed - call.Since;
        string text = Invariant($"{call.What} has waited for {age.TotalSeconds:f0} s. ")
            + (reasons.Length > 0 ? reasons : "No status gives a reason.");
        if (age > Longest || (age > LongestUnexplained && site.Elapsed - _explainedAt > LongestUnexplained))
            throw new SoakFailure(text);
        site.Note(text, isPrinted: true);
    }

    // A count of calls that wait for locks is no reason: it does not say why they are not granted.
    private static string? ReasonIn(CallResult result)
    {
        if (!result.IsDone)
            return result.Output.Trim();
        var status = result.Status;
        var cluster = status["cluster"];
        return (string?)status["message"] is { Length: > 0 } message ? message
            : (string?)status["state"] is var state and not "mounted" ? state
            : (bool?)status["is_frozen"] == true ? "frozen"
            : (long?)status["waiting_for_data"] > 0 ? "calls wait for offline data"
            : (string?)cluster?["leader"] is "" ? "no leader"
            : cluster?["fences"] is JsonArray { Count: > 0 } ? "a mount waits to be fenced"
            : cluster?["sessions"]?.AsArray().Any(static one => (bool?)one!["connected"] == false) == true
                ? "a mount is disconnected"
                : null;
    }
}
