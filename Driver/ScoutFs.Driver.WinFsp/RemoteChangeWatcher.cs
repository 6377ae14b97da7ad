using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Tells the system what other nodes have changed of files and directories that programs have open.</summary>
/// <remarks>
/// <para>Of a volume that several nodes have, the system keeps nothing but pages of mapped files. It can be told to
/// drop them, but takes the file from whoever is writing to it meanwhile, and he may wait for the very lock that is to
/// go. So nobody waits for the system here: the lock goes at once, and a moment later the inode is looked at again. If
/// it has changed, the system is told, which drops the pages and wakes programs that watch (windows §7.2, §7.3).</para>
/// <para>Of directories the names are compared with those that were there before. Programs that watch one cannot be
/// told from others that have it open, so this is done for those that stay open. A program may hear twice of what was
/// changed on its own node. Any thread.</para>
/// </remarks>
internal sealed class RemoteChangeWatcher : IInodeCaches, IAsyncDisposable
{
    // Of a larger directory it is only said that something in it has changed.
    private const int MaxNames = 1000;

    // Others mostly change several things at a time, and get the lock for all of them.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly FileSystem _fs;
    private readonly OpenFiles _open;
    private readonly NameMap _map;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _end = new();

    // One wish is as good as many.
    private readonly Channel<bool> _ready = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    // Guarded by _latch.
    private readonly Lock _latch = new();
    private HashSet<ulong> _waiting = [];

    private Task _task = Task.CompletedTask;

    // The task's own.
    private readonly Dictionary<ulong, Known> _known = [];

    /// <summary>Creates it for a mount; it does not look yet.</summary>
    public RemoteChangeWatcher(FileSystem fs, OpenFiles open, NameMap map, TimeProvider time) =>
        (_fs, _open, _map, _time) = (fs, open, map, time);

    /// <summary>Called with the path of a file that has changed.</summary>
    public Action<string> Changed { get; set; } = static _ => { };

    /// <summary>Called with the path of a name that has come, and whether it is a directory's.</summary>
    public Action<string, bool> Added { get; set; } = static (_, _) => { };

    /// <summary>Called with the path of a name that has gone, and whether it was a directory's.</summary>
    public Action<string, bool> Removed { get; set; } = static (_, _) => { };

    /// <summary>Begins to look, once it is known whom to tell.</summary>
    public void Begin() => _task = Task.Run(RunAsync);

    /// <summary>A program has opened a file or directory.</summary>
    public void Watch(ulong ino)
    {
        lock (_latch)
            _ = _waiting.Add(ino);
        _ = _ready.Writer.TryWrite(true);
    }

    /// <inheritdoc/>
    public Task InvalidateAsync(ulong[] inos)
    {
        lock (_latch)
            _waiting.UnionWith(inos);
        _ = _ready.Writer.TryWrite(true);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    /// <remarks>Nothing to do: an inode is in use only while Windows has it open.</remarks>
    public Task EvictAsync(ulong[] inos, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _task;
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
                lock (_latch)
                    (inos, _waiting) = (_waiting, []);
                foreach (ulong ino in inos)
                    await PollAsync(ino);
                ForgetClosed();
            }
        }
        catch (OperationCanceledException)
        {
            // The drive is taken away.
        }
        catch (Exception exception)
        {
            _fs.Isolate($"The look for changes of other nodes met a broken invariant: {exception}");
        }
    }

    private async ValueTask PollAsync(ulong ino)
    {
        string[] paths = _open.PathsOf(ino);
        if (paths.Length == 0)
            return;
        var (error, item) = await _fs.GetAttributesAsync(ino, _end.Token);
        if (error != FsError.None)
            return;
        var before = _known.GetValueOrDefault(ino);
        if (before?.Version == item.Version)
            return;
        var names = InodeAccess.IsDirectory(item) ? await ListAsync(ino) : null;
        _known[ino] = new Known(item.Version, names);
        if (before is null)
            return;
        foreach (string path in paths)
        {
            if (names is null || before.Names is null)
                Changed(path);
            else
                Compare(path.TrimEnd('\\') + '\\', before.Names, names);
        }
    }

    private void Compare(string directory, Dictionary<ulong, Child> before, Dictionary<ulong, Child> now)
    {
        foreach (var (pos, child) in before)
        {
            if (!now.ContainsKey(pos))
                Removed(directory + child.Name, child.IsDirectory);
        }

        foreach (var (pos, child) in now)
        {
            if (!before.TryGetValue(pos, out var old))
                Added(directory + child.Name, child.IsDirectory);
            else if (old.Version != child.Version)
                Changed(directory + child.Name);
        }
    }

    // By position, which no other name ever gets; null: there are too many.
    private async ValueTask<Dictionary<ulong, Child>?> ListAsync(ulong directory)
    {
        var entries = new List<ListedEntry>();
        var (error, isEnd) = await _fs.ListAsync(directory, 0, entries, MaxNames, _end.Token);
        if (error != FsError.None || !isEnd)
            return null;
        var names = new Dictionary<ulong, Child>(entries.Count);
        foreach (var entry in entries)
        {
            // One that has gone since it was listed is told with the next look.
            (error, var item) = await _fs.GetAttributesAsync(entry.Ino, _end.Token);
            ulong version = error == FsError.None ? item.Version.Value : 0;
            names[entry.Pos] = new Child(_map.Decode(entry.Name), entry.Type == DirentType.Directory, version);
        }

        return names;
    }

    private void ForgetClosed()
    {
        foreach (ulong ino in _known.Keys)
        {
            if (_open.PathsOf(ino).Length == 0)
                _ = _known.Remove(ino);
        }
    }

    private readonly record struct Child(string Name, bool IsDirectory, ulong Version);

    private sealed record Known(ulong Version, Dictionary<ulong, Child>? Names);
}
