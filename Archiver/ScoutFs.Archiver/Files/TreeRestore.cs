using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Files;

/// <summary>Creates a file or a tree from the catalogue, or what a tree lacks, with its data still offline.</summary>
/// <remarks>Nothing that exists is changed. A new file has no name until it is complete, and a new directory admits
/// only root until its tree is.</remarks>
/// <param name="volume">The volume.</param>
/// <param name="restorer">Creates the inodes.</param>
/// <param name="now">The atime of restored files, in seconds since 1970: they are not to be released first.</param>
/// <param name="fail">Receives the path and reason of each entry below the top that fails, from any thread.</param>
internal sealed class TreeRestore(IArchiveVolume volume, InodeRestorer restorer, long now, Action<string, string> fail)
{
    private const string Exists = "It exists, and is not overwritten.";
    private const int ParallelCount = 16;

    private readonly CaseTwins _twins = new(volume, restorer);
    private readonly List<ulong> _marked = [];

    // Something failed that the same command may complete later.
    private volatile bool _isRepeatable;

    /// <summary>The top directory exists, with its <see cref="RestoreMarker"/>, and its tree is completed.</summary>
    public bool IsResuming { get; init; }

    /// <summary>The top of a tree that an interrupted command has created in full. Users may have changed the tree
    /// since, so nothing is created in it.</summary>
    public (InodeState Inode, RestorePhase Phase)? CreatedTop { get; init; }

    /// <summary>Nothing is created, but all is reported as if it were.</summary>
    public bool IsDry { get; init; }

    /// <summary>Looks for the data of each file, in place of the recall that a dry run omits.</summary>
    public CopySearch? Copies { get; init; }

    /// <summary>The ordinary user for whom it works; null: an administrator.</summary>
    public UserScope? User { get; init; }

    /// <summary>A missing name whose inode is still on the volume was renamed, and is not restored.</summary>
    public bool SkipsMoved { get; init; }

    /// <summary>The directories that have had the <see cref="RestoreMarker"/>.</summary>
    public IReadOnlyList<ulong> Marked => _marked;

    /// <summary>The records of the directories that the last tree was created from or filled with.</summary>
    public IReadOnlyList<InodeRecord> Directories { get; private set; } = [];

    /// <summary>Receives each inode that is restored, from any thread.</summary>
    public Action<NamedFile, InodeRecord> Created { get; init; } = (_, _) => { };

    /// <summary>Receives each entry that needs no new inode, from any thread.</summary>
    public Action<NamedFile, ulong, FileResult> Kept { get; init; } = (_, _, _) => { };

    /// <summary>Prints a message that is no failure.</summary>
    public Action<string> Report { get; init; } = _ => { };

    /// <summary>Receives the relative path of each entry that is restored or fails, from any thread.</summary>
    public Action<string> Selected { get; init; } = _ => { };

    private bool Creates => !IsDry && CreatedTop is null;

    /// <summary>Restores anything but a directory.</summary>
    /// <returns>The new inode.</returns>
    /// <exception cref="VolumeCallException">The name exists, or the volume refused a step.</exception>
    public async Task<ulong> RestoreFileAsync(InodeRecord record, IReadOnlyList<Place> places, CancellationToken end)
    {
        if (WhyNotRestore(record) is { } reason)
            throw new VolumeCallException(VolumeFault.Gone, reason);
        if (CreatedTop is not null)
            return 0;
        if (Copies is not null && record.Copy is { } copy
            && await Copies.IsThereAsync(copy, end) is not true and var isThere)
        {
            throw new VolumeCallException(
                VolumeFault.Gone, isThere is null ? CopySearch.Unavailable : "No store has the data of this version.");
        }

        ulong ino = IsDry ? 0 : await MakeFileAsync(Adapt(record), places, end);
        if (record.Copy?.FindWarning() is { } warning)
            Report($"{places[0].Path}: {warning}");
        Created(new NamedFile(places[0].Path, ino, IsOperand: false), record);
        return ino;
    }

