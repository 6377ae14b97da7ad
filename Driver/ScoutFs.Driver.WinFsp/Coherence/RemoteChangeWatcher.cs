using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Coherence;

/// <summary>Notifies Windows of other nodes' changes to files and directories that are open on this node.</summary>
/// <remarks>
/// <para>In cluster mode Windows caches only the pages of mapped files. Invalidating them locks the file against
/// writers, and a writer may be waiting for the very cluster lock that is being released. So the release never waits
/// for Windows: the lock is released immediately, and the inode is polled shortly afterwards. If it has changed, a
/// notification invalidates the pages and wakes the watching applications.</para>
/// <para>For a directory, the entries are compared with the previous listing. Watchers cannot be distinguished from
/// other opens, so this is done for every directory that stays open, and for the nearest directories below one that is
/// open for listing. An application may be notified twice of a change made on its own node. Thread-safe.</para>
/// <para>Applications also learn of entries between two polls, by creating or listing them. Their removal is reported
/// although no poll has seen them.</para>
/// </remarks>
internal sealed class RemoteChangeWatcher : IInodeCaches, IAsyncDisposable
{
    // In larger directories, changes of files are not reported, because each inode would have to be read.
    private const int MaxNames = 1000;

    // Larger directories are compared if they are open for listing, within these bounds, which take about 40 MB.
    // Beyond them, only new entries and a change of the directory itself are reported.
    private const int MaxOpenNames = 20_000;
    private const int MaxLargeDirectories = 16;

    // Bounds of the subdirectories that are watched: below one open directory, and on the whole drive.
    private const int MaxTreeDirectories = 1000;
    private const int MaxTreeNames = 20_000;
    private const int MaxDirectories = 4000;

    // Other nodes usually make several changes in a row. The delay lets them keep the lock for all of them.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly FileSystem _fs;
    private readonly OpenFiles _open;
    private readonly NameMap _map;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _end = new();

    // Wakeups coalesce.
    private readonly Channel<bool> _ready = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private HashSet<ulong> _waiting = [];

    // The inodes that wait or are being polled because their lock was released; same guard.
    private readonly HashSet<ulong> _released = [];

    // The open and the watched directories; same guard.
    private readonly Dictionary<ulong, DirectoryState> _directories = [];

    private Task _task = Task.CompletedTask;
    private volatile bool _isIsolated;

    // The changes of entries that evictions have reported, and when.
    private readonly ConcurrentDictionary<(string Path, ulong Ino, bool IsAdded), long> _reported = new();

    // Accessed only by the polling task.
    private readonly Dictionary<ulong, Known> _known = [];
    private readonly HashSet<ulong> _newDirectories = [];

    // The watched subdirectories and their paths. Each is in use, so that the engine reports the release of its lock.
    private Dictionary<ulong, List<string>> _below = [];

    /// <summary>Creates the watcher without starting it.</summary>
    public RemoteChangeWatcher(FileSystem fs, OpenFiles open, NameMap map, TimeProvider time) =>
        (_fs, _open, _map, _time) = (fs, open, map, time);

    /// <summary>Called with the path of a file that has changed.</summary>
    public Action<string> Changed { get; set; } = static _ => { };

    /// <summary>Called with the path of a new entry, and whether it is a directory.</summary>
    public Action<string, bool> Added { get; set; } = static (_, _) => { };

    /// <summary>Called with the path of a removed entry, and whether it was a directory.</summary>
    public Action<string, bool> Removed { get; set; } = static (_, _) => { };

    /// <summary>Called for an open inode that another node may have renamed.</summary>
    public Func<ulong, CancellationToken, ValueTask> Moved { get; set; } = static (_, _) => default;

    /// <summary>Called with an open inode that another node may have written, and its data_version.</summary>
    public Action<ulong, ulong?> Written { get; set; } = static (_, _) => { };

    /// <summary>Starts polling. The callbacks must be set first.</summary>
    public void Begin() => _task = Task.Run(RunAsync);

    /// <summary>Starts watching a file or directory that an application has opened.</summary>
    public void Watch(ulong ino)
    {
        // The call that added the first inode has sent the wakeup.
        lock (_mutex)
        {
            if (!_waiting.Add(ino) || _waiting.Count > 1)
                return;
        }

        _ = _ready.Writer.TryWrite(true);
    }

