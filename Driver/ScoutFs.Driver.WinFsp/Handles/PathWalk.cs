using System;
using System.Diagnostics.CodeAnalysis;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>The result of resolving a path.</summary>
internal readonly record struct FoundPath
{
    private readonly InodeItem _item;

    /// <summary>Success; ObjectNameNotFound if the last component is missing; ObjectPathNotFound if an earlier one is;
    /// Reparse if an earlier one is a link; otherwise an error.</summary>
    public NtStatus Status { get; init; }

    /// <summary>Parent of the last component; 0 for the root, or if the walk stopped earlier.</summary>
    public ulong Directory { get; init; }

    /// <summary>The directories of the path, excluding the root and the last component; null for the root.</summary>
    public ulong[]? Ancestors { get; init; }

    /// <summary>The parent's next position at the time of the lookup.</summary>
    public ulong NextPos { get; init; }

    /// <summary>Inode number of the file found.</summary>
    public ulong Ino { get; init; }

    /// <summary>Inode of the file found; the parent's inode if the status is ObjectNameNotFound.</summary>
    public InodeItem Item { get => _item; init => _item = value; }

    /// <summary>A reference to <c>Item</c>, which avoids a copy.</summary>
    [UnscopedRef]
    public ref readonly InodeItem ItemRef => ref _item;

    /// <summary>Length of the last name on disk, which is in the caller's buffer.</summary>
    public int NameBytes { get; init; }

    /// <summary>The normalized path, with each component in its actual case.</summary>
    public string Path { get; init; }
}

/// <summary>Resolves paths.</summary>
/// <remarks>
/// <para>Links are not followed: Windows reparses the path and sends a new request. Thread-safe.</para>
/// <para>Resolved directory paths are cached until they could resolve differently, because most opens are for siblings
/// of recently opened files.</para>
/// <para>WinFsp looks every path up twice on one thread, to check access and to open. Each thread therefore keeps its
/// last result, which is valid until anything on the volume changes.</para>
/// </remarks>
internal sealed class PathWalk(FileSystem fs, NameLookup names, WindowsMetadataCache metadata)
{
    private const int KeptDirectories = 1024;

    private readonly KnownDirectory?[] _kept = new KnownDirectory?[KeptDirectories];

    // Identifies this walk in results that threads keep, without keeping the mount alive.
    private readonly object _identity = new();

    [ThreadStatic]
    private static LastLookup? _last;

    // Path ends with a backslash and resolves to Ino. Spelling is the normalized path.
    private sealed record KnownDirectory(
        string Path, ulong Ino, ulong[] Ancestors, string Spelling, long PathStamp, long HidingStamp);