    /// <summary>Restores a directory and everything below it.</summary>
    /// <remarks>The marker stays until the catalogue has all files of the new tree, which replaces the old one in the
    /// history of the path from then on.</remarks>
    /// <param name="top">The directory.</param>
    /// <param name="tree">What is below it.</param>
    /// <param name="place">Where to create it, or the directory to fill.</param>
    /// <param name="marker">Identifies the command.</param>
    /// <param name="archive">Archives the files below the new inode, and returns whether all succeeded.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The new inode.</returns>
    /// <exception cref="VolumeCallException">The name exists, or the volume refused a step.</exception>
    public async Task<ulong> RestoreTreeAsync(
        InodeRecord top,
        CatalogueTree tree,
        Place place,
        RestoreMarker marker,
        Func<ulong, Task<bool>> archive,
        CancellationToken cancellationToken)
    {
        var (names, subdirectories) = await ReadNamesAsync(tree, cancellationToken);
        var (shared, local) = await volume.GetNamesAsync(cancellationToken);
        var records = tree.ReadAsync(cancellationToken).Append(top with { Links = [] });
        await _twins.FindAsync(names, records, shared.IgnoresCase);
        var rules = shared.IgnoresCase ? shared : local;
        List<Made> made = [await OpenDirectoryAsync(top, place, isTop: true)];
        for (int i = 0; i < made.Count; i++)
        {
            var parent = made[i];
            if (parent.Entries is null && Creates)
            {
                await _twins.PlaceAsync(
                    parent.Record.Ino,
                    parent.Ino,
                    record => WhyNotRestore(record) is null ? Adapt(record) : null,
                    (link, notice) => Report($"{parent.PlaceOf(link, local).Path}: {notice}"),
                    cancellationToken);
            }

            foreach (var child in subdirectories[parent.Record.Ino].Where(child => names.Holds(child, child.Links[0])))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var at = parent.PlaceOf(child.Links[0], local);
                await TryAsync(at.Path, async () =>
                {
                    if (at.Existing != 0 || !await SkipMovedAsync(child, at))
                        made.Add(await OpenDirectoryAsync(child, at, isTop: false));
                });
            }
        }

        Directories = made.ConvertAll(directory => directory.Record);
        var directories = made.ToDictionary(directory => directory.Record.Ino);
        await ReturnNamesAsync(tree, names, directories, cancellationToken);
        await Parallel.ForEachAsync(
            tree.ReadAsync(cancellationToken), Concurrency.Of(ParallelCount, cancellationToken), async (record, end) =>
        {
            // An inode that has lost its name to a later one was replaced, as by an editor that saves by renaming.
            var links = record.Links
                .Where(link => names.Holds(record, link) && directories.ContainsKey(link.Directory))
                .ToList();
            links.ForEach(link => Selected(tree.PathOf(link, local)));
            var places = links.ConvertAll(link => directories[link.Directory].PlaceOf(link, local));
            if (places.Count > 0 && !record.ToState().IsDirectory)
                await TryAsync(places[0].Path, () => FillAsync(record, places, end));
        });
        foreach (var directory in Enumerable.Reverse(made).Where(one => one.Entries is null && CreatedTop is null))
        {
            if (!IsDry)
                await TryAsync(directory.Shown, () => CompleteAsync(directory, marker, cancellationToken));
            Created(new NamedFile(directory.Shown, directory.Ino, IsOperand: false), directory.Record);
        }

        if (!IsDry && CreatedTop is ({ Uid: 0 }, RestorePhase.Opening))
            await TryAsync(place.Path, () => CompleteAsync(made[0], marker, cancellationToken));
        if (!IsDry && await archive(made[0].Ino) && !_isRepeatable)
        {
            foreach (ulong ino in _marked)
                await volume.RemoveXattrAsync(ino, RestoreMarker.Xattr, cancellationToken);
        }

        return made[0].Ino;

