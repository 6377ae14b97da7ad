using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>One data object of one store, as a round of checks sees it. Thread-safe.</summary>
/// <remarks>It is assessed before any of its data is read, and each request is made once for all members of a
/// container.</remarks>
internal sealed class ObjectCheck
{
    // Headers lie between adjacent members.
    private const ulong MaxGapBytes = 8 << 10;

    private readonly ArchiveStore _store;
    private readonly ContentsArchive _contents;
    private readonly EvidenceNote? _note;
    private readonly RareObjects _notes;
    private readonly SharedLoad<(long Bytes, HashSet<ulong> Ids)?> _index;
    private readonly SharedLoad<bool> _isDistrusted;

    // The members that ReadAheadAsync has tried, and whether each was intact.
    private readonly ConcurrentDictionary<CopyRecord, bool> _readAhead = new();

    private ObjectCheck(
        ArchiveStore store,
        ContentsArchive contents,
        string key,
        Assessment? found,
        EvidenceNote? note,
        RareObjects notes)
    {
        (_store, _contents, Key, Found, _note, _notes) = (store, contents.ForOneRound(), key, found, note, notes);
        _index = new(async end => await ContainerTransfer.FindIndexAsync(store, key, end) is { } members
            ? (ContainerImage.LengthOf(members), [.. members.Select(member => EvidenceNote.IdOf(member.Sha256))])
            : null);
        _isDistrusted = new(async end => await notes.MayHaveAsync(UnverifiedCopies.KeyOf(key), end)
            && await (found is { IsReadBack: true }
                ? UnverifiedCopies.ContainsAsync(store, key, end)
                : UnverifiedCopies.WasBadAsync(store, key, end)));
    }

    /// <summary>Its key, which differs from that of the copy after repacking or merging.</summary>
    public string Key { get; }

    /// <summary>What the store has said of it; null: it, a segment or its map is missing.</summary>
    public Assessment? Found { get; }

    /// <summary>Another version of it was verified, or it was copied here together with its note.</summary>
    public bool HasChanged => _note is not null && Found is not null && !_store.Evidence!.Matches(_note, Found);

    /// <summary>A read of it would count later.</summary>
    public bool CanGainEvidence => Found?.Version is not null && _store.Evidence is not null;

    /// <summary>Finds and assesses the object of a copy.</summary>
    /// <param name="store">The store.</param>
    /// <param name="contents">Reads that store, within the limits of the check.</param>
    /// <param name="copy">The copy.</param>
    /// <param name="notes">The store's <see cref="UnverifiedCopies"/> in this round.</param>
    /// <param name="readsEvidence">False if only lengths matter.</param>
    /// <param name="end">Cancels the call.</param>
    public static async Task<ObjectCheck> BeginAsync(
        ArchiveStore store,
        ContentsArchive contents,
        CopyRecord copy,
        RareObjects notes,
        bool readsEvidence,
        CancellationToken end)
    {
        string key = (await contents.FindKeysAsync(copy, end))[0];
        var note = readsEvidence && store.Evidence is { } evidence ? await evidence.FindAsync(key, end) : null;
        var found = await CopyEvidence.AssessAsync(store, key, copy.IsMapped ? copy.MapKey : null, end);

        // What vouches for a member on tape is its index, so that must be on tape too.
        if (copy.IsMember && found is { IsReadBack: true, Fault: null }
            && await store.AssessAsync(ContainerKey.IndexOf(key), end) is { } index)
            found = found with { Fault = index.Fault, IsPending = index.IsPending };
        if (found is not null)
            store.Evidence?.LacksVersions = found.Version is null;
        return new ObjectCheck(store, contents, key, found, note, notes);
    }

    /// <summary>Reads and assesses a copy together, if no evidence can spare that read.</summary>
    /// <returns>Null unless that applies, and the copy is intact.</returns>
    public static async Task<ObjectCheck?> TryReadAsync(
        ArchiveStore store, ContentsArchive contents, CopyRecord copy, RareObjects notes, CancellationToken end)
    {
        if (store is not { IsCold: false, Evidence: { LacksVersions: true } evidence } || copy.IsMember)
            return null;
        bool isIntact = false;
        var found = await Attempt.OrDefaultAsync(
            () => evidence.AssessReadAsync(
                copy, async () => isIntact = await contents.FindFaultAsync(copy, end) is null, end),
            exception => exception is StoreException { IsCold: true });
        if (!isIntact || found is not { Version: null })
            return null;
        var check = new ObjectCheck(store, contents, copy.Key, found, null, notes);
        check._readAhead[copy] = true;
        return check;
    }

