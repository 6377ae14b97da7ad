using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using FileExtent = ScoutFs.Archiver.Volumes.FileExtent;
using Inode = ScoutFs.Archiver.Tests.Simulated.SimulatedInode;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>A volume in memory with the rules that archive.proto has: versions, seqs, transactions that a crash
/// loses, blocks that are in the archive alone.</summary>
internal sealed class SimulatedVolume : IArchiveVolume
{
    public const ulong Fsid = 0xabc;
    public const ulong RootIno = 1;
    private const int Block = 4096;
    private const string Mark = InodeDescription.DamagedXattr;

    private readonly ConcurrentDictionary<string, string> _texts = [];
    private readonly Lock _mutex = new();
    private SortedDictionary<ulong, Inode> _inodes = [];
    private SortedDictionary<ulong, Inode> _committed = [];
    private ulong _seq = 1;
    private ulong _rid = 1;
    private ulong _version;

    // The mount that calls are for; null: any.
    private ulong? _opened;

    /// <summary>It commits whenever somebody asks what it has committed, as if time had passed.</summary>
    public bool CommitsByItself { get; set; }

    public ulong? CorruptGroup { get; set; }

    public bool RefusesNotes { get; set; }

    public bool MayHaveLinuxNodes { get; set; }

    public ulong MountId => _rid;

    public ulong OwnFsid { get; set; } = Fsid;

    ulong IArchiveVolume.Fsid => OwnFsid;

    public string MountPoint => "/mnt";

    /// <summary>By default a clone has the same disk identity, as in a cloned virtual machine.</summary>
    public NodeState Node { get; set; } = new(new DiskIdentity("a-1", "a-2"), []);

    public Task<NodeState> GetNodeAsync(CancellationToken cancellationToken) => Task.FromResult(Node);

    public List<WaitingMount> WaitingMounts { get; } = [];

    /// <summary>Blocks of zeros do not count as online, so such files are copied with a map.</summary>
    public bool CountsHoles { get; set; }

    /// <summary>The mark of another archive.</summary>
    public (string Archive, ulong Seq)? OtherMark { get; set; }

    /// <summary>Inodes that were asked for.</summary>
    public int CountFound { get; private set; }

    /// <summary>Entries of the change index that were read.</summary>
    public int CountListed { get; private set; }

    public ulong TotalBlocks { get; set; } = 1000;

    /// <summary>Staging fails with ENOSPC when <see cref="TotalBlocks"/> are in use.</summary>
    public bool CanFillUp { get; set; }

    /// <summary>Done once, when some inodes have been described: what programs do meanwhile.</summary>
    public Action? AfterDescription { get; set; }

    /// <summary>Runs after a description has read an inode, and before it reads the rest.</summary>
    public Func<ulong, Task> WithinDescription { get; set; } = _ => Task.CompletedTask;

    /// <summary>Done once, when the changes have been listed.</summary>
    public Action? AfterList { get; set; }

    /// <summary>Programs that wait, given out by <see cref="WatchWaitingAsync"/>.</summary>
    public List<WaitingProgram> Waiting { get; } = [];

    /// <summary>An inode that fails every <see cref="DescribeAsync"/> that includes it.</summary>
    public ulong? Oversized { get; set; }

    /// <summary>What all paths begin with. Changing it changes no file, as when their directory is renamed.</summary>
    public string Folder { get; set; } = "";

    /// <summary>A file that is written continuously: it gets a new version after each commit that a mover sees, and
    /// during each read.</summary>
    public ulong? Busy { get; set; }

    /// <summary>Called before the attributes of a restored inode are set. It may throw.</summary>
    public Action<ulong> SettingAttributes { get; set; } = _ => { };

    /// <summary>What <see cref="SetXattrAsync"/> has set. Descriptions include only the damage mark.</summary>
    public ConcurrentDictionary<(ulong Ino, string Name), byte[]> Xattrs { get; } = [];

    public List<string> QuotaRules { get; } = [];

    public List<ulong> FailedWaits { get; } = [];

    public int LastErrno { get; private set; }

