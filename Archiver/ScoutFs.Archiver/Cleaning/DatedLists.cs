using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Lists in a folder of the store, for a later cleaning. Each is named TIME.SEQ.ID.</summary>
/// <remarks>They only say what to examine. The loss of one delays that until the next sweep.</remarks>
internal sealed class DatedLists(ArchiveView store, string folder)
{
    /// <summary>Writes a list. It is durable after the next flush.</summary>
    public Task AddAsync(long time, ulong seq, IEnumerable<string> lines, CancellationToken cancellationToken) =>
        store.WriteTextAsync(
            $"{folder}{time}.{seq}.{UniqueIds.New():n}",
            string.Concat(lines.Select(line => line + "\n")),
            cancellationToken);

    /// <summary>The keys of the lists from before a limit.</summary>
    public async Task<List<string>> ListAsync(RetentionLimit limit, CancellationToken cancellationToken) =>
        await store.ListAsync(folder, cancellationToken)
            .Select(found => found.Key)
            .Where(key => key[folder.Length..].Split('.') is [var first, var second, var id]
                && Guid.TryParseExact(id, "n", out _)
                && long.TryParse(first, CultureInfo.InvariantCulture, out long time) && time < limit.Time
                && ulong.TryParse(second, CultureInfo.InvariantCulture, out ulong seq) && seq <= limit.Seq)
            .ToListAsync(cancellationToken);

    /// <summary>The complete lines of a list.</summary>
    public async Task<IEnumerable<string>> ReadAsync(string key, CancellationToken cancellationToken) =>
        (await store.ReadTextAsync(key, cancellationToken) ?? "").Split('\n').SkipLast(1);
}
