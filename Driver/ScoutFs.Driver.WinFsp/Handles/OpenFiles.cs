using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>The table of open files, indexed by inode and by path.</summary>
/// <remarks>The index by path mirrors that of WinFsp's driver, which treats all opens of one full path as one file.
/// Thread-safe.</remarks>
/// <param name="upcase">Folds paths as the driver does.</param>
internal sealed class OpenFiles(UpcaseTable upcase)
{
    private readonly Lock _mutex = new();

    // Head of each inode's linked list of opens, newest first.
    private readonly Dictionary<ulong, OpenFile> _byInode = [];
    private readonly Dictionary<PathKey, (ulong Ino, int Count)> _byName = [];

    // The opens by an alias, under the path that it stands for.
    private readonly Dictionary<PathKey, List<OpenFile>> _byAlias = [];

    // The targets of renames that share the driver's node of another directory, and so have no key.
    private readonly List<OpenFile> _unkeyedTargets = [];

    // The inodes whose contents agents are replacing, once for each call.
    private readonly List<ulong> _replacing = [];

    // For each inode number modulo the length: the stamp at which such an inode last lost a name.
    private readonly long[] _forgottenAt = new long[256];
    private long _stamp;

    // The opens of directories other than the root, and those by an alias. Read without the lock.
    private volatile int _directoryCount;
    private volatile int _aliasCount;

    /// <summary>Counts the names that open files have lost. Read it before the lookup for <see cref="TryAdd"/>.
    /// </summary>
    public long Stamp => Volatile.Read(ref _stamp);

    /// <summary>Whether any file is open by a <see cref="PathAlias"/>.</summary>
    public bool HasAliases => _aliasCount != 0;

    /// <summary>Returns the key of a path.</summary>
    public PathKey KeyOf(string path)
    {
        int start = PathParts.NameStart(path);
        return PathParts.NameEnd(path, start) <= 1
            ? default
            : new PathKey(upcase.Hash(path.AsSpan(0, start)), upcase.Hash(path.AsSpan(start)));
    }

    /// <summary>Adds a file, unless another inode is open under an equivalent path. Windows would treat both as one
    /// file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="stamp"><see cref="Stamp"/> before its name was looked up.</param>
    /// <param name="holder">After a failure, an open file that holds the name; null: the name may have been deleted
    /// since the lookup.</param>
    public bool TryAdd(OpenFile file, long stamp, out OpenFile? holder)
    {
        holder = null;
        lock (_mutex)
        {
            if (file.Key != default && ForgottenAt(file.Ino) > stamp)
                return false;
            if (TryTakeName(file.Key, file.Ino))
            {
                Add(file);
                InheritAllocation(file);
                bool readsByAlias = file.AliasOf != default && file.Granted.HasFlag(AccessRights.ReadData);
                file.HasStaleCache = readsByAlias || file.Next?.HasStaleCache == true || _replacing.Contains(file.Ino);
                file.IsCached &= !file.HasStaleCache;
                return true;
            }

            holder = FindHolder(file.Key);
            return false;
        }
    }

    /// <summary>Returns an open of the file that holds a path; null if the path is free.</summary>
    public OpenFile? FindHolder(PathKey key)
    {
        OpenFile? holder = null;
        lock (_mutex)
        {
            if (!_byName.TryGetValue(key, out var use))
                return null;
            for (var other = _byInode[use.Ino]; other is not null; other = other.Next)
            {
                if (other.Key == key && (holder is null || holder.IsEviction || other.IsBeingDeleted))
                    holder = other;
            }
        }

        return holder;
    }