    public ConcurrentQueue<(ulong Ino, string Reason)> Explained { get; } = [];

    public IEnumerable<ulong> Inodes => [.. _inodes.Keys];

    private Inode Root => _inodes.GetValueOrDefault(RootIno) ?? new Inode { Ino = RootIno, Name = "", Mode = 0x41ed };

    /// <summary>Writes a file whole; makes it when there is none.</summary>
    public void Write(ulong ino, string name, byte[] contents, long mtime = 1000)
    {
        lock (_mutex)
        {
            var old = _inodes.GetValueOrDefault(ino);
            _inodes[ino] = Touch((old ?? new Inode { Ino = ino, Name = name }) with
            {
                Contents = contents,
                Version = ++_version,
                DataSeq = _seq,
                Offline = [],
                Mtime = mtime,
            });
        }
    }

    /// <summary>Frees all blocks as "scoutfs release" does, which leaves no note.</summary>
    public void ReleaseByHand(ulong ino)
    {
        lock (_mutex)
        {
            var inode = _inodes[ino];
            _inodes[ino] = Touch(inode with
            {
                Offline = [.. Enumerable.Range(0, inode.CountBlocks)],
                Contents = new byte[inode.Contents.Length],
            });
        }
    }

    /// <summary>Flips a bit as a faulty device does: the inode stays the same.</summary>
    public void Corrupt(ulong ino, int offset)
    {
        lock (_mutex)
        {
            byte[] contents = [.. _inodes[ino].Contents];
            contents[offset] ^= 1;
            _inodes[ino] = _inodes[ino] with { Contents = contents };
        }
    }

    /// <summary>Marks an online file as a repair does.</summary>
    public void MarkAsRepaired(ulong ino)
    {
        lock (_mutex)
        {
            _ = Damaged.Add(ino);
            _inodes[ino] = Touch(_inodes[ino] with { Version = _inodes[ino].Version + (1UL << 32), DataSeq = _seq });
        }
    }

    /// <summary>Extends a file as fallocate does.</summary>
    public void Allocate(ulong ino, int moreBytes)
    {
        lock (_mutex)
        {
            var old = _inodes[ino];
            byte[] contents = [.. old.Contents, .. new byte[moreBytes]];
            _inodes[ino] = Touch(old with { Contents = contents, Version = ++_version });
        }
    }

    /// <summary>Removes all of the archiver's xattrs, as a repair may.</summary>
    public void LoseXattrs(ulong ino)
    {
        lock (_mutex)
            _inodes[ino] = Touch(_inodes[ino] with { Tag = null, Released = [], Index = [], Notes = [] });
    }

    /// <summary>Changes the root directory, as each new file does.</summary>
    public void TouchRoot()
    {
        lock (_mutex)
            _inodes[RootIno] = Touch(Root);
    }

    /// <summary>Moves the atime as a read does: the file is not among the changes.</summary>
    public void Access(ulong ino, DateTimeOffset time)
    {
        lock (_mutex)
            _inodes[ino] = _inodes[ino] with { Atime = time.ToUnixTimeSeconds() };
    }

    public void SetMode(ulong ino, uint mode)
    {
        lock (_mutex)
            _inodes[ino] = Touch(_inodes[ino] with { Mode = mode });
    }

    /// <summary>Overwrites the beginning of a file, all of whose blocks but the first may be offline.</summary>
    public void Overwrite(ulong ino, byte[] start)
    {
        lock (_mutex)
        {
            var old = _inodes[ino];
            if (old.Offline.Contains(0))
                throw new InvalidOperationException("A program would wait here.");
            byte[] contents = [.. old.Contents];
            start.CopyTo(contents, 0);
            _inodes[ino] = Touch(old with { Contents = contents, Version = ++_version });
        }
    }

    public void Rename(ulong ino, string name, ulong directory = RootIno)
    {
        lock (_mutex)
            _inodes[ino] = Touch(_inodes[ino] with { Name = name, Directory = directory });
    }

    public void Delete(ulong ino)
    {
        lock (_mutex)
            _ = _inodes.Remove(ino);
    }

