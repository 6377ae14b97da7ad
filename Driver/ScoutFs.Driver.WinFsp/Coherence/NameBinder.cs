using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Coherence;

/// <summary>Binds paths to inodes, as WinFsp's driver does, and frees paths that now lead to other files.</summary>
internal sealed class NameBinder(
    FileSystem fs,
    NameMap map,
    PathWalk paths,
    OpenFiles open,
    OpenGate gate,
    NameEvictions evictions,
    WinFspEvents events)
{
    /// <summary>Registers an open file whose path another inode holds, or held at the lookup.</summary>
    /// <returns>Success; ObjectNameNotFound or FileInvalid if the path no longer leads to the file; an error of
    /// <see cref="FreeAsync(OpenRequest, CancellationToken)"/>.</returns>
    public async ValueTask<NtStatus> BindAsync(OpenFile file, OpenRequest request, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < NameLookup.MaxAttempts; attempt++)
        {
            long stamp = open.Stamp;
            var status = await CheckPathAsync(file.Ino, file.Path, cancellationToken);
            if (status != NtStatus.Success || open.TryAdd(file, stamp, out var holder))
                return status;
            if (holder is not null)
                status = await FreeAsync(request with { Path = file.Path }, file.Entry, holder, cancellationToken);

            // A rename uses only the path of this handle, which can therefore share the old directory's node.
            if (status == NtStatus.RetryByAlias && request.IsRenameTarget)
                file.Key = default;
            else if (status != NtStatus.Success)
                return status;
        }

        events.NameStillOpen(file.Path);
        return NtStatus.SharingViolation;
    }

    /// <summary>Frees the path of a file that is about to be created, if a file that no longer has it is open.
    /// </summary>
    /// <returns>Success; Retry; RetryByAlias; ObjectNameCollision if a file whose path differs only in case is open;
    /// SharingViolation if the old file cannot be evicted.</returns>
    public ValueTask<NtStatus> FreeAsync(OpenRequest request, CancellationToken cancellationToken) =>
        open.FindHolder(open.KeyOf(request.Path)) is { } holder
            ? FreeAsync(request, null, holder, cancellationToken)
            : new(NtStatus.Success);

    /// <summary>Ensures that all data handles of one name share one path of the driver, and with it their locks,
    /// oplocks and pages. That path is an alias only for readers of a name that an older file has not given up.
    /// </summary>
    /// <returns>Success; Retry with the path that a registered open must use instead; SharingViolation.</returns>
    public NtResult<string?> CheckSharedPath(OpenFile file, in OpenRequest request) =>
        open.HasAliases && !file.IsDirectory && ShareClaims.BitsOf(file.Granted) != ShareBits.None
            ? FindSharedPath(file, request)
            : NtStatus.Success;

    private NtResult<string?> FindSharedPath(OpenFile file, in OpenRequest request)
    {
        var name = NameOf(file);
        var peer = open.ListOf(file.Ino).FindLast(other => other != file && other.Key != default
            && NameOf(other) == name && other is { HasDataAccess: true, HasNoHandle: false });
        bool isTaken = open.FindHolder(name) is { } holder && holder.Ino != file.Ino;
        string path = peer?.Path ?? (isTaken ? file.Path : PathAlias.Strip(file.Path));
        if (open.KeyOf(path) == file.Key)
            return NtStatus.Success;
        if (request.MayUseAlias)
            return new(NtStatus.Retry, path);
        events.NameStillOpen(file.Path);
        return NtStatus.SharingViolation;

        static PathKey NameOf(OpenFile file) => file.AliasOf == default ? file.Key : file.AliasOf;
    }

    /// <summary>Lists the directory handles that concern an open and have an outdated path; null: none.</summary>
    /// <remarks>That includes the last component for a rename, which opens its target's directory for writing.
    /// </remarks>
    public List<OpenFile>? ListStaleDirectories(in OpenRequest request, in FoundPath found) =>
        open.ListStaleDirectories(found, includesLast: found.Status == NtStatus.Success && !request.IsReadOnly);

    /// <summary>Refuses an open that may be relative to a handle of another file than its path leads through.</summary>
    /// <returns>Success; Retry; SharingViolation.</returns>
    public async ValueTask<NtStatus> CheckRootsAsync(
        OpenRequest request, FoundPath found, CancellationToken cancellationToken)
    {
        if (gate.Resent.HasOpens && gate.Resent.IsSuspect(request.Path, request.ProcessId))
        {
            events.NameStillOpen(request.Path);
            return NtStatus.SharingViolation;
        }

        var stale = ListStaleDirectories(request, found);
        if (stale?.Exists(file => gate.MayBeRoot(file, request.ProcessId)) == true)
            return await RefuseAsync(request, stale[0], cancellationToken);
        if (!PathParts.StreamOf(found.Path).IsEmpty
            && await FindStreamRootAsync(request, found.Ino, cancellationToken) is { } root)
        {
            return await RefuseAsync(request, root, cancellationToken);
        }

        return stale is not null && PathAlias.LengthIn(request.Path) == 0
            && await StartEvictionAsync(stale[0], isNeeded: true, mayRename: true, cancellationToken) is { } eviction
            && request is { MayRetry: true, IsQuery: false }
            && await evictions.WaitAsync(eviction, request, cancellationToken)
            ? NtStatus.Retry
            : NtStatus.Success;
    }

    /// <summary>Moves the handles of a file to its new path, if another node has renamed it.</summary>
    public async ValueTask FollowAsync(ulong ino, CancellationToken cancellationToken)
    {
        foreach (var file in open.ListOf(ino).Where(IsFollowed).DistinctBy(static file => file.Key))
            _ = await StartEvictionAsync(file, file.IsDirectory, mayRename: true, cancellationToken);
        await evictions.WaitBrieflyAsync(ino, cancellationToken);

        static bool IsFollowed(OpenFile file) =>
            file is { Stream: null, HasNoHandle: false, Entry: not null } && file.AliasOf == default;
    }

    /// <summary>Returns a function that finds the path at which a delayed open continues.</summary>
    /// <remarks>That is its own, as if it were made later. A reader follows its file instead of finding none. If a
    /// handle to which the open may be relative has lost its path, the caller may mean the old file or the new one: a
    /// reader then follows the handle, and any other open fails with SharingViolation.</remarks>
    public Func<CancellationToken, Task<NtResult<string>>> Track(OpenRequest request, FoundPath found)
    {
        string path = PathAlias.Strip(request.Path), part = path;
        List<(ulong Ino, string Path)> roots = [];
        foreach (ulong ino in (found.Ancestors ?? []).Append(found.Ino).Reverse().Except([FormatConstants.RootIno]))
        {
            if (open.ListOf(ino).Exists(file => gate.MayBeRoot(file, request.ProcessId)))
                roots.Add((ino, part));
            part = part[..(PathParts.NameStart(part) - 1)];
        }

        return async end =>
        {
            // The handle of a deleted file does not count: it keeps its path on a single node too.
            var (_, item) = found.Status == NtStatus.Success ? await fs.GetAttributesAsync(found.Ino, end) : default;
            bool hasRootMoved = false;
            foreach (var root in roots.Where(root => root.Ino != found.Ino || item.Nlink != 0U))
                hasRootMoved |= IsGone(await CheckPathAsync(root.Ino, root.Path, end));
            var status = await CheckPathAsync(found.Ino, path, end);
            if (!IsGone(status) || !(hasRootMoved || (request.IsReadOnly && status != NtStatus.FileInvalid)))
                return path;
            if (!request.IsReadOnly)
                return NtStatus.SharingViolation;
            if (found.Item.Nlink == 1U && item.Nlink == 1U && await PathOfAsync(found.Ino, end) is { } own)
                return own + path[PathParts.NameEnd(path)..];
            if (!hasRootMoved)
                return path;
            return await PathOfAsync(found.Directory, end) is { } directory
                ? directory + path[(PathParts.NameStart(path) - 1)..]
                : NtStatus.ObjectPathNotFound;
        };
    }

    /// <summary>Whether the path by which the driver knows an open no longer leads to its file.</summary>
    public async ValueTask<bool> IsStaleAsync(OpenFile file, CancellationToken cancellationToken) =>
        IsGone(await CheckPathAsync(file.Ino, file.Path, cancellationToken));

    /// <summary>Finds the directory entry that a delete or rename through an open file acts on.</summary>
    /// <remarks>That is the entry through which it was opened. If another node has renamed it, the file's only link
    /// is the same entry. Among several links, the renamed one cannot be identified.</remarks>
    /// <returns>The entry; ObjectNameNotFound.</returns>
    public async ValueTask<NtResult<VolumeEntry>> FindEntryAsync(OpenFile file, CancellationToken cancellationToken)
    {
        if (file.Entry is not { } entry)
            return NtStatus.ObjectNameNotFound;
        var status = await CheckEntryAsync(file.Ino, entry, cancellationToken);
        if (!IsGone(status))
            return new(status, entry);
        var (error, item) = await fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (!file.HadOneLink || (item.Nlink != 1U && !InodeAccess.IsDirectory(item)))
            return NtStatus.ObjectNameNotFound;
        (error, var link) = await fs.GetParentAsync(file.Ino, cancellationToken);
        return error != FsError.None ? StatusMap.Of(error) : new VolumeEntry(link.Directory, link.Name);
    }

    private static bool IsGone(NtStatus status) => status
        is NtStatus.ObjectNameNotFound or NtStatus.ObjectPathNotFound or NtStatus.FileInvalid or NtStatus.Reparse;

    // The handle of a deleted file does not count: it keeps its path on a single node too.
    private async ValueTask<OpenFile?> FindStreamRootAsync(
        OpenRequest request, ulong ino, CancellationToken cancellationToken)
    {
        foreach (var file in open.ListStale(request.Path[..PathParts.NameEnd(request.Path)], ino) ?? [])
        {
            var (error, item) = await fs.GetAttributesAsync(file.Ino, cancellationToken);
            if (gate.MayBeRoot(file, request.ProcessId) && (error != FsError.None || item.Nlink != 0U))
                return file;
        }

        return null;
    }

    // The eviction lets the caller's next attempt succeed.
    private async ValueTask<NtStatus> RefuseAsync(
        OpenRequest request, OpenFile stale, CancellationToken cancellationToken)
    {
        _ = await StartEvictionAsync(stale, isNeeded: true, mayRename: true, cancellationToken);
        events.NameStillOpen(request.Path);
        return NtStatus.SharingViolation;
    }

    // Success means only that the caller can try again.
    private async ValueTask<NtStatus> FreeAsync(
        OpenRequest request, VolumeEntry? entry, OpenFile holder, CancellationToken cancellationToken)
    {
        string path = request.Path;
        var (key, ino, heldPath) = (open.KeyOf(path), holder.Ino, holder.Path);

        // The index of a directory hides the younger of two names that differ only in case.
        bool mayBeHidden = holder.Entry is { } held && held.Directory == entry?.Directory && !held.IsSame(entry);
        var status = mayBeHidden && holder.Entry is { } twin
            ? await CheckEntryAsync(ino, twin, cancellationToken)
            : await CheckPathAsync(ino, heldPath, cancellationToken);
        if (status == NtStatus.Success && (mayBeHidden || heldPath != path))
            return NtStatus.ObjectNameCollision;
        if (!IsGone(status))
            return status;
        if (holder.IsBeingDeleted)
            open.Detach(ino, key);
        if (holder.Key != key)
            return NtStatus.Success;

        // The driver creates the main file of a stream before the front end sees the stream's name.
        if (request.IsQuery && entry is null && await FindStreamRootAsync(request, 0, cancellationToken) is { } root)
            return await RefuseAsync(request, root, cancellationToken);

        // The driver keeps its rename lock while it repeats the open of a stream's main file, which is a query.
        if (request.IsQuery)
            return NtStatus.RetryByAlias;
        var evicting = new OpenFile { Ino = ino, Key = key, Stream = holder.Stream };
        status = await gate.PassAsync(evicting, request, cancellationToken);
        if (status is not (NtStatus.Success or NtStatus.Restart))
            return status;

        // The handle of a running eviction may be all that holds the path.
        var eviction = (holder.IsEviction || holder.HasNoHandle ? evictions.Find(ino) : null)
            ?? await StartEvictionAsync(holder, isNeeded: true, request.MayRetry, cancellationToken);
        if (eviction is not null && await evictions.WaitAsync(eviction, request, cancellationToken))
        {
            return NtStatus.Retry;
        }

        if (open.FindHolder(key)?.Ino != ino)
            return NtStatus.Success;
        if (cancellationToken.IsCancellationRequested)
            return NtStatus.Cancelled;
        if (request.MayUseAlias || (request.IsRenameTarget && holder.IsDirectory))
            return NtStatus.RetryByAlias;
        events.NameStillOpen(path);
        return NtStatus.SharingViolation;
    }

    // Null if no eviction is due or possible. One that is not needed only moves the handles to the file's own path.
    private async ValueTask<NameEvictions.Eviction?> StartEvictionAsync(
        OpenFile holder, bool isNeeded, bool mayRename, CancellationToken cancellationToken)
    {
        var (path, key) = (holder.Path, holder.Key);
        var found = await paths.FollowAsync(path, new byte[NameLookup.BufferBytes], false, cancellationToken);
        ulong successor = found.Status == NtStatus.Success ? found.Ino : 0;
        if (successor == holder.Ino || (successor == 0 && !IsGone(found.Status)) || key != open.KeyOf(path))
            return null;
        var (_, item) = await fs.GetAttributesAsync(holder.Ino, cancellationToken);
        var targets = new List<string?>();

        // A deleted directory would keep its path for relative opens.
        if (isNeeded && !holder.IsDirectory && (holder.Stream is not null || item.Nlink == 0U || !mayRename))
            targets.Add(null);
        if (holder.Stream is null && await FindPathAsync(holder, cancellationToken) is { } own)
            targets.Add(own);
        if (isNeeded && holder.Stream is null && !NameEvictions.IsUnused(path))
            targets.Add(NameEvictions.NewUnusedPath());
        if (isNeeded && !holder.IsDirectory)
            targets.Add(null);
        return targets.Count == 0 || cancellationToken.IsCancellationRequested || !gate.MayEvict(holder)
            || !gate.IsOpen(holder.Ino)
            ? null
            : evictions.Start(path, holder, key, [.. targets], successor);
    }

    // The current path of an open file; null if it is unknown, or if the driver has given a part of it to other opens.
    private async ValueTask<string?> FindPathAsync(OpenFile file, CancellationToken cancellationToken)
    {
        var (status, entry) = await FindEntryAsync(file, cancellationToken);
        if (status != NtStatus.Success || await PathOfAsync(entry.Directory, cancellationToken) is not { } directory)
            return null;
        string path = $@"{directory}\{map.Decode(entry.Name)}";
        var found = await paths.FollowAsync(path, new byte[NameLookup.BufferBytes], false, cancellationToken);
        var parent = open.FindHolder(open.KeyOf(PathParts.ParentOf(path)));
        return found.Status == NtStatus.Success && found.Ino == file.Ino && open.FindHolder(open.KeyOf(path)) is null
            && (parent is null || parent.Ino == found.Directory) && open.ListStaleDirectories(found, false) is null
            ? path
            : null;
    }

    // The path of an inode's first link, which is empty for the root; null if it has none.
    private async ValueTask<string?> PathOfAsync(ulong ino, CancellationToken cancellationToken)
    {
        string path = "";
        for (ulong at = ino; at != FormatConstants.RootIno;)
        {
            var (error, link) = await fs.GetParentAsync(at, cancellationToken);
            if (error != FsError.None || path.Length > short.MaxValue)
                return null;
            (path, at) = ($@"\{map.Decode(link.Name)}{path}", link.Directory);
        }

        // An older name in another case may hide it.
        return path.Length == 0 || await CheckPathAsync(ino, path, cancellationToken) == NtStatus.Success ? path : null;
    }

    // Success: the entry leads to the inode. ObjectNameNotFound: it does not exist. FileInvalid: it leads to another.
    private async ValueTask<NtStatus> CheckEntryAsync(ulong ino, VolumeEntry entry, CancellationToken cancellationToken)
    {
        var (error, found, _) = await fs.LookupAsync(entry.Directory, entry.Name, cancellationToken);
        return error == FsError.None && found != ino ? NtStatus.FileInvalid : StatusMap.Of(error);
    }

    // The same for a full path.
    private async ValueTask<NtStatus> CheckPathAsync(ulong ino, string path, CancellationToken cancellationToken)
    {
        byte[] name = NameBuffers.Rent();
        var found = await paths.FollowAsync(path, name, isOpening: false, cancellationToken);
        NameBuffers.Return(name);
        return found.Status == NtStatus.Success && found.Ino != ino ? NtStatus.FileInvalid : found.Status;
    }
}