    /// <summary>Whether an earlier read shows that it has a copy intact.</summary>
    public async Task<bool> HasEvidenceAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (Found is null || _store.Set.Damage.Suspects.ContainsKey(copy.Key))
            return false;
        bool wasRead = Found.IsReadBack
            ? await HasLengthAsync(copy, cancellationToken)
            : _note is not null && _store.Evidence!.Proves(_note, Found, copy);
        return wasRead && !await _isDistrusted.GetAsync(cancellationToken);
    }

    /// <summary>Checks that it has a copy and its whole length, without reading data.</summary>
    /// <returns>Null, or a sentence that says what is wrong.</returns>
    public async Task<string?> FindLengthFaultAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (await HasLengthAsync(copy, cancellationToken))
            return null;
        if (!await _contents.IsThereAsync(copy, cancellationToken))
            return $"{copy.Key} is missing in {_store.Name}.";
        if (!copy.IsMember || Found is null)
            return null;

        // An encrypted container that lacks a byte of its padding has lost its last chunk.
        long expected = (await _index.GetAsync(cancellationToken))?.Bytes ?? ContainerImage.RoundUp(Found.Bytes);
        return await _store.HasLengthAsync(Key, Found.Bytes, expected, cancellationToken)
            ? null
            : $"{Key} in {_store.Name} has the wrong length.";
    }

    /// <summary>Reads those of some members that lack evidence, with one request for adjacent ones.</summary>
    public async Task ReadAheadAsync(IEnumerable<CopyRecord> members, CancellationToken cancellationToken)
    {
        var runs = new List<List<CopyRecord>>();
        foreach (var copy in members.Where(one => _readAhead.TryAdd(one, false)).OrderBy(one => one.Offset))
        {
            if (await HasEvidenceAsync(copy, cancellationToken))
                continue;
            if (runs is [] || copy.Offset > EndOf(runs[^1]) + MaxGapBytes)
                runs.Add([]);
            runs[^1].Add(copy);
        }

        if (runs is [])
            return;
        await using var cursor = new ContainerCursor(_contents.Store, runs[0][0].Key);
        foreach (var run in runs)
        {
            foreach (var copy in run)
            {
                // Repacking keeps the order, so the rest of a run is no longer in a later generation.
                cursor.RangeBytes = (long)(EndOf(run) - copy.Offset);
                _readAhead[copy] = await Attempt.CatchAsync(
                    () => cursor.ReadAsync(copy, cancellationToken),
                    exception => ArchiveReader.IsLoss(exception) || exception is StoreException { IsCold: true })
                    is null;
            }
        }

        static ulong EndOf(List<CopyRecord> run) => run[^1].Offset + run[^1].Bytes;
    }

    /// <summary>Verifies a copy by its checksum, and records the outcome for when it is cold.</summary>
    /// <returns>Null, or a sentence that says what is wrong.</returns>
    public async Task<string?> FindFaultAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!_readAhead.GetValueOrDefault(copy) && await _contents.FindFaultAsync(copy, cancellationToken) is { } fault)
        {
            // The damage is the fault to report, whether or not the store takes the note.
            if (_store.MayBeCold)
                _ = await Attempt.OnStoreAsync(() => DistrustAsync(copy, cancellationToken));
            return fault;
        }

        if (CanGainEvidence && _store.Evidence is { } evidence)
        {
            evidence.Add(Key, copy, Found);
            if (evidence.IsDue)
                await evidence.SaveAsync(cancellationToken);
        }

        return null;
    }

    private async Task DistrustAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (await _contents.IsThereAsync(copy, cancellationToken))
        {
            string key = (await _contents.FindKeysAsync(copy, cancellationToken))[0];
            await UnverifiedCopies.AddBadAsync(_store, key, cancellationToken);
            _notes.Clear();
        }
    }

    private async Task<bool> HasLengthAsync(CopyRecord copy, CancellationToken cancellationToken) =>
        Found is not null && (copy.IsMember
            ? await _index.GetAsync(cancellationToken) is var (bytes, ids) && Found.Bytes == bytes
                && ids.Contains(EvidenceNote.IdOf(copy.Sha256))
            : Found.Bytes == (long)copy.Bytes);
}