    /// <summary>Checks an access against the handles that reach the same file by other paths. The driver checks those
    /// of the same path.</summary>
    /// <param name="file">The open that asks.</param>
    /// <param name="bits">Its access and share mode.</param>
    /// <param name="keeps">Whether the bits then restrict later opens.</param>
    /// <returns>Success; DeletePending; SharingViolation.</returns>
    public NtStatus Share(OpenFile file, ShareBits bits, bool keeps)
    {
        var status = NtStatus.Success;
        lock (_mutex)
        {
            for (var other = _byInode.GetValueOrDefault(file.Ino); other is not null; other = other.Next)
            {
                if (other is { IsDeletePending: true, Entry: not null } && file.Stream is null)
                    return NtStatus.DeletePending;
                if (other.Key != file.Key && other.Shares.ConflictsWith(bits) && HaveSameData(file, other))
                    status = NtStatus.SharingViolation;

                // The driver keeps this in the stream's main file, which may be an alias.
                if (HasAliases && (file.Stream is null) != (other.Stream is null)
                    && (file.Stream is null ? DeniesDelete(other.Shares, bits) : DeniesDelete(bits, other.Shares)))
                {
                    status = NtStatus.SharingViolation;
                }
            }

            if (keeps && status == NtStatus.Success)
                file.Shares = bits;
            return status;
        }
    }

    /// <summary>Calls an action for each open of an inode, while the table is locked.</summary>
    public void Visit<T>(ulong ino, T state, Action<OpenFile, T> action)
    {
        lock (_mutex)
        {
            for (var file = _byInode.GetValueOrDefault(ino); file is not null; file = file.Next)
                action(file, state);
        }
    }

    /// <summary>Adds a file only if its inode is open under its name already.</summary>
    public bool TryJoin(OpenFile file)
    {
        lock (_mutex)
            return _byName.ContainsKey(file.Key) && TryAdd(file, _stamp, out _);
    }

    /// <summary>Records the allocation size of a file or stream for all of its opens.</summary>
    public void SetAllocation(OpenFile file, ulong bytes)
    {
        if (file.TakenBytes == bytes)
            return;
        lock (_mutex)
        {
            for (var other = _byInode.GetValueOrDefault(file.Ino); other is not null; other = other.Next)
            {
                if (HaveSameData(file, other))
                    other.TakenBytes = bytes;
            }
        }
    }

    /// <summary>Whether an inode is open.</summary>
    public bool Contains(ulong ino)
    {
        lock (_mutex)
            return _byInode.ContainsKey(ino);
    }

    /// <summary>Whether another open of the same inode, which is the condition's first argument, meets it.</summary>
    public bool HasOther(OpenFile file, Func<OpenFile, OpenFile, bool> matches)
    {
        lock (_mutex)
        {
            var other = _byInode.GetValueOrDefault(file.Ino);
            while (other is not null && (other == file || !matches(other, file)))
                other = other.Next;
            return other is not null;
        }
    }

    /// <summary>Whether an open of the same inode by another path may be mapped.</summary>
    public bool HasPagesElsewhere(OpenFile file) =>
        HasOther(file, static (other, own) => other.Key != own.Key && other.MayMap);

    /// <summary>Whether any stream of an inode is open.</summary>
    public bool HasStreams(ulong ino)
    {
        lock (_mutex)
        {
            var file = _byInode.GetValueOrDefault(ino);
            while (file is not null && file.Stream is null)
                file = file.Next;
            return file is not null;
        }
    }

    /// <summary>All opens of an inode and of its streams.</summary>
    public List<OpenFile> ListOf(ulong ino)
    {
        var files = new List<OpenFile>();
        lock (_mutex)
        {
            for (var file = _byInode.GetValueOrDefault(ino); file is not null; file = file.Next)
                files.Add(file);
        }

        return files;
    }

    /// <summary>Removes a file; false if <c>Clear</c> has already removed it.</summary>
    public bool Remove(OpenFile file)
    {
        lock (_mutex)
        {
            if (!TryTakeOut(file))
                return false;
            if (file.IsCountedDirectory)
                _directoryCount--;
            RemoveAlias(file);
            if (GiveName(file.Key) && file.MayMap)
                Visit(file.Ino, file, static (other, closed) => other.InheritViews(closed));
            return true;
        }
    }

