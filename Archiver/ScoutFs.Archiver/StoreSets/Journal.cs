using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Collects a process's recalls, releases, restores and commands, and writes them in batches. Thread-safe.
/// </summary>
/// <remarks>Noting an event only changes memory, so the journal delays no work, and its failure fails none.</remarks>
internal sealed class Journal(StoreSet set)
{
    // Beyond this, events are summed without their files.
    private const int MaxPending = 100_000;
    private const int EarlyFlushCount = MaxPending / 5;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LocatePause = TimeSpan.FromMilliseconds(50);

    private readonly Signal _changed = new();
    private readonly Channel<InodeDescription> _unlocated = Channel.CreateBounded<InodeDescription>(MaxPending);

    // It guards itself.
    private readonly Dictionary<Key, (long Time, long Bytes)> _pending = [];

    // Guarded by _pending. Work that has begun before the last batch may be noted after it.
    private (Dictionary<ulong, string> Latest, Dictionary<ulong, string> Earlier) _paths = ([], []);

    // A batch whose write has failed keeps its key, so that it counts once if it has arrived all the same.
    private (string Key, byte[] Bytes)? _unwritten;

    /// <summary>How long entries are kept; zero: none is written.</summary>
    public TimeSpan Keep { get; set; }

    /// <summary>On whose behalf this process works, unless an event says otherwise.</summary>
    public Actor Actor { get; set; } = Actor.Archiver;

    /// <summary>Counts the bytes of all recalls, so that it agrees with the journal.</summary>
    public Metric? Recalled { get; set; }

    private int Count
    {
        get
        {
            lock (_pending)
                return _pending.Count;
        }
    }

    /// <summary>Has the path of a file looked up now, because it may be deleted before its event is written.</summary>
    public void Locate(InodeDescription file)
    {
        if (Keep > TimeSpan.Zero)
            _ = _unlocated.Writer.TryWrite(file);
    }

    /// <summary>Notes an event of a file.</summary>
    public void Note(JournalEvent kind, ulong ino, ulong bytes, Actor? actor = null)
    {
        Add(new Key(kind, actor ?? Actor, ino, ""), (set.Time.GetUtcNow().ToUnixTimeSeconds(), (long)bytes));
        if (kind == JournalEvent.Recall)
            Recalled?.Add((long)bytes);
    }

    /// <summary>Notes a command with its arguments.</summary>
    public void NoteCommand(string text) =>
        Add(new Key(JournalEvent.Command, Actor, 0, text), (set.Time.GetUtcNow().ToUnixTimeSeconds(), 0));

    /// <summary>Writes what is noted until it is canceled. Not concurrently with <see cref="FlushAsync"/>.</summary>
    public Task RunAsync(IArchiveVolume volume, Action<string> warn, CancellationToken cancellationToken) =>
        Concurrency.RaceAsync(
            [end => LocateAlwaysAsync(volume, end), end => FlushAlwaysAsync(volume, warn, end)], cancellationToken);

    /// <summary>Writes what is noted, into the first store that takes it.</summary>
    /// <returns>Why that has failed; null if it has not.</returns>
    public async Task<string?> FlushAsync(IArchiveVolume volume, CancellationToken cancellationToken)
    {
        var failure = await Attempt.CatchAsync(
            async () =>
            {
                await WriteAsync(cancellationToken);
                _unwritten = Count == 0 ? null : await TakeAsync(volume, cancellationToken);
                await WriteAsync(cancellationToken);
            },
            exception => exception is StoreException or VolumeCallException or IOException);
        return failure is null ? null : $"The journal was not written: {failure.Message}";
    }

