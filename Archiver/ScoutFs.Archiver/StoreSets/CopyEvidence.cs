using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Records which copies were verified in one store, so that they can count without another read. Thread-safe.
/// </summary>
/// <remarks>
/// <para>A read is evidence only for the version that the store had reported before it. A recall does not wait for
/// that report, so it only renews evidence that exists.</para>
/// <para>Lost evidence costs a read, and nothing else. So a note that cannot be written is dropped, and concurrent
/// processes may overwrite each other's notes.</para>
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="location">Its URL; empty for a directory, whose versions identify the file itself.</param>
/// <param name="time">The clock.</param>
internal sealed class CopyEvidence(IObjectStore store, string location, TimeProvider time)
{
    /// <summary>How long a read counts in a store that checksums its data.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(7);

    /// <summary>How long it counts for a cold copy.</summary>
    public static readonly TimeSpan ColdLifetime = TimeSpan.FromDays(365);

    private const int ParallelCount = 16;
    private const int MaxUnsaved = 256;
    private const int MaxPartlyRead = 1000;
    private const int MaxCached = 16;
    private const ulong MaxTrialBytes = 8 << 20;

    // Other reads wait so long for the first small one, which may save each of them a request.
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromSeconds(1);

    // Younger evidence is not renewed. The clocks of nodes may differ by as much.
    private static readonly TimeSpan Resolution = TimeSpan.FromDays(1);

    // A release needs the note of a container for each batch of its members.
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(5);

    private readonly string _place = EvidenceNote.DigestOf(location.TrimEnd('/'));
    private readonly ConcurrentDictionary<string, (EvidenceNote Note, long Since)> _cached = new();
    private readonly KeyedLock<string> _saving = new();
    private readonly RareObjects _notes = new(store, time);
    private readonly TaskCompletionSource _trial = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();

    // Guarded by _lock. The starts of the pieces that were read, their bytes, and the time of the first.
    private readonly Dictionary<CopyRecord, (HashSet<ulong> Starts, ulong Bytes, long Time)> _partlyRead = [];

    // Guarded by _lock.
    private Dictionary<Subject, Dictionary<ulong, long>> _unsaved = [];

    // The store's response to a read has said the same as its assessment.
    private volatile bool _readsAssess;

    // Interlocked: a read has become the trial.
    private bool _hasTrial;

    /// <summary>The last object that was assessed has no version, so each release reads its copy.</summary>
    public bool? LacksVersions { get; set; }

    /// <summary>So much is unsaved that a caller who may wait should call <see cref="SaveAsync"/>.</summary>
    public bool IsDue
    {
        get
        {
            lock (_lock)
                return _unsaved.Count >= MaxUnsaved;
        }
    }

    private long Now => time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Assesses a data object together with its map, if it has one.</summary>
    public static async Task<Assessment?> AssessAsync(
        IObjectStore store, string key, string? mapKey, CancellationToken cancellationToken)
    {
        if (mapKey is null)
            return await store.AssessAsync(key, cancellationToken);
        var both = await Task.WhenAll(
            store.AssessAsync(key, cancellationToken), store.AssessAsync(mapKey, cancellationToken));
        return both is [{ } data, { } map] ? data.And(map) : null;
    }

    /// <summary>Runs a read of a copy that has an object of its own, and returns an assessment that is not newer than
    /// the bytes; null if there is none.</summary>
    public async Task<Assessment?> AssessReadAsync(CopyRecord copy, Func<Task> read, CancellationToken end)
    {
        bool isSmall = copy is { IsMapped: false, Bytes: <= MaxTrialBytes };
        bool isTrial = isSmall && !Interlocked.Exchange(ref _hasTrial, true);
        if (isSmall && !isTrial)
            await _trial.Task.WaitAsync(TrialTimeout, time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            bool isWitnessed = _readsAssess && !copy.IsMapped;
            var before = isWitnessed
                ? null
                : await AssessAsync(store, copy.Key, copy.IsMapped ? copy.MapKey : null, end);
            var seen = await ReadWitness.RunAsync(store, copy.Key, read, end);
            if (!copy.IsMapped)
                _readsAssess = seen is not null && (isWitnessed || seen == before);
            return isWitnessed ? seen : before;
        }
        finally
        {
            if (isTrial)
                _trial.SetResult();
        }
    }

    /// <summary>The note of an object; null if it has none.</summary>
    public async Task<EvidenceNote?> FindAsync(string key, CancellationToken cancellationToken)
    {
        if (_cached.TryGetValue(key, out var cached) && time.GetElapsedTime(cached.Since) < CacheLifetime)
            return cached.Note;
        if (_cached.Count >= MaxCached)
            _cached.Clear();
        var note = await ReadAsync(key, cancellationToken);
        if (note?.Reads.Count > 1)
            _cached[key] = (note, time.GetTimestamp());
        return note;
    }

    /// <summary>Whether a note is of this store, and of the version that its object has now.</summary>
    public bool Matches(EvidenceNote note, Assessment now) =>
        (note.Place, note.Bytes, note.Version) == (_place, now.Bytes, now.Version);

    /// <summary>Whether a note lets a copy count without a read.</summary>
    public bool Proves(EvidenceNote note, Assessment now, CopyRecord copy) =>
        Matches(note, now) && (now.IsCold || now.IsChecksummed)
        && note.Reads.TryGetValue(EvidenceNote.IdOf(copy.Sha256), out long read)
        && read - Now <= Resolution.TotalSeconds && Now - read <= (now.IsCold ? ColdLifetime : Lifetime).TotalSeconds;