    /// <summary>Detaches a path from an inode that stays open, so that Windows can reuse it for other files.</summary>
    /// <param name="ino">The inode.</param>
    /// <param name="key">The path.</param>
    /// <param name="isEviction">The file has not lost its directory entry.</param>
    public void Detach(ulong ino, PathKey key, bool isEviction = false)
    {
        lock (_mutex)
        {
            ForgottenAt(ino) = Interlocked.Increment(ref _stamp);
            for (var file = _byInode.GetValueOrDefault(ino); file is not null; file = file.Next)
            {
                if (file.Key != key || key == default)
                    continue;
                _ = GiveName(key);
                file.Key = default;
                file.IsEvicted = isEviction;
                if (!isEviction)
                    file.Entry = null;
            }
        }
    }

    /// <summary>Records a rename as the driver does: for all opens of the path, of its streams and below it.</summary>
    /// <param name="file">The renamed file.</param>
    /// <param name="path">Its new path.</param>
    /// <param name="entry">Its new entry; null: only the path has changed.</param>
    /// <returns>The opens whose path has changed.</returns>
    public List<OpenFile> Rename(OpenFile file, string path, VolumeEntry? entry)
    {
        lock (_mutex)
        {
            string old = file.Path;
            var moved = ListAtOrBelow(file);
            foreach (var other in moved)
            {
                _ = GiveName(other.Key);
                RemoveAlias(other);
                other.Key = default;
                if (other.Ino == file.Ino)
                    other.Entry = entry ?? other.Entry;
                other.Path = string.Concat(path, other.Path.AsSpan(old.Length));
            }

            // The driver detaches whatever was open under the new paths, even if another node had moved it away.
            foreach (var other in moved)
            {
                var key = KeyOf(other.Path);
                if (_byName.TryGetValue(key, out var use))
                    Detach(use.Ino, key, isEviction: true);
            }

            foreach (var other in moved)
            {
                other.Key = KeyOf(other.Path);
                _ = TryTakeName(other.Key, other.Ino);
            }

            return moved;
        }
    }

    /// <summary>Moves open files to the inode that has replaced theirs.</summary>
    /// <returns>How many of them were still open.</returns>
    public int Replace(List<OpenFile> files, ulong ino)
    {
        lock (_mutex)
        {
            var moved = files.FindAll(Remove);
            foreach (var file in moved)
            {
                file.Ino = ino;
                if (!TryTakeName(file.Key, ino))
                    file.Key = default;
                Add(file);
            }

            return moved.Count;
        }
    }

    /// <summary>Keeps later opens of an inode from using the system cache, until <see cref="EndReplacing"/> and for as
    /// long as the inode then stays open.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="except">An open file to ignore, or null.</param>
    /// <returns>False, without effect, if an open writes through that cache already.</returns>
    public bool TryBeginReplacing(ulong ino, OpenFile? except)
    {
        lock (_mutex)
        {
            var files = ListOf(ino);
            if (files.Exists(file => file != except && file is { IsCached: true, MayWriteData: true }))
                return false;
            files.ForEach(static file => file.HasStaleCache = true);
            _replacing.Add(ino);
            return true;
        }
    }

    /// <summary>Ends a successful <see cref="TryBeginReplacing"/>.</summary>
    public void EndReplacing(ulong ino)
    {
        lock (_mutex)
            _ = _replacing.Remove(ino);
    }

    /// <summary>Whether the last write time was set through any open of an inode.</summary>
    public bool HasSetTime(ulong ino)
    {
        lock (_mutex)
        {
            var file = _byInode.GetValueOrDefault(ino);
            while (file is not null && file.PinnedWriteTime == 0)
                file = file.Next;
            return file is not null;
        }
    }

    /// <summary>Whether a non-administrator has a handle to the inode with any of the given rights.</summary>
    public bool IsOpenOfUser(ulong ino, AccessRights granted)
    {
        lock (_mutex)
        {
            var file = _byInode.GetValueOrDefault(ino);
            while (file is not null
                && (file.IsOfAdministrator || file.HasNoHandle || (file.Granted & granted) == 0))
            {
                file = file.Next;
            }

            return file is not null;
        }
    }

    /// <summary>Finds a process's open of an inode that has all the given rights; null if there is none.</summary>
    public OpenFile? Find(ulong ino, int processId, AccessRights granted)
    {
        lock (_mutex)
        {
            var file = _byInode.GetValueOrDefault(ino);
            while (file is not null
                && (file.ProcessId != processId || file.Stream is not null || (file.Granted & granted) != granted))
            {
                file = file.Next;
            }

            return file;
        }
    }