    /// <summary>Inodes without links that are still allocated, as open files and orphans are.</summary>
    public HashSet<ulong> Unlinked { get; } = [];

    /// <summary>Files that a repair has marked.</summary>
    public HashSet<ulong> Damaged { get; } = [];

    /// <summary>What a program reads; null: it would wait.</summary>
    public byte[]? Read(ulong ino)
    {
        lock (_mutex)
            return _inodes[ino] is { Offline.Count: 0 } inode ? inode.Contents : null;
    }

    public void Commit()
    {
        lock (_mutex)
        {
            _committed = new SortedDictionary<ulong, Inode>(_inodes);
            _seq++;
        }
    }

    /// <summary>What returns to the state of now, as a snapshot of the devices does.</summary>
    public Action TakeSnapshot()
    {
        lock (_mutex)
        {
            var inodes = new SortedDictionary<ulong, Inode>(_inodes);
            var (seq, version) = (_seq, _version);
            return () =>
            {
                lock (_mutex)
                    (_inodes, _committed, _seq, _version, _rid) = (new(inodes), new(inodes), seq, version, _rid + 1);
            };
        }
    }

    /// <summary>Another volume with the state of now, as a clone of the devices is.</summary>
    public SimulatedVolume Clone() =>
        new() { _inodes = new(_inodes), _seq = _seq, _version = _version, CommitsByItself = CommitsByItself };

    /// <summary>The node dies, and the volume is mounted again.</summary>
    public void Crash()
    {
        lock (_mutex)
        {
            _inodes = new SortedDictionary<ulong, Inode>(_committed);
            _seq++;
            _rid++;
            _committed = new SortedDictionary<ulong, Inode>(_inodes);
        }
    }

