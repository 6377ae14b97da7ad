using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Follows the pages of a listing. The listing is complete, or it fails; it is never endless.</summary>
internal static class Paging
{
    // Services send empty pages while they skip deleted objects.
    private const int MaxEmptyPages = 10_000;

    /// <summary>Returns the items of all pages.</summary>
    /// <param name="subject">What is listed and where, for a message.</param>
    /// <param name="fetch">Gets the page at a marker. That of the first page is the default value.</param>
    /// <param name="idOf">Identifies an item.</param>
    public static async IAsyncEnumerable<T> ReadAsync<T>(
        string subject, Func<Marker, Task<Page<T>>> fetch, Func<T, string> idOf)
    {
        var (markers, lastItems) = (new HashSet<Marker>(), new HashSet<string>());
        var (marker, emptyCount) = (default(Marker), 0);
        while (true)
        {
            var page = await fetch(marker);
            if (page.Items is [.., var last] && !lastItems.Add(idOf(last)) && page.IsTruncated)
                throw Fail("repeats a page");
            foreach (var item in page.Items)
                yield return item;
            if (!page.IsTruncated)
                yield break;
            (marker, emptyCount) = (page.Next, page.Items.Count == 0 ? emptyCount + 1 : 0);
            if (marker == default)
                throw Fail("cuts the listing short without saying where it continues");
            if (!markers.Add(marker))
                throw Fail("repeats a continuation token");
            if (emptyCount == MaxEmptyPages)
                throw Fail($"has sent {MaxEmptyPages} empty pages in a row");
        }

        StoreException Fail(string fault) => new(
            $"Cannot list {subject}: the service {fault}. Check the service, and any proxy or cache in front of it.");
    }

    /// <summary>Where a page begins. An empty text counts as none.</summary>
    internal readonly record struct Marker(string? Key, string? Token)
    {
        /// <summary>The key before the page.</summary>
        public string? Key { get; } = Key is "" ? null : Key;

        /// <summary>A continuation token, or the ID of a version, upload or part.</summary>
        public string? Token { get; } = Token is "" ? null : Token;
    }

    /// <summary>One response. <paramref name="Next"/> matters only if it is truncated.</summary>
    internal sealed record Page<T>(IReadOnlyList<T> Items, bool IsTruncated, Marker Next);
}
