using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Contents;

/// <summary>Copies file data to a store and reads it back. Thread-safe.</summary>
/// <param name="volume">The volume to copy from.</param>
/// <param name="store">The store to copy to.</param>
/// <param name="readsBack">Whether each copy is read back and verified before it is returned.</param>
internal sealed class ContentsArchive(IArchiveVolume volume, ArchiveView store, bool readsBack)
{
    private const ulong BlockBytes = 4096;

    private readonly ContainerStore _containers = new(store);
    private readonly ContainerCache _cache = new(new ContainerStore(store), ContainerWindows.Of(volume));

    // When the restore of a container was requested.
    private readonly ConcurrentDictionary<string, long> _restores = new(StringComparer.Ordinal);

    // Created on first use, because it contains instances of this class for the other stores.
    private RecallSources? _sources;

    /// <summary>The clock.</summary>
    public TimeProvider Time { get => field ?? store.Set.Time; init; }

    // A check may use a container that this object has read before.
    private bool CachesChecks { get; init; }

    /// <summary>New copies are read back and verified.</summary>
    public bool ReadsBack => readsBack;

    /// <summary>The store that it works on.</summary>
    public ArchiveView Store => store;

    /// <summary>This archive in another of its stores.</summary>
    public ContentsArchive ForStore(ArchiveView store, bool? readsBack = null) =>
        new(volume, store, readsBack ?? ReadsBack) { Time = Time };

    /// <summary>This archive for one round of checks, in which each container is read once. It must not be kept: it
    /// does not see later damage.</summary>
    public ContentsArchive ForOneRound() => new(volume, store, readsBack) { Time = Time, CachesChecks = true };

    /// <summary>Copies a file, all of which must be online.</summary>
    /// <param name="fsid">The volume's number.</param>
    /// <param name="inode">The file's current state.</param>
    /// <param name="progress">Is notified of the steps.</param>
    /// <param name="cancellationToken">Cancels the copy, leaving no partial object.</param>
    /// <returns>Null if the file was changed or deleted during the copy. A changed file is in the change feed
    /// again.</returns>
    public Task<CopyRecord?> CopyAsync(
        ulong fsid, InodeState inode, CopyProgress? progress, CancellationToken cancellationToken) =>
        WriteAsync(
            ArchiveKeys.OfContents(fsid, inode.Ino, inode.DataVersion),
            key => WriteOnceAsync(key, inode, inode.DataVersion, bad: null, progress, cancellationToken));

    /// <summary>Copies a file while it is being written. The copy may be a mix of versions, so it is for the catalogue
    /// only: no tag may name it.</summary>
    /// <returns>Null when the file was truncated or deleted meanwhile.</returns>
    public Task<CopyRecord?> CopyBusyAsync(
        ulong fsid, InodeState inode, CopyProgress? progress, CancellationToken cancellationToken) => WriteAsync(
        ArchiveKeys.NewBusyContents(fsid, inode.Ino, inode.DataVersion),
        key => WriteOnceAsync(key, inode, version: null, bad: null, progress, cancellationToken));

    // Other bytes under the key may be a good copy that a record names, so they stay.
    private static async Task<T> WriteAsync<T>(string key, Func<string, Task<T>> write)
    {
        try
        {
            return await StoreRetry.UntilItFitsAsync(() => write(key));
        }
        catch (StoreException exception) when (exception.IsConflict)
        {
            return await StoreRetry.UntilItFitsAsync(() => write(ArchiveKeys.NewAlternative(key)));
        }
    }

