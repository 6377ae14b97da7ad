using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>Frees space of files that have a copy, when the volume is filling up. One caller.</summary>
/// <remarks>A file is released when its copy has just been read with the right checksum, and is of the contents
/// that the file has: the release names their data_version, so that a change of the last instant refuses it.</remarks>
internal sealed class SpaceReleaser
{
    // Freed space is seen with the next commit.
    private const int FilesBetweenLooks = 200;

    // Released in one call. In a cluster each call waits for locks, and little else.
    private const int FilesOfCall = 64;
    private const int CountParallel = 4;
    private const ulong BlockBytes = 4096;

    private readonly IArchiveVolume _volume;
    private readonly ulong _fsid;
    private readonly ReleaseSettings _settings;
    private readonly ExcludedPaths _excluded;
    private readonly ContentsArchive _contents;
    private readonly MoverReport _report;
    private readonly TimeProvider _time;

    /// <summary>Makes one, for a volume and its number in the archive.</summary>
    public SpaceReleaser(
        IArchiveVolume volume,
        ulong fsid,
        ReleaseSettings settings,
        IReadOnlyList<string> exclude,
        ContentsArchive contents,
        MoverReport report,
        TimeProvider time)
    {
        _volume = volume;
        _fsid = fsid;
        _settings = settings;
        _excluded = new ExcludedPaths(exclude);
        _contents = contents;
        _report = report;
        _time = time;
    }

    /// <summary>Releases files of some shares until there is space again, or nothing is left to release.</summary>
    /// <returns>Files that were released.</returns>
    public async Task<int> ReleaseAsync(IReadOnlySet<int> shares, CancellationToken cancellationToken)
    {
        var space = await _volume.GetSpaceAsync(cancellationToken);
        if (space.UsedPercent < _settings.StartPercent || await IsRefusedAsync(cancellationToken))
            return 0;
        var (count, isEnough) = await ReleaseAsync(space, _settings, shares, cancellationToken);
        if (count == 0 && !isEnough && _settings.MinAge > TimeSpan.Zero
            && _settings.EmergencyPercent > 0 && space.UsedPercent >= _settings.EmergencyPercent)
        {
            _report.Say(
                $"The volume is {_settings.EmergencyPercent} % full or more (release.emergencyPercent): recently used "
                + "files are released, too.");
            var urgent = _settings with { MinAge = TimeSpan.Zero };
            (count, isEnough) = await ReleaseAsync(space, urgent, shares, cancellationToken);
        }

        if (count == 0 && !isEnough && _settings.StopPercent > 0)
        {
            _report.Say(
                $"The volume is {space.UsedPercent:0} % full, and no file may be released any more: the others have no "
                + "copy yet, are too small or were used lately (release.minSize, release.minAgeHours).");
        }

        return count;
    }