    /// <summary>Paths by which an inode is open with at least the given rights.</summary>
    public string[] PathsOf(ulong ino, AccessRights granted = 0)
    {
        var paths = new List<string>();
        lock (_mutex)
        {
            for (var file = _byInode.GetValueOrDefault(ino); file is not null; file = file.Next)
            {
                if (!file.IsEvicted && (file.Granted & granted) == granted && !paths.Contains(file.Path))
                    paths.Add(file.Path);
            }
        }

        return [.. paths];
    }

    /// <summary>Lists the opens that meet a condition.</summary>
    public List<OpenFile> FindAll(Predicate<OpenFile> matches)
    {
        lock (_mutex)
            return ListAll().FindAll(matches);
    }

    /// <summary>Lists the directory handles that the driver knows by a part of a path that leads elsewhere now,
    /// outermost first; null if there are none.</summary>
    public List<OpenFile>? ListStaleDirectories(in FoundPath found, bool includesLast)
    {
        if (_directoryCount == 0 || found.Ancestors is null)
            return null;
        List<OpenFile>? stale = null;
        int aliasLength = PathAlias.LengthIn(found.Path);
        var path = found.Path.AsSpan(aliasLength);
        var ancestors = found.Ancestors.AsSpan(aliasLength == 0 ? 0 : 1);
        for (int depth = 0, start = 1; depth < ancestors.Length + (includesLast ? 1 : 0); depth++)
        {
            bool isLast = depth == ancestors.Length;
            int end = isLast ? path.Length : start + path[start..].IndexOf('\\');
            var key = new PathKey(upcase.Hash(path[..start]), upcase.Hash(path[start..end]));
            start = end + 1;
            AddStale(key, isLast ? found.Ino : ancestors[depth], onlyDirectories: true, ref stale);
        }

        return stale;
    }

    /// <summary>Whether Windows has opened the target directory of a rename by a path that leads elsewhere now.
    /// </summary>
    public bool HasStaleRenameTarget(in FoundPath target)
    {
        if (ListStaleDirectories(target, includesLast: false)?.Exists(static old => old.IsRenameTarget) == true)
            return true;
        var (directory, path) = (target.Directory, PathAlias.Strip(target.Path));
        lock (_mutex)
        {
            return _unkeyedTargets.Exists(file => file.Ino != directory && !file.HasNoHandle
                && KeyOf(PathAlias.Strip(file.Path)) == KeyOf(PathParts.ParentOf(path)));
        }
    }

    /// <summary>Lists the handles of other inodes that the driver knows by a path; null if there are none.</summary>
    public List<OpenFile>? ListStale(string path, ulong ino)
    {
        List<OpenFile>? stale = null;
        AddStale(KeyOf(PathAlias.Strip(path)), ino, onlyDirectories: false, ref stale);
        return stale;
    }

    /// <summary>Whether the driver knows an open by a path, a stream of it, or a path below it.</summary>
    public bool IsAtOrBelow(OpenFile file, string path) => file.Key != default && file.Path.Length >= path.Length
        && file.Path.AsSpan(path.Length) is [] or ['\\' or ':', ..]
        && upcase.AreEqual(file.Path.AsSpan(0, path.Length), path);

    /// <summary>Lists the opens whose paths change when an open is renamed.</summary>
    public List<OpenFile> ListAtOrBelow(OpenFile file)
    {
        lock (_mutex)
            return (file.IsDirectory ? ListAll() : ListOf(file.Ino)).FindAll(other => IsAtOrBelow(other, file.Path));
    }

    /// <summary>Removes and returns all files that Windows did not close.</summary>
    public List<OpenFile> Clear()
    {
        lock (_mutex)
        {
            var all = ListAll();
            _byInode.Clear();
            _byName.Clear();
            return all;
        }
    }

    private static bool DeniesDelete(ShareBits stream, ShareBits main) =>
        stream.HasFlag(ShareBits.DeniesDeleting) && main.HasFlag(ShareBits.Deletes);

