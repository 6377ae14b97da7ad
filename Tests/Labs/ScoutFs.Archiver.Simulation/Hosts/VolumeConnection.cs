using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Volumes;
using Failures = System.Collections.Generic.IReadOnlyDictionary<ulong, ScoutFs.Archiver.Volumes.VolumeCallException>;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>The calls of one process to a mount of a <see cref="SimVolume"/>, by the rules of archive.proto.</summary>
internal sealed class VolumeConnection(Invocation command, string archive) : IArchiveVolume
{
    private const ulong TotalBlocks = 1000;
    private const uint TypeMask = 0xf000;

    private readonly SimVolume _volume = command.Volume;
    private ulong _rid = command.Volume.Rid;
    private (VolumePolicy Policy, DateTimeOffset Expiry)? _policy;

    public ulong MountId => _rid + (ulong)command.Node.Mount;

    public ulong Fsid => _volume.Fsid;

    public string MountPoint => Node.MountPoint;

    private World World => command.World;

    private SimInode Root => Get(SimVolume.Root);

    private IEnumerable<WaitingProgram> Readers =>
        _volume.Waiting.Where(wait => wait.Mount == command.Node.Mount).Select(wait => wait.Reader);

    public Task ReopenAsync(CancellationToken end)
    {
        _rid = _volume.Rid;
        return CallAsync(() => 0, end);
    }

    public Task<NodeState> GetNodeAsync(CancellationToken end) => CallAsync(
        () => new NodeState(_volume.Disks, [.. _volume.Problems.Select(text => new Problem("mount", text))]), end);

    public Task<IReadOnlyList<string>> ListNotesAsync(CancellationToken end) =>
        CollectAsync(() => Root.Notes.Where(note => note.Archive == archive).Select(note => note.Text), end);

    public Task<(string Archive, ulong Seq)?> FindOtherMarkAsync(CancellationToken end) => CallAsync(
        () => (from note in Root.Notes
               let mark = note.Archive == archive ? null : EpochMarker.TryParse(note.Text)
               where mark is not null
               select ((string Archive, ulong Seq)?)(note.Archive, mark.Value.Seq)).MaxBy(other => other?.Seq),
        end);

    public async Task ChangeNotesAsync(string? added, IEnumerable<string> removed, CancellationToken end)
    {
        (string, string)[] more = added is null ? [] : [(archive, added)];
        var fewer = removed.Select(note => (archive, note)).ToList();
        await ChangeAsync(SimVolume.Root, root => root with { Notes = [.. root.Notes.Union(more).Except(fewer)] }, end);
        command.Job.Log(EventTrace.Changes, "note", added ?? "");
        await SyncAsync(end);
    }

    // The model keeps the text as a second note, which no archive lists.
    public async Task WriteNoteAsync(string note, string text, CancellationToken end)
    {
        await ChangeAsync(
            SimVolume.Root,
            root => root with { Notes = [.. root.Notes.Where(old => old.Archive != note), (note, text)] },
            end);
        await ChangeNotesAsync(note, [], end);
    }

    public Task<string?> ReadNoteAsync(string note, CancellationToken end) =>
        CallAsync<string?>(() => Root.Notes.FirstOrDefault(one => one.Archive == note).Text, end);

    public Task SyncAsync(CancellationToken end) => RunAsync(_volume.Commit, end);

    public Task<VolumeSpace> GetSpaceAsync(CancellationToken end) => CallAsync(
        () => new VolumeSpace(
            _volume.Fsid,
            _volume.Seq - 1,
            TotalBlocks,
            TotalBlocks - (ulong)_volume.Files.Sum(file => (long)file.State.OnlineBlocks)),
        end);

    public Task<bool> MayHaveLinuxNodesAsync(CancellationToken end) => CallAsync(() => false, end);

    public ValueTask<VolumeNames> GetNamesAsync(CancellationToken end) => new(VolumeNames.Exact);

    public async Task<VolumePolicy> GetPolicyAsync(bool isFresh, CancellationToken end) =>
        !isFresh && _policy is var (cached, expiry) && World.Scheduler.Now < expiry
            ? cached
            : (_policy = (await VolumePolicy.ReadAsync(this, end), World.Scheduler.Now.AddSeconds(10))).Value.Policy;