    private async Task FlushAlwaysAsync(IArchiveVolume volume, Action<string> warn, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = _changed.Next;
            if (Count == 0 && _unwritten is null)
                await changed.WaitAsync(cancellationToken);
            changed = _changed.Next;
            if (Count < EarlyFlushCount || _unwritten is not null)
                await Signal.WaitAsync(changed, Delay, set.Time, cancellationToken);
            if (await FlushAsync(volume, cancellationToken) is { } fault)
                warn($"{fault} Retrying.");
        }
    }

    private async Task LocateAlwaysAsync(IArchiveVolume volume, CancellationToken cancellationToken)
    {
        while (await _unlocated.Reader.WaitToReadAsync(cancellationToken))
        {
            await LocateAsync(volume, cancellationToken);
            await Task.Delay(LocatePause, set.Time, cancellationToken);
        }
    }

    private async Task LocateAsync(IArchiveVolume volume, CancellationToken cancellationToken)
    {
        var files = new List<InodeDescription>();
        while (files.Count < MaxPending && _unlocated.Reader.TryRead(out var file))
            files.Add(file);
        var above = await Attempt.OrDefaultAsync(
            () => Ancestors.FindAsync(volume, files, cancellationToken), exception => exception is VolumeCallException);
        lock (_pending)
        {
            foreach (var file in files.TakeWhile(_ => _paths.Latest.Count < MaxPending))
            {
                if (above?.PathsOf(file).FirstOrDefault() is { } path)
                    _paths.Latest[file.Inode.Ino] = path;
            }
        }
    }

    private void Add(Key key, (long Time, long Bytes) value)
    {
        if (Keep == TimeSpan.Zero)
            return;
        lock (_pending)
        {
            int before = _pending.Count;
            key = before < MaxPending ? key : key with { Ino = 0 };
            _pending[key] = _pending.TryGetValue(key, out var old) ? (old.Time, old.Bytes + value.Bytes) : value;
            if (before != _pending.Count && _pending.Count is 1 or EarlyFlushCount)
                _changed.Raise();
        }
    }

    private async Task<(string Key, byte[] Bytes)> TakeAsync(IArchiveVolume volume, CancellationToken cancellationToken)
    {
        await LocateAsync(volume, cancellationToken);
        List<Key> keys;
        Dictionary<ulong, string> located;
        lock (_pending)
        {
            keys = [.. _pending.Keys];
            located = _paths.Latest.UnionBy(_paths.Earlier, path => path.Key).ToDictionary();
            _paths = ([], _paths.Latest);
        }

        ulong fsid = volume.Fsid;

        // Without the volume, the amounts are still worth keeping.
        var paths = await Attempt.OrDefaultAsync(
            () => Ancestors.FindPathsAsync(volume, keys.Select(key => key.Ino).Except(located.Keys), cancellationToken),
            exception => exception is VolumeCallException);
        var users = keys.Select(key => key.Actor.User).Distinct().ToDictionary(user => user, Accounts.NameOf);
        var entries = new List<JournalEntry>(keys.Count);
        foreach (var key in keys)
        {
            (long Time, long Bytes) sum;
            lock (_pending)
                _ = _pending.Remove(key, out sum);
            entries.Add(new JournalEntry(
                sum.Time,
                $"{key.Event}".ToLowerInvariant(),
                set.Process.Host,
                users[key.Actor.User],
                NameText.Readable(key.Actor.Program),
                RecordText.Encode(located.GetValueOrDefault(key.Ino) ?? paths?.GetValueOrDefault(key.Ino) ?? ""),
                sum.Bytes,
                NameText.Readable(key.Text)));
        }

        return (JournalObjects.NewKey(fsid, set.Time.GetUtcNow()), JournalObjects.Encode(entries));
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        if (_unwritten is not var (key, bytes))
            return;
        Exception? first = null;
        foreach (var store in set.All.OrderBy(store => store.HasFailed))
        {
            if (await Attempt.OnStoreAsync(() => WriteToAsync(store)) is not { } failure)
            {
                _unwritten = null;
                return;
            }

            first ??= failure;
        }

        throw first!;

        async Task WriteToAsync(ArchiveStore store)
        {
            // The space that a full store keeps is for cleaning.
            if (await store.Reserve.IsSpentAsync(cancellationToken))
                throw new StoreException($"The store \"{store.Label.Name}\" is full.");
            _ = await store.WriteAsync(key, bytes.Length, [bytes], mayReplace: false, cancellationToken);
            await store.FlushAsync(cancellationToken);
        }
    }

    private readonly record struct Key(JournalEvent Event, Actor Actor, ulong Ino, string Text);
}
