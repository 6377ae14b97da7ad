using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>The result of looking up a Windows name.</summary>
/// <param name="Error">None; NotFound, NotDirectory, Corrupt, Io…</param>
/// <param name="Ino">Inode.</param>
/// <param name="Item">The inode; the directory's inode if the error is NotFound.</param>
/// <param name="NextPos">The directory's next position.</param>
/// <param name="NameBytes">Length of its name on disk, which is in the caller's buffer.</param>
/// <param name="Spelling">The entry's actual Windows name if it differs from the requested one (the lengths are equal);
/// otherwise null.</param>
internal readonly record struct FoundName(
    FsError Error,
    ulong Ino = 0,
    InodeItem Item = default,
    ulong NextPos = 0,
    int NameBytes = 0,
    string? Spelling = null);

/// <summary>Case-insensitive name lookup.</summary>
/// <remarks>
/// <para>Linux applications can create names that differ only in case. Windows finds the oldest, which has the lowest
/// position, under the plain name. The others get aliases (<see cref="MangledName"/>).</para>
/// <para>An exact match costs one lookup, unless the directory's index shows that an older name hides it.
/// Thread-safe.</para>
/// </remarks>
internal sealed class NameLookup
{
    /// <summary>Minimum size of a name buffer.</summary>
    public const int BufferBytes = FormatConstants.MaxNameBytes;

    /// <summary>Maximum attempts of an operation that conflicts with concurrent changes of a directory.</summary>
    public const int MaxAttempts = 100;

    private readonly FileSystem _fs;
    private readonly NameMap _map;
    private readonly UpcaseTable _upcase;
    private readonly CaseFoldIndexCache? _indexes;

    /// <summary>Creates the lookup for a volume.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="map">Name mapping.</param>
    /// <param name="upcase">Case-folding table.</param>
    /// <param name="indexes">Directory indexes; null for a case-sensitive mount.</param>
    public NameLookup(FileSystem fs, NameMap map, UpcaseTable upcase, CaseFoldIndexCache? indexes)
    {
        _fs = fs;
        _map = map;
        _upcase = upcase;
        _indexes = indexes;
    }

    /// <summary>The name mapping.</summary>
    public NameMap Map => _map;

    /// <summary>The case-folding table.</summary>
    public UpcaseTable Upcase => _upcase;