    public IAsyncEnumerable<ChangedInode> ListChangesAsync(ulong firstSeq, ulong lastSeq, CancellationToken end) =>
        StreamAsync(() => ListChanges(firstSeq, Math.Min(lastSeq, _volume.Seq - 1)), end);

    public IAsyncEnumerable<ChangedInode> ListUncommittedAsync(ulong committedSeq, CancellationToken end) =>
        StreamAsync(() => ListChanges(committedSeq + 1, ulong.MaxValue), end);

    public Task<InodeState?> FindInodeAsync(ulong ino, CancellationToken end) =>
        CallAsync(() => Existing([ino]).Select(Stabilize).FirstOrDefault()?.State, end);

    public Task<IReadOnlyList<InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken end) =>
        CollectAsync(() => Existing(inos).Select(Stabilize).Select(Describe), end);

    public Task<IReadOnlyList<InodeDescription>> PeekAsync(IReadOnlyCollection<ulong> inos, CancellationToken end) =>
        CollectAsync(() => Existing(inos).Select(Describe), end);

    public Task<ulong> FindPathAsync(string path, CancellationToken end) => CallAsync(
        () => path.StartsWith(MountPoint, StringComparison.Ordinal)
            ? _volume.Find(path[MountPoint.Length..].Replace('\\', '/'))?.Ino ?? 0
            : 0,
        end);

    public Task<FileTag?> FindTagAsync(ulong ino, CancellationToken end) => CallAsync(() => Own(Get(ino).Tag), end);

    public Task<Failures> SetTagsAsync(IReadOnlyCollection<TagChange> changes, CancellationToken end) => BatchAsync(
        changes,
        change => change.Ino,
        (change, inode) => inode with
        {
            Tag = change.Tag with { Archive = archive },
            Indexed = [.. inode.Indexed.Except([change.Unindexed]).Union([change.Indexed]).OfType<string>()],
        },
        end);

    public Task<Failures> ChangeXattrsAsync(IReadOnlyCollection<XattrChange> changes, CancellationToken end) =>
        BatchAsync(
            changes,
            change => change.Ino,
            (change, inode) => inode with
            {
                Derived = change.Value is null
                    ? inode.Derived.Remove(change.Name)
                    : inode.Derived.SetItem(change.Name, change.Value),
            },
            end);

    public IAsyncEnumerable<Client.XattrTotal> ListTotalsAsync(CancellationToken end) =>
        StreamAsync(_volume.ListTotals, end);

    public Task SetReleasedAsync(ulong ino, CopyRecord copy, bool isBorrowed, CancellationToken end) =>
        ChangeAsync(ino, inode => WithNote(inode, new FileTag { Copy = copy, IsBorrowed = isBorrowed }), end);

    public Task<CopyRecord?> FindReleasedAsync(ulong ino, ulong version, CancellationToken end) =>
        CallAsync(() => Own(Get(ino).FindReleaseNote(version))?.Copy, end);

    public Task RemoveXattrAsync(ulong ino, string attribute, CancellationToken end) => ChangeAsync(
        ino,
        inode => inode with
        {
            Indexed = inode.Indexed.Remove(attribute),
            Xattrs = inode.Xattrs.Remove(attribute),
            Derived = inode.Derived.Remove(attribute),
        },
        end);

    public IAsyncEnumerable<IndexedFile> ListIndexAsync(int sizeClass, ulong lastUsed, CancellationToken end) =>
        StreamAsync(
            () => from inode in _volume.Committed.Values
                  from name in inode.Indexed.Concat(inode.Derived.Keys)
                  let words = name.Split('.')
                  where words[2] == "indx" && int.Parse(words[^2], CultureInfo.InvariantCulture) == sizeClass
                  let used = ulong.Parse(words[^1], CultureInfo.InvariantCulture)
                  where used <= lastUsed
                  orderby used
                  select new IndexedFile(sizeClass, used, inode.Ino),
            end);

    public IAsyncEnumerable<ulong> ListExcludedAsync(CancellationToken end) =>
        StreamAsync(() => Search(inode => inode.Indexed.Contains(ReleaseIndex.Excluded)), end);

    public IAsyncEnumerable<ulong> ListMarkedAsync(CancellationToken end) =>
        StreamAsync(() => Search(inode => inode.Xattrs.ContainsKey(InodeDescription.DamagedXattr)), end);

    public Task<IReadOnlyDictionary<string, byte[]>> ListXattrsAsync(InodeState inode, CancellationToken end) =>
        CallAsync<IReadOnlyDictionary<string, byte[]>>(() => Get(inode.Ino).Xattrs, end);

    public Task SetXattrAsync(ulong ino, string name, byte[] value, CancellationToken end) =>
        ChangeAsync(ino, inode => inode with { Xattrs = inode.Xattrs.SetItem(name, value) }, end);

    public Task<Failures> SetPinsAsync(IEnumerable<ulong> inos, bool isPinned, CancellationToken end) => BatchAsync(
        inos,
        ino => ino,
        (_, inode) => inode with
        {
            Xattrs = isPinned
                ? inode.Xattrs.SetItem(Pin.Xattr, [Pin.Pinned]).SetItem(Pin.SearchXattr, [Pin.Pinned])
                : inode.Xattrs.RemoveRange([Pin.Xattr, Pin.SearchXattr]),
        },
        end);

    public Task<ulong> FindEntryAsync(ulong directory, string name, CancellationToken end) => CallAsync(
        () => _volume.List(Get(directory).Ino).FirstOrDefault(entry => entry.Name == name).Inode?.Ino ?? 0, end);

    public IAsyncEnumerable<(ulong Ino, string Name, bool IsDirectory)> ListDirectoryAsync(
        ulong ino, CancellationToken end) => StreamAsync(
        () => _volume.List(Get(ino).Ino).Select(entry => (entry.Inode.Ino, entry.Name, entry.Inode.State.IsDirectory)),
        end);

    public Task<IReadOnlyList<LinkRecord>> ListLinksAsync(ulong ino, CancellationToken end) =>
        CallAsync(() => Describe(Get(ino)).Links, end);

    public Task<IReadOnlyList<string>> ListPathsAsync(ulong ino, CancellationToken end) =>
        CollectAsync(() => _volume.PathsOf(Get(ino)), end);

    public Task<(string? Target, ulong Device)> ReadNodeAsync(InodeState inode, CancellationToken end) =>
        CallAsync(() => (inode.IsSymbolicLink ? Get(inode.Ino).Target : null, 0UL), end);

    public async Task<IReadOnlyCollection<ulong>> ListInodesAsync(ulong ino, CancellationToken end) =>
        await CollectAsync(() => _volume.Inodes.Keys.Where(other => other >= ino && other / 1024 == ino / 1024), end);

    public Task<IReadOnlyList<FileExtent>> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken end) =>
        CollectAsync(() => ListExtents(Get(ino), Content.MaskOf(offset, length == 0 ? ulong.MaxValue : length)), end);

    public Task ReadAsync(ulong ino, ulong? version, ulong offset, Memory<byte> buffer, CancellationToken end) =>
        RunAsync(
            () =>
            {
                var file = RequireVersion(Get(ino), version);
                if (offset + (ulong)buffer.Length > file.State.Size
                    || (file.Offline & Content.MaskOf(offset, (ulong)buffer.Length)) != 0)
                    throw new VolumeCallException(VolumeFault.Changed, "The range is offline or past EOF.");
                file.Content?.Bytes.AsMemory((int)offset, buffer.Length).CopyTo(buffer);
            },
            end);

    public async Task<IReadOnlyDictionary<ulong, ReadOnlyMemory<byte>>> ReadFilesAsync(
        IReadOnlyCollection<InodeState> files, CancellationToken end) => await CallAsync(
        () => (from wanted in files
               from file in Existing([wanted.Ino])
               where file.State.DataVersion == wanted.DataVersion && file.Offline == 0
               select (file.Ino, (ReadOnlyMemory<byte>)Stabilize(file).Content?.Bytes)).ToDictionary(),
        end);

    public Task<Failures> StageFilesAsync(
        IReadOnlyCollection<(InodeState Inode, ReadOnlyMemory<byte> Data)> files, CancellationToken end) =>
        BatchAsync(files, one => one.Inode.Ino, (one, file) => Stage(file, one.Inode.DataVersion, 0, one.Data), end);

    public Task StageAsync(
        ulong ino, ulong version, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken end) =>
        ChangeAsync(ino, file => Stage(file, version, offset, contents), end);

    public Task<Failures> ReleaseAsync(IReadOnlyCollection<FileRelease> files, CancellationToken end) =>
        BatchAsync(files, release => release.Inode.Ino, Release, end);

    public Task<(ulong Ino, bool IsNew)> CreateAsync(
        ulong directory, string name, InodeRecord record, CancellationToken end)
    {
        uint type = record.Mode & TypeMask;
        uint mode = type switch { 0x4000 => 0x41c0, 0xa000 => SimVolume.LinkMode, _ => type | 0x180 };
        return CallAsync(
            () => _volume.Find(Get(directory).Ino, name) switch
            {
                null => (_volume.Create(directory, name, mode, record.Target), true),
                var old when (old.State.Mode & TypeMask) == type && old.Target == record.Target => (old.Ino, false),
                _ => throw Refusal("The name exists."),
            },
            end);
    }

    public Task LinkAsync(ulong ino, ulong directory, string name, CancellationToken end) => RunAsync(
        () =>
        {
            if (_volume.Find(Get(directory).Ino, name) is not { } old)
                _volume.Link(Get(ino).Ino, directory, name);
            else if (old.Ino != ino)
                throw Refusal("The name exists.");
        },
        end);

    public Task SetAttributesAsync(ulong ino, InodeRecord record, CancellationToken end) => ChangeAsync(
        ino,
        inode => inode with
        {
            State = inode.State with
            {
                Mode = (inode.State.Mode & TypeMask) | (record.Mode & ~TypeMask),
                Uid = record.Uid,
                Gid = record.Gid,
                Mtime = record.Mtime,
                Atime = record.Atime ?? record.Mtime,
            },
        },
        end);

    public Task RestoreAsync(ulong ino, InodeRecord record, CancellationToken end) =>
        ChangeAsync(ino, inode => Restore(inode, record), end);

    public Task PunchAsync(ulong ino, ulong version, ulong offset, ulong length, CancellationToken end) => ChangeAsync(
        ino,
        file =>
        {
            uint punched = RequireVersion(file, version).Offline & Content.MaskOf(offset, length);
            if ((punched & file.Content?.Blocks) > 0)
                World.Scheduler.Fail("a hole was punched in data", $"inode {ino}, offset {offset}");
            return file with { Offline = file.Offline & ~punched };
        },
        end);

    public Task<IReadOnlyList<string>> ListQuotaRulesAsync(CancellationToken end) =>
        CollectAsync<string>(() => [], end);

    public Task AddQuotaRuleAsync(string rule, CancellationToken end) => throw Refusal("The volume has no quotas.");

    public Task RemoveQuotaRuleAsync(string rule, CancellationToken end) => throw Refusal("The volume has no quotas.");

    public Task RetainAsync(ulong ino, CancellationToken end) => throw Refusal("The volume has no retention.");

    public async IAsyncEnumerable<WaitingProgram> WatchWaitingAsync([EnumeratorCancellation] CancellationToken end)
    {
        for (var seen = new HashSet<WaitingProgram>(); ;)
        {
            var changed = _volume.WaitingChanged.Task;
            foreach (var reader in await CollectAsync(() => Readers.Where(seen.Add), end))
                yield return reader;
            await changed.WaitAsync(end);
        }
    }

    public Task<IReadOnlyList<WaitingProgram>> ListWaitingAsync(ulong ino, CancellationToken end) =>
        CollectAsync(() => Readers.Where(reader => reader.Ino == ino), end);

    public Task<IReadOnlyList<WaitingMount>> ListWaitingMountsAsync(CancellationToken end) => CollectAsync(
        () => _volume.Waiting.DistinctBy(wait => wait.Mount).Select(wait => new WaitingMount(
            _rid + (ulong)wait.Mount,
            wait.Mount == command.Node.Mount ? null : "other",
            DateTimeOffset.FromUnixTimeMilliseconds(wait.Reader.SinceMs))),
        end);

    public Task<long?> FindChangeTimeAsync(ulong ino, CancellationToken end) =>
        Task.FromResult(_volume.Inodes.GetValueOrDefault(ino)?.Ctime);

    public Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken end) => Task.CompletedTask;

    public Task ExtendWaitsAsync(TimeSpan timeout, CancellationToken end) => Task.CompletedTask;

    // The model never fills up.
    public Task<IReadOnlyList<Client.SpaceDemand>> PollSpaceDemandsAsync(
        Client.SpaceOutlook outlook, ulong lastId, ulong recallBytes, CancellationToken end) =>
        new TaskCompletionSource<IReadOnlyList<Client.SpaceDemand>>().Task.WaitAsync(end);

    public Task FailWaitingAsync(ulong ino, int errno, CancellationToken end) =>
        RunAsync(() => _volume.EndWaits(ino), end);

    public void Dispose()
    {
        // A connection holds nothing.
    }

    private static VolumeCallException Refusal(string message) => new(VolumeFault.Refused, message);

    private static SimInode RequireVersion(SimInode file, ulong? version) =>
        version is null || version == file.State.DataVersion
            ? file
            : throw new VolumeCallException(VolumeFault.Changed, "The file has another data_version.");

    private static IEnumerable<FileExtent> ListExtents(SimInode file, uint range) =>
        from block in Enumerable.Range(0, 8)
        where ((file.Online | file.Offline) & range & (1u << block)) != 0
        select new FileExtent(
            (ulong)block * Content.BlockBytes, Content.BlockBytes, (file.Offline & (1u << block)) != 0);

    private SimInode Get(ulong ino) => _volume.Inodes.GetValueOrDefault(ino)
        ?? throw new VolumeCallException(VolumeFault.Gone, $"There is no inode {ino}.");

    private IEnumerable<SimInode> Existing(IEnumerable<ulong> inos) =>
        inos.Select(ino => _volume.Inodes.GetValueOrDefault(ino)).OfType<SimInode>();

    private IEnumerable<ulong> Search(Func<SimInode, bool> matches) =>
        _volume.Committed.Values.Where(matches).Select(inode => inode.Ino);

    private IEnumerable<ChangedInode> ListChanges(ulong firstSeq, ulong lastSeq) =>
        from inode in _volume.Inodes.Values
        where inode.State.MetaSeq >= firstSeq && inode.State.MetaSeq <= lastSeq
        orderby inode.State.MetaSeq
        select new ChangedInode(inode.State.MetaSeq, inode.Ino);

    // A returned data_version stays valid across a crash.
    private SimInode Stabilize(SimInode inode)
    {
        if (inode.State.DataSeq == _volume.Seq)
            _volume.Commit();
        return inode;
    }

    private FileTag? Own(FileTag? tag) => tag?.Archive == archive ? tag : null;

    private InodeDescription Describe(SimInode inode)
    {
        var note = Own(inode.FindReleaseNote(inode.State.DataVersion));
        var links = inode.Links.Select(link => new LinkRecord { Directory = link.Directory, Name = link.Name });
        return new(inode.State, [.. links], inode.Xattrs, Own(inode.Tag), note?.Copy, !inode.Indexed.IsEmpty)
        {
            KeptBlocks = note?.KeptBlocks ?? 0,
            Derived = inode.Derived,
            IsIndexedAsExcluded = inode.Indexed.Contains(ReleaseIndex.Excluded),
        };
    }

    private SimInode WithNote(SimInode file, FileTag note) => file with
    {
        ReleaseNotes = file.ReleaseNotes.RemoveAll(old => old.Copy!.Version <= note.Copy!.Version)
            .Add(note with { Archive = archive }),
    };

    private SimInode Release(FileRelease release, SimInode file)
    {
        _volume.Put(WithNote(file, new FileTag { Copy = release.Copy, KeptBlocks = release.KeptBlocks }));
        file = RequireVersion(Get(file.Ino), release.Inode.DataVersion);
        command.Job.Log(EventTrace.Changes, $"release inode {file.Ino} to", release.Copy.Key);
        var copy = ManualRecovery.CopyOf(release.Copy);
        int required = World.PlacedCopies?.Invoke(file) ?? command.Settings.Release.Copies;
        World.Guarantees.CheckRelease(file, copy, required, command.Job.StartTime);
        World.Tapes?.Guarantees.CheckRelease(file, copy, command.Settings.Release.Copies);
        uint freed = file.Online & (~0u << (int)release.KeptBlocks);
        return file with
        {
            Online = file.Online & ~freed,
            Offline = file.Offline | freed,
            Indexed = file.Indexed.Remove(release.Indexed),
        };
    }

    private SimInode Stage(SimInode file, ulong version, ulong offset, ReadOnlyMemory<byte> bytes)
    {
        uint staged = RequireVersion(file, version).Offline & Content.MaskOf(offset, (ulong)bytes.Length);
        if (!file.Content!.Bytes.AsSpan((int)offset).StartsWith(bytes.Span))
            World.Scheduler.Fail("wrong data was staged", $"inode {file.Ino}, offset {offset}");
        return file with { Online = file.Online | staged, Offline = file.Offline & ~staged };
    }

    private SimInode Restore(SimInode inode, InodeRecord record)
    {
        var state = inode.State with { Crtime = record.Crtime };
        if (record.Copy is not { } copy)
            return inode with { State = state };
        if (state.DataVersion != 0)
            throw Refusal("The file has had data.");

        // The copy of a file that changed while it was read may mix versions, so no application has written it.
        if (!World.Site.Contents.TryGetValue(copy.Sha256, out var content))
            throw Refusal("The simulation does not know this data.");
        World.Guarantees.NoteRestore(_volume, ManualRecovery.CopyOf(copy));
        return inode with
        {
            State = state with { DataVersion = copy.Version, Size = copy.Size, DataSeq = _volume.Seq },
            Content = content,
            Offline = Content.MaskOf(0, copy.Size),
        };
    }

    private async Task<T> CallAsync<T>(Func<T> call, CancellationToken end, [CallerMemberName] string name = "")
    {
        end.ThrowIfCancellationRequested();
        await World.Scheduler.AdmitAsync(command.Job, TimeSpan.Zero);
        command.Job.Log(EventTrace.Calls, "volume", name);
        if (_rid != _volume.Rid)
            throw new VolumeCallException(VolumeFault.Lost, "The mount has ended.");
        _volume.Enter(command.Node.Mount);
        return call();
    }

    private Task<bool> RunAsync(Action call, CancellationToken end, [CallerMemberName] string name = "") => CallAsync(
        () =>
        {
            call();
            return true;
        },
        end,
        name);

    private Task<bool> ChangeAsync(
        ulong ino, Func<SimInode, SimInode> change, CancellationToken end, [CallerMemberName] string name = "") =>
        RunAsync(() => _volume.Put(change(Get(ino))), end, name);

    private Task<IReadOnlyList<T>> CollectAsync<T>(
        Func<IEnumerable<T>> list, CancellationToken end, [CallerMemberName] string name = "") =>
        CallAsync<IReadOnlyList<T>>(() => [.. list()], end, name);

    private async IAsyncEnumerable<T> StreamAsync<T>(
        Func<IEnumerable<T>> list, [EnumeratorCancellation] CancellationToken end, [CallerMemberName] string name = "")
    {
        foreach (var item in await CollectAsync(list, end, name))
            yield return item;
    }

    // Other calls can come between the files of a batch.
    private async Task<Failures> BatchAsync<T>(
        IEnumerable<T> items,
        Func<T, ulong> inoOf,
        Func<T, SimInode, SimInode> change,
        CancellationToken end,
        [CallerMemberName] string name = "")
    {
        var failures = new Dictionary<ulong, VolumeCallException>();
        foreach (var item in items.ToList())
        {
            try
            {
                _ = await ChangeAsync(inoOf(item), inode => change(item, inode), end, name);
            }
            catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
            {
                failures[inoOf(item)] = exception;
            }
        }

        return failures;
    }
}