    /// <summary>Resolves a path.</summary>
    /// <param name="path">The Windows path. A stream name is ignored.</param>
    /// <param name="buffer">Receives the last name on disk; <see cref="NameLookup.BufferBytes"/> at least.</param>
    /// <param name="isOpening">Whether to take an open reference on the inode.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public ValueTask<FoundPath> FollowAsync(
        string path, byte[] buffer, bool isOpening, CancellationToken cancellationToken)
    {
        if (TryFollow(path, isOpening) is not { } last)
            return FollowSlowAsync(path, buffer, isOpening, cancellationToken);
        last.Name.CopyTo(buffer);
        return new(last.Found);
    }

    /// <summary>As <see cref="FollowAsync"/>, for an existing name in its exact spelling that needs no wait.</summary>
    /// <returns>The result, valid until this thread's next lookup. If null, no reference was taken.</returns>
    public LastLookup? TryFollow(string path, bool isOpening)
    {
        var last = _last ??= new LastLookup();
        long hidingStamp = names.HidingStamp;
        if (last.Owner == _identity && last.HidingStamp == hidingStamp && last.Path == path
            && fs.TryRepeatLookup(last.ChangeStamp, last.Found.Ino, isOpening && last.IsFound))
        {
            return last.IsFound ? last : null;
        }

        long changeStamp = fs.ChangeStamp;
        int start = PathParts.NameStart(path);
        int end = PathParts.NameEnd(path, start);
        if (end <= 1 || FindKept(path.AsSpan(0, start)) is not { } directory)
            return null;
        last.IsFound = names.TryFindExact(
            directory.Ino, path.AsSpan(start, end - start), last.Buffer, isOpening, out var name);
        (last.Owner, last.Path, last.ChangeStamp, last.HidingStamp) = (_identity, path, changeStamp, hidingStamp);
        if (!last.IsFound)
            return null;
        last.Found = Join(path, directory, name);
        return last;
    }

    /// <summary>Fast path for create: finds the parent of a name that the index shows not to exist.</summary>
    /// <returns>ObjectNameNotFound as from <see cref="FollowAsync"/>. If the result has no directory, the caller must
    /// resolve the path in full.</returns>
    public async ValueTask<FoundPath> FindPlaceAsync(string path, CancellationToken cancellationToken)
    {
        int start = PathParts.NameStart(path);
        var directory = FindKept(path.AsSpan(0, start));
        ulong pos = directory is null ? 0 : names.FindPlace(directory.Ino, path.AsSpan(start));
        if (pos == 0)
            return default;
        var (error, item) = await fs.GetAttributesAsync(directory!.Ino, cancellationToken);
        return error != FsError.None || item.NextReaddirPos != pos
            ? default
            : new FoundPath
            {
                Status = NtStatus.ObjectNameNotFound,
                Directory = directory.Ino,
                Ancestors = directory.Ancestors,
                NextPos = pos,
                Item = item,
                Path = ReferenceEquals(directory.Path, directory.Spelling)
                    ? path
                    : string.Concat(directory.Spelling, path.AsSpan(start)),
            };
    }

    private async ValueTask<FoundPath> FollowSlowAsync(
        string path, byte[] buffer, bool isOpening, CancellationToken cancellationToken)
    {
        int end = PathParts.NameEnd(path);
        if (end <= 1 || end == PathAlias.LengthIn(path))
            return await FindRootAsync(path, isOpening, cancellationToken);
        int start = PathParts.NameStart(path);
        var directory = FindKept(path.AsSpan(0, start));
        if (directory is null)
        {
            (var status, directory) = await FollowDirectoriesAsync(path[..start], buffer, cancellationToken);
            if (directory is null)
                return new FoundPath { Status = status, Path = "" };
        }

        return Join(path, directory, await names.FindAsync(
            directory.Ino, path.AsMemory(start, end - start), buffer, isOpening, cancellationToken));
    }

    private static FoundPath Join(string path, KnownDirectory directory, in FoundName found)
    {
        if (found.Spelling is not null || !ReferenceEquals(directory.Path, directory.Spelling))
        {
            int start = directory.Path.Length;
            int end = PathParts.NameEnd(path, start);
            path = string.Concat(
                directory.Spelling, found.Spelling ?? path.AsSpan(start, end - start), path.AsSpan(end));
        }

        return new FoundPath
        {
            Status = StatusMap.Of(found.Error),
            Directory = directory.Ino,
            Ancestors = directory.Ancestors,
            NextPos = found.NextPos,
            Ino = found.Ino,
            Item = found.Item,
            NameBytes = found.NameBytes,
            Path = path,
        };
    }

    private async ValueTask<FoundPath> FindRootAsync(
        string path, bool isOpening, CancellationToken cancellationToken)
    {
        const ulong root = FormatConstants.RootIno;
        var (error, item) = isOpening
            ? await fs.OpenByHandleAsync(root, cancellationToken)
            : await fs.GetAttributesAsync(root, cancellationToken);
        return new FoundPath { Status = StatusMap.Of(error), Ino = root, Item = item, Path = path };
    }

    private KnownDirectory? FindKept(ReadOnlySpan<char> path)
    {
        var kept = Volatile.Read(ref _kept[SlotOf(path)]);
        return kept is not null && kept.PathStamp == fs.PathStamp && kept.HidingStamp == names.HidingStamp
            && path.SequenceEqual(kept.Path)
            ? kept
            : null;
    }

    private static int SlotOf(ReadOnlySpan<char> path) => string.GetHashCode(path) & (KeptDirectories - 1);

    // If the directory is null, the status gives the reason.
    private async ValueTask<(NtStatus Status, KnownDirectory? Directory)> FollowDirectoriesAsync(
        string path, byte[] buffer, CancellationToken cancellationToken)
    {
        // Read the stamps first, so that any concurrent change invalidates the result.
        var (pathStamp, hidingStamp) = (fs.PathStamp, names.HidingStamp);
        string spelled = path;
        ulong ino = FormatConstants.RootIno;
        ulong[] ancestors = new ulong[path.AsSpan().Count('\\') - 1];
        var (error, item) = await fs.GetAttributesAsync(ino, cancellationToken);
        for (int at = 1, depth = 0; ; depth++)
        {
            if (error != FsError.None)
                return (error == FsError.NotFound ? NtStatus.ObjectPathNotFound : StatusMap.Of(error), null);
            if (!InodeAccess.IsDirectory(item))
                return (InodeAccess.IsSymlink(item) ? NtStatus.Reparse : NtStatus.ObjectPathNotFound, null);
            (error, var known) = await metadata.GetAsync(ino, item, cancellationToken);
            if (error != FsError.None)
                return (StatusMap.Of(error), null);
            if (!known.ReparseData.IsEmpty)
                return (NtStatus.Reparse, null);
            if (at >= path.Length)
                break;
            int next = path.IndexOf('\\', at);
            if (next == PathAlias.LengthIn(path))
            {
                (ancestors[depth], at) = (ino, next + 1);
                continue;
            }

            var found = await names.FindAsync(
                ino, path.AsMemory(at, next - at), buffer, isOpening: false, cancellationToken);
            (error, ino, item) = (found.Error, found.Ino, found.Item);
            ancestors[depth] = ino;
            if (found.Spelling is { } spelling)
                spelled = string.Concat(spelled.AsSpan(0, at), spelling, spelled.AsSpan(next));
            at = next + 1;
        }

        var directory = new KnownDirectory(path, ino, ancestors, spelled, pathStamp, hidingStamp);
        Volatile.Write(ref _kept[SlotOf(path)], directory);
        return (NtStatus.Success, directory);
    }

    /// <summary>The last lookup of a thread.</summary>
    internal sealed class LastLookup
    {
        /// <summary>The result, if <see cref="IsFound"/>.</summary>
        public FoundPath Found;

        /// <summary>Whether it found the name.</summary>
        public bool IsFound { get; set; }

        /// <summary>Holds <see cref="Name"/>.</summary>
        public byte[] Buffer { get; } = new byte[NameLookup.BufferBytes];

        /// <summary>The last name of the path, as on disk.</summary>
        public ReadOnlySpan<byte> Name => Buffer.AsSpan(0, Found.NameBytes);

        /// <summary>Identity of the walk.</summary>
        public object? Owner { get; set; }

        /// <summary>What was looked up.</summary>
        public string? Path { get; set; }

        /// <summary>The engine's stamp before the lookup.</summary>
        public long ChangeStamp { get; set; }

        /// <summary>The stamp of the case-fold indexes before the lookup.</summary>
        public long HidingStamp { get; set; }
    }
}
