using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Repairing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Re-creates the files of a lost volume from the catalogue. Names and attributes are restored immediately;
/// file data stays offline until it is read.</summary>
/// <remarks>
/// <para>Directories are created first, and are all kept in memory. The other inodes follow in catalogue order, and the
/// timestamps of directories are set last. The next run resumes an interrupted one: see
/// <see cref="InodeRestorer.ResumeAsync"/>.</para>
/// <para>An inode whose parent is not in the catalogue, or whose name another inode has taken, is placed in
/// "lost+found" under its inode number.</para>
/// </remarks>
internal sealed class VolumeRebuild
{
    private const string Lost = "lost+found";
    private const ulong RootIno = InodeState.RootIno;
    private const uint DirectoryMode = 0x41c0;

    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;
    private readonly InodeRestorer _restorer;
    private readonly CopyPresence _presence;
    private readonly Action<string> _report;

    // Keyed by inode number on the lost volume: the directory's record, and its new inode number.
    private readonly Dictionary<ulong, InodeRecord> _directories = [];
    private readonly Dictionary<ulong, ulong> _made = new() { [RootIno] = RootIno };
    private readonly NameConflictResolver _names = new();
    private readonly CaseTwins _twins;

    // Something failed that another run may complete.
    private volatile bool _isRepeatable;

    // Interlocked.
    private bool _hasLostFiles;

    /// <summary>Creates a rebuild into the given volume.</summary>
    /// <param name="volume">The new volume.</param>
    /// <param name="store">The archive.</param>
    /// <param name="report">Prints a message.</param>
    public VolumeRebuild(IArchiveVolume volume, IObjectStore store, Action<string> report)
    {
        _volume = volume;
        _store = store;
        var contents = new ContentsArchive(volume, store, readsBack: false);
        (_restorer, _presence) = (new InodeRestorer(volume, contents), new CopyPresence(contents));
        _twins = new CaseTwins(volume);
        _report = report;
    }

    /// <summary>The clock of this host.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>What has been done so far.</summary>
    public RebuildResult Result { get; } = new();

    /// <summary>Rebuilds all files of a volume.</summary>
    /// <param name="fsid">The lost volume's number in the archive.</param>
    /// <param name="number">The new volume's number in the archive.</param>
    /// <param name="time">The point in time to restore, in seconds since 1970.</param>
    /// <param name="parallelCount">The number of files to create concurrently.</param>
    /// <param name="cancellationToken">Cancels the rebuild. The next run resumes it.</param>
    public async Task RunAsync(
        ulong fsid, ulong number, long time, int parallelCount, CancellationToken cancellationToken)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(_store, fsid, cancellationToken);
        var damage = new HashSet<string>(StringComparer.Ordinal);
        var clock = await ClockLog.ReadAsync(_store, fsid, cancellationToken);
        var times = new TimeCorrection(clock, Time.GetUtcNow().ToUnixTimeSeconds());
        await SalvageAsync(fsid, catalogue, Skip, cancellationToken);
        await RequireRecordsAsync();
        await VolumeRecord.AddHeirAsync(_store, fsid, number, cancellationToken);

        // A cleaning that began before that may be deleting copies, but only ones that the catalogue no longer names.
        if (await catalogue.IsOutdatedAsync(cancellationToken))
        {
            await catalogue.RefreshAsync(cancellationToken);
            await RequireRecordsAsync();
        }

        var states = ReadAsync().Select(records => InodeHistory.At(records, time)).OfType<InodeRecord>();
        await foreach (var record in states)
        {
            _names.See(record);
            if (IsDirectory(record))
                _directories[record.Ino] = record;
        }

        if (_names.AnyContested)
        {
            await foreach (var record in states)
                _names.Claim(record);
        }

        byte[]? lostCase = _directories.GetValueOrDefault(RootIno)?.Xattrs?.GetValueOrDefault(VolumeNames.CaseXattr);
        var rules = (await _volume.GetNamesAsync(cancellationToken)).Shared;
        await _twins.FindAsync(_names, states, VolumeNames.IgnoresCase(lostCase) ?? rules.IgnoresCase);
        await RebuildMark.ClearAsync(_store, number, cancellationToken);
        await PlaceTwinsAsync(RootIno, cancellationToken);
        foreach (var directory in _directories.Values.OrderBy(directory => directory.Ino))
            await MakeDirectoryAsync(directory, cancellationToken);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = parallelCount,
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
        await (_isRepeatable
            ? RebuildMark.SetIncompleteAsync(_volume, _store, number, cancellationToken)
            : RebuildMark.SetAsync(_volume, _store, number, cancellationToken));
        var losses = times.Apply(await catalogue.ListLossesAsync(cancellationToken));
        foreach (string doubt in losses.Where(loss => time < loss.Time).Select(loss => loss.DescribeLoss())
            .Append(times.FindDoubt(time)).OfType<string>())
        {
            Result.Fail();
            _report(doubt);
        }