    private async Task<CopyRecord?> WriteOnceAsync(
        string key,
        InodeState inode,
        ulong? version,
        CopyRecord? bad,
        CopyProgress? progress,
        CancellationToken cancellationToken)
    {
        var places = await PlanAsync(inode, cancellationToken);

        // Each read checks the data_version, but a file that is all holes has no reads, so check it here.
        if (places.Count == 0 && version is not null
            && (await volume.FindInodeAsync(inode.Ino, cancellationToken))?.DataVersion != inode.DataVersion)
            return null;
        long expected = places.Sum(place => (long)place.Length);
        await using var writer = store.Create(key, expected);
        try
        {
            // What the store has already is still read, for the checksums.
            long stored = version is not null && bad is null ? await writer.ResumeAsync(cancellationToken) : 0;
            var (pieces, sha256) = await PieceTransfer.WriteAsync(
                places,
                (offset, buffer) => volume.ReadAsync(inode.Ino, version, offset, buffer, cancellationToken),
                async bytes =>
                {
                    int skipped = (int)Math.Min(stored, bytes.Length);
                    stored -= skipped;
                    if (skipped < bytes.Length)
                        await writer.WriteAsync(bytes[skipped..], cancellationToken);
                    progress?.Copied(bytes.Length);
                });
            var copy = new CopyRecord
            {
                Key = key,
                Version = inode.DataVersion,
                Size = inode.Size,
                Bytes = (ulong)expected,
                Sha256 = sha256,
                IsMapped = pieces is not [{ Offset: 0 } single] || single.Length != inode.Size,
            };
            if (copy.IsMapped)
                copy = copy with { MapSha256 = ContentsPiece.HashOfMap(pieces) };
            await PublishAsync(writer, copy, pieces, isRepair: copy == bad, progress, cancellationToken);
            return copy;
        }
        catch (VolumeCallException exception) when (exception.Fault is VolumeFault.Changed or VolumeFault.Gone)
        {
            await writer.AbortAsync(cancellationToken);
            return null;
        }
    }

    // Only a repair replaces an object, and only with exactly the bytes that its record describes.
    private async Task PublishAsync(
        IObjectWriter writer,
        CopyRecord copy,
        IReadOnlyList<ContentsPiece> pieces,
        bool isRepair,
        CopyProgress? progress,
        CancellationToken cancellationToken)
    {
        bool isCompared = false;
        Assessment? compared = null;
        if (isRepair)
        {
            await writer.CompleteAsync(cancellationToken);
            if (copy.IsMapped)
                await store.WriteTextAsync(copy.MapKey, ContentsPiece.ToMap(pieces), cancellationToken);
        }
        else if (!await TryPublishNewAsync())
        {
            throw new StoreException($"{copy.Key} in {store.Name} exists, with other data.") { IsConflict = true };
        }

        progress?.Uploaded();

        // Its copy counts only after the store's own read-back, so a large file need not cross a cache again.
        if (store.Traits.VerifiesWrites && !isCompared && !isRepair && copy.Bytes > ContentsPiece.MaxBytes
            && copy.MapSha256 is not null)
        {
            _ = await ReadMapAsync(copy, cancellationToken);
            return;
        }

        // Data that was just compared is not read a second time.
        if (isCompared && copy.MapSha256 is not null)
        {
            var map = compared is null ? null : await store.AssessAsync(copy.MapKey, cancellationToken);
            _ = await ReadMapAsync(copy, cancellationToken);
            if (map is not null)
                await store.Evidence!.RecordAsync(copy.Key, compared!.And(map), [copy.Sha256], cancellationToken);
        }
        else if (await ReadBackAsync(copy, pieces, cancellationToken) is { } fault)
        {
            throw new StoreException($"{fault} It was written just now. Check the store.");
        }

        // Another mover, or an attempt that was interrupted, may have written the same bytes.
        async Task<bool> TryPublishNewAsync()
        {
            try
            {
                isCompared = !await writer.TryCompleteNewAsync(cancellationToken);
                if (isCompared && copy.IsMapped && store.Evidence is not null)
                    compared = await store.AssessAsync(copy.Key, cancellationToken);
                if (isCompared)
                    await CompareAsync(copy, pieces, checksWhole: false, cancellationToken);
                return !copy.IsMapped
                    || await store.TryWriteNewTextAsync(copy.MapKey, ContentsPiece.ToMap(pieces), cancellationToken);
            }
            catch (Exception exception)
                when (ArchiveReader.IsLoss(exception) || exception is StoreException { IsCold: true })
            {
                return false;
            }
        }
    }