    /// <summary>Notes an open of a directory, so that the first poll reports what has changed since.</summary>
    /// <param name="ino">The directory.</param>
    /// <param name="nextPos">The position of its next entry.</param>
    public void NoteOpen(ulong ino, ulong nextPos)
    {
        // A watcher has its own handle, so a directory that is only opened to be listed needs no notes.
        lock (_mutex)
        {
            if (_directories.TryGetValue(ino, out var state))
                state.MayBeWatched = true;
            else
                _directories[ino] = new DirectoryState(nextPos);
        }
    }

    /// <summary>Notes an entry that this node has added, or has listed for an application.</summary>
    public void NoteEntry(ulong directory, ReadOnlySpan<byte> name, ulong ino, bool isDirectory, bool isListed = false)
    {
        lock (_mutex)
        {
            if (!_directories.TryGetValue(directory, out var state) || state.IsLarge
                || (isListed && !state.MayBeWatched))
            {
                return;
            }

            var shown = state.Shown ??= [];
            if (shown.Count < MaxTreeNames)
                _ = shown.Add(new Child(ino, _map.Decode(name), isDirectory, 0));
            if (shown.Count <= MaxNames)
                return;
        }

        // The poll empties the set.
        Watch(directory);
    }

    /// <summary>Polls an open inode soon; false if the mount is isolated.</summary>
    public bool TryPoll(ulong ino)
    {
        if (!_isIsolated)
            Watch(ino);
        return !_isIsolated;
    }

    /// <summary>Notes and completes what Windows has told watchers about an eviction: a removal or a rename.</summary>
    /// <param name="path">The path.</param>
    /// <param name="old">An open of the evicted file.</param>
    /// <param name="successor">The inode that the path leads to now; 0: none.</param>
    public void Replaced(string path, OpenFile old, ulong successor)
    {
        if (old.Stream is not null)
            return;
        long now = _time.GetTimestamp();
        _reported[(path, old.Ino, false)] = now;
        if (NameEvictions.IsUnused(old.Path))
            Removed(old.Path, old.AppearsAsDirectory);
        else if (old.Path != path)
            _reported[(old.Path, old.Ino, true)] = now;
        if (successor == 0)
            return;
        _reported[(path, successor, true)] = now;
        Added(path, old.AppearsAsDirectory);
    }

