using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Client;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using static ScoutFs.Archiver.Volumes.ClientCalls;
using static ScoutFs.Archiver.Volumes.ClientRecords;

namespace ScoutFs.Archiver.Volumes;

/// <summary>A volume that is mounted on this host, accessed through ScoutFs.Client.</summary>
internal sealed class ClientVolume : IArchiveVolume
{
    // The end of the year 9999.
    private const long MaxMs = 253_402_300_800_000;

    // Limits of the batch calls of archive.proto.
    private const int MaxPieceBytes = 1 << 20;
    private const int MaxChangesBytes = 2 << 20;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(10);

    private readonly ScoutFsVolume _anyMount;
    private readonly bool _isWindows;

    // The archive's ID. Tags of other archives are ignored.
    private readonly string _archive;


    private ScoutFsVolume _volume;

    private volatile Cached<VolumeNames>? _names;
    private volatile Cached<VolumePolicy>? _policy;

    private ClientVolume(ScoutFsVolume volume, string archive, bool isWindows, VolumeState state)
    {
        (_anyMount, _archive, _isWindows) = (volume, archive, isWindows);
        Bind(state);
    }

    /// <inheritdoc/>
    public ulong MountId { get; private set; }

    /// <inheritdoc/>
    public bool HasIndex { get; private set; }

    /// <inheritdoc/>
    public ulong Fsid => _volume.Fsid;

    /// <summary>Where it is mounted.</summary>
    public string MountPoint => _volume.MountPoint;

    /// <summary>Whether descriptions have their <see cref="InodeDescription.GatewayFlags"/>.</summary>
    public bool ReadsGatewayFlags { get; set; }

    /// <summary>Finds the volume of a mount point.</summary>
    /// <param name="mountPoint">The mount point.</param>
    /// <param name="archive">The archive's <see cref="StoreMark.Id"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NodeException">It is a metadump, whose xattrs may name the archive of the original.</exception>
    public static async Task<ClientVolume> OpenAsync(
        string mountPoint, string archive, CancellationToken cancellationToken)
    {
        var volume = await RunAsync(ScoutFsVolume.OpenAsync(mountPoint, cancellationToken));
        if (MetadumpFsid.IsMatch(volume.Fsid))
        {
            volume.Dispose();
            throw new NodeException(
                $"The volume at {mountPoint} was restored from a \"scoutfs metadump\" and has no file data, so the "
                + "archiver does not use it. Mount the original volume, or correct \"volume\" in the configuration.");
        }

        return await OpenAsync(volume, archive, OperatingSystem.IsWindows(), cancellationToken);
    }

    /// <summary>Takes over a connection to the node of a Linux mount or a Windows drive.</summary>
    public static async Task<ClientVolume> OpenAsync(
        ScoutFsVolume volume, string archive, bool isWindows, CancellationToken cancellationToken) =>
        new(volume, archive, isWindows, await RunAsync(volume.GetStateAsync(cancellationToken)));