    /// <summary>Replaces the note of an object that was written, assessed, and then read back.</summary>
    public Task RecordAsync(
        string key, Assessment? before, IEnumerable<string> checksums, CancellationToken cancellationToken)
    {
        long now = Now;
        var reads = checksums.Select(EvidenceNote.IdOf).Distinct().ToDictionary(id => id, _ => now);
        return before?.Version is { } version
            ? Attempt.OnStoreAsync(() => WriteAsync(key, new(_place, before.Bytes, version, reads), cancellationToken))
            : Task.CompletedTask;
    }

    /// <summary>Notes in memory that a copy was read intact from an object.</summary>
    /// <param name="key">The object.</param>
    /// <param name="copy">The copy.</param>
    /// <param name="before">The object's assessment before the read; null: only existing evidence is renewed.</param>
    public void Add(string key, CopyRecord copy, Assessment? before = null) => Add(key, copy, before, Now);

    /// <summary>Notes that one piece was read intact. All pieces together renew the evidence of their copy.</summary>
    public void AddPiece(CopyRecord copy, ContentsPiece piece)
    {
        lock (_lock)
        {
            if (!_partlyRead.Remove(copy, out var read) || Now - read.Time > Resolution.TotalSeconds)
                read = ([], 0, Now);
            read.Bytes += read.Starts.Add(piece.Start) ? piece.Length : 0;
            if (_partlyRead.Count >= MaxPartlyRead)
                _partlyRead.Clear();
            if (read.Bytes == copy.Bytes)
                Add(copy.Key, copy, null, read.Time);
            else
                _partlyRead[copy] = read;
        }
    }

    /// <summary>Writes what is only in memory. A failure of the store is not thrown.</summary>
    public Task SaveAsync(CancellationToken cancellationToken)
    {
        Dictionary<Subject, Dictionary<ulong, long>> unsaved;
        lock (_lock)
            (unsaved, _unsaved) = (_unsaved, []);
        return unsaved.Count == 0 ? Task.CompletedTask : Attempt.OnStoreAsync(() => Parallel.ForEachAsync(
            unsaved,
            Concurrency.Of(ParallelCount, cancellationToken),
            async (one, end) => await MergeAsync(one.Key, one.Value, end)));
    }

    /// <summary>Deletes the note of an object that was deleted.</summary>
    public async Task ForgetAsync(string key, CancellationToken cancellationToken)
    {
        _ = _cached.TryRemove(key, out _);
        _ = await store.DiscardAsync(ObjectKind.Verified.KeyFor(key), cancellationToken);
    }

    private void Add(string key, CopyRecord copy, Assessment? before, long seconds)
    {
        var subject = new Subject(key, copy.IsMapped ? copy.MapKey : null, before);
        ulong id = EvidenceNote.IdOf(copy.Sha256);
        lock (_lock)
        {
            // The reader of a member has already noted the same read as a renewal.
            var renewal = subject with { Before = null };
            if (before is not null && _unsaved.TryGetValue(renewal, out var renewed) && renewed.Remove(id)
                && renewed.Count == 0)
                _ = _unsaved.Remove(renewal);
            if (_unsaved.TryGetValue(subject, out var reads))
                reads[id] = seconds;
            else if (_unsaved.Count < 64 * MaxUnsaved)
                _unsaved[subject] = new() { [id] = seconds };
        }
    }

    private async Task MergeAsync(Subject subject, Dictionary<ulong, long> added, CancellationToken cancellationToken)
    {
        var (key, mapKey, before) = subject;
        if (before is null && !await _notes.MayHaveAsync(ObjectKind.Verified.KeyFor(key), cancellationToken))
            return;
        using var held = await _saving.EnterAsync(key, cancellationToken);
        var note = await ReadAsync(key, cancellationToken);
        if (before is not null && (note is null || !Matches(note, before)))
        {
            // A repair or a cleaning may have replaced the object since it was read.
            note = before.Version is { } version
                && (await AssessAsync(store, key, mapKey, cancellationToken))?.Version == version
                    ? new EvidenceNote(_place, before.Bytes, version, new Dictionary<ulong, long>())
                    : null;
        }

        if (note is null)
            return;
        var news = added.Where(one => note.Reads.TryGetValue(one.Key, out long last)
            ? Math.Abs(one.Value - last) > Resolution.TotalSeconds
            : before is not null).ToList();
        if (news.Count > 0)
        {
            var reads = news.UnionBy(note.Reads, read => read.Key).ToDictionary();
            await WriteAsync(key, note with { Reads = reads }, cancellationToken);
        }
    }

    private async Task<EvidenceNote?> ReadAsync(string key, CancellationToken cancellationToken) =>
        EvidenceNote.TryParse(await Attempt.OrDefaultAsync(
            () => store.ReadTextAsync(ObjectKind.Verified.KeyFor(key), cancellationToken),
            exception => exception is StoreException { IsCold: true }));

    private async Task WriteAsync(string key, EvidenceNote note, CancellationToken cancellationToken)
    {
        await store.WriteTextAsync(ObjectKind.Verified.KeyFor(key), note.ToText(), cancellationToken);
        _ = _cached.TryRemove(key, out _);
    }

    private sealed record Subject(string Key, string? MapKey, Assessment? Before);
}