    /// <summary>Verifies a copy that was just written to an object of its own, or notes that this was not done.
    /// </summary>
    /// <returns>Null, or a sentence that says what is wrong.</returns>
    public async Task<string?> ReadBackAsync(
        CopyRecord copy, IReadOnlyList<ContentsPiece>? written, CancellationToken cancellationToken)
    {
        try
        {
            if (readsBack)
            {
                if (store.Evidence is not { } evidence)
                    return await FindFaultAsync(copy, written, cancellationToken);
                string? fault = null;
                var read = await evidence.AssessReadAsync(
                    copy,
                    async () => fault = await FindFaultAsync(copy, written, cancellationToken),
                    cancellationToken);
                if (fault is null)
                    await evidence.RecordAsync(copy.Key, read, [copy.Sha256], cancellationToken);
                return fault;
            }
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // The store makes its objects cold immediately.
            if (!await IsThereAsync(copy, cancellationToken))
                return $"{copy.Key} in {store.Name} has the wrong length.";
        }

        await UnverifiedCopies.AddAsync(store, copy.Key, cancellationToken);
        return null;
    }

    /// <summary>Gives a file a copy of its own with the data of another copy, without a recall. It is durable after the
    /// next flush.</summary>
    public async Task<CopyRecord> DuplicateAsync(
        ulong fsid, ulong ino, CopyRecord source, CancellationToken cancellationToken)
    {
        IReadOnlyList<ContentsPiece> pieces = [];
        var sources = LazyInitializer.EnsureInitialized(ref _sources, () => new RecallSources(this));
        await sources.ReadAsync(
            ino, source, async from => pieces = await from.ReadMapAsync(source, cancellationToken), cancellationToken);
        return await WriteAsync(ArchiveKeys.OfContents(fsid, ino, source.Version), async key =>
        {
            var copy = source with { Key = key, Offset = 0 };
            await using var writer = store.Create(key, (long)copy.Bytes);
            await ReadAhead.RunAsync(
                pieces,
                (int)Math.Min(ContentsPiece.MaxBytes, copy.Bytes),
                (piece, buffer, end) =>
                    sources.ReadAsync(ino, source, from => from.ReadPieceAsync(source, piece, buffer, end), end),
                (piece, buffer) => writer.WriteAsync(buffer[..(int)piece.Length], cancellationToken).AsTask(),
                cancellationToken);
            await PublishAsync(writer, copy, pieces, isRepair: false, progress: null, cancellationToken);
            return copy;
        });
    }

    /// <summary>Replaces the bad copy of a file that is online.</summary>
    /// <returns>Null when the file was changed or deleted meanwhile.</returns>
    public async Task<CopyRecord?> RepairAsync(
        ulong fsid, InodeState inode, FileTag tag, CancellationToken cancellationToken)
    {
        var copy = await WriteAsync(
            ArchiveKeys.OfContents(fsid, inode.Ino, inode.DataVersion),
            key => WriteOnceAsync(key, inode, inode.DataVersion, tag.Copy, progress: null, cancellationToken));
        if (copy is null)
            return null;
        await store.FlushAsync(cancellationToken);
        await UnverifiedCopies.ClearBadAsync(store, copy.Key, cancellationToken);

        // Clearing the digest makes the archiver write a new catalogue record.
        if (copy != tag.Copy)
        {
            var corrected = tag with { Copy = copy, Record = "" };
            _ = await volume.SetTagsAsync(
                [new TagChange(inode.Ino, corrected, ReleaseIndex.AttributeOf(tag), null)], cancellationToken);
        }

        return copy;
    }

