using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Makes the files of a lost volume anew from the catalogue: names and attributes at once, contents when
/// somebody reads them.</summary>
/// <remarks>
/// <para>Directories first, of which all are kept in memory; then everything else, in the order of the catalogue; last
/// the times of directories. A run that was interrupted is completed by the next: a file is done when it has its
/// tag.</para>
/// <para>What belongs to a directory that the catalogue does not have, or whose name another inode has got since, comes
/// into "lost+found" under its inode number.</para>
/// </remarks>
internal sealed class VolumeRebuild
{
    private const string Lost = "lost+found";
    private const ulong RootIno = InodeState.RootIno;
    private const ulong BlockBytes = 4096;
    private const uint DirectoryMode = 0x41c0;

    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;
    private readonly ContentsArchive _contents;
    private readonly NewNodes _nodes;
    private readonly Action<string> _say;

    // By number in the lost volume: what it was, and its number here.
    private readonly Dictionary<ulong, InodeRecord> _directories = [];
    private readonly Dictionary<ulong, ulong> _made = new() { [RootIno] = RootIno };
    private readonly NameClaims _names = new();
    private ulong? _lost;

    /// <summary>Makes one.</summary>
    /// <param name="volume">The new volume.</param>
    /// <param name="mountPoint">Where it is mounted.</param>
    /// <param name="store">The archive.</param>
    /// <param name="say">Shows a sentence.</param>
    public VolumeRebuild(IArchiveVolume volume, string mountPoint, IObjectStore store, Action<string> say)
    {
        _volume = volume;
        _store = store;
        _contents = new ContentsArchive(volume, store, readsBack: false);
        _nodes = new NewNodes(mountPoint);
        _say = say;
    }

    /// <summary>What has been done so far.</summary>
    public RebuildResult Result { get; } = new();

