using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Lets a rebuild or restore work although the archive cannot be written. Its heir mark, rebuild mark or lease
/// is then kept as a note on the volume, and is read from there.</summary>
/// <remarks>The volume's archivers and commands deliver the notes as soon as they can write, and before they clean.
/// </remarks>
/// <param name="volume">The volume that gets the files.</param>
/// <param name="source">The archive, for reading.</param>
/// <param name="targets">The stores that are to have these objects; none: they are always deferred.</param>
internal sealed class DeferredObjects(IArchiveVolume volume, ArchiveView source, IReadOnlyList<ArchiveView> targets)
    : ArchiveView(source.Set)
{
    private const string NotePrefix = "deferred.";

    private volatile bool _hasDeferred;
    private volatile string? _fault;

    /// <inheritdoc/>
    public override string Name => source.Name;

    /// <summary>An object was kept on the volume.</summary>
    public bool HasDeferred => _hasDeferred;

    /// <summary>Why a store did not take an object; null: none has refused.</summary>
    public string? Fault => _fault;

    /// <summary>Writes the objects that a volume has kept into the first store.</summary>
    public static async Task DeliverAsync(IArchiveVolume volume, ArchiveView store, CancellationToken cancellation)
    {
        var deferred = await ListAsync(volume, cancellation);
        if (deferred.Count == 0)
            return;
        foreach (var (_, key, text) in deferred)
            await store.WriteDurablyAsync(key, text, cancellation);
        await volume.ChangeNotesAsync(null, deferred.Select(one => one.Note), cancellation);
    }

    /// <summary>The leases on the copies of a volume. One node may defer its lease while another is cleaning.</summary>
    public static Task<IReadOnlyList<RestoreLease>> ListLeasesAsync(
        IArchiveVolume volume, ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        RestoreLease.ListAsync(new DeferredObjects(volume, store, []), number, cancellationToken);

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        !MayDefer(key) ? source.Create(key, expectedBytes) : new BufferedWriter(async (bytes, mayReplace, end) =>
        {
            if (!mayReplace && await FindLengthAsync(key, end) is not null)
                return false;
            await WriteAsync(key, string.Concat(bytes.ReadChunks().Select(Encoding.UTF8.GetString)), end);
            return true;
        });

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken) =>
        await FindAsync(key, cancellationToken) is { } bytes
            ? new MemoryStream(bytes, writable: false)
            : await source.OpenAsync(key, offset, length, cancellationToken);

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        (await FindAsync(key, cancellationToken))?.Length ?? await source.FindLengthAsync(key, cancellationToken);

    /// <inheritdoc/>
    public override async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var deferred = (await ListAsync(volume, cancellationToken)).Select(
            one => new StoredObject(one.Key, one.Text.Length))
            .Where(one => one.Key.StartsWith(folder, StringComparison.Ordinal));
        await foreach (var found in source.ListAsync(folder, cancellationToken).Concat(deferred.ToAsyncEnumerable()))
            yield return found;
    }

    /// <inheritdoc/>
    public override async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        await ReplaceNoteAsync(key, null, cancellationToken);
        foreach (var target in targets)
            await target.DeleteAsync(key, cancellationToken);
    }

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) =>
        HasDeferred ? Task.CompletedTask : source.FlushAsync(cancellationToken);

    /// <inheritdoc/>
    public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        source.AssessAsync(key, cancellationToken);

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(source);

    // A note is an xattr, so its key is untrusted.
    private static bool MayDefer(string key) => StoreKeys.FsidOf(key) is not null && ObjectKind.NamesOf(key) switch
    {
        [""] => ObjectKind.Rebuilt.Has(key),
        [DamageLedger.Catalogue or DamageLedger.LostFiles or DamageLedger.BadCopies] => ObjectKind.Problem.Has(key),
        [var name] => (ObjectKind.Heir.Has(key) || ObjectKind.Restore.Has(key)) && name.All(char.IsAsciiHexDigit),
        _ => false,
    };

    private static async Task<List<(string Note, string Key, string Text)>> ListAsync(
        IArchiveVolume volume, CancellationToken cancellationToken) =>
    [
        .. from note in await volume.ListNotesAsync(cancellationToken)
           where note.StartsWith(NotePrefix, StringComparison.Ordinal)
           let words = note[NotePrefix.Length..].Split('=')
           where words.Length == 2 && MayDefer(words[0])
           select (note, words[0], Uri.UnescapeDataString(words[1])),
    ];

    private async Task<byte[]?> FindAsync(string key, CancellationToken cancellationToken) =>
        MayDefer(key) && (await ListAsync(volume, cancellationToken)).Find(one => one.Key == key).Text is { } text
            ? Encoding.UTF8.GetBytes(text)
            : null;

    private async Task WriteAsync(string key, string text, CancellationToken cancellationToken)
    {
        bool isStored = targets.Count > 0;
        foreach (var target in targets)
        {
            if (await Attempt.OnStoreAsync(
                () => target.WriteDurablyAsync(key, text, cancellationToken)) is { } exception)
                (isStored, _fault) = (false, exception.Message);
        }

        await ReplaceNoteAsync(key, isStored ? null : text, cancellationToken);
        if (!isStored)
            _hasDeferred = true;
    }

    private async Task ReplaceNoteAsync(string key, string? text, CancellationToken cancellationToken)
    {
        string? note = text is null ? null : $"{NotePrefix}{key}={Uri.EscapeDataString(text)}";
        var old = (await ListAsync(volume, cancellationToken)).FindAll(one => one.Key == key && one.Note != note);
        if (note is not null || old.Count > 0)
            await volume.ChangeNotesAsync(note, old.Select(one => one.Note), cancellationToken);
    }
}