    private static bool HaveSameData(OpenFile left, OpenFile right) =>
        left.Deleted == right.Deleted && left.Stream.AsSpan().SequenceEqual(right.Stream);

    // The file is the first of its inode's list.
    private static void InheritAllocation(OpenFile file)
    {
        for (var other = file.Next; other is not null; other = other.Next)
        {
            if (other.TakenBytes != 0 && !other.HasNoHandle && HaveSameData(file, other))
            {
                file.TakenBytes = other.TakenBytes;
                return;
            }
        }
    }

    private ref long ForgottenAt(ulong ino) => ref _forgottenAt[ino % (ulong)_forgottenAt.Length];

    private void Add(OpenFile file)
    {
        ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_byInode, file.Ino, out _);
        file.IsCountedDirectory = file.IsDirectory && file.Key != default;
        if (file.IsCountedDirectory)
            _directoryCount++;
        else if (file.IsDirectory && file.Ino != FormatConstants.RootIno)
            _unkeyedTargets.Add(file);
        if (PathAlias.LengthIn(file.Path) != 0)
            AddAlias(file);
        file.Next = last;
        last = file;
    }

    private void AddAlias(OpenFile file)
    {
        if ((file.AliasOf = KeyOf(PathAlias.Strip(file.Path))) == default)
            return;
        (CollectionsMarshal.GetValueRefOrAddDefault(_byAlias, file.AliasOf, out _) ??= []).Add(file);
        _aliasCount++;
    }

    private void RemoveAlias(OpenFile file)
    {
        if (_aliasCount == 0 || !_byAlias.TryGetValue(file.AliasOf, out var files))
            return;
        if (files.Remove(file) && files.Count == 0)
            _ = _byAlias.Remove(file.AliasOf);
        file.AliasOf = default;
        _aliasCount--;
    }

    // A path and its aliases count as one, because a relative open can be redirected from either to the other.
    private void AddStale(PathKey key, ulong ino, bool onlyDirectories, ref List<OpenFile>? stale)
    {
        lock (_mutex)
        {
            var first = _byName.TryGetValue(key, out var use) && use.Ino != ino ? _byInode[use.Ino] : null;
            for (var file = first; file is not null; file = file.Next)
            {
                if (file.Key == key && IsHandle(file))
                    (stale ??= []).Add(file);
            }

            foreach (var file in CollectionsMarshal.AsSpan(_byAlias.GetValueOrDefault(key)))
            {
                if (file.Ino != ino && file.Key != default && IsHandle(file))
                    (stale ??= []).Add(file);
            }
        }

        bool IsHandle(OpenFile file) => !file.HasNoHandle && !file.IsEviction && (file.IsDirectory || !onlyDirectories);
    }

    private bool TryTakeOut(OpenFile file)
    {
        _ = _unkeyedTargets.Remove(file);
        var before = _byInode.GetValueOrDefault(file.Ino);
        if (before == file && file.Next is null)
            return _byInode.Remove(file.Ino);
        if (before == file)
            _byInode[file.Ino] = file.Next!;
        while (before is not null && before != file && before.Next != file)
            before = before.Next;
        if (before is not null && before != file)
            before.Next = file.Next;
        file.Next = null;
        return before is not null;
    }

    private List<OpenFile> ListAll()
    {
        var all = new List<OpenFile>();
        foreach (var last in _byInode.Values)
        {
            for (var file = last; file is not null; file = file.Next)
                all.Add(file);
        }

        return all;
    }

    private bool TryTakeName(PathKey key, ulong ino)
    {
        // The root, or a file whose name was removed.
        if (key == default)
            return true;
        ref var use = ref CollectionsMarshal.GetValueRefOrAddDefault(_byName, key, out _);
        if (use.Count > 0 && use.Ino != ino)
            return false;
        use = (ino, use.Count + 1);
        return true;
    }

    // Returns whether other opens still have the name.
    private bool GiveName(PathKey key)
    {
        if (_byName.Remove(key, out var use) && use.Count > 1)
            _byName[key] = use with { Count = use.Count - 1 };
        return use.Count > 1;
    }
}