    /// <summary>Releases files that have a copy, whatever their age and size and however full the volume is.</summary>
    public async Task ReleaseNowAsync(IEnumerable<InodeDescription> files, CancellationToken cancellationToken)
    {
        if (await IsRefusedAsync(cancellationToken))
            return;
        var indexed = files.Where(file => file.Tag?.Copy is not null).Select(file => new IndexedFile(
            ReleaseIndex.ClassOf(file.Tag!.Copy!.Size), (ulong)Math.Max(file.Tag.Used, 0), file.Inode.Ino));
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = CountParallel,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            indexed.Chunk(FilesOfCall),
            options,
            async (some, cancellation) => _ = await ReleaseAsync(some, settings: null, cancellation));
    }

    /// <summary>Files that would be released first, in their order. Nothing is changed.</summary>
    public IAsyncEnumerable<IndexedFile> ListCandidatesAsync(CancellationToken cancellationToken) =>
        ReorderAsync(ListIndexedAsync(_settings, cancellationToken), isDry: true, cancellationToken);

    private async Task<bool> IsRefusedAsync(CancellationToken cancellationToken)
    {
        if (await LinuxReaders.WhyNotReleaseAsync(_volume, _settings, cancellationToken) is not { } reason)
            return false;
        _report.Say(reason);
        return true;
    }

    private async Task<(int Count, bool IsEnough)> ReleaseAsync(
        VolumeSpace space, ReleaseSettings settings, IReadOnlySet<int> shares, CancellationToken cancellationToken)
    {
        int count = 0;
        long freed = 0;
        bool isEnough = false;
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = CountParallel,
            CancellationToken = cancellationToken,
        };
        var some = ListUntilEnoughAsync().Chunk(FilesOfCall);
        await Parallel.ForEachAsync(some, options, async (files, cancellation) =>
        {
            var (countReleased, blocks) = await ReleaseAsync(files, settings, cancellation);
            _ = Interlocked.Add(ref freed, (long)blocks);
            _ = Interlocked.Add(ref count, countReleased);
        });
        return (count, isEnough);

        async IAsyncEnumerable<IndexedFile> ListUntilEnoughAsync()
        {
            int looked = 0;
            var own = ListIndexedAsync(settings, cancellationToken)
                .Where(file => shares.Contains(WorkShares.ShareOf(file.Ino)));
            await foreach (var file in ReorderAsync(own, isDry: false, cancellationToken))
            {
                if (++looked % FilesBetweenLooks == 0)
                {
                    space = await _volume.GetSpaceAsync(cancellationToken);
                    _ = Interlocked.Exchange(ref freed, 0);

                    // Ends the pass, and rules out an emergency pass.
                    isEnough = await IsRefusedAsync(cancellationToken);
                    if (isEnough)
                        yield break;
                }

                ulong free = Math.Min(space.TotalBlocks, space.FreeBlocks + (ulong)Interlocked.Read(ref freed));
                isEnough = _settings.StopPercent > 0
                    && (space with { FreeBlocks = free }).UsedPercent <= _settings.StopPercent;
                if (isEnough)
                    yield break;
                yield return file;
            }
        }
    }

    // A read changes no file, so the index does not know of it. Such a file moves to its place when its turn comes.
    private async IAsyncEnumerable<IndexedFile> ReorderAsync(
        IAsyncEnumerable<IndexedFile> indexed, bool isDry, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var next = new PriorityQueue<IndexedFile, (int, ulong, ulong)>();
        await foreach (var files in indexed.Chunk(FilesOfCall).WithCancellation(cancellationToken))
        {
            var found = await DescribeAsync(files, cancellationToken);
            var moves = new List<TagChange>();
            foreach (var file in files.Where(file => found.GetValueOrDefault(file.Ino) is not { IsPinned: true }))
            {
                var placed = file;
                if (found.TryGetValue(file.Ino, out var now) && MoveOf(file, now) is { } move)
                {
                    moves.Add(move);
                    placed = file with { Used = (ulong)move.Tag.Used };
                }

                next.Enqueue(placed, RankOf(placed));
            }

            if (!isDry && moves.Count > 0)
                _ = await _volume.SetTagsAsync(moves, cancellationToken);
            while (next.TryPeek(out _, out var rank) && rank.CompareTo(RankOf(files[^1])) <= 0)
                yield return next.Dequeue();
        }

        while (next.TryDequeue(out var file, out _))
            yield return file;
    }

    private (int, ulong, ulong) RankOf(IndexedFile file) =>
        (_settings.IsLargestFirst ? -file.SizeClass : 0, file.Used, file.Ino);

    private TagChange? MoveOf(IndexedFile file, InodeDescription found)
    {
        string attribute = ReleaseIndex.AttributeOf(file.SizeClass, file.Used);
        if (found.Tag is not { Copy: { } copy } tag || copy.Version != found.Inode.DataVersion
            || ReleaseIndex.AttributeOf(tag) != attribute)
            return null;
        var moved = tag with { Used = FilePlan.LastUse(found.Inode, tag.Used, _time.GetUtcNow()) };
        return moved.Used > (long)file.Used
            ? new TagChange(file.Ino, moved, ReleaseIndex.AttributeOf(moved), attribute)
            : null;
    }

    private async Task<Dictionary<ulong, InodeDescription>> DescribeAsync(
        IEnumerable<IndexedFile> files, CancellationToken cancellationToken)
    {
        var found = await _volume.DescribeEachAsync(
            [.. files.Select(file => file.Ino).Distinct()],
            (ino, exception) => SayAsync(ino, exception, cancellationToken),
            cancellationToken);
        return found.ToDictionary(file => file.Inode.Ino);
    }

    private async Task SayAsync(ulong ino, Exception exception, CancellationToken cancellationToken) =>
        _report.Say($"{await _volume.NameAsync(ino, cancellationToken)} cannot be released: {exception.Message}");

    private async IAsyncEnumerable<IndexedFile> ListIndexedAsync(
        ReleaseSettings settings, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ulong lastUsed = (ulong)Math.Max(0, (_time.GetUtcNow() - settings.MinAge).ToUnixTimeSeconds());
        int firstClass = ReleaseIndex.ClassOf(_settings.MinSize);
        var classes = Enumerable.Range(firstClass, ReleaseIndex.LastClass - firstClass + 1);
        if (_settings.IsLargestFirst)
        {
            foreach (int sizeClass in classes.Reverse())
            {
                await foreach (var file in _volume.ListIndexAsync(sizeClass, lastUsed, cancellationToken))
                    yield return file;
            }

            yield break;
        }

        var open = new List<IAsyncEnumerator<IndexedFile>>();
        var next = new PriorityQueue<IAsyncEnumerator<IndexedFile>, (ulong Used, ulong Ino)>();
        try
        {
            foreach (int sizeClass in classes)
            {
                open.Add(_volume.ListIndexAsync(sizeClass, lastUsed, cancellationToken)
                    .GetAsyncEnumerator(cancellationToken));
                await AdvanceAsync(open[^1]);
            }

            while (next.TryDequeue(out var source, out _))
            {
                yield return source.Current;
                await AdvanceAsync(source);
            }
        }
        finally
        {
            foreach (var source in open)
                await source.DisposeAsync();
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<IndexedFile> source)
        {
            if (await source.MoveNextAsync())
                next.Enqueue(source, (source.Current.Used, source.Current.Ino));
        }
    }

    /// <summary>Releases files where that is safe and wanted.</summary>
    /// <returns>How many were released, and blocks that became free.</returns>
    private async Task<(int Count, ulong Blocks)> ReleaseAsync(
        IReadOnlyCollection<IndexedFile> files, ReleaseSettings? settings, CancellationToken cancellationToken)
    {
        var found = await DescribeAsync(files, cancellationToken);
        var releases = new Dictionary<ulong, FileRelease>();
        foreach (var file in files)
        {
            if (found.TryGetValue(file.Ino, out var now)
                && await PlanAsync(file, now, settings, cancellationToken) is { } release)
                releases[file.Ino] = release;
        }

        // Checked last: a file may have been pinned while its copy was being verified.
        foreach (var file in await _volume.DescribeAsync(releases.Keys, cancellationToken))
        {
            if (file.IsPinned)
                _ = releases.Remove(file.Inode.Ino);
        }

        foreach (var (ino, exception) in await _volume.ReleaseAsync(releases.Values, cancellationToken))
        {
            _ = releases.Remove(ino);
            if (exception.Fault == VolumeFault.Lost)
                throw exception;

            // One file does not keep the others from being released.
            if (exception.Fault == VolumeFault.Refused)
                await SayAsync(ino, exception, cancellationToken);
        }

        ulong blocks = 0;
        foreach (var release in releases.Values)
        {
            blocks += release.Inode.OnlineBlocks;
            _report.Release(release.Inode.OnlineBlocks * BlockBytes);
        }

        return (releases.Count, blocks);
    }

    private async Task<FileRelease?> PlanAsync(
        IndexedFile file, InodeDescription found, ReleaseSettings? settings, CancellationToken cancellationToken)
    {
        string attribute = ReleaseIndex.AttributeOf(file.SizeClass, file.Used);
        var (inode, tag) = (found.Inode, found.Tag);
        try
        {
            bool isCurrent = tag is not null && ReleaseIndex.AttributeOf(tag) == attribute;
            if (!isCurrent || inode.OnlineBlocks == 0)
            {
                await _volume.RemoveFromIndexAsync(file.Ino, attribute, cancellationToken);
                return null;
            }

            bool isExcluded = await _excluded.CoversAsync(_volume, found, cancellationToken);
            if (FilePlan.WhyNotRelease(inode, tag, isExcluded, settings, _time.GetUtcNow()) is not null)
                return null;
            if (await _contents.FindFaultAsync(tag!.Copy!, cancellationToken) is not { } fault)
                return new FileRelease(inode, tag.Copy!, found.Released, attribute);
            await CopyAgainAsync(inode, tag, fault, cancellationToken);
            return null;
        }
        catch (VolumeCallException exception) when (exception.Fault is VolumeFault.Changed or VolumeFault.Gone)
        {
            return null;
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            _report.Say($"Inode {file.Ino} is not released: {exception.Message}");
            return null;
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused)
        {
            _report.Say($"Inode {file.Ino} cannot be copied again: {exception.Message}");
            return null;
        }
    }

    private async Task CopyAgainAsync(
        InodeState inode, FileTag tag, string fault, CancellationToken cancellationToken)
    {
        string lost = $"{await _volume.NameAsync(inode.Ino, cancellationToken)} has no good copy: {fault}";
        if (inode.OfflineBlocks > 0)
        {
            _report.Say($"{lost} Parts of the file were there alone. What is on the volume stays there.");
            return;
        }

        _report.Say($"{lost} It is copied again.");
        _ = await _contents.RepairAsync(_fsid, inode, tag, cancellationToken);
    }
}
