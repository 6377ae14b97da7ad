using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary>What the archiver downloads from stores that may bill it.</summary>
internal static class DownloadEstimate
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    /// <summary>The scrub settings of a new configuration for such a store.</summary>
    public static JsonObject NewScrubBudget() => new() { ["everyHours"] = 2160, ["bandwidth"] = "1M" };

    /// <summary>The lines that <c>init</c> prints; none if all stores are directories.</summary>
    /// <param name="settings">The configuration.</param>
    /// <param name="usedBytes">The online data of the volume; 0 if that is unknown.</param>
    public static IEnumerable<string> Describe(ArchiverSettings settings, ulong usedBytes)
    {
        var billed = settings.Stores.Where(store => !store.IsDirectory).Select(store => store.Location).ToList();
        if (billed.Count == 0)
            yield break;
        yield return $"Expected downloads from {string.Join(" and from ", billed)}, which the service may bill:";
        yield return settings.Archive.ReadsBack
            ? $"  New data once, and again if it is released more than {CopyEvidence.Lifetime.Days} days later."
            : "  New data once, when it is released.";
        yield return "  Recalled data once. Cold copies that need no restore: once a year, by the scrub.";
        var (every, limit) = (settings.Scrub.Every, settings.Scrub.BytesPerSecond);
        if (every == TimeSpan.Zero)
            yield break;
        double most = limit == 0 ? long.MaxValue : limit * Month.TotalSeconds;
        yield return $"  The scrub: {Monthly(1L << 40)} a month for a TiB of copies that are not cold"
            + (usedBytes < 1 << 30 ? "." : $", so {Monthly(usedBytes)} for what is online now.");
        yield return limit == 0
            ? "  Set scrub.bandwidth to limit that."
            : $"  scrub.bandwidth limits it to {TextOf(most)} a month for each archiver, which covers "
                + $"{TextOf(limit * every.TotalSeconds)} within scrub.everyHours.";

        string Monthly(double bytes) => TextOf(Math.Min(most, bytes * (Month / every)));
    }

    private static string TextOf(double bytes) => ByteText.Of((long)bytes);
}