    /// <summary>Finds an entry.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="spelling">The name as Windows gives it.</param>
    /// <param name="buffer">Receives the name on disk; <see cref="BufferBytes"/> at least.</param>
    /// <param name="isOpening">Whether to take an open reference on the inode.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public async ValueTask<FoundName> FindAsync(
        ulong directory,
        ReadOnlyMemory<char> spelling,
        byte[] buffer,
        bool isOpening,
        CancellationToken cancellationToken)
    {
        int bytes = _map.Encode(spelling.Span, buffer.AsSpan(0, BufferBytes));
        FoundName missing;
        if (bytes > 0 && !MayBeHidden(directory, spelling.Span))
        {
            var (error, ino, item, nextPos) = await _fs.FindNameAsync(
                directory, buffer.AsMemory(0, bytes), isOpening, cancellationToken);
            missing = new FoundName(error, ino, item, nextPos, bytes);
        }
        else
        {
            var (error, item) = await _fs.GetAttributesAsync(directory, cancellationToken);
            missing = new FoundName(error == FsError.None ? FsError.NotFound : error, 0, item, item.NextReaddirPos);
        }

        return missing.Error != FsError.NotFound || _indexes is null || missing.NextPos == 0
            ? missing
            : await FindOtherwiseAsync(directory, missing, spelling, buffer, isOpening, cancellationToken);
    }

    /// <summary>As <see cref="FindAsync"/>, for an existing name in its exact spelling that needs no wait.</summary>
    /// <returns>False if the fast path does not apply; no reference is then taken.</returns>
    public bool TryFindExact(
        ulong directory, ReadOnlySpan<char> spelling, byte[] buffer, bool isOpening, out FoundName found)
    {
        int bytes = _map.Encode(spelling, buffer.AsSpan(0, BufferBytes));
        if (bytes > 0 && !MayBeHidden(directory, spelling)
            && _fs.TryFindName(directory, buffer.AsMemory(0, bytes), isOpening, out var done)
            && done.Error == FsError.None)
        {
            found = new FoundName(FsError.None, done.Ino, done.Item, done.NextPos, bytes);
            return true;
        }

        found = default;
        return false;
    }

    /// <summary>Finds an entry for a listing. WinFsp asks in upper case, whatever the application wrote, so an exact
    /// match has no precedence over an older name.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="spelling">The name as Windows gives it.</param>
    /// <param name="buffer">Receives the name on disk; <see cref="BufferBytes"/> at least.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public async ValueTask<FoundName> FindListedAsync(
        ulong directory, string spelling, byte[] buffer, CancellationToken cancellationToken)
    {
        var (error, parent) = await _fs.GetAttributesAsync(directory, cancellationToken);
        if (error != FsError.None)
            return new FoundName(error);
        var found = await FindIndexedAsync(directory, parent, spelling.AsMemory(), buffer, false, cancellationToken);
        bool mayBeAlias = spelling.Contains('~', StringComparison.Ordinal);
        return found is { } known && (!mayBeAlias || known.Error is not (FsError.None or FsError.NotFound))
            ? known
            : await FindAsync(directory, spelling.AsMemory(), buffer, false, cancellationToken);
    }

    /// <summary>Predicts from the index alone the position of a name that does not exist in any case.</summary>
    /// <returns>The directory's next position, provided that the index is current; 0 if a lookup is needed.</returns>
    public ulong FindPlace(ulong directory, ReadOnlySpan<char> spelling) => spelling.Contains('~')
        ? 0
        : _indexes?.Find(directory)?.FindPlace(_upcase.Hash(spelling)) ?? 0;

    /// <summary>Indexes a newly created name, which saves reading the directory for it.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="pos">Position of the new entry.</param>
    /// <param name="name">The name on disk.</param>
    public void Add(ulong directory, ulong pos, ReadOnlySpan<byte> name) => _indexes?.Add(directory, pos, name);

    /// <summary>Incremented when a name turns out to hide another that earlier lookups could find.</summary>
    public long HidingStamp => _indexes?.HidingStamp ?? 0;

    private async ValueTask<FoundName> FindOtherwiseAsync(
        ulong directory,
        FoundName missing,
        ReadOnlyMemory<char> spelling,
        byte[] buffer,
        bool isOpening,
        CancellationToken cancellationToken)
    {
        var (error, entry) = await FindMangledAsync(directory, spelling, cancellationToken);
        if (error != FsError.None)
            return new FoundName(error);
        if (entry.Name is not null)
        {
            (error, var at) = await _fs.FindAtAsync(directory, entry.Pos, buffer, isOpening, cancellationToken);
            if (error != FsError.NotFound)
            {
                string own = MangledSpelling(spelling.Span, _map.Decode(entry.Name), entry.Pos);
                return new FoundName(error, at.Ino, at.Item, missing.NextPos, at.NameBytes, own);
            }
        }

        var indexed = await FindIndexedAsync(directory, missing.Item, spelling, buffer, isOpening, cancellationToken);
        return indexed is { Error: not FsError.NotFound } found ? found with { NextPos = missing.NextPos } : missing;
    }

    // Returns null if the directory has no index. A miss counts only if no other request has emptied the index to
    // rebuild it.
    private async ValueTask<FoundName?> FindIndexedAsync(
        ulong directory,
        InodeItem item,
        ReadOnlyMemory<char> spelling,
        byte[] buffer,
        bool isOpening,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            var (error, index) = await GetIndexAsync(directory, item, cancellationToken);
            if (error != FsError.None || index is null)
                return error == FsError.None ? null : new FoundName(error);
            long generation = index.GenerationAt(item.NextReaddirPos);
            var found = await FindOldestAsync(directory, index, spelling, buffer, isOpening, cancellationToken);
            if (found.Error != FsError.NotFound
                || (generation != 0 && generation == index.GenerationAt(item.NextReaddirPos)))
            {
                return found;
            }

            (error, item) = await _fs.GetAttributesAsync(directory, cancellationToken);
            if (error != FsError.None)
                return new FoundName(error);
        }
    }

    /// <summary>Returns the Windows name of a listed entry, which is an alias if an older name hides it.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="index">Its index; null if the mount is case-sensitive or the directory is too large.</param>
    /// <param name="pos">Position of the entry.</param>
    /// <param name="name">Its name on disk.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public async ValueTask<string> SpellAsync(
        ulong directory, CaseFoldIndex? index, ulong pos, byte[] name, CancellationToken cancellationToken)
    {
        string own = _map.Decode(name);
        if (index is null || !await IsHiddenAsync(directory, index, own, pos, cancellationToken))
            return own;
        for (int tildes = 1; ; tildes++)
        {
            string mangled = MangledName.Write(own, pos, tildes);
            if (!await IsHiddenAsync(directory, index, mangled, ulong.MaxValue, cancellationToken))
                return mangled;
        }
    }

    /// <summary>Finds a younger name that an entry hides, and that would take its place if it were removed.</summary>
    /// <returns>The alias of that name; null if there is none, or the directory has no index.</returns>
    public async ValueTask<(FsError Error, string? Alias)> FindHiddenAsync(
        VolumeEntry entry, CancellationToken cancellationToken)
    {
        if (_indexes is null)
            return (FsError.None, null);
        var (error, item) = await _fs.GetAttributesAsync(entry.Directory, cancellationToken);
        CaseFoldIndex? index = null;
        if (error == FsError.None)
            (error, index) = await GetIndexAsync(entry.Directory, item, cancellationToken);
        if (index is null || HidingStamp == 0)
            return (error, null);
        string spelling = _map.Decode(entry.Name);
        ulong hash = _upcase.Hash(spelling);
        bool isOldest = false;
        for (ulong pos = index.FindAfter(hash, 0); pos != 0; pos = index.FindAfter(hash, pos))
        {
            (error, var other) = await ReadEntryAsync(entry.Directory, pos, cancellationToken);
            if (error != FsError.None)
                break;
            if (other.Name is null || !IsSpelled(other.Name, spelling))
                continue;
            if (isOldest)
                return (error, MangledName.Write(_map.Decode(other.Name), pos, 1));
            isOldest = other.Name.AsSpan().SequenceEqual(entry.Name);
            if (!isOldest)
                break;
        }

        return (error, null);
    }

    /// <summary>Returns the directory's index, for use with <c>SpellAsync</c>.</summary>
    public ValueTask<(FsError Error, CaseFoldIndex? Index)> GetIndexAsync(
        ulong directory, InodeItem item, CancellationToken cancellationToken) =>
        _indexes?.GetAsync(directory, item, cancellationToken) ?? new((FsError.None, null));

    // If several names share the hash, they must be read to determine whether the requested one is the oldest.
    private bool MayBeHidden(ulong directory, ReadOnlySpan<char> spelling)
    {
        if (HidingStamp == 0 || _indexes?.Find(directory) is not { } index)
            return false;
        ulong hash = _upcase.Hash(spelling);
        ulong first = index.FindAfter(hash, 0);
        return first != 0 && index.FindAfter(hash, first) != 0;
    }

    // Whether an older name is equal when case is ignored.
    private async ValueTask<bool> IsHiddenAsync(
        ulong directory, CaseFoldIndex index, string spelling, ulong pos, CancellationToken cancellationToken)
    {
        ulong hash = _upcase.Hash(spelling);
        ulong at = index.FindAfter(hash, 0);
        while (at != 0 && at < pos)
        {
            var (error, entry) = await ReadEntryAsync(directory, at, cancellationToken);
            if (error == FsError.None && entry.Name is not null && IsSpelled(entry.Name, spelling))
                return true;
            at = index.FindAfter(hash, at);
        }

        return false;
    }

    private async ValueTask<FoundName> FindOldestAsync(
        ulong directory,
        CaseFoldIndex index,
        ReadOnlyMemory<char> spelling,
        byte[] buffer,
        bool isOpening,
        CancellationToken cancellationToken)
    {
        ulong hash = _upcase.Hash(spelling.Span);
        for (ulong pos = index.FindAfter(hash, 0); pos != 0; pos = index.FindAfter(hash, pos))
        {
            var (error, found) = await _fs.FindAtAsync(directory, pos, buffer, isOpening, cancellationToken);
            if (error == FsError.NotFound)
            {
                // A kernel-module node may just have replaced the entry by one at a later position.
                (error, var parent) = await _fs.GetAttributesAsync(directory, cancellationToken);
                if (error != FsError.None)
                    return new FoundName(error);
                (error, var current) = await GetIndexAsync(directory, parent, cancellationToken);
                index = current ?? index;
                if (error == FsError.None)
                    continue;
            }

            if (error != FsError.None)
                return new FoundName(error);
            string own = _map.Decode(buffer.AsSpan(0, found.NameBytes));
            if (_upcase.AreEqual(own, spelling.Span))
                return new FoundName(error, found.Ino, found.Item, 0, found.NameBytes, own);

            // A hash collision.
            if (isOpening)
                _fs.Close(found.Ino, hasNoLinks: false);
        }

        return new FoundName(FsError.NotFound);
    }

    private async ValueTask<(FsError Error, ListedEntry Entry)> FindMangledAsync(
        ulong directory, ReadOnlyMemory<char> spelling, CancellationToken cancellationToken)
    {
        if (!MangledName.TryRead(spelling.Span, out ulong pos, out int tildes))
            return (FsError.None, default);
        var (error, entry) = await ReadEntryAsync(directory, pos, cancellationToken);
        bool isMeant = entry.Name is not null
            && _upcase.AreEqual(MangledName.Write(_map.Decode(entry.Name), pos, tildes), spelling.Span);
        return (error, isMeant ? entry : default);
    }

    // The entry's name is null if the position is no longer in use.
    private async ValueTask<(FsError Error, ListedEntry Entry)> ReadEntryAsync(
        ulong directory, ulong pos, CancellationToken cancellationToken)
    {
        var entries = new List<ListedEntry>(1);
        var (error, _) = await _fs.ListAsync(directory, pos, entries, 1, cancellationToken);
        return (error, entries.Count > 0 && entries[0].Pos == pos ? entries[0] : default);
    }

    private bool IsSpelled(ReadOnlySpan<byte> name, ReadOnlySpan<char> spelling)
    {
        Span<char> own = stackalloc char[FormatConstants.MaxNameBytes];
        return _upcase.AreEqual(own[.._map.Decode(name, own)], spelling);
    }

    private static string MangledSpelling(ReadOnlySpan<char> asked, string own, ulong pos)
    {
        _ = MangledName.TryRead(asked, out _, out int tildes);
        return MangledName.Write(own, pos, tildes);
    }
}
