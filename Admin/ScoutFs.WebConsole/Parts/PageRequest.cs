using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.WebConsole.Readings;
using ScoutFs.WebConsole.Sources;

namespace ScoutFs.WebConsole.Parts;

/// <summary>One request for a page: its volume, its query, and how long it may wait for data.</summary>
/// <param name="site">The host.</param>
/// <param name="page">The page's address.</param>
/// <param name="query">Returns a value of the query.</param>
/// <param name="deadline">Completes when the page must be rendered with what is known.</param>
public sealed class PageRequest(Site site, string page, Func<string, string?> query, Task deadline)
{
    public string Page => page;

    public DateTimeOffset Now { get; } = site.Time.GetUtcNow();

    public IReadOnlyList<VolumeView> Volumes { get; } = site.Read(isViewed: true);

    /// <summary>The selected volume; the first one if the query names none.</summary>
    public VolumeView Volume => Selected ?? Volumes[0];

    /// <summary>The query names a volume that this host does not have.</summary>
    public bool IsVolumeUnknown => this["volume"] is not null && Selected is null;

    private VolumeView? Selected =>
        Volumes.FirstOrDefault(one => this["volume"] == one.Id || this["volume"] == one.Name);

    /// <summary>A value of the query; null if it is missing or empty.</summary>
    public string? this[string key] => query(key) is { Length: > 0 } value ? value : null;

    /// <summary>A value of the query if it is one of some words, and otherwise the first of them.</summary>
    public string Choice(string key, params string[] words) =>
        words.FirstOrDefault(word => word == this[key]) ?? words[0];

    /// <summary>A number of the query; null if it is missing or invalid.</summary>
    public ulong? Number(string key) =>
        ulong.TryParse(this[key], NumberStyles.None, CultureInfo.InvariantCulture, out ulong number) ? number : null;

    /// <summary>The relative address of a page for the same volume. Null values are omitted.</summary>
    public string Link(string target, params (string Key, object? Value)[] values) => target + string.Concat(
        values.Prepend((Key: "volume", Value: Volumes.Count > 1 ? Volume.Id : null))
            .Where(one => one.Value is not null)
            .Select((one, i) => $"{(i == 0 ? '?' : '&')}{one.Key}={Uri.EscapeDataString($"{one.Value}")}"));

    /// <summary>What is known of a source by the deadline.</summary>
    public Task<Reading<T>> ReadAsync<T>(Source<T> source)
        where T : class => site.Cache.GetAsync(source, deadline);
}