        async Task<Made> OpenDirectoryAsync(InodeRecord record, Place at, bool isTop)
        {
            var own = marker with { Ino = record.Ino };
            if (isTop && CreatedTop is var (inode, phase))
                return await MakeDirectoryAsync(record, at with { Existing = inode.Ino }, own with { Phase = phase });
            return at.Existing == 0
                ? await MakeDirectoryAsync(record, at, isTop || at.IsBesideOthers ? own : null)
                : await EnterAsync(record, at, own, rules, cancellationToken);
        }
    }

    // Gives a new directory its owner and permissions, and so gives users access.
    private async Task CompleteAsync(Made directory, RestoreMarker marker, CancellationToken end)
    {
        bool isWhole = directory.IsMarked && !_isRepeatable;
        marker = marker with { Ino = directory.Record.Ino };
        if (isWhole)
            await MarkAsync(directory.Ino, marker with { Phase = RestorePhase.Opening });
        try
        {
            _ = await restorer.CompleteAsync(directory.Ino, directory.Record, hasSize: false, end);
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused && !directory.IsMarked)
        {
            // It stays closed in a tree that is opened, where only a marker lets a later command complete it.
            await MarkAsync(directory.Ino, marker);
            throw;
        }

        if (isWhole)
            await MarkAsync(directory.Ino, marker with { Phase = RestorePhase.Open });
    }

    private Task MarkAsync(ulong ino, RestoreMarker marker) =>
        volume.SetXattrAsync(ino, RestoreMarker.Xattr, marker.ToBytes(), CancellationToken.None);

    private InodeRecord Adapt(InodeRecord record) =>
        (User?.Strip(record) ?? record) with { Atime = new RecordTime(now, 0) };

    // The recall that follows reports a damaged copy.
    private async Task<ulong> MakeFileAsync(InodeRecord record, IReadOnlyList<Place> places, CancellationToken end)
    {
        var made = await CreateAsync(record, places, end);
        if (!made.IsNew)
        {
            var (progress, _, taken) = await restorer.ResumeAsync(made.Ino, record, NamesOf(places), end);
            if (progress == RestoreProgress.Foreign)
                throw new VolumeCallException(VolumeFault.Changed, Exists);
            if (progress == RestoreProgress.Touched)
                Report($"{places[0].Path}: {InodeRestorer.TouchedWarning}");
            foreach (int index in taken)
                Report($"{places[index].Path}: {InodeRestorer.TakenWarning}");
        }

        await UnmarkAsync(places);
        return made.Ino;
    }

    private async Task UnmarkAsync(IEnumerable<Place> places)
    {
        foreach (var (directory, name, _) in places.Where(place => place.Unfinished is not null))
            await volume.RemoveXattrAsync(directory, UnfinishedFile.XattrOf(name), CancellationToken.None);
    }

    private string? WhyNotRestore(InodeRecord record) =>
        !new ArchivedVersion(record, record.Time).IsRestorable ? "The data of this version was not archived."
        : User is not null && (record.Mode & TypeMask) is CharacterType or BlockType
            ? "It is a device node, which only an administrator can restore."
        : null;

    private async Task FillAsync(InodeRecord record, List<Place> places, CancellationToken end)
    {
        bool isHalfMade = false;
        await FindResumedLinksAsync(places);
        foreach (var place in places.Where(place => place.Existing != 0))
        {
            if ((place.Unfinished is not null || place.Existing != record.Ino)
                && await volume.FindInodeAsync(place.Existing, CancellationToken.None) is { } inode)
            {
                if (await UnfinishedFile.IsHalfMadeAsync(volume, inode, place.Unfinished, record))
                {
                    isHalfMade = _isRepeatable = true;
                    fail(place.Path, UnfinishedFile.HalfMade);
                    continue;
                }

                if (place.Unfinished?.FindWarning(inode) is { } warning)
                    Report($"{place.Path}: {warning}");
            }

            await UnmarkAsync(IsDry ? [] : [place]);
            Kept(new NamedFile(place.Path, place.Existing, IsOperand: false), record.Size, FileResult.Unchanged);
        }

        if (isHalfMade || places.FindAll(place => place.Existing == 0) is not [var first, ..] missing)
            return;
        missing.ForEach(place => place.Unfinished?.ThrowIfMatches(record));
        if (await SkipMovedAsync(record, first))
            return;
        if (SkipsMoved && places.Exists(place => place.Existing == record.Ino) && await MayLinkAsync(record.Ino))
        {
            foreach (var place in IsDry ? [] : missing)
                await volume.LinkAsync(record.Ino, place.Directory, place.Name, CancellationToken.None);
            Kept(new NamedFile(first.Path, record.Ino, IsOperand: false), record.Size, FileResult.Done);
            return;
        }

        _ = await RestoreFileAsync(record, missing, end);
        if (places.Find(place => place.Existing != 0).Path is { } other)
            Report($"{first.Path}: It was a hard link to {other}, and is now a separate file.");
    }

    // A resumed directory is not listed, but an interrupted restore may have linked an existing file into it.
    private async Task FindResumedLinksAsync(List<Place> places)
    {
        var known = places.Find(place => place.Existing != 0);
        for (int i = 0; i < places.Count && known.Existing != 0; i++)
        {
            if (places[i] is { IsResumed: true, Directory: not 0 } place
                && await volume.FindEntryAsync(place.Directory, place.Name, CancellationToken.None) == known.Existing)
                places[i] = place with { Existing = known.Existing, Unfinished = known.Unfinished };
        }
    }

    private async Task<bool> MayLinkAsync(ulong ino) =>
        User is null || (await volume.FindInodeAsync(ino, CancellationToken.None))?.Uid == User.Uid;

    // The catalogue learns of a rename only after the quiet time.
    private async Task<bool> SkipMovedAsync(InodeRecord record, Place place)
    {
        if (!SkipsMoved || !place.IsBesideOthers || record.Links.Count > 1
            || await volume.FindInodeAsync(record.Ino, CancellationToken.None) is null)
            return false;
        var result = FileResult.Skipped("It exists under another name. For a second one, restore it by its path.");
        Kept(new NamedFile(place.Path, 0, IsOperand: false), record.Size, result with { IsShown = true });
        return true;
    }

    // A directory is resumed only while it admits only root. Otherwise a user could have put the files of others
    // into it, and would become their owner.
    private async Task<Made> EnterAsync(
        InodeRecord record, Place place, RestoreMarker marker, NameRules rules, CancellationToken cancellationToken)
    {
        if (await volume.DescribeAsync([place.Existing], cancellationToken) is not [{ Inode.IsDirectory: true } found])
            throw new VolumeCallException(VolumeFault.Changed, "A file has the name of this directory. Rename it.");
        var (inode, left) = (found.Inode, RestoreMarker.Of(found.Xattrs));
        bool isMarked = (left?.Ino, left?.Request) == (marker.Ino, marker.Request);

        // After a rollback, another directory may have the same inode number.
        bool isOther = User is null && (inode.Ino, inode.Crtime) != (record.Ino, record.Crtime);
        bool isBlank = isOther && RestoreMarker.IsBlank(inode.Mode, inode.Uid, inode.Size);
        if (isBlank || (isMarked && left!.IsClosed(inode)))
            return await MakeDirectoryAsync(record, place with { IsResumed = true }, marker);
        if (User is not null && !place.IsWritable
            && (inode.Uid != User.Uid || (inode.Mode & OwnerAccess) != OwnerAccess))
        {
            throw new VolumeCallException(
                VolumeFault.Changed, "It is not a writable directory of yours. If you may write it, name it instead.");
        }

        // A user who creates a directory with the name of a deleted one must not gain access to its files.
        if (isOther && AdmitsOthers(found, record))
        {
            throw new VolumeCallException(
                VolumeFault.Changed,
                "A directory with another owner or wider permissions has this name. Rename it, or give it the former "
                + $"owner {record.Uid}:{record.Gid}, mode {Convert.ToString(record.Mode & ~TypeMask, 8)} and ACL.");
        }

        if (isMarked)
            _marked.Add(inode.Ino);
        var entries = new Dictionary<string, ulong>(
            rules.IgnoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
        await foreach (var (ino, name, _) in volume.ListDirectoryAsync(inode.Ino, cancellationToken))
            entries[name] = ino;
        return new Made(record, inode.Ino, place.Path)
        {
            Entries = entries,
            Markers = UnfinishedFile.Among(found.Xattrs),
        };
    }

    // With an ACL, the group's bits are the limit for all of its entries.
    private static bool AdmitsOthers(InodeDescription directory, InodeRecord former)
    {
        var inode = directory.Inode;
        uint kept = inode.Gid == former.Gid ? former.Mode : former.Mode & ((former.Mode << 3) | ~GroupAccess);
        bool hasOtherAcl = !directory.Xattrs.GetValueOrDefault(InodeRestorer.AccessAcl).AsSpan()
            .SequenceEqual(former.Xattrs?.GetValueOrDefault(InodeRestorer.AccessAcl));
        return (inode.Uid != former.Uid && inode.Uid != 0) || (inode.Mode & ~kept & OthersAccess) != 0
            || (hasOtherAcl && (inode.Mode & GroupAccess) != 0);
    }

    private static async Task<(NameConflictResolver Names, ILookup<ulong, InodeRecord> Subdirectories)> ReadNamesAsync(
        CatalogueTree tree, CancellationToken cancellationToken)
    {
        var names = new NameConflictResolver();
        var directories = new List<InodeRecord>();
        await foreach (var record in tree.ReadAsync(cancellationToken))
        {
            names.See(record);
            if (record.ToState().IsDirectory)
                directories.Add(record);
        }

        if (names.AnyContested)
        {
            await foreach (var record in tree.ReadAsync(cancellationToken))
                names.Register(record);
        }

        return (names, directories.ToLookup(directory => directory.Links[0].Directory));
    }

    // A half-made file that an archiver has recorded does not take the name from the file that it came from.
    private static async Task ReturnNamesAsync(
        CatalogueTree tree, NameConflictResolver names, Dictionary<ulong, Made> directories, CancellationToken end)
    {
        if (!directories.Values.Any(directory => directory.Markers?.Count > 0))
            return;
        var holders = new Dictionary<(ulong, string), InodeRecord>();
        var originals = new List<(InodeRecord Record, LinkRecord Link, UnfinishedFile Marker)>();
        await foreach (var record in tree.ReadAsync(end))
        {
            foreach (var link in record.Links)
            {
                var markers = directories.GetValueOrDefault(link.Directory)?.Markers;
                var left = UnfinishedFile.Of(markers, RecordText.Decode(link.Name));
                if (left?.Version == ArchivedVersion.IdOf(record))
                    originals.Add((record, link, left.WithCrtimeOf(record)));
                else if (left is not null && names.Holds(record, link))
                    holders[(link.Directory, link.Name)] = record;
            }
        }

        foreach (var (record, link, marker) in originals)
        {
            if (holders.TryGetValue((link.Directory, link.Name), out var holder) && marker.Matches(holder))
                names.Assign(record, link);
        }
    }

    private async Task<Made> MakeDirectoryAsync(InodeRecord record, Place place, RestoreMarker? marker)
    {
        if (record.Uid != (User?.Uid ?? record.Uid))
            throw new VolumeCallException(VolumeFault.Changed, "It belonged to another user. Ask an administrator.");

        // The record may itself be of a partial tree.
        var xattrs = record.Xattrs?.Where(xattr => xattr.Key != RestoreMarker.Xattr).ToDictionary();
        record = User?.Strip(record) ?? record with { Xattrs = xattrs };
        ulong ino = !Creates || place.Existing != 0
            ? place.Existing
            : (await CreateAsync(record, [place], CancellationToken.None)).Ino;
        if (marker is not null && !IsDry)
        {
            await MarkAsync(ino, marker);
            _marked.Add(ino);
        }

        return new Made(record, ino, place.Path) { IsResumed = place.IsResumed, IsMarked = marker is not null };
    }

    private async Task<MadeInode> CreateAsync(InodeRecord record, IReadOnlyList<Place> places, CancellationToken end)
    {
        var made = await _twins.CreateAsync(record, NamesOf(places), end);
        return made.IsNew || IsResuming || places[0].IsResumed
            ? made
            : throw new VolumeCallException(VolumeFault.Refused, Exists);
    }

    private static FileName[] NamesOf(IEnumerable<Place> places) =>
        [.. places.Select(place => new FileName(place.Directory, place.Name))];

    private async Task TryAsync(string path, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            if (exception.Fault == VolumeFault.Refused)
                _isRepeatable = true;
            fail(path, exception.Message);
        }
    }

    /// <summary>A directory entry to create.</summary>
    /// <param name="Directory">Inode number of its directory on the volume.</param>
    /// <param name="Name">Its name.</param>
    /// <param name="Path">Its path, for messages.</param>
    internal readonly record struct Place(ulong Directory, string Name, string Path)
    {
        /// <summary>The inode that has the name, and is left as it is; 0: none is known.</summary>
        public ulong Existing { get; init; }

        /// <summary>The user has proved that it may write to <see cref="Existing"/>.</summary>
        public bool IsWritable { get; init; }

        /// <summary>Its directory is not from this restore.</summary>
        public bool IsBesideOthers { get; init; }

        /// <summary>What an interrupted restore of an earlier release has begun under this name.</summary>
        public UnfinishedFile? Unfinished { get; init; }

        /// <summary>An interrupted restore has made its directory, and so whatever has the name.</summary>
        public bool IsResumed { get; init; }
    }

    private sealed record Made(InodeRecord Record, ulong Ino, string Shown)
    {
        // Only of a directory that is not from this restore.
        public Dictionary<string, ulong>? Entries { get; init; }

        public Dictionary<string, byte[]>? Markers { get; init; }

        public bool IsResumed { get; init; }

        public bool IsMarked { get; init; }

        public Place PlaceOf(LinkRecord link, NameRules rules)
        {
            string name = RecordText.Decode(link.Name);
            return new Place(Ino, name, Path.Join(Shown, rules.ToShown(name)))
            {
                Existing = Entries?.GetValueOrDefault(name) ?? 0,
                IsBesideOthers = Entries is not null,
                Unfinished = UnfinishedFile.Of(Markers, name),
                IsResumed = IsResumed,
            };
        }
    }
}
