using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>The times that archivers' clocks showed, each with the volume's committed seq. Immutable.</summary>
/// <remarks>
/// <para>A change is at least as old as an entry that has its seq. The age of an entry is the sum of the plausible
/// steps to later entries, so a clock that jumps makes nothing older. Between two entries of one mount, no more time
/// counts than its host's monotonic clock has measured, whatever other mounts have noted in between.</para>
/// <para>Concurrent writers may lose an entry, and the object may be lost. Either only delays expiry.</para>
/// </remarks>
internal sealed class ClockLog(IReadOnlyList<ClockLog.Entry> entries)
{
    /// <summary>The clocks of two nodes may differ by this much.</summary>
    public const long ToleranceSeconds = 600;

    /// <summary>How long a restore or an upload is protected from cleaning after its last sign of life.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromDays(2);

    private const int MaxEntries = 1000;
    private const long HourSeconds = 3600;

    // A daily "run --once" must count, whatever the retention period.
    private const long MinPlausibleSeconds = 36 * HourSeconds;
    private const string CleanWord = "clean";

    // Begins a line of its own after the entry, because earlier releases skip that, but would misread a fourth word.
    private const string UptimeWord = "uptime";

    // Covers the rounding of both clocks, and the time between their readings.
    private const long DriftSeconds = 5;

    /// <summary>In the order in which they were made.</summary>
    public IReadOnlyList<Entry> Entries { get; } = entries;