    /// <inheritdoc/>
    public Task InvalidateAsync(ulong[] inos)
    {
        lock (_mutex)
        {
            foreach (ulong ino in inos)
            {
                _ = _waiting.Add(ino);
                _ = _released.Add(ino);
            }
        }

        _ = _ready.Writer.TryWrite(true);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    /// <remarks>Nothing to do: an inode is in use only while Windows has it open or it is watched.</remarks>
    public Task EvictAsync(ulong[] inos, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _task;
        foreach (ulong ino in _below.Keys)
            _fs.Close(ino, hasNoLinks: false);
        _end.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                _ = await _ready.Reader.ReadAsync(_end.Token);
                await Task.Delay(Pause, _time, _end.Token);
                HashSet<ulong> inos;
                lock (_mutex)
                    (inos, _waiting) = (_waiting, []);

                // Parents first, so that a renamed directory reports its changes under its new path.
                foreach (var level in inos.GroupBy(DepthOf).OrderBy(static level => level.Key).ToArray())
                {
                    foreach (ulong ino in level)
                        await PollAsync(ino);
                    await WatchSubtreesAsync();
                }

                if (inos.Count == 0)
                    await WatchSubtreesAsync();
                ForgetClosed();
                lock (_mutex)
                    _released.IntersectWith(_waiting);
            }
        }
        catch (OperationCanceledException)
        {
            // The drive is being unmounted.
        }
        catch (Exception exception)
        {
            _fs.Isolate($"Internal error while polling for changes by other nodes: {exception}");
        }
    }

    private int DepthOf(ulong ino) => _below.TryGetValue(ino, out var paths) ? paths[0].AsSpan().Count('\\') : 0;

    private async ValueTask PollAsync(ulong ino)
    {
        string[] paths = _below.TryGetValue(ino, out var below)
            ? [.. below.Union(_open.PathsOf(ino), StringComparer.Ordinal)]
            : _open.PathsOf(ino);
        if (paths.Length == 0)
            return;

        // Taken first: the listing would lack an entry that is added after it.
        var (firstPos, shown) = TakeShown(ino);
        var (error, item) = await _fs.GetAttributesAsync(ino, _end.Token);

        // Other nodes may change the file from now on, so Windows must drop its mapped pages.
        _isIsolated |= error == FsError.Isolated;
        if (error == FsError.Isolated)
            Array.ForEach(paths, Changed);
        if (error != FsError.None)
            return;
        var before = _known.GetValueOrDefault(ino);
        if (before?.Version == item.Version)
        {
            // A watched subdirectory may have been opened since.
            if (InodeAccess.IsDirectory(item) && before.Names is null && MayListLarge(ino))
                before = await ReadAsync(ino, item);
            await ReportVanishedAsync(ino, paths, shown, before, before);
            return;
        }

        if (IsReleased(ino))
        {
            Written(ino, item.DataVersion);
            await Moved(ino, _end.Token);
        }

        var now = await ReadAsync(ino, item);
        var names = now.Names;

        // Everything in a new directory is new too.
        bool isNew = _newDirectories.Remove(ino);
        if (isNew)
            before ??= new Known(0, [], 0);
        await ReportVanishedAsync(ino, paths, shown, before, now);
        if (InodeAccess.IsDirectory(item) && (names is null || before?.Names is null) && (isNew || IsReleased(ino)))
        {
            // A directory that was moved here can have millions of entries, which would delay all other polls.
            await ReportAddedAsync(
                ino, paths, before?.NextPos ?? firstPos ?? now.NextPos, now.NextPos,
                isNew ? MaxTreeNames : int.MaxValue);
        }

        if (before is null && !HasChangedSinceOpen(ino, item))
            return;
        foreach (string path in paths)
        {
            if (names is null || before?.Names is null)
                Changed(path);
            else
                await CompareAsync(path.TrimEnd('\\') + '\\', before.Names, names);
        }
    }

    private (ulong? FirstPos, HashSet<Child>? Shown) TakeShown(ulong ino)
    {
        lock (_mutex)
        {
            if (!_directories.TryGetValue(ino, out var state))
                return default;
            (var shown, state.Shown) = (state.Shown, null);
            return (state.FirstPos, shown);
        }
    }

    // Replaces what is known of an inode.
    private async ValueTask<Known> ReadAsync(ulong ino, InodeItem item)
    {
        if (!InodeAccess.IsDirectory(item))
            return _known[ino] = new Known(item.Version, null, item.NextReaddirPos);
        bool mayBeLarge = MayListLarge(ino);
        var names = (mayBeLarge ? await TryListNewestAsync(ino, item) : null)
            ?? await ListAsync(ino, [], 0, item.NextReaddirPos, mayBeLarge ? MaxOpenNames : MaxNames);
        lock (_mutex)
        {
            var state = CollectionsMarshal.GetValueRefOrAddDefault(_directories, ino, out _)
                ??= new DirectoryState(item.NextReaddirPos);
            (state.MayBeWatched, state.IsLarge) = (true, names is null);
        }

        bool isHuge = names is null && (mayBeLarge || _known.GetValueOrDefault(ino) is { IsHuge: true });
        return _known[ino] = new Known(item.Version, names, item.NextReaddirPos, isHuge);
    }

    private bool MayListLarge(ulong directory)
    {
        var known = _known.GetValueOrDefault(directory);
        return known is not { IsHuge: true } && _open.PathsOf(directory, AccessRights.ReadData).Length > 0
            && (known?.Names?.Count > MaxNames
                || _known.Values.Count(static other => other.Names?.Count > MaxNames) < MaxLargeDirectories);
    }

    // Reports the removal of entries that applications know of, but that are in neither listing.
    private async ValueTask ReportVanishedAsync(
        ulong directory, string[] paths, HashSet<Child>? shown, Known? before, Known now)
    {
        if (shown is null || now.Names is null || !IsReleased(directory))
            return;
        var listed = now.Names.Values.Concat(before?.Names?.Values.AsEnumerable() ?? [])
            .Select(static child => child.Name).ToHashSet();
        foreach (var child in shown.Where(child => listed.Add(child.Name)))
        {
            foreach (string parent in paths.Select(static path => path.TrimEnd('\\') + '\\'))
            {
                if (!await IsReportedAsync(parent, child, false))
                    Removed(parent + child.Name, child.IsDirectory);
            }

            // This node may have added the name again since the listing.
            Watch(directory);
        }
    }

    // Without two listings to compare, the positions tell which entries are new.
    private async ValueTask ReportAddedAsync(ulong directory, string[] paths, ulong pos, ulong endPos, int maxCount)
    {
        var entries = new List<ListedEntry>();
        for (int count = 0; pos < endPos && count < maxCount; count += entries.Count)
        {
            var (error, isEnd) = await _fs.ListAsync(directory, pos, entries, MaxNames, _end.Token);
            if (error != FsError.None)
                return;
            foreach (var entry in entries.TakeWhile(entry => entry.Pos < endPos))
            {
                var child = new Child(entry.Ino, _map.Decode(entry.Name), entry.Type == DirentType.Directory, 0);
                foreach (string parent in paths.Select(static path => path.TrimEnd('\\') + '\\'))
                {
                    if (!await IsReportedAsync(parent, child, true))
                        Added(parent + child.Name, child.IsDirectory);
                }

                if (child.IsDirectory)
                    _ = _newDirectories.Add(child.Ino);
            }

            pos = isEnd ? endPos : entries[^1].Pos + 1;
        }
    }

    // The first poll follows the open, and Windows may have read pages in between.
    private bool HasChangedSinceOpen(ulong ino, InodeItem item) => IsReleased(ino) && InodeAccess.IsRegular(item)
        && _open.ListOf(ino).Exists(file => file.KnownDataVersion != item.DataVersion);

    private bool IsReleased(ulong ino)
    {
        lock (_mutex)
            return _released.Contains(ino);
    }

    private async Task CompareAsync(string directory, Dictionary<ulong, Child> before, Dictionary<ulong, Child> now)
    {
        foreach (var (pos, child) in before)
        {
            if (!child.IsSameEntry(now.GetValueOrDefault(pos)) && !await IsReportedAsync(directory, child, false))
                Removed(directory + child.Name, child.IsDirectory);
        }

        foreach (var (pos, child) in now)
        {
            var old = before.GetValueOrDefault(pos);
            bool isNew = !child.IsSameEntry(old);
            if (isNew && !await IsReportedAsync(directory, child, true))
                Added(directory + child.Name, child.IsDirectory);
            else if (!isNew && old.Version != child.Version && before.Count <= MaxNames && now.Count <= MaxNames)
                Changed(directory + child.Name);
            if (isNew && child.IsDirectory)
                _ = _newDirectories.Add(child.Ino);
        }
    }

    // The driver reports the rename by which the handles of an open file follow it.
    private async ValueTask<bool> IsReportedAsync(string directory, Child child, bool isAdded)
    {
        await Moved(child.Ino, _end.Token);
        return _reported.TryRemove((directory + child.Name, child.Ino, isAdded), out long at) && IsRecent(at);
    }

    private bool IsRecent(long timestamp) => _time.GetElapsedTime(timestamp) < 10 * Pause;

    // Selects the subdirectories to watch from the known listings, and reads some of those that are not known yet.
    private async ValueTask WatchSubtreesAsync()
    {
        for (int names = 0; ;)
        {
            var below = SelectSubdirectories();
            ulong[] missing = [.. below.Keys.Where(ino => !_below.ContainsKey(ino))];
            foreach (ulong ino in _below.Keys.Where(ino => !below.ContainsKey(ino)))
                _fs.Close(ino, hasNoLinks: false);
            _below = below.Where(pair => _below.ContainsKey(pair.Key)).ToDictionary();
            int watched = _below.Count;
            foreach (ulong ino in missing)
            {
                // Changes that have been reported meanwhile go first.
                if (names >= MaxNames)
                {
                    _ = _ready.Writer.TryWrite(true);
                    return;
                }

                if ((await _fs.OpenByHandleAsync(ino, _end.Token)).Error != FsError.None)
                    continue;
                _below[ino] = below[ino];
                await PollAsync(ino);
                names += 1 + (_known.GetValueOrDefault(ino)?.Names?.Count ?? 0);
            }

            if (_below.Count == watched)
                break;
        }

        _newDirectories.Clear();
    }

    // Breadth first, so that the bounds cut off the deepest directories.
    private Dictionary<ulong, List<string>> SelectSubdirectories()
    {
        var below = new Dictionary<ulong, List<string>>();
        foreach (ulong root in _known.Where(static pair => pair.Value.Subdirectories.Length > 0).Select(
            static pair => pair.Key))
        {
            var queue = new Queue<(ulong Ino, string Path)>(
                _open.PathsOf(root, AccessRights.ReadData).Select(path => (root, path.TrimEnd('\\'))));
            var (directories, names) = (MaxTreeDirectories, MaxTreeNames);
            while (names > 0 && queue.TryDequeue(out var parent))
            {
                var known = _known.GetValueOrDefault(parent.Ino);
                names -= known?.Names?.Count is int count and <= MaxNames ? count : 0;
                foreach (var child in known?.Subdirectories ?? [])
                {
                    if (directories-- <= 0 || below.Count >= MaxDirectories)
                        break;
                    string path = $@"{parent.Path}\{child.Name}";
                    var paths = CollectionsMarshal.GetValueRefOrAddDefault(below, child.Ino, out _) ??= [];
                    if (!paths.Contains(path))
                        paths.Add(path);
                    queue.Enqueue((child.Ino, path));
                }
            }
        }

        return below;
    }

    // Each call of a listing can take the lock from a writer. So in a large directory only the newest entries are read
    // again, if the directory's size, which is the sum of its names' lengths, shows that no other is gone.
    private async ValueTask<Dictionary<ulong, Child>?> TryListNewestAsync(ulong directory, InodeItem item)
    {
        if (_known.GetValueOrDefault(directory)?.Names is not { Count: > MaxNames } before)
            return null;
        ulong firstPos = before.Keys.Order().ElementAt(before.Count - (MaxNames / 2));
        var older = before.Where(entry => entry.Key < firstPos).ToDictionary();
        var names = await ListAsync(directory, older, firstPos, item.NextReaddirPos, MaxOpenNames);
        long? bytes = names?.Values.Sum(static child => (long)child.NameBytes);
        return names?.Count > MaxNames && bytes == (long)item.Size.Value ? names : null;
    }

    // Adds the entries from firstPos on, by position; null if there are too many. Those from endPos on are left to the
    // next poll.
    private async ValueTask<Dictionary<ulong, Child>?> ListAsync(
        ulong directory, Dictionary<ulong, Child> names, ulong firstPos, ulong endPos, int maxCount)
    {
        List<ListedEntry> entries = [], batch = [];
        for (ulong pos = firstPos; pos < endPos;)
        {
            // A listing that reaches its limit does not know whether it is complete.
            var (error, isEnd) = await _fs.ListAsync(directory, pos, batch, MaxNames + 1, _end.Token);
            entries.AddRange(batch.TakeWhile(entry => entry.Pos < endPos));
            if (error != FsError.None || names.Count + entries.Count > maxCount)
                return null;
            pos = isEnd ? endPos : batch[^1].Pos + 1;
        }

        bool hasVersions = names.Count + entries.Count <= MaxNames;
        foreach (var entry in entries)
        {
            // An entry that was removed after the listing is reported by the next poll.
            var (error, item) = hasVersions ? await _fs.GetAttributesAsync(entry.Ino, _end.Token) : default;
            ulong version = error == FsError.None ? item.Version.Value : 0;
            names[entry.Pos] = new Child(
                entry.Ino, _map.Decode(entry.Name), entry.Type == DirentType.Directory, version, entry.Name.Length);
        }

        return names;
    }

    private void ForgetClosed()
    {
        foreach (var report in _reported.Where(report => !IsRecent(report.Value)))
            _ = _reported.TryRemove(report);
        foreach (ulong ino in _known.Keys)
        {
            if (!_below.ContainsKey(ino) && _open.PathsOf(ino).Length == 0)
                _ = _known.Remove(ino);
        }

        // Under the mutex, so that a concurrent open either is seen here or finds no state.
        lock (_mutex)
        {
            foreach (ulong ino in _directories.Keys)
            {
                if (!_below.ContainsKey(ino) && _open.PathsOf(ino).Length == 0)
                    _ = _directories.Remove(ino);
            }
        }
    }

    private readonly record struct Child(ulong Ino, string Name, bool IsDirectory, ulong Version, int NameBytes = 0)
    {
        // A rename can put another inode, or another spelling, at the same position.
        public bool IsSameEntry(Child other) => Ino == other.Ino && Name == other.Name;
    }

    private sealed class DirectoryState(ulong firstPos)
    {
        // The position of the next entry when the directory was opened.
        public ulong FirstPos => firstPos;

        public bool MayBeWatched { get; set; }

        public bool IsLarge { get; set; }

        // The entries that applications have learned of since the last poll.
        public HashSet<Child>? Shown { get; set; }
    }

    // A huge directory has exceeded MaxOpenNames, so later polls do not read that many entries in vain.
    private sealed record Known(ulong Version, Dictionary<ulong, Child>? Names, ulong NextPos, bool IsHuge = false)
    {
        public Child[] Subdirectories { get; } = [.. Names?.Values.Where(static child => child.IsDirectory) ?? []];
    }
}
