using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Commands;

/// <summary>The lines of "explain" about a copy.</summary>
internal static class CopyText
{
    /// <summary>Says which stores have it, by its length, and which of them a release requires.</summary>
    public static async Task<IReadOnlyList<(string Name, string Text)>> DescribeAsync(
        ContentsArchive contents, CopyRecord copy, ReleaseSettings policy, CancellationToken cancellationToken)
    {
        var stores = contents.Store.Set.All;
        if (stores.Count == 1)
        {
            bool isThere = await contents.IsThereAsync(copy, cancellationToken);
            string key = (await contents.FindKeysAsync(copy, cancellationToken))[0];
            return [("copy", $"{key}{(isThere ? "" : " IS MISSING: run verify")}")];
        }

        var states = await Task.WhenAll(stores.Select(async store =>
            ("store", $"{store.Label.Name} ({store.Name}): {await FindStateAsync(store)}")));
        string named = policy.Stores.Count == 0 ? "" : $", including {string.Join(", ", policy.Stores)}";
        var set = contents.Store.Set;
        string needs = $"{policy.RequiredCopies(set)} of {set.Holding(policy.Placement).Count()} copies{named}";
        return [("copy", copy.Key), .. states, ("needs", needs)];

        async Task<string> FindStateAsync(ArchiveStore store)
        {
            try
            {
                bool isPlaced = Placement.Includes(policy.Placement, store.Label);
                return await store.CheckAsync(cancellationToken) is { } fault ? $"unavailable: {fault}"
                    : await contents.ForStore(store).IsThereAsync(copy, cancellationToken)
                        ? (isPlaced ? "present" : "present, but surplus")
                    : !isPlaced ? "not among the stores of its rule"
                    : store.IsFirst ? "IS MISSING: run verify"
                    : "not replicated yet, or missing";
            }
            catch (StoreException exception)
            {
                return $"unavailable: {exception.Message}";
            }
        }
    }
}