        var unarchived = await UnarchivedFiles.ReadAsync(_store, fsid, cancellationToken);
        foreach (var (message, _) in unarchived.Describe([]))
            _report(message);

        // The failed changes may be later than a given time.
        if (time == long.MaxValue)
            Result.OutdatedCount = unarchived.Listed.Count + unarchived.UnlistedCount;

        IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadAsync() =>
            catalogue.ReadInodesAsync(Skip, cancellationToken).Select(times.Apply);

        async Task RequireRecordsAsync()
        {
            if (!await ReadAsync().AnyAsync(records => InodeHistory.At(records, time) is not null, cancellationToken))
            {
                throw new StoreException(
                    $"The catalogue of volume {fsid:x16} has no record of that time. Nothing was created. Choose a "
                    + "later time with --at, or another volume with --from.");
            }
        }

        // The catalogue is read several times.
        void Skip(CatalogueGap found)
        {
            if (!damage.Add(found.Message))
                return;
            Result.Fail();
            _report(found.Message);
        }
    }

    // Adds what the copies themselves say of the files in lost parts.
    private async Task SalvageAsync(
        ulong fsid, CatalogueSnapshot catalogue, Action<CatalogueGap> skip, CancellationToken cancellationToken)
    {
        var gaps = await catalogue.FindGapsAsync(cancellationToken);
        if (gaps.Count == 0 && catalogue.Parts.Count > 0 && await StoreMark.HasProofAsync(_store, cancellationToken))
            return;
        var salvage = new CopySalvage(_store, fsid, catalogue, _report);
        var members = await salvage.FindMembersAsync(gaps, cancellationToken);
        if (gaps.Count == 0 && members.Count == 0 && catalogue.Parts.Count > 0)
        {
            _report("An archive of format 1 or 2 cannot prove that no catalogue part is missing.");
            return;
        }

        gaps = [.. gaps.DefaultIfEmpty(new CatalogueGap(
            null, PartRange.Unnumbered, "The archive has copies that no record names. A catalogue part is missing."))];
        catalogue.Add(members);
        var objects = await salvage.FindObjectsAsync(gaps, cancellationToken);
        catalogue.Add(objects);
        if (catalogue.Parts.Count + catalogue.Missing.Count + members.Count + objects.Count == 0)
            return;
        foreach (var gap in gaps)
            skip(gap);
        _report(string.Create(
            CultureInfo.InvariantCulture,
            $"Without those records, files may be missing or outdated. {members.Count + objects.Count} records are "
            + $"reconstructed from the copies, without xattrs. Files whose names are unknown go to {Lost}."));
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
                _report($"The quota rule \"{rule}\" cannot be restored: {exception.Message}");
            }
        }
    }

    // On the lost volume. The limit ends a cycle of records from different times.
    private string PathOf(LinkRecord link)
    {
        var names = new Stack<string>();
        for (LinkRecord? next = link; next is not null && names.Count <= _directories.Count;)
        {
            names.Push(RecordText.Decode(next.Name));
            next = _directories.GetValueOrDefault(next.Directory)?.Links is [var above, ..] ? above : null;
        }

        return string.Join('/', names);
    }

    private static bool IsDirectory(InodeRecord record) =>
        new InodeState { Ino = record.Ino, Mode = record.Mode }.IsDirectory;

    // Creates missing ancestors first, without recursion, so that any depth works.
    private async Task MakeDirectoryAsync(InodeRecord directory, CancellationToken cancellationToken)
    {
        var chain = new Stack<InodeRecord>();
        for (InodeRecord? next = directory; next is not null && !_made.ContainsKey(next.Ino) && !chain.Contains(next);)
        {
            chain.Push(next);
            next = next.Links is [var name, ..] ? _directories.GetValueOrDefault(name.Directory) : null;
        }

        while (chain.TryPop(out var next))
        {
            var link = next.Links is [var first, ..] ? first : null;
            var (parent, name) = await FindPlaceAsync(next, link, cancellationToken);
            var (ino, isNew) = await CreateDirectoryAsync(parent, name, next, cancellationToken);
            _made[next.Ino] = ino;
            await PlaceTwinsAsync(next.Ino, cancellationToken);
            if (isNew)
                Result.Make(0);
            else
                Result.Find();
        }
    }

    private Task PlaceTwinsAsync(ulong directory, CancellationToken cancellationToken) => _twins.PlaceAsync(
        directory,
        _made[directory],
        record => !_made.ContainsKey(record.Ino),
        (link, notice) => _report($"{PathOf(link)}: {notice}"),
        cancellationToken);

    private async Task<(ulong Ino, bool IsNew)> CreateDirectoryAsync(
        ulong parent, string name, InodeRecord record, CancellationToken cancellationToken)
    {
        try
        {
            return await _twins.CreateAsync(parent, name, record, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            throw new VolumeCallException(
                exception.Fault, $"Cannot create the directory {name}: {exception.Message}", exception);
        }
    }

    private async Task<(ulong Directory, string Name)> FindPlaceAsync(
        InodeRecord record, LinkRecord? link, CancellationToken cancellationToken)
    {
        if (link is not null && _names.Holds(record, link) && _made.TryGetValue(link.Directory, out ulong directory))
            return (directory, RecordText.Decode(link.Name));
        var lost = new InodeRecord { Ino = 0, Time = 0, Mode = DirectoryMode };
        (directory, _) = await CreateDirectoryAsync(RootIno, Lost, lost, cancellationToken);
        return (directory, record.Ino.ToString(CultureInfo.InvariantCulture));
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
            if (exception.Fault != VolumeFault.Changed)
                _isRepeatable = true;
            _report($"Inode {record.Ino} of the lost volume, {PathOf(record.Links[0])}: {exception.Message}");
        }
    }

    private async Task MakeAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        // Skip the names that other inodes have taken, and keep the rest.
        var held = record.Links.Where(link => _names.Holds(record, link)).ToList();
        var (directory, name) = await FindPlaceAsync(record, held.FirstOrDefault(), cancellationToken);
        var (ino, isNew) = await _twins.CreateAsync(directory, name, record, cancellationToken);
        var progress = isNew ? RestoreProgress.Created : await _restorer.ResumeAsync(ino, record, cancellationToken);
        if (progress == RestoreProgress.Foreign)
            throw new VolumeCallException(VolumeFault.Changed, "Another file has this name, and stays as it is.");
        string path = PathOf(held.FirstOrDefault() ?? record.Links[0]);
        if (record.Copy is null && record.Size > 0 && new InodeState { Ino = ino, Mode = record.Mode }.IsFile)
        {
            Result.CountEmpty();
            _report($"{path} has no copy, so it is restored empty.");
        }

        if (record.Copy is { } copy && !await _presence.IsThereAsync(copy, cancellationToken))
        {
            Result.Fail();
            _report($"{path} cannot be read: {copy.Key} is missing or truncated. Restore that object from a backup.");
            if (!Interlocked.Exchange(ref _hasLostFiles, true))
                await KnownLosses.TryNoteLostFileAsync(_volume, _store, cancellationToken);
        }

        if (progress == RestoreProgress.Done)
        {
            Result.Find();
            return;
        }

        foreach (var link in held.Skip(1))
        {
            var (otherDirectory, otherName) = await FindPlaceAsync(record, link, cancellationToken);
            await _volume.LinkAsync(ino, otherDirectory, otherName, cancellationToken);
        }

        bool hasSize = progress == RestoreProgress.Sized;
        if (await _restorer.CompleteAsync(ino, record, hasSize, cancellationToken) is { } damage)
        {
            Result.Fail();
            _report($"{path} cannot be read until its map is restored from a backup: {damage}");
        }

        Result.Make(record.Copy?.Size ?? 0);
    }

    private async Task DescribeDirectoryAsync(InodeRecord directory, CancellationToken cancellationToken)
    {
        try
        {
            _ = await _restorer.CompleteAsync(_made[directory.Ino], directory, hasSize: false, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            Result.Fail();
            _isRepeatable = true;
            string path = directory.Links is [var link, ..] ? PathOf(link) : "/";
            _report($"Directory {directory.Ino} of the lost volume, {path}: {exception.Message}");
        }
    }
}