    /// <summary>Verifies a copy against its recorded checksums.</summary>
    /// <returns>Null, or a sentence that says what is wrong.</returns>
    public Task<string?> FindFaultAsync(CopyRecord copy, CancellationToken cancellationToken) =>
        FindFaultAsync(copy, written: null, cancellationToken);

    // The pieces vouch for the whole if they were just written, or if the record has the checksum of their map. The
    // data is then hashed only once.
    private async Task<string?> FindFaultAsync(
        CopyRecord copy, IReadOnlyList<ContentsPiece>? written, CancellationToken cancellationToken)
    {
        try
        {
            if (copy.IsMember)
            {
                _ = await (CachesChecks
                    ? _cache.ReadAsync(copy, cancellationToken)
                    : _containers.ReadMemberAsync(copy, cancellationToken));
                return null;
            }

            // Piece by piece, as a recall does: that checks the checksums of the map, too.
            var pieces = await ReadMapAsync(copy, cancellationToken);
            if (written?.SequenceEqual(pieces) == false)
                return $"{copy.MapKey} in {store.Name} is damaged.";
            bool checksWhole = copy is { IsMapped: true, MapSha256: null } && written is null;
            await CompareAsync(copy, pieces, checksWhole, cancellationToken);
            return null;
        }
        catch (Exception exception) when (ArchiveReader.IsLoss(exception))
        {
            return exception.Message;
        }
    }