    /// <summary>Reads the log of a volume. Lines that cannot be read are left out.</summary>
    public static Task<ClockLog> ReadAsync(IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        ReadAsync(store, ArchiveKeys.Clock(fsid), cancellationToken);

    /// <summary>Reads the log at a key.</summary>
    public static async Task<ClockLog> ReadAsync(IObjectStore store, string key, CancellationToken cancellationToken)
    {
        string text = await store.ReadTextAsync(key, cancellationToken) ?? "";
        var entries = new List<Entry>();
        foreach (string[] words in text.Split('\n').SkipLast(1).Select(line => line.Split(' ')))
        {
            if (words.Length >= 2 && long.TryParse(words[0], NumberStyles.None, provider: null, out long time)
                && ulong.TryParse(words[1], NumberStyles.None, provider: null, out ulong seq))
                entries.Add(new Entry(time, seq, words is [_, _, CleanWord]));
            else if (words is [UptimeWord, var first, var second] && entries is [.., { MountId: 0 } last]
                && ulong.TryParse(first, NumberStyles.AllowHexSpecifier, provider: null, out ulong mountId)
                && long.TryParse(second, NumberStyles.None, provider: null, out long uptime))
                entries[^1] = last with { MountId = mountId, Uptime = uptime };
        }

        return new ClockLog(entries);
    }

    /// <summary>Adds an entry to the stored log, if it is of a cleaning or the last one is not recent.</summary>
    /// <returns>A warning if the clock has jumped since the last entry.</returns>
    public static async Task<string?> NoteAsync(
        IObjectStore store, ulong fsid, Entry entry, TimeSpan keep, CancellationToken cancellationToken)
    {
        var log = await ReadAsync(store, fsid, cancellationToken);
        return await log.AppendAsync(store, ArchiveKeys.Clock(fsid), entry, keep, cancellationToken);
    }

    /// <summary>A time as the commands print and accept it.</summary>
    public static string TextOf(long seconds) => DateTimeOffset
        .FromUnixTimeSeconds(Math.Clamp(
            seconds, DateTimeOffset.MinValue.ToUnixTimeSeconds(), DateTimeOffset.MaxValue.ToUnixTimeSeconds()))
        .ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Writes this log with one more entry, under the same condition.</summary>
    /// <returns>The warning of <see cref="FindJump"/>.</returns>
    public async Task<string?> AppendAsync(
        IObjectStore store, string key, Entry entry, TimeSpan keep, CancellationToken end)
    {
        long step = Entries is [.., var last] ? entry.Time - last.Time : long.MaxValue;
        string? jump = FindJump(entry, keep);
        if (entry.IsCleaning || step >= IntervalSeconds(keep) || jump is not null)
            await With(entry, keep).WriteAsync(store, key, end);
        return jump;
    }

    /// <summary>A warning if the step from the last entry to another is not plausible.</summary>
    public string? FindJump(Entry entry, TimeSpan keep)
    {
        if (Entries is not [.., var last])
            return null;
        long step = entry.Time - last.Time;
        return step < -ToleranceSeconds || step > PlausibleSeconds(keep)
            ? $"The clock shows {TextOf(entry.Time)}, but the archiver that ran last saw {TextOf(last.Time)}. Check "
                + "the clocks of all nodes. This step does not count toward clean.keepDays."
            : Entries.LastOrDefault(entry.Follows) is { MountId: not 0 } own
                && own.Time + entry.Uptime - own.Uptime is var expected && entry.Time > expected + ToleranceSeconds
            ? $"The clock shows {TextOf(entry.Time)}, but by this host's uptime it is {TextOf(expected)}. Check the "
                + "clock, unless the host was suspended. The difference does not count toward clean.keepDays."
            : null;
    }

    /// <summary>The log with one more entry. When it is full, its older half is thinned out.</summary>
    public ClockLog With(Entry entry, TimeSpan keep)
    {
        List<Entry> all = [.. Entries, entry];
        if (all.Count > MaxEntries)
        {
            // Frequent cleanings must not push the start of the retention period out of the log.
            int closest = Enumerable.Range(1, all.Count / 2).MinBy(Span);
            all.RemoveAt(Span(closest) < 4 * IntervalSeconds(keep) ? closest : 0);
        }

        return new ClockLog(all);

        long Span(int i) => Math.Abs(all[i + 1].Time - all[i].Time) + Math.Abs(all[i].Time - all[i - 1].Time);
    }

    /// <summary>The start of the retention period that ends with the last entry.</summary>
    public RetentionLimit FindLimit(TimeSpan keep)
    {
        var limit = new RetentionLimit(Entries[^1].Time - (long)keep.TotalSeconds, ulong.MaxValue);
        if (keep == TimeSpan.Zero)
            return limit;

        return limit with { Seq = FindPeriod(keep, countsGaps: false)?.Min(entry => entry.Seq) ?? 0 };
    }

    /// <summary>The time to use instead of the last entry's for a deadline that was set <see cref="Grace"/> ahead. It
    /// reaches the deadline only when the log has seen that period pass; 0: it has seen none.</summary>
    /// <remarks>Archivers that run only weekly must end such periods too. So only the newest long step is taken for a
    /// jump, and each earlier one counts for 36 hours.</remarks>
    public long FindSeenTime() => FindPeriod(Grace, countsGaps: true) is { } period
        ? Math.Min(Entries[^1].Time, period.Min(entry => entry.Time) + (long)Grace.TotalSeconds)
        : 0;

    /// <summary>The seq of the last cleaning before a time; 0 if none is known.</summary>
    public ulong FindLastCleaning(long time) =>
        Entries.LastOrDefault(entry => entry.IsCleaning && entry.Time < time).Seq;

    private static long PlausibleSeconds(TimeSpan keep) => Math.Max(MinPlausibleSeconds, (long)keep.TotalSeconds / 3);

    private static long IntervalSeconds(TimeSpan keep) =>
        Math.Max(HourSeconds, (long)keep.TotalSeconds * 2 / MaxEntries);

    // The fewest last entries that have seen a period pass; null: all have not.
    private IEnumerable<Entry>? FindPeriod(TimeSpan period, bool countsGaps)
    {
        // A period of clock readings counts once, however often clocks have gone back and forth over it.
        var counted = new List<(long From, long To)>();
        var (age, plausible, hasJumped) = (0L, PlausibleSeconds(period), false);
        long[] elapsed = FindElapsed();
        for (int i = Entries.Count - 1; i > 0; i--)
        {
            (long from, long to) = (Entries[i - 1].Time, Entries[i].Time);
            foreach (var other in counted.Where(other => other.From < to && from < other.To))
                to = Math.Min(to, other.From);
            bool isGap = Entries[i].Time - from > plausible;
            if (to <= from || (isGap && !countsGaps))
                continue;
            counted.Add((from, to));
            long passed = Math.Min(to - from, elapsed[i] - elapsed[i - 1]);
            age += isGap && !hasJumped ? 0 : Math.Min(passed, plausible);
            hasJumped |= isGap;
            if (age >= period.TotalSeconds)
                return Entries.Skip(i - 1);
        }

        return null;
    }

    // For each entry, the sum of the forward steps up to it, without what the uptimes disprove.
    private long[] FindElapsed()
    {
        long[] elapsed = new long[Entries.Count];
        var latest = new Dictionary<ulong, int>();
        for (int i = 0; i < Entries.Count; latest[Entries[i].MountId] = i, i++)
        {
            elapsed[i] = i == 0 ? 0 : elapsed[i - 1] + Math.Max(Entries[i].Time - Entries[i - 1].Time, 0);
            if (!latest.TryGetValue(Entries[i].MountId, out int own) || !Entries[i].Follows(Entries[own]))
                continue;
            long limit = elapsed[own] + Entries[i].Uptime - Entries[own].Uptime + DriftSeconds;
            for (int later = i; elapsed[later] > limit; later--)
                elapsed[later] = limit;
        }

        return elapsed;
    }

    private Task WriteAsync(IObjectStore store, string key, CancellationToken cancellation) => store.WriteTextAsync(
        key,
        string.Concat(Entries.Select(entry =>
            $"{entry.Time} {entry.Seq}{(entry.IsCleaning ? " " + CleanWord : "")}\n"
            + (entry.MountId == 0 ? "" : $"{UptimeWord} {entry.MountId:x16} {entry.Uptime}\n"))),
        cancellation);

    /// <summary>One reading of a clock.</summary>
    /// <param name="Time">In seconds since 1970.</param>
    /// <param name="Seq">The volume's committed seq at that moment.</param>
    /// <param name="IsCleaning">A cleaning began then, and has recorded the deletions up to it.</param>
    internal readonly record struct Entry(long Time, ulong Seq, bool IsCleaning = false)
    {
        /// <summary>The rid of the reader's mount, which lasts no longer than one boot; 0: unknown.</summary>
        public ulong MountId { get; init; }

        /// <summary>The host's monotonic clock, in seconds.</summary>
        public long Uptime { get; init; }

        /// <summary>Reads both clocks of the host that has a mount.</summary>
        public static Entry Read(TimeProvider time, ulong mountId, ulong seq) =>
            new(time.GetUtcNow().ToUnixTimeSeconds(), seq)
            {
                MountId = mountId,
                Uptime = time.GetTimestamp() / time.TimestampFrequency,
            };

        /// <summary>Whether the uptimes measure the time since an earlier entry.</summary>
        public bool Follows(Entry earlier) => MountId != 0 && MountId == earlier.MountId && Uptime >= earlier.Uptime;
    }
}
