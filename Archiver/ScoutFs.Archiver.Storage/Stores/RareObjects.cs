using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Replaces many requests for objects that seldom exist by one listing of their folder. Thread-safe.</summary>
internal sealed class RareObjects(IObjectStore store, TimeProvider time)
{
    // Fewer requests are cheaper than a listing.
    private const int MinAsked = 8;
    private const int MaxListed = 1000;
    private const int MaxFolders = 64;

    // How long another process's write may go unnoticed. An upload after a direct check can take as long.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(2);

    // A folder that was asked for this recently is still busy.
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(10);

    // Guarded by itself.
    private readonly Dictionary<string, Folder> _folders = [];

    /// <summary>Returns false if a recent listing lacks an object. Otherwise the caller must ask for it.</summary>
    public async Task<bool> MayHaveAsync(string key, CancellationToken cancellationToken)
    {
        string path = ObjectKind.FolderOf(key);
        Folder? folder;
        lock (_folders)
        {
            if (_folders.Count > MaxFolders)
                _folders.Clear();
            if (!_folders.TryGetValue(path, out folder) || time.GetElapsedTime(folder.Since) > Lifetime)
            {
                bool isBusy = folder?.AskedCount > MinAsked && time.GetElapsedTime(folder.Since) < MaxIdleTime;
                _folders[path] = folder = new(time.GetTimestamp(), new(end => ListAsync(path, end)));
                folder.AskedCount = isBusy ? MinAsked : 0;
            }

            if (++folder.AskedCount <= MinAsked)
                return true;
        }

        var keys = await folder.Keys.GetAsync(cancellationToken);
        return keys.Count == MaxListed || keys.Contains(key);
    }

    /// <summary>Forgets all listings, because this process has written such an object.</summary>
    public void Clear()
    {
        lock (_folders)
            _folders.Clear();
    }

    private async Task<HashSet<string>> ListAsync(string path, CancellationToken cancellationToken) =>
        await store.ListAsync(path, cancellationToken).Select(found => found.Key).Take(MaxListed)
            .ToHashSetAsync(null, cancellationToken);

    private sealed record Folder(long Since, SharedLoad<HashSet<string>> Keys)
    {
        public int AskedCount { get; set; }
    }
}