    /// <inheritdoc/>
    public async Task ReopenAsync(CancellationToken cancellationToken)
    {
        var state = await RunAsync(_anyMount.GetStateAsync(cancellationToken));
        _volume.Dispose();
        Bind(state);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListNotesAsync(CancellationToken cancellationToken) =>
        [.. from name in await ListNamesAsync(InodeState.RootIno, cancellationToken)
            let owner = EpochMarker.ArchiveOf(name)
            where owner == _archive || owner == $"{_volume.Fsid:x16}"
            select name[EpochMarker.PrefixOf(owner).Length..]];

    /// <inheritdoc/>
    public async Task<(string Archive, ulong Seq)?> FindOtherMarkAsync(CancellationToken cancellationToken) =>
        (await ListNamesAsync(InodeState.RootIno, cancellationToken))
        .Select(name => EpochMarker.ArchiveOf(name) is { } archive && archive != _archive
            && EpochMarker.TryParse(name[EpochMarker.PrefixOf(archive).Length..]) is { } mark
                ? (archive, mark.Seq)
                : default((string Archive, ulong Seq)?))
        .MaxBy(other => other?.Seq);

    /// <inheritdoc/>
    public async Task ChangeNotesAsync(string? added, IEnumerable<string> removed, CancellationToken cancellationToken)
    {
        const ulong Root = InodeState.RootIno;
        string prefix = EpochMarker.PrefixOf(_archive);
        List<(ulong, FileEdit)> edits = added is null ? [] : [(Root, FileEdit.SetXattr(Root, prefix + added, []))];
        edits.AddRange(removed.Select(note => (Root, FileEdit.RemoveXattr(Root, prefix + note))));
        if ((await ChangeAsync(edits, cancellationToken)).TryGetValue(Root, out var failure))
        {
            throw new VolumeCallException(
                failure.Fault, $"Cannot record the archiver's progress on {MountPoint}: {failure.Message}", failure);
        }

        await SyncAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task WriteNoteAsync(string note, string text, CancellationToken cancellationToken)
    {
        await SetXattrAsync(
            InodeState.RootIno, EpochMarker.PrefixOf(_archive) + note, Encoding.UTF8.GetBytes(text), cancellationToken);
        await SyncAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<string?> ReadNoteAsync(string note, CancellationToken cancellationToken) =>
        await RunAsync(
            _volume.GetXattrAsync(InodeState.RootIno, EpochMarker.PrefixOf(_archive) + note, cancellationToken))
        is { } text ? Encoding.UTF8.GetString(text) : null;

    /// <inheritdoc/>
    public Task SyncAsync(CancellationToken cancellationToken) => RunAsync(_volume.SyncAsync(cancellationToken));

    /// <inheritdoc/>
    public async Task<NodeState> GetNodeAsync(CancellationToken cancellationToken)
    {
        var node = await RunAsync(_volume.GetNodeReportAsync(cancellationToken));
        var codes = node.ProblemCodes;
        return new NodeState(
            new DiskIdentity(node.MetadataDiskId, node.DataDiskId),
            [.. node.Problems.Select((text, index) => new Problem(codes.ElementAtOrDefault(index) ?? "mount", text))]);
    }

    /// <inheritdoc/>
    public async Task<VolumeSpace> GetSpaceAsync(CancellationToken cancellationToken)
    {
        var state = await RunAsync(_volume.GetStateAsync(cancellationToken));
        return new VolumeSpace(
            state.Fsid,
            state.CommittedSeq,
            (ulong)(state.TotalDataBytes / BlockBytes),
            (ulong)(state.FreeDataBytes / BlockBytes));
    }

    /// <inheritdoc/>
    public Task<bool> MayHaveLinuxNodesAsync(CancellationToken cancellationToken) => LinuxNodesText.MayBeMountedAsync(
        _volume.Fsid, async name => await RunAsync(_volume.GetXattrAsync(InodeState.RootIno, name, cancellationToken)));

    /// <inheritdoc/>
    public IRecallRequests OpenRequests() => new ClientRequests(_volume, MountId);

    /// <inheritdoc/>
    public async ValueTask<VolumeNames> GetNamesAsync(CancellationToken cancellationToken)
    {
        if (_names is { } cached && Stopwatch.GetElapsedTime(cached.Time) < CacheLifetime)
            return cached.Value;
        var names = VolumeNames.Of(
            await RunAsync(_volume.GetXattrAsync(InodeState.RootIno, VolumeNames.CaseXattr, cancellationToken)),
            await RunAsync(_volume.GetXattrAsync(InodeState.RootIno, VolumeNames.MapXattr, cancellationToken)),
            _isWindows);
        _names = new(names, Stopwatch.GetTimestamp());
        return names;
    }

    /// <inheritdoc/>
    public async Task<VolumePolicy> GetPolicyAsync(bool isFresh, CancellationToken cancellationToken) =>
        !isFresh && _policy is { } cached && Stopwatch.GetElapsedTime(cached.Time) < CacheLifetime
            ? cached.Value
            : (_policy = new(await VolumePolicy.ReadAsync(this, cancellationToken), Stopwatch.GetTimestamp())).Value;

    /// <inheritdoc/>
    public async IAsyncEnumerable<ChangedInode> ListChangesAsync(
        ulong firstSeq, ulong lastSeq, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var after = ChangeCursor.Parse($"{_volume.Fsid:x16}-{ChangeKind.Anything}-{firstSeq}-0");
        var batches = _volume.ReadChangesAsync(ChangeKind.Anything, after, follows: false, cancellationToken);
        await foreach (var batch in ListAsync(batches, cancellationToken))
        {
            foreach (var change in batch.Changes)
            {
                if (change.Seq > lastSeq)
                    yield break;
                yield return new ChangedInode(change.Seq, change.Ino);
            }
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<ChangedInode> ListUncommittedAsync(
        ulong committedSeq, CancellationToken cancellationToken) =>
        ListAsync(_volume.ListUncommittedChangesAsync(committedSeq, cancellationToken), cancellationToken)
            .SelectMany(changes => changes.Select(change => new ChangedInode(change.Seq, change.Ino)));

    /// <inheritdoc/>
    public Task<InodeState?> FindInodeAsync(ulong ino, CancellationToken cancellationToken) =>
        Attempt.OrDefaultAsync(
            async () => ToState(await RunAsync(_volume.GetFileAsync(ino, cancellationToken))),
            failure => failure is VolumeCallException { Fault: VolumeFault.Gone });

    /// <inheritdoc/>
    public async Task<IReadOnlyList<InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken)
    {
        var seen = (await PeekAsync(inos, cancellationToken)).ToLookup(file => file.HasNewVersion);
        var changed = await InParallelAsync(
            seen[true].Select(file => file.Inode.Ino), some => _volume.DescribeFilesAsync(some, cancellationToken));
        return [.. seen[false], .. changed.Select(ToDescription)];
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<InodeDescription>> PeekAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken)
    {
        // These calls rarely wait, so small ones would only add overhead.
        var files = await InParallelAsync(inos, some => _volume.GlanceAtFilesAsync(some, cancellationToken), 500);
        return [.. files.Select(ToDescription)];
    }

    /// <inheritdoc/>
    public Task<ulong> FindPathAsync(string path, CancellationToken cancellationToken) =>
        Attempt.OrDefaultAsync(
            () => RunAsync(_volume.FindFileAsync(path, cancellationToken)),
            failure => failure is ArgumentException or VolumeCallException { Fault: VolumeFault.Gone });

    /// <inheritdoc/>
    public async Task<FileTag?> FindTagAsync(ulong ino, CancellationToken cancellationToken) =>
        Parse(await RunAsync(_volume.GetXattrAsync(ino, FileTag.Name, cancellationToken)));

    /// <inheritdoc/>
    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetTagsAsync(
        IReadOnlyCollection<TagChange> changes, CancellationToken cancellationToken)
    {
        var edits = new List<(ulong, FileEdit)>(3 * changes.Count);
        foreach (var (ino, tag, indexed, unindexed) in changes)
        {
            if (unindexed is not null && unindexed != indexed)
                edits.Add((ino, FileEdit.RemoveXattr(ino, unindexed)));
            if (indexed is not null && HasIndex)
                edits.Add((ino, FileEdit.SetXattr(ino, indexed, [])));
            edits.Add((ino, FileEdit.SetXattr(ino, FileTag.Name, (tag with { Archive = _archive }).ToBytes())));
        }

        return ChangeAsync(edits, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> ChangeXattrsAsync(
        IReadOnlyCollection<XattrChange> changes, CancellationToken cancellationToken) => ChangeAsync(
        [
            .. changes.Select(change => (change.Ino, change.Value is { } text
                ? FileEdit.SetXattr(change.Ino, change.Name, Encoding.ASCII.GetBytes(text))
                : FileEdit.RemoveXattr(change.Ino, change.Name))),
        ],
        cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<XattrTotal> ListTotalsAsync(CancellationToken cancellationToken) =>
        ListAsync(_volume.ListTotalsAsync(cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async Task SetReleasedAsync(
        ulong ino, CopyRecord copy, bool isBorrowed, CancellationToken cancellationToken)
    {
        var note = new FileTag { Archive = _archive, Copy = copy, IsBorrowed = isBorrowed };
        await SetXattrAsync(ino, ReleasedCopy.AttributeOf(copy.Version), note.ToBytes(), cancellationToken);
        foreach (string name in await ListNamesAsync(ino, cancellationToken))
        {
            if (ReleasedCopy.VersionOf(name) < copy.Version)
                _ = await RunAsync(_volume.RemoveXattrAsync(ino, name, cancellationToken));
        }
    }

    /// <inheritdoc/>
    public async Task<CopyRecord?> FindReleasedAsync(ulong ino, ulong version, CancellationToken cancellationToken)
    {
        // Most files have not changed since their release.
        string name = ReleasedCopy.AttributeOf(version);
        if (await RunAsync(_volume.GetXattrAsync(ino, name, cancellationToken)) is not { } value)
        {
            ulong? latest = (await ListNamesAsync(ino, cancellationToken)).Select(ReleasedCopy.VersionOf)
                .Where(other => other <= version)
                .Max();
            value = latest is null
                ? null
                : await RunAsync(_volume.GetXattrAsync(ino, ReleasedCopy.AttributeOf(latest.Value), cancellationToken));
        }

        return Parse(value)?.Copy;
    }

    /// <inheritdoc/>
    public Task RemoveXattrAsync(ulong ino, string attribute, CancellationToken cancellationToken) =>
        RunAsync(_volume.RemoveXattrAsync(ino, attribute, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<IndexedFile> ListIndexAsync(
        int sizeClass, (ulong First, ulong Last) used, CancellationToken cancellationToken) =>
        ListIndexAsync((byte)sizeClass, used.First, used.Last, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ulong> ListExcludedAsync(CancellationToken cancellationToken) =>
        HasIndex
            ? ListIndexAsync(ReleaseIndex.FirstClass, ReleaseIndex.Never, ReleaseIndex.Never, cancellationToken)
                .Select(file => file.Ino)
            : AsyncEnumerable.Empty<ulong>();

    /// <inheritdoc/>
    public async Task<IReadOnlyDictionary<string, byte[]>> ListXattrsAsync(
        InodeState inode, CancellationToken cancellationToken)
    {
        var xattrs = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (string name in await ListNamesAsync(inode.Ino, cancellationToken))
        {
            if (!IsOwn(name)
                && await RunAsync(_volume.GetXattrAsync(inode.Ino, name, cancellationToken)) is { } value)
                xattrs[RecordText.Encode(name)] = value;
        }

        return xattrs;
    }

    /// <inheritdoc/>
    public async Task SetXattrAsync(ulong ino, string name, byte[] value, CancellationToken cancellationToken)
    {
        await RunAsync(_volume.SetXattrAsync(ino, name, value, cancellationToken));
        if (ino == InodeState.RootIno)
            (_names, _policy) = (null, null);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetPinsAsync(
        IEnumerable<ulong> inos, bool isPinned, CancellationToken cancellationToken) => ChangeAsync(
        [
            .. from ino in inos
               from name in (string[])[Pin.Xattr, Pin.SearchXattr]
               select (ino, isPinned ? FileEdit.SetXattr(ino, name, [Pin.Pinned]) : FileEdit.RemoveXattr(ino, name)),
        ],
        cancellationToken);

    /// <inheritdoc/>
    public async Task<ulong> FindEntryAsync(ulong directory, string name, CancellationToken cancellationToken)
    {
        var rules = (await GetNamesAsync(cancellationToken)).Local;
        string path = await ListPathsAsync(directory, cancellationToken) is [var above, ..] ? $"{above}/{name}" : name;
        ulong ino = await Attempt.OrDefaultAsync(
            () => RunAsync(_volume.FindVolumePathAsync(rules.ToShown(path), cancellationToken)),
            VolumeCallException.IsOfInode);

        // A rename may have given the path to another directory.
        return ino != 0 && (await ListLinksAsync(ino, cancellationToken)).Any(link => link.Directory == directory)
            ? ino
            : 0;
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<(ulong Ino, string Name, bool IsDirectory)> ListDirectoryAsync(
        ulong ino, CancellationToken cancellationToken) =>
        ListAsync(_volume.ListDirectoryAsync(ino, cancellationToken), cancellationToken)
            .Select(entry => (entry.Ino, entry.Name, entry.IsDirectory));

    /// <inheritdoc/>
    public async Task<IReadOnlyList<LinkRecord>> ListLinksAsync(ulong ino, CancellationToken cancellationToken) =>
        (await CollectAsync(_volume.ListLinksAsync(ino, cancellationToken)))
        .ConvertAll(link => LinkOf(link.DirectoryIno, link.Name));

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListPathsAsync(ulong ino, CancellationToken cancellationToken) =>
        (await CollectAsync(_volume.ListLinksAsync(ino, cancellationToken))).ConvertAll(link => link.VolumePath);

    /// <inheritdoc/>
    public async Task<(string? Target, ulong Device)> ReadNodeAsync(
        InodeState inode, CancellationToken cancellationToken)
    {
        if (inode.IsFile || inode.IsDirectory)
            return (null, 0);
        try
        {
            return await RunAsync(_volume.ReadSpecialFileAsync(inode.Ino, cancellationToken));
        }
        catch (VolumeCallException exception) when (OperatingSystem.IsLinux()
            && exception.InnerException is ScoutFsException { Error: ScoutFsError.NodeTooOld })
        {
            // Not by path, which may name something else by now.
            return await Task.Run<(string?, ulong)>(
                () =>
                {
                    using var open = LinuxInode.Open(MountPoint, inode.Ino, isNode: true);
                    return inode.IsSymbolicLink ? (open.ReadLink(), 0) : (null, open.ReadDevice());
                },
                cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyCollection<ulong>> ListInodesAsync(ulong ino, CancellationToken cancellationToken) =>
        await RunAsync(_volume.ListInodesAsync(ino, cancellationToken));

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Volumes.FileExtent>> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        var extents = await CollectAsync(_volume.ListExtentsAsync(ino, (long)offset, (long)length, cancellationToken));
        return extents.FindAll(extent => extent.IsOffline || !extent.IsUnwritten)
            .ConvertAll(extent => new FileExtent((ulong)extent.Offset, (ulong)extent.Length, extent.IsOffline));
    }

    /// <inheritdoc/>
    public Task ReadAsync(
        ulong ino, ulong? version, ulong offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // The node alternates between reading the device and sending, so concurrent calls keep both busy.
        const int CallBytes = 8 << 20;
        return Task.WhenAll(Enumerable.Range(0, (buffer.Length + CallBytes - 1) / CallBytes)
            .Select(call => call * CallBytes)
            .Select(start => RunAsync(ReadAllAsync(
                (long)offset + start, buffer[start..Math.Min(buffer.Length, start + CallBytes)]))));

        async Task<bool> ReadAllAsync(long start, Memory<byte> part)
        {
            await using var contents = version is { } wanted
                ? _volume.OpenContents(new FileVersion(ino, wanted), start, part.Length)
                : _volume.OpenChangingContents(ino, start, part.Length);
            if (await contents.ReadAtLeastAsync(part, part.Length, false, cancellationToken) < part.Length)
                throw new VolumeCallException(VolumeFault.Changed, "The file has become shorter.");

            // The data is validated only when the end of the stream is read.
            return await contents.ReadAsync(new byte[1], cancellationToken) == 0;
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyDictionary<ulong, ReadOnlyMemory<byte>>> ReadFilesAsync(
        IReadOnlyCollection<InodeState> files, CancellationToken cancellationToken)
    {
        var versions = files.Select(file => new FileVersion(file.Ino, file.DataVersion));
        var read = await InParallelAsync(versions, some => _volume.ReadFilesAsync(some, cancellationToken));
        var found = read.ToDictionary(file => file.Version.Ino, file => file.Data);

        // Read the rest one by one: files above 1 MiB, or all files if the node is too old for the batch call.
        foreach (var file in files.Where(file => !found.TryGetValue(file.Ino, out var data)
            || (ulong)data.Length != file.Size))
        {
            try
            {
                byte[] data = new byte[file.Size];
                await ReadAsync(file.Ino, file.DataVersion, 0, data, cancellationToken);
                found[file.Ino] = data;
            }
            catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
            {
                _ = found.Remove(file.Ino);
            }
        }

        return found;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyDictionary<ulong, VolumeCallException>> StageFilesAsync(
        IReadOnlyCollection<(InodeState Inode, ReadOnlyMemory<byte> Data)> files, CancellationToken cancellationToken)
    {
        var failures = new Dictionary<ulong, VolumeCallException>();
        var edits = new List<(ulong, FileEdit)>();
        int bytes = 0;
        foreach (var (inode, data) in files)
        {
            for (int at = 0; at < data.Length; at += MaxPieceBytes)
            {
                var piece = data[at..Math.Min(data.Length, at + MaxPieceBytes)];
                edits.Add((inode.Ino, FileEdit.Stage(new FileVersion(inode.Ino, inode.DataVersion), at, piece.Span)));
                bytes += piece.Length;
                if (bytes >= MaxChangesBytes)
                    await SendAsync();
            }
        }

        await SendAsync();
        return failures;

        async Task SendAsync()
        {
            foreach (var (ino, failure) in await ChangeAsync(edits, cancellationToken))
                failures[ino] = failure;
            (edits, bytes) = ([], 0);
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyDictionary<ulong, VolumeCallException>> ReleaseAsync(
        IReadOnlyCollection<FileRelease> files, CancellationToken cancellationToken)
    {
        var edits = new List<(ulong, FileEdit)>(4 * files.Count);
        foreach (var (inode, copy, earlier, indexed, kept) in files)
        {
            byte[] note = new FileTag { Archive = _archive, Copy = copy, KeptBlocks = kept }.ToBytes();
            long length = ((long)inode.Size + BlockBytes - 1) / BlockBytes * BlockBytes;
            edits.Add((inode.Ino, FileEdit.SetXattr(inode.Ino, ReleasedCopy.AttributeOf(copy.Version), note)));
            if (earlier?.Version < copy.Version)
                edits.Add((inode.Ino, FileEdit.RemoveXattr(inode.Ino, ReleasedCopy.AttributeOf(earlier.Version))));
            var (version, offset) = (new FileVersion(inode.Ino, inode.DataVersion), (long)kept * BlockBytes);
            edits.Add((inode.Ino, FileEdit.Release(version, offset, length - offset)));
            edits.Add((inode.Ino, FileEdit.RemoveXattr(inode.Ino, indexed)));
        }

        return ChangeAsync(edits, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task StageAsync(
        ulong ino, ulong version, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken)
    {
        var array = MemoryMarshal.TryGetArray(contents, out var segment) ? segment : contents.ToArray();
        using var stream = new MemoryStream(array.Array!, array.Offset, array.Count, false, publiclyVisible: true);
        long staged = await RunAsync(_volume.StageAsync(
            new FileVersion(ino, version), stream, (long)offset, cancellationToken: cancellationToken));

        // As with write(2), a volume that fills up accepts part of the data without an error.
        if (staged < contents.Length)
            throw new VolumeCallException(VolumeFault.Refused, "The volume has no free space.") { IsNoSpace = true };
    }

    /// <inheritdoc/>
    public Task<(ulong Ino, bool IsNew)> CreateAsync(
        ulong directory, string name, InodeRecord record, CancellationToken cancellationToken) => RunAsync(
        _volume.CreateInodeAsync(
            directory, name, BlankModeOf(record), TargetOf(record), record.Device, cancellationToken));

    /// <inheritdoc/>
    public Task<(ulong Ino, bool IsNew)> CreateAtomicallyAsync(
        IReadOnlyList<FileName> names,
        InodeRecord record,
        Func<ulong, Task> complete,
        CancellationToken cancellationToken) => RunAsync(
        _volume.CreateInodeAtomicallyAsync(
            names, BlankModeOf(record), complete, TargetOf(record), record.Device, cancellationToken));

    /// <inheritdoc/>
    public Task RequireAtomicCreationAsync(CancellationToken cancellationToken) => Attempt.CatchAsync(
        // A node that has the call refuses the empty name.
        () => CreateAtomicallyAsync(
            [new(InodeState.RootIno, "")], new() { Ino = 0, Time = 0 }, _ => Task.CompletedTask, cancellationToken),
        VolumeCallException.IsOfInode);

    /// <inheritdoc/>
    public Task LinkAsync(ulong ino, ulong directory, string name, CancellationToken cancellationToken) =>
        RunAsync(_volume.LinkInodeAsync(ino, directory, name, cancellationToken));

    /// <inheritdoc/>
    public Task SetAttributesAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken)
    {
        var (atime, mtime) = (record.Atime ?? record.Mtime, record.Mtime);
        return RunAsync(_volume.SetPosixAttributesAsync(
            ino,
            record.Uid,
            record.Gid,
            record.Mode,
            new FileTime(atime.Seconds, atime.Nanoseconds),
            new FileTime(mtime.Seconds, mtime.Nanoseconds),
            cancellationToken));
    }

    /// <inheritdoc/>
    public Task RestoreAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken) =>
        RunAsync(_volume.SetFileAsync(
            ino,
            new FileChanges
            {
                CreationTime = new FileTime(record.Crtime.Seconds, record.Crtime.Nanoseconds),
                ProjectId = record.Project == 0 ? null : record.Project,
                DataVersion = record.Copy?.Version,
                Size = (long?)record.Copy?.Size,
                IsOffline = record.Copy is not null,
            },
            cancellationToken));

    /// <inheritdoc/>
    public Task PunchAsync(
        ulong ino, ulong version, ulong offset, ulong length, CancellationToken cancellationToken) =>
        RunAsync(_volume.PunchOfflineAsync(
            new FileVersion(ino, version), (long)offset, (long)length, cancellationToken));

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListQuotaRulesAsync(CancellationToken cancellationToken) =>
        HasIndex ? (await CollectAsync(_volume.ListQuotaRulesAsync(cancellationToken))).ConvertAll(QuotaText.Of) : [];

    /// <inheritdoc/>
    public Task AddQuotaRuleAsync(string rule, CancellationToken cancellationToken) =>
        RunAsync(_volume.AddQuotaRuleAsync(QuotaText.Parse(rule), cancellationToken));

    /// <inheritdoc/>
    public Task RemoveQuotaRuleAsync(string rule, CancellationToken cancellationToken) => Attempt.CatchAsync(
        () => RunAsync(_volume.DeleteQuotaRuleAsync(QuotaText.Parse(rule), cancellationToken)),
        failure => failure is VolumeCallException { Fault: VolumeFault.Gone });

    /// <inheritdoc/>
    public Task RetainAsync(ulong ino, CancellationToken cancellationToken) =>
        RunAsync(_volume.SetFileAsync(ino, new FileChanges { IsRetained = true }, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<WaitingProgram> WatchWaitingAsync(CancellationToken cancellationToken) =>
        ListAsync(_volume.ListWaitingAsync(follows: true, cancellationToken), cancellationToken).Select(ProgramOf);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<WaitingProgram>> ListWaitingAsync(ulong ino, CancellationToken cancellationToken) =>
        await ListAsync(_volume.ListWaitingAsync(follows: false, cancellationToken), cancellationToken)
            .Where(waiting => waiting.Ino == ino).Select(ProgramOf).ToListAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<WaitingMount>> ListWaitingMountsAsync(CancellationToken cancellationToken)
    {
        var mounts = new List<WaitingMount>();
        var own = ListAsync(_volume.ListWaitingAsync(follows: false, cancellationToken), cancellationToken);
        if (await own.Select(waiting => (DateTimeOffset?)waiting.Since).MinAsync(null, cancellationToken) is { } since)
            mounts.Add(new WaitingMount(MountId, null, since));
        var names = await ListNamesAsync(InodeState.RootIno, cancellationToken);
        if (names.All(name => (WaitNotice.RidOf(name) ?? MountId) == MountId))
            return mounts;
        using var requests = OpenRequests();
        foreach (var (rid, address) in (await requests.ListMountsAsync(cancellationToken)).Where(m => m.Key != MountId))
        {
            byte[]? value = await requests.ReadRootXattrAsync(WaitNotice.NameOf(rid), cancellationToken);
            if (long.TryParse(value, CultureInfo.InvariantCulture, out long ms) && ms is > 0 and < MaxMs)
                mounts.Add(new WaitingMount(rid, address, DateTimeOffset.FromUnixTimeMilliseconds(ms)));
        }

        return mounts;
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<ulong> ListMarkedAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        const int BatchFiles = 64;
        var found = _volume.SearchXattrsAsync(InodeDescription.DamagedXattr, cancellationToken);
        await foreach (ulong[] inos in ListAsync(found, cancellationToken).Chunk(BatchFiles))
        {
            // The search has false positives. A file that cannot be described is not known to be one.
            var refused = new List<ulong>();
            var files = await this.PeekEachAsync(
                inos, VolumeQueries.Noting((ino, _) => refused.Add(ino)), cancellationToken);
            var marked = files.Where(file => file.IsDamaged).Select(file => file.Inode.Ino);
            foreach (ulong ino in marked.Concat(refused).Order())
                yield return ino;
        }
    }

    /// <inheritdoc/>
    public async Task<long?> FindChangeTimeAsync(ulong ino, CancellationToken cancellationToken) =>
        (await Attempt.OrDefaultAsync(
            () => _volume.GlanceAtFilesAsync([ino], cancellationToken).FirstOrDefaultAsync(cancellationToken).AsTask(),
            failure => failure is ScoutFsException))?.State.ChangeTime.Seconds;

    /// <inheritdoc/>
    public Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken) =>
        // The node may be too old or have exited. The reason is also in the log.
        Attempt.CatchAsync(
            () => _volume.ExplainWaitingAsync(ino, NameText.Escape(reason), cancellationToken),
            failure => failure is ScoutFsException);

    /// <inheritdoc/>
    public Task ExtendWaitsAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        // A node that is too old for the call must still get its recalls.
        RunAsync(Attempt.CatchAsync(
            () => _volume.ExtendWaitsAsync(timeout, cancellationToken),
            failure => failure is ScoutFsException { Error: ScoutFsError.NodeTooOld }));

    /// <inheritdoc/>
    public Task<IReadOnlyList<SpaceDemand>> PollSpaceDemandsAsync(
        SpaceOutlook outlook, ulong lastId, ulong recallBytes, CancellationToken cancellationToken) => RunOrIdleAsync(
        _volume.PollSpaceDemandsAsync(outlook, lastId, (long)recallBytes, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public Task FailWaitingAsync(ulong ino, int errno, CancellationToken cancellationToken) =>
        RunAsync(_volume.FailWaitingAsync(ino, errno, cancellationToken));

    /// <inheritdoc/>
    public void Dispose()
    {
        _volume.Dispose();
        _anyMount.Dispose();
    }

    [MemberNotNull(nameof(_volume))]
    private void Bind(VolumeState state)
    {
        (_volume, HasIndex, _names) = (_anyMount.ForMount(state.MountId), state.FormatVersion > 1, null);
        (MountId, _policy) = (state.MountId, null);
    }

    private async Task<IReadOnlyDictionary<ulong, VolumeCallException>> ChangeAsync(
        List<(ulong Ino, FileEdit Edit)> edits, CancellationToken cancellationToken)
    {
        var failures = new Dictionary<ulong, VolumeCallException>();
        foreach (var some in SplitEdits(edits))
        {
            var failed = await RunAsync(_volume.ChangeFilesAsync(some.Select(edit => edit.Edit), cancellationToken));
            foreach (var (index, failure) in failed)
                failures[some[index].Ino] = Failure(failure);
        }

        return failures;
    }

    private InodeDescription ToDescription(FileDescription file)
    {
        var others = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        var derived = new Dictionary<string, string>();
        ulong? released = null;
        foreach (var (name, value) in file.Xattrs)
        {
            // A node of an earlier release lists the volume's settings, which are omitted.
            if (DerivedNames.Includes(name))
                derived[name] = Encoding.ASCII.GetString(value);
            else if (!IsOwn(name) && (file.State.Ino != InodeState.RootIno || !SettingNames.Includes(name)))
                others[RecordText.Encode(name)] = value;
            else if (ReleasedCopy.VersionOf(name) is { } version && version <= file.State.Version.DataVersion)
                released = Math.Max(version, released ?? 0);
        }

        var note = released is null ? null : Parse(file.Xattrs[ReleasedCopy.AttributeOf(released.Value)]);
        return new InodeDescription(
            ToState(file.State),
            [.. file.Names.Select(name => LinkOf(name.DirectoryIno, name.Name))],
            others,
            Parse(file.Xattrs.GetValueOrDefault(FileTag.Name)),
            note?.Copy,
            !HasIndex || file.Xattrs.Keys.Any(ReleaseIndex.IsAttribute))
        {
            KeptBlocks = note?.KeptBlocks ?? 0,
            Derived = derived,
            IsUnnamed = file is { State.LinkCount: 0, Names: [] },
            IsIndexedAsExcluded = file.Xattrs.ContainsKey(ReleaseIndex.Excluded),
            GatewayFlags = ReadsGatewayFlags ? GatewayXattr.FlagsOf(others) : GatewayFlags.None,
        };
    }

    private IAsyncEnumerable<IndexedFile> ListIndexAsync(byte major, ulong first, ulong last, CancellationToken end) =>
        ListAsync(_volume.ListXattrIndexAsync(new(major, first, 0), new(major, last, ulong.MaxValue), end), end)
            .Select(place => new IndexedFile(place.Major, place.Minor, place.Ino));

    private FileTag? Parse(byte[]? value) =>
        value is not null && FileTag.TryParse(value) is { } tag && tag.Archive == _archive ? tag : null;

    private Task<List<string>> ListNamesAsync(ulong ino, CancellationToken cancellationToken) =>
        CollectAsync(_volume.ListXattrsAsync(ino, cancellationToken));

    private sealed record Cached<T>(T Value, long Time);
}