    public Task ReopenAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
            _opened = _rid;
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<string>> ListNotesAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            RequireMount();
            return Task.FromResult<IReadOnlyList<string>>(Root.Notes);
        }
    }

    public Task<(string Archive, ulong Seq)?> FindOtherMarkAsync(CancellationToken cancellationToken) =>
        Task.FromResult(OtherMark);

    public Task ChangeNotesAsync(string? added, IEnumerable<string> removed, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            RequireMount();
            if (RefusesNotes)
                throw new VolumeCallException(VolumeFault.Refused, "The volume is mounted read-only.");
            var notes = Root.Notes.Union(added is null ? [] : [added]).Except(removed);
            _inodes[RootIno] = Touch(Root with { Notes = [.. notes] });
            Commit();
        }

        return Task.CompletedTask;
    }

    public Task WriteNoteAsync(string note, string text, CancellationToken cancellationToken)
    {
        _texts[note] = text;
        return ChangeNotesAsync(note, [], cancellationToken);
    }

    public Task<string?> ReadNoteAsync(string note, CancellationToken cancellationToken) =>
        Task.FromResult(_texts.GetValueOrDefault(note));

    public Task SyncAsync(CancellationToken cancellationToken)
    {
        Commit();
        return Task.CompletedTask;
    }

    public IAsyncEnumerable<ChangedInode> ListUncommittedAsync(ulong committedSeq, CancellationToken end) =>
        ListChangesAsync(committedSeq + 1, ulong.MaxValue, end);

    public Task<bool> MayHaveLinuxNodesAsync(CancellationToken cancellationToken) => Task.FromResult(MayHaveLinuxNodes);

    public Task<VolumeSpace> GetSpaceAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            RequireMount();
            if (CommitsByItself)
                Commit();
            if (Busy is { } busy)
                Overwrite(busy, []);
            ulong used = (ulong)_inodes.Values.Sum(inode => inode.CountBlocks - inode.Offline.Count);
            return Task.FromResult(
                new VolumeSpace(OwnFsid, _seq - 1, TotalBlocks, TotalBlocks - Math.Min(TotalBlocks, used)));
        }
    }

    public async IAsyncEnumerable<ChangedInode> ListChangesAsync(
        ulong firstSeq, ulong lastSeq, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<ChangedInode> found;
        lock (_mutex)
        {
            RequireMount();
            found = [.. _inodes.Values.Where(inode => inode.Seq >= firstSeq && inode.Seq <= lastSeq)
                .Select(inode => new ChangedInode(inode.Seq, inode.Ino))
                .OrderBy(change => (change.Seq, change.Ino))];
        }

        if (AfterList is { } meanwhile)
        {
            AfterList = null;
            meanwhile();
        }

        foreach (var change in found)
        {
            CountListed++;
            yield return change;
        }

        await Task.CompletedTask;
    }

    public Task<InodeState?> FindInodeAsync(ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            RequireMount();
            CountFound++;
            var state = Unlinked.Contains(ino) ? null : _inodes.GetValueOrDefault(ino)?.ToState();
            if (state is null || !CountsHoles)
                return Task.FromResult(state);
            int written = _inodes[ino].Contents.Chunk(Block).Count(block => block.Any(value => value != 0));
            return Task.FromResult<InodeState?>(state with { OnlineBlocks = (ulong)written });
        }
    }

    public Task<ulong> FindPathAsync(string path, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Task.FromResult(_inodes.Values.FirstOrDefault(inode => inode.Name == path)?.Ino ?? 0);
    }

    public Task<FileTag?> FindTagAsync(ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Task.FromResult(Get(ino).Tag is { } tag ? FileTag.TryParse(tag) : null);
    }

    /// <summary>Notes something at a file.</summary>
    public void SetTag(ulong ino, FileTag tag, string? indexed = null, string? unindexed = null)
    {
        lock (_mutex)
        {
            var inode = Get(ino);
            var index = inode.Index.Where(name => name != unindexed).Concat(indexed is null ? [] : [indexed]);
            _inodes[ino] = Touch(inode with { Tag = tag.ToBytes(), Index = [.. index.Distinct()] });
        }
    }

    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetTagsAsync(
        IReadOnlyCollection<TagChange> changes, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<ulong, VolumeCallException>>(
            Batch.Try(changes, one => one.Ino, one => SetTag(one.Ino, one.Tag, one.Indexed, one.Unindexed)));

    public async Task<IReadOnlyList<InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken)
    {
        if (inos.Any(ino => ino == Oversized))
            throw new VolumeCallException(VolumeFault.Refused, "The message is too large.");
        var found = new List<InodeDescription>();
        foreach (ulong ino in inos)
        {
            if (await FindInodeAsync(ino, cancellationToken) is not { } inode)
                continue;
            await WithinDescription(ino);
            Inode stored;
            lock (_mutex)
                stored = Get(ino);
            byte[] mark = Xattrs.GetValueOrDefault((ino, Mark), []);
            found.Add(new InodeDescription(
                inode,
                await ListLinksAsync(ino, cancellationToken),
                stored.IsPinned ? new Dictionary<string, byte[]> { [Pin.Xattr] = [Pin.Pinned] }
                    : Damaged.Contains(ino) ? new Dictionary<string, byte[]> { [Mark] = mark }
                    : new Dictionary<string, byte[]>(),
                await FindTagAsync(ino, cancellationToken),
                await FindReleasedAsync(ino, inode.DataVersion, cancellationToken),
                stored.Index.Length > 0)
            { Derived = stored.Derived, IsIndexedAsExcluded = stored.Index.Contains(ReleaseIndex.Excluded) });
        }

        AfterDescription?.Invoke();
        AfterDescription = null;
        return found;
    }

    public Task<IReadOnlyList<InodeDescription>> PeekAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken) => DescribeAsync(inos, cancellationToken);

    public Task SetReleasedAsync(ulong ino, CopyRecord copy, bool isBorrowed, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            var inode = Get(ino);
            _inodes[ino] = Touch(inode with { Released = [.. inode.Released, copy] });
        }

        return Task.CompletedTask;
    }

    public Task<CopyRecord?> FindReleasedAsync(ulong ino, ulong version, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            var released = Get(ino).Released.Where(copy => copy.Version <= version);
            return Task.FromResult(released.MaxBy(copy => copy.Version));
        }
    }

    public Task RemoveXattrAsync(ulong ino, string attribute, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            var inode = Get(ino);
            _ = Xattrs.TryRemove((ino, attribute), out _);
            if (attribute == Mark)
                _ = Damaged.Remove(ino);
            _inodes[ino] = Touch(inode with { Index = [.. inode.Index.Where(name => name != attribute)] });
        }

        return Task.CompletedTask;
    }

    public IAsyncEnumerable<IndexedFile> ListIndexAsync(int sizeClass, ulong lastUsed, CancellationToken end)
    {
        lock (_mutex)
        {
            return _inodes.Values.SelectMany(inode => inode.IndexEntries)
                .Where(file => file.SizeClass == sizeClass && file.Used <= lastUsed)
                .OrderBy(file => (file.Used, file.Ino)).ToList().ToAsyncEnumerable();
        }
    }

    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> ChangeXattrsAsync(
        IReadOnlyCollection<XattrChange> changes, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<ulong, VolumeCallException>>(Batch.Try(changes, one => one.Ino, change =>
        {
            lock (_mutex)
                _inodes[change.Ino] = Touch(Get(change.Ino).With(change));
        }));

    // The simulator's volume has totals and a policy.
    public IAsyncEnumerable<XattrTotal> ListTotalsAsync(CancellationToken end) => AsyncEnumerable.Empty<XattrTotal>();

    public Task<VolumePolicy> GetPolicyAsync(bool isFresh, CancellationToken _) => Task.FromResult(new VolumePolicy());

    public IAsyncEnumerable<ulong> ListExcludedAsync(CancellationToken cancellationToken) =>
        ListIndexAsync(ReleaseIndex.FirstClass, ulong.MaxValue, cancellationToken)
            .Where(file => file.Used == ReleaseIndex.Never)
            .Select(file => file.Ino);

    public Task<IReadOnlyDictionary<string, byte[]>> ListXattrsAsync(InodeState inode, CancellationToken end) =>
        Task.FromResult<IReadOnlyDictionary<string, byte[]>>(new Dictionary<string, byte[]>());

    public Task SetXattrAsync(ulong ino, string name, byte[] value, CancellationToken cancellationToken)
    {
        Xattrs[(ino, name)] = value;
        lock (_mutex)
        {
            if (name == Mark && Damaged.Add(ino))
                _inodes[ino] = Touch(Get(ino));
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetPinsAsync(
        IEnumerable<ulong> inos, bool isPinned, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<ulong, VolumeCallException>>(Batch.Try(inos, ino => ino, ino =>
        {
            lock (_mutex)
                _inodes[ino] = Touch(Get(ino) with { IsPinned = isPinned });
        }));

    public async Task<ulong> FindEntryAsync(ulong directory, string name, CancellationToken end) =>
        (await ListDirectoryAsync(directory, end).FirstOrDefaultAsync(entry => entry.Name == name, end)).Ino;

    public IAsyncEnumerable<(ulong Ino, string Name, bool IsDirectory)> ListDirectoryAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            return _inodes.Values.Where(inode => inode.Directory == ino && inode.Ino != RootIno)
                .Select(inode => (inode.Ino, inode.Name, inode.ToState().IsDirectory)).ToList().ToAsyncEnumerable();
        }
    }

    public Task<IReadOnlyList<LinkRecord>> ListLinksAsync(ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            var link = new LinkRecord { Directory = Get(ino).Directory, Name = RecordText.Encode(Get(ino).Name) };
            return Task.FromResult<IReadOnlyList<LinkRecord>>(ino == RootIno ? [] : [link]);
        }
    }

    public Task<IReadOnlyList<string>> ListPathsAsync(ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Task.FromResult<IReadOnlyList<string>>([Folder + Get(ino).Name]);
    }

    public Task<(string? Target, ulong Device)> ReadNodeAsync(
        InodeState inode, CancellationToken cancellationToken) => Task.FromResult<(string?, ulong)>((null, 0));

    public Task<IReadOnlyCollection<ulong>> ListInodesAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (ino / 1024 == CorruptGroup)
            throw new VolumeCallException(VolumeFault.Refused, "Metadata of the volume is corrupt.");
        lock (_mutex)
        {
            return Task.FromResult<IReadOnlyCollection<ulong>>(
                [.. _inodes.Keys.Where(other => other / 1024 == ino / 1024 && other >= ino)]);
        }
    }

    public Task<IReadOnlyList<FileExtent>> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Task.FromResult(Get(ino).ListExtents(offset, length));
    }

    public Task ReadAsync(
        ulong ino, ulong? version, ulong offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (ino == Busy)
            Overwrite(ino, []);
        lock (_mutex)
            Get(ino, version).Contents.AsMemory((int)offset, buffer.Length).CopyTo(buffer);
        return Task.CompletedTask;
    }

    public Task<IReadOnlyDictionary<ulong, ReadOnlyMemory<byte>>> ReadFilesAsync(
        IReadOnlyCollection<InodeState> files, CancellationToken cancellationToken)
    {
        var read = new Dictionary<ulong, ReadOnlyMemory<byte>>();
        _ = Batch.Try(files, file => file.Ino, file =>
        {
            byte[] data = new byte[file.Size];
            _ = ReadAsync(file.Ino, file.DataVersion, 0, data, cancellationToken);
            read[file.Ino] = data;
        });
        return Task.FromResult<IReadOnlyDictionary<ulong, ReadOnlyMemory<byte>>>(read);
    }

    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> StageFilesAsync(
        IReadOnlyCollection<(InodeState Inode, ReadOnlyMemory<byte> Data)> files,
        CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<ulong, VolumeCallException>>(Batch.Try(
            files,
            file => file.Inode.Ino,
            file => _ = StageAsync(file.Inode.Ino, file.Inode.DataVersion, 0, file.Data, cancellationToken)));

    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> ReleaseAsync(
        IReadOnlyCollection<FileRelease> files, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<ulong, VolumeCallException>>(Batch.Try(files, one => one.Inode.Ino, file =>
        {
            lock (_mutex)
            {
                ulong ino = file.Inode.Ino;
                var inode = Get(ino);
                _inodes[ino] = Touch(inode with { Released = [.. inode.Released, file.Copy] });
                inode = Get(ino, file.Inode.DataVersion);

                // What is offline is not here any more: a recall has to bring it, or a test sees zeros.
                _inodes[ino] = Touch(inode with
                {
                    Offline = [.. Enumerable.Range(0, inode.CountBlocks)],
                    Contents = new byte[inode.Contents.Length],
                    Index = [.. inode.Index.Where(name => name != file.Indexed)],
                });
            }
        }));

    public Task StageAsync(
        ulong ino, ulong version, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            var inode = Get(ino, version);
            if (CanFillUp && (ulong)_inodes.Values.Sum(other => other.CountBlocks - other.Offline.Count) >= TotalBlocks)
                throw new VolumeCallException(VolumeFault.Refused, "No space.") { IsNoSpace = true };
            byte[] bytes = [.. inode.Contents];
            contents.CopyTo(bytes.AsMemory((int)offset));
            int first = (int)offset / Block;
            int last = ((int)offset + contents.Length - 1) / Block;
            _inodes[ino] = Touch(inode with
            {
                Contents = bytes,
                Offline = [.. inode.Offline.Where(block => block < first || block > last)],
            });
        }

        return Task.CompletedTask;
    }

    // Names are unique on the whole volume, which has no hierarchy.
    public Func<ulong, string, Task> Creating { get; set; } = (_, _) => Task.CompletedTask;

    public async Task<(ulong Ino, bool IsNew)> CreateAsync(
        ulong directory, string name, InodeRecord record, CancellationToken cancellationToken)
    {
        await Creating(directory, name);
        lock (_mutex)
        {
            if (_inodes.Values.FirstOrDefault(inode => inode.Name == name) is { } old)
                return (old.Ino, false);
            ulong ino = Math.Max(_inodes.Keys.LastOrDefault(), 99) + 1;
            _inodes[ino] = Touch(new Inode { Ino = ino, Name = name, Mode = record.Mode & 0xf1c0 });
            return (ino, true);
        }
    }

    public Task LinkAsync(ulong ino, ulong directory, string name, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task SetAttributesAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken)
    {
        SettingAttributes(ino);
        lock (_mutex)
            _inodes[ino] = Touch(Get(ino) with { Mode = record.Mode, Mtime = record.Mtime.Seconds });
        return Task.CompletedTask;
    }

    public Task RestoreAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken)
    {
        if (record.Copy is not { } copy)
            return Task.CompletedTask;
        lock (_mutex)
        {
            if (Get(ino).Version != 0)
                throw new VolumeCallException(VolumeFault.Refused, "It has had data.");
            _inodes[ino] = Get(ino) with { Version = copy.Version, Contents = new byte[copy.Size] };
            ReleaseByHand(ino);
        }

        return Task.CompletedTask;
    }

    public Task PunchAsync(ulong ino, ulong version, ulong offset, ulong length, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<VolumeNames> GetNamesAsync(CancellationToken cancellationToken) => new(VolumeNames.Exact);

    public Task<IReadOnlyList<string>> ListQuotaRulesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([.. QuotaRules]);

    public Task AddQuotaRuleAsync(string rule, CancellationToken end) => Task.Run(() => QuotaRules.Add(rule), end);

    public Task RemoveQuotaRuleAsync(string rule, CancellationToken end) => Task.FromResult(QuotaRules.Remove(rule));

    public Task RetainAsync(ulong ino, CancellationToken cancellationToken) => throw new NotSupportedException();

    public async IAsyncEnumerable<WaitingProgram> WatchWaitingAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var program in Waiting)
            yield return program;
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    public Task<IReadOnlyList<WaitingProgram>> ListWaitingAsync(ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Task.FromResult<IReadOnlyList<WaitingProgram>>([.. Waiting.Where(IsOpen)]);
        bool IsOpen(WaitingProgram one) => one.Ino == ino && !FailedWaits.Contains(ino) && Read(ino) is null;
    }

    public Task<IReadOnlyList<WaitingMount>> ListWaitingMountsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<WaitingMount>>(WaitingMounts);

    public IAsyncEnumerable<ulong> ListMarkedAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Damaged.Order().ToList().ToAsyncEnumerable();
    }

    // The mtime stands in for it.
    public Task<long?> FindChangeTimeAsync(ulong ino, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Task.FromResult(_inodes.GetValueOrDefault(ino)?.Mtime);
    }

    public Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken)
    {
        Explained.Enqueue((ino, reason));
        return Task.CompletedTask;
    }

    public TimeSpan WaitTimeout { get; private set; }

    public Task ExtendWaitsAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult(WaitTimeout = timeout);

    public SimulatedDemands Demands { get; } = new();

    public Task<IReadOnlyList<SpaceDemand>> PollSpaceDemandsAsync(
        SpaceOutlook outlook, ulong lastId, ulong recallBytes, CancellationToken cancellationToken) =>
        Demands.PollAsync(outlook, lastId, cancellationToken);

    public Task FailWaitingAsync(ulong ino, int errno, CancellationToken cancellationToken)
    {
        LastErrno = errno;
        lock (_mutex)
            FailedWaits.Add(ino);
        return Task.CompletedTask;
    }

    public void Dispose() { }

    private Inode Touch(Inode inode) => inode with { Seq = _seq };

    private void RequireMount()
    {
        if (_opened is not null && _opened != _rid)
            throw new VolumeCallException(VolumeFault.Lost, "It was mounted anew.");
    }

    private Inode Get(ulong ino, ulong? version = null)
    {
        RequireMount();
        if (!_inodes.TryGetValue(ino, out var inode))
            throw new VolumeCallException(VolumeFault.Gone, "It is gone.");
        return version is null || inode.Version == version
            ? inode
            : throw new VolumeCallException(VolumeFault.Changed, "It has another version.");
    }
}