    /// <summary>Makes all of a volume.</summary>
    /// <param name="fsid">The lost one.</param>
    /// <param name="time">As it was then, in seconds since 1970.</param>
    /// <param name="countParallel">Files at a time.</param>
    /// <param name="cancellationToken">Ends it; the next run goes on.</param>
    public async Task RunAsync(ulong fsid, long time, int countParallel, CancellationToken cancellationToken)
    {
        var parts = await CatalogueReader.ListAsync(_store, fsid, cancellationToken);
        var damage = new HashSet<string>(StringComparer.Ordinal);
        bool hasRecords = false;
        await foreach (var records in ReadAsync())
        {
            if (InodeHistory.At(records, time) is not { } record)
                continue;
            hasRecords = true;
            _names.See(record);
            if (IsDirectory(record))
                _directories[record.Ino] = record;
        }

        if (!hasRecords)
        {
            throw new StoreException(
                $"The catalogue of volume {fsid:x16} has no record of that time. Nothing was made. Choose a later time "
                + "with --at, or another volume with --from.");
        }

        if (_names.AnyContested)
        {
            await foreach (var records in ReadAsync())
            {
                if (InodeHistory.At(records, time) is { } record)
                    _names.Claim(record);
            }
        }

        foreach (var directory in _directories.Values.OrderBy(directory => directory.Ino))
            _ = MakeDirectory(directory);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = countParallel,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            ReadAsync(), options, async (records, cancellation) =>
            {
                // A file without names was open when it was deleted.
                if (InodeHistory.At(records, time) is { Links.Count: > 0 } record && !IsDirectory(record))
                    await TryMakeAsync(record, cancellation);
            });
        foreach (var directory in _directories.Values)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await DescribeDirectoryAsync(directory, cancellationToken);
        }

        await RestoreQuotaAsync(fsid, cancellationToken);
        await _volume.SyncAsync(cancellationToken);

        IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadAsync() =>
            CatalogueReader.ReadInodesAsync(_store, parts, Skip, cancellationToken);

        // The catalogue is read several times.
        void Skip(CatalogueDamage found)
        {
            if (!damage.Add(found.Message))
                return;
            Result.Fail();
            _say(found.Message);
        }
    }

    // Last, since a rule could refuse the files.
    private async Task RestoreQuotaAsync(ulong fsid, CancellationToken cancellationToken)
    {
        string text = await _store.ReadTextAsync(ArchiveKeys.Quota(fsid), cancellationToken) ?? "";
        var present = await _volume.ListQuotaRulesAsync(cancellationToken);
        foreach (string rule in text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Except(present))
        {
            try
            {
                await _volume.AddQuotaRuleAsync(rule, cancellationToken);
            }
            catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
            {
                Result.Fail();
                _say($"The quota rule \"{rule}\" cannot be restored: {exception.Message}");
            }
        }
    }

    private static bool IsDirectory(InodeRecord record) =>
        new InodeState { Ino = record.Ino, Mode = record.Mode }.IsDirectory;

    // Its parents come first, however deep it lies.
    private ulong MakeDirectory(InodeRecord directory)
    {
        var way = new Stack<InodeRecord>();
        for (InodeRecord? next = directory; next is not null && !_made.ContainsKey(next.Ino) && !way.Contains(next);)
        {
            way.Push(next);
            next = next.Links is [var name, ..] ? _directories.GetValueOrDefault(name.Directory) : null;
        }

        while (way.TryPop(out var next))
        {
            var (parent, name) = PlaceOf(next, next.Links is [var link, ..] ? link : null);
            var (ino, isNew) = _nodes.Make(parent, name, next);
            _made[next.Ino] = ino;
            if (isNew)
                Result.Make(0);
            else
                Result.Find();
        }

        return _made[directory.Ino];
    }

    private (ulong Directory, string Name) PlaceOf(InodeRecord record, LinkRecord? link) =>
        link is not null && _names.Holds(record, link) && _made.TryGetValue(link.Directory, out ulong directory)
            ? (directory, RecordText.Decode(link.Name))
            : (MakeLost(), record.Ino.ToString(CultureInfo.InvariantCulture));

    private ulong MakeLost()
    {
        lock (_made)
        {
            return _lost ??= _nodes.Make(
                RootIno, Lost, new InodeRecord { Ino = 0, Seq = 0, Time = 0, Mode = DirectoryMode }).Ino;
        }
    }

    private async Task TryMakeAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        try
        {
            await MakeAsync(record, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            Result.Fail();
            string name = RecordText.Decode(record.Links[0].Name);
            _say($"Inode {record.Ino} of the lost volume, {name}: {exception.Message}");
        }
    }

    private async Task MakeAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        // If it has lost some of its names, it has the others.
        var held = record.Links.Where(link => _names.Holds(record, link)).ToList();
        var (directory, name) = PlaceOf(record, held.FirstOrDefault());
        var (ino, isNew) = _nodes.Make(directory, name, record);
        bool isFile = new InodeState { Ino = ino, Mode = record.Mode }.IsFile;
        if (!isNew && isFile)
        {
            var tag = await _volume.FindTagAsync(ino, cancellationToken);
            if (tag is not null && tag.Copy?.Key == record.Copy?.Key)
            {
                if (record.IsRetained && await _volume.FindInodeAsync(ino, cancellationToken) is { IsRetained: false })
                    await _volume.RetainAsync(ino, cancellationToken);
                Result.Find();
                return;
            }

            // Half made by an interrupted run, it has no contents of its own.
            if (tag is not null || await _volume.FindInodeAsync(ino, cancellationToken) is not { OnlineBlocks: 0 } found
                || (found.Size != 0 && found.DataVersion != record.Copy?.Version))
            {
                throw new VolumeCallException(
                    VolumeFault.Refused, "there is another file of this name, which stays as it is.");
            }

            isNew = found.Size == 0;
        }

        if (record.Copy is null && record.Size > 0 && isFile)
            _say($"{name} has no copy: it comes back empty.");
        if (record.Copy is not null)
            await _volume.SetReleasedAsync(ino, record.Copy, cancellationToken);
        if (isNew || !isFile)
            await _volume.RestoreAsync(ino, record, cancellationToken);
        if (record.Copy is { } copy)
            await PunchHolesAsync(ino, name, copy, cancellationToken);
        foreach (var link in held.Skip(1))
        {
            var (otherDirectory, otherName) = PlaceOf(record, link);
            _nodes.Link(directory, name, otherDirectory, otherName);
        }

        // A new owner takes capabilities of a program away.
        _nodes.Own(directory, name, record);
        await SetXattrsAsync(ino, record, cancellationToken);
        _nodes.Describe(directory, name, record);

        // The tag marks the file as done, so only retention comes after it.
        if (isFile)
        {
            var tag = new FileTag { Copy = record.Copy, Used = record.Mtime.Seconds };
            var faults = await _volume.SetTagsAsync([new TagChange(ino, tag, null, null)], cancellationToken);
            if (faults.TryGetValue(ino, out var fault))
                throw fault;
        }

        if (record.IsRetained)
            await _volume.RetainAsync(ino, cancellationToken);
        Result.Make(record.Copy?.Size ?? 0);
    }

    private async Task SetXattrsAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken)
    {
        foreach (var (name, value) in record.Xattrs ?? new Dictionary<string, byte[]>())
            await _volume.SetXattrAsync(ino, RecordText.Decode(name), value, cancellationToken);
    }

    private async Task PunchHolesAsync(ulong ino, string name, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!copy.IsMapped)
            return;
        IReadOnlyList<ContentsPiece> pieces;
        try
        {
            pieces = await _contents.ReadMapAsync(copy, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // A recall fills the holes with zeros.
            return;
        }
        catch (Exception exception) when (exception is DamagedCopyException or StoreException { IsMissing: true })
        {
            Result.Fail();
            _say($"{name} cannot be read until its map is restored from a backup: {exception.Message}");
            return;
        }

        ulong end = 0;
        foreach (var piece in pieces)
        {
            if (piece.Offset > end)
                await _volume.PunchAsync(ino, copy.Version, end, piece.Offset - end, cancellationToken);
            end = RoundUp(piece.End);
        }

        if (end < copy.Size)
            await _volume.PunchAsync(ino, copy.Version, end, RoundUp(copy.Size) - end, cancellationToken);
    }

    private async Task DescribeDirectoryAsync(InodeRecord directory, CancellationToken cancellationToken)
    {
        try
        {
            ulong ino = _made[directory.Ino];
            var (parent, name) = ino == RootIno
                ? (RootIno, ".")
                : PlaceOf(directory, directory.Links is [var link, ..] ? link : null);
            await _volume.RestoreAsync(ino, directory, cancellationToken);
            _nodes.Own(parent, name, directory);
            await SetXattrsAsync(ino, directory, cancellationToken);
            _nodes.Describe(parent, name, directory);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            Result.Fail();
            _say($"Directory {directory.Ino} of the lost volume: {exception.Message}");
        }
    }

    private static ulong RoundUp(ulong bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
