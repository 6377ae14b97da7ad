using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Creates a file or a tree from the catalogue under a new name, with its data still offline.</summary>
/// <remarks>Nothing that exists is changed. The top directory admits only root until the tree is complete.</remarks>
/// <param name="volume">The volume.</param>
/// <param name="restorer">Gives each new inode its attributes.</param>
/// <param name="now">The atime of restored files, in seconds since 1970: they are not to be released first.</param>
/// <param name="fail">Receives the path and reason of each entry below the top that fails, from any thread.</param>
internal sealed class TreeRestore(IArchiveVolume volume, InodeRestorer restorer, long now, Action<string, string> fail)
{
    private const string Exists = "It exists, and is not overwritten.";
    private const int ParallelCount = 16;

    private readonly CaseTwins _twins = new(volume);

    // Something failed that the same command may complete later.
    private volatile bool _isRepeatable;

    /// <summary>The top directory exists, with its <see cref="RestoreMarker"/>, and its tree is completed.</summary>
    public bool IsResuming { get; init; }

    /// <summary>Prints a message that is no failure.</summary>
    public Action<string> Report { get; init; } = _ => { };

    /// <summary>Receives the relative path of each entry that is restored or fails, from any thread.</summary>
    public Action<string> Selected { get; init; } = _ => { };

    /// <summary>Restores anything but a directory.</summary>
    /// <returns>The new inode.</returns>
    /// <exception cref="VolumeCallException">The name exists, or the volume refused a step.</exception>
    public async Task<ulong> RestoreFileAsync(InodeRecord record, IReadOnlyList<Place> places)
    {
        // Not cancelable, so that an interrupted command leaves no half-made file.
        if (!new ArchivedVersion(record, record.Time).IsRestorable)
            throw new VolumeCallException(VolumeFault.Gone, "The data of this version was not archived.");
        var (ino, isNew) = await CreateAsync(record, places[0]);
        var progress = isNew
            ? RestoreProgress.Created
            : await restorer.ResumeAsync(ino, record, CancellationToken.None);
        if (progress == RestoreProgress.Foreign)
            throw new VolumeCallException(VolumeFault.Changed, Exists);
        if (progress == RestoreProgress.Done)
            return ino;
        foreach (var place in places.Skip(1))
            await volume.LinkAsync(ino, place.Directory, place.Name, CancellationToken.None);

        // The recall that follows reports a damaged copy.
        var used = record with { Atime = new RecordTime(now, 0) };
        _ = await restorer.CompleteAsync(ino, used, progress == RestoreProgress.Sized, CancellationToken.None);
        return ino;
    }

    /// <summary>Restores a directory and everything below it.</summary>
    /// <remarks>The marker stays until the catalogue has all files of the new tree, which replaces the old one in the
    /// history of the path from then on.</remarks>
    /// <param name="top">The directory.</param>
    /// <param name="tree">What is below it.</param>
    /// <param name="place">Where to create it.</param>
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
        List<Made> made = [await MakeDirectoryAsync(top, place)];
        await volume.SetXattrAsync(made[0].Ino, RestoreMarker.Xattr, marker.ToBytes(), CancellationToken.None);
        for (int i = 0; i < made.Count; i++)
        {
            var parent = made[i];
            await _twins.PlaceAsync(
                parent.Record.Ino,
                parent.Ino,
                record => new ArchivedVersion(record, record.Time).IsRestorable,
                (link, notice) => Report($"{parent.PlaceOf(link, local).Path}: {notice}"),
                cancellationToken);
            foreach (var child in subdirectories[parent.Record.Ino].Where(child => names.Holds(child, child.Links[0])))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var at = parent.PlaceOf(child.Links[0], local);
                await TryAsync(at.Path, async () => made.Add(await MakeDirectoryAsync(child, at)));
            }
        }

        var directories = made.ToDictionary(directory => directory.Record.Ino);
        await Parallel.ForEachAsync(
            tree.ReadAsync(cancellationToken), Concurrency.Of(ParallelCount, cancellationToken), async (record, _) =>
        {
            // An inode that has lost its name to a later one was replaced, as by an editor that saves by renaming.
            var links = record.Links
                .Where(link => names.Holds(record, link) && directories.ContainsKey(link.Directory))
                .ToList();
            links.ForEach(link => Selected(tree.PathOf(link, local)));
            var places = links.ConvertAll(link => directories[link.Directory].PlaceOf(link, local));
            if (places.Count > 0 && !record.ToState().IsDirectory)
                await TryAsync(places[0].Path, () => RestoreFileAsync(record, places));
        });
        foreach (var (record, ino, path) in Enumerable.Reverse(made))
            await TryAsync(path, () => restorer.CompleteAsync(ino, record, hasSize: false, cancellationToken));
        if (await archive(made[0].Ino) && !_isRepeatable)
            await volume.RemoveXattrAsync(made[0].Ino, RestoreMarker.Xattr, cancellationToken);
        return made[0].Ino;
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

    private async Task<Made> MakeDirectoryAsync(InodeRecord record, Place place)
    {
        // The record may itself be of a partial tree.
        var xattrs = record.Xattrs?.Where(xattr => xattr.Key != RestoreMarker.Xattr).ToDictionary();
        return new Made(record with { Xattrs = xattrs }, (await CreateAsync(record, place)).Ino, place.Path);
    }

    private async Task<(ulong Ino, bool IsNew)> CreateAsync(InodeRecord record, Place place)
    {
        var made = await _twins.CreateAsync(place.Directory, place.Name, record, CancellationToken.None);
        return made.IsNew || IsResuming ? made : throw new VolumeCallException(VolumeFault.Refused, Exists);
    }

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
    internal readonly record struct Place(ulong Directory, string Name, string Path);

    private sealed record Made(InodeRecord Record, ulong Ino, string Shown)
    {
        public Place PlaceOf(LinkRecord link, NameRules rules)
        {
            string name = RecordText.Decode(link.Name);
            return new Place(Ino, name, Path.Join(Shown, rules.ToShown(name)));
        }
    }
}