    /// <summary>Requests the restore of a copy from a cold storage class.</summary>
    public async Task RequestRestoreAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!copy.IsMember)
        {
            foreach (string own in copy.Keys)
                await store.RequestRestoreAsync(own, cancellationToken);
            return;
        }

        var interval = store.Traits.RestoreInterval;
        foreach (var expired in _restores.Where(restore => Time.GetElapsedTime(restore.Value) > interval))
            _ = _restores.TryRemove(expired);
        if (!_restores.TryAdd(copy.Key, Time.GetTimestamp()))
            return;
        string key = copy.Key;
        try
        {
            // Several containers may have been merged into one.
            key = (await _containers.FindCurrentAsync(key, cancellationToken))?.Key ?? key;
            if (key == copy.Key || _restores.TryAdd(key, Time.GetTimestamp()))
                await store.RequestRestoreAsync(key, cancellationToken);
        }
        catch
        {
            _ = _restores.TryRemove(key, out _);
            _ = _restores.TryRemove(copy.Key, out _);
            throw;
        }
    }

    /// <summary>Checks that a copy exists with the right length, without reading its data.</summary>
    public async Task<bool> IsThereAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (copy.IsMember)
        {
            return await _containers.FindCurrentAsync(copy.Key, cancellationToken) is { } found
                && await _containers.HasMemberAsync(found, copy, cancellationToken);
        }

        long? length = await store.FindLengthAsync(copy.Key, cancellationToken);
        return await store.HasLengthAsync(copy.Key, length, (long)copy.Bytes, cancellationToken)
            && (!copy.IsMapped || await store.FindLengthAsync(copy.MapKey, cancellationToken) is not null);
    }

    /// <summary>The objects that hold a copy now. They differ from <see cref="CopyRecord.Keys"/> after its container
    /// was repacked or merged.</summary>
    public async Task<IReadOnlyList<string>> FindKeysAsync(CopyRecord copy, CancellationToken cancellationToken) =>
        copy.IsMember && await _containers.FindCurrentAsync(copy.Key, cancellationToken) is { } found
            ? (copy with { Key = found.Key }).Keys
            : copy.Keys;

    /// <summary>The pieces of a copy, ascending.</summary>
    /// <exception cref="StoreException">Its map cannot be read.</exception>
    /// <exception cref="DamagedCopyException">Its map is damaged.</exception>
    public async Task<IReadOnlyList<ContentsPiece>> ReadMapAsync(
        CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!copy.IsMapped)
            return [new ContentsPiece(0, copy.Size, 0, copy.Sha256)];
        await using var stream = await store.OpenAsync(copy.MapKey, 0, null, cancellationToken);
        using var lines = new StreamReader(stream, Encoding.ASCII);
        var pieces = new List<ContentsPiece>();
        ulong start = 0;
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            if (ContentsPiece.TryParse(line, start) is not { } piece || piece.End > copy.Size
                || (pieces.Count > 0 && piece.Offset < pieces[^1].End))
                throw Damaged();
            pieces.Add(piece);
            start += piece.Length;
        }

        bool isIntact = copy.MapSha256 is null || copy.MapSha256 == ContentsPiece.HashOfMap(pieces);
        return start == copy.Bytes && isIntact ? pieces : throw Damaged();

        DamagedCopyException Damaged() => new($"{copy.MapKey} in {store.Name} is damaged.");
    }

    /// <summary>Reads one piece of a copy and verifies its checksum.</summary>
    /// <param name="copy">The copy.</param>
    /// <param name="piece">One of <see cref="ReadMapAsync"/>.</param>
    /// <param name="buffer">Receives the piece.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="StoreException">It cannot be read.</exception>
    /// <exception cref="DamagedCopyException">The piece is truncated or fails its checksum.</exception>
    public async Task ReadPieceAsync(
        CopyRecord copy, ContentsPiece piece, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var contents = buffer[..(int)piece.Length];
        if (copy.IsMember)
        {
            (await _cache.ReadAsync(copy, cancellationToken)).CopyTo(contents);
            return;
        }

        try
        {
            await using var stream = await store.OpenAsync(
                copy.Key, (long)piece.Start, (long)piece.Length, cancellationToken);
            await stream.ReadExactlyAsync(contents, cancellationToken);
        }
        catch (EndOfStreamException)
        {
            throw new DamagedCopyException($"{copy.Key} in {store.Name} is shorter than what was copied.");
        }

        if (ContentsPiece.HashOf(contents.Span) != piece.Sha256)
            throw Differs(copy);
        store.Evidence?.AddPiece(copy, piece);
    }

    private DamagedCopyException Differs(CopyRecord copy) =>
        new($"{copy.Key} in {store.Name} does not match its checksum.");

    private async Task CompareAsync(
        CopyRecord copy, IReadOnlyList<ContentsPiece> pieces, bool checksWhole, CancellationToken cancellationToken)
    {
        if (pieces.Any(piece => piece.Length > ContentsPiece.MaxBytes)
            || !await PieceTransfer.MatchesAsync(store, copy, pieces, checksWhole, cancellationToken))
            throw Differs(copy);
    }

    // Returns the file's data extents, split at multiples of the maximum piece size.
    private async Task<IReadOnlyList<FileExtent>> PlanAsync(InodeState inode, CancellationToken cancellationToken)
    {
        bool isDense = inode.OnlineBlocks >= (inode.Size + BlockBytes - 1) / BlockBytes;
        IReadOnlyList<FileExtent> extents = isDense
            ? [new FileExtent(0, inode.Size, false)]
            : await volume.ListExtentsAsync(inode.Ino, 0, inode.Size, cancellationToken);
        var places = new List<FileExtent>();
        foreach (var extent in extents)
        {
            ulong end = Math.Min(extent.End, inode.Size);
            for (ulong at = extent.Offset; at < end;)
            {
                ulong cut = Math.Min(((at / ContentsPiece.MaxBytes) + 1) * ContentsPiece.MaxBytes, end);
                bool joins = places.Count > 0 && places[^1].End == at && at % ContentsPiece.MaxBytes != 0;
                if (joins)
                    places[^1] = places[^1] with { Length = cut - places[^1].Offset };
                else
                    places.Add(new FileExtent(at, cut - at, false));
                at = cut;
            }
        }

        return places;
    }
}
