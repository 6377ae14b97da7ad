using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Named problems of a volume, kept in the first store. Each makes <c>status</c> and the metrics unhealthy on
/// every node until it is cleared.</summary>
/// <remarks>A problem is one object with its message. Clearing empties the object, because the credentials may not
/// allow deletion. Both calls write only if something changes, so they can be made in every pass.</remarks>
internal static class StandingProblems
{
    /// <summary>Records a problem durably, or replaces its message.</summary>
    /// <param name="store">The first store.</param>
    /// <param name="fsid">The volume's number in the archive. All volumes that use it see the problem.</param>
    /// <param name="name">Lowercase letters, digits and "-".</param>
    /// <param name="message">What is wrong and what to do, in one line.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static Task ReportAsync(
        ArchiveView store, ulong fsid, string name, string message, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(message);
        return SetAsync(store, fsid, name, message + "\n", cancellationToken);
    }

    /// <summary>Clears a problem, if it is recorded.</summary>
    public static Task ClearAsync(ArchiveView store, ulong fsid, string name, CancellationToken cancellationToken) =>
        SetAsync(store, fsid, name, "", cancellationToken);

    /// <summary>The messages of all problems, by name.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> ListAsync(
        ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        string folder = FolderOf(fsid);
        var problems = new SortedDictionary<string, string>(StringComparer.Ordinal);
        await foreach (var found in store.ListAsync(folder, cancellationToken))
        {
            string name = found.Key[folder.Length..];
            if (found.Bytes > 0 && IsName(name)
                && (await store.ReadTextAsync(found.Key, cancellationToken))?.Trim() is { Length: > 0 } message)
                problems[name] = message;
        }

        return problems;
    }

    private static async Task SetAsync(
        ArchiveView store, ulong fsid, string name, string text, CancellationToken cancellationToken)
    {
        if (!IsName(name))
            throw new ArgumentException($"\"{name}\" is not the name of a problem.", nameof(name));
        string key = FolderOf(fsid) + name;
        if ((await store.ReadTextAsync(key, cancellationToken) ?? "") == text)
            return;
        await store.WriteTextAsync(key, text, cancellationToken);
        await store.FlushAsync(cancellationToken);
    }

    // Other files in the folder, such as .DS_Store or Thumbs.db, are ignored.
    private static bool IsName(string name) =>
        name.Length > 0 && name.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');

    private static string FolderOf(ulong fsid) => StoreKeys.OfVolume(fsid) + "problems/";
}
