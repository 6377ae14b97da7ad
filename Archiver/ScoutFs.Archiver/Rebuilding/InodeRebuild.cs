using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Re-creates single inodes of a lost volume, and reports their faults. Thread-safe.</summary>
internal sealed class InodeRebuild(
    InodeRestorer restorer, ContentsArchive contents, RebuildTree tree, RebuildResult result, Action<string> report)
{
    private readonly CopyPresence _presence = new(contents);
    private volatile bool _isRepeatable;

    /// <summary>Something failed that another run may complete.</summary>
    public bool IsRepeatable => _isRepeatable;

    /// <summary>Creates or completes an inode. Only the failure of a directory or of the mount is thrown.</summary>
    public async Task TryMakeAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        if (record.ToState().IsDirectory)
        {
            _ = await tree.MakeDirectoryAsync(record.Ino, cancellationToken);
            return;
        }

        foreach (var link in record.Links)
            _ = await tree.MakeDirectoryAsync(link.Directory, cancellationToken);
        try
        {
            await MakeAsync(record, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            result.Fail();
            if (exception.Fault != VolumeFault.Changed)
                _isRepeatable = true;
            report($"Inode {record.Ino} of the lost volume, {tree.PathOf(record.Links[0])}: {exception.Message}");
        }
    }

    private async Task MakeAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        // Skip the names that other inodes have taken, and keep the rest.
        var held = record.Links.Where(link => tree.Names.Holds(record, link)).ToList();
        var names = new List<FileName>();
        foreach (var link in held.DefaultIfEmpty())
            names.Add(await tree.FindPlaceAsync(record, link, cancellationToken));
        foreach (var (link, name) in held.Zip(names))
            await tree.Finished.RequireUnremovedAsync(name, record, () => tree.PathOf(link), cancellationToken);
        var made = await tree.Twins.CreateAsync(record, names, cancellationToken);
        var (progress, damage, taken) = made.IsNew
            ? (RestoreProgress.Created, made.Damage, [])
            : await restorer.ResumeAsync(made.Ino, record, names, cancellationToken);
        foreach (var link in made.IsNew || held.Count > 1 ? held : [])
            await tree.RestoreTimesAsync(link.Directory);
        if (progress == RestoreProgress.Foreign)
            throw new VolumeCallException(VolumeFault.Changed, "Another file has this name, and stays as it is.");
        foreach (int index in taken)
            report($"{tree.PathOf(held[index])}: {InodeRestorer.TakenWarning}");
        if (record.Copy is null && record.Size > 0 && record.ToState().IsFile)
        {
            result.CountEmpty();
            report($"{Path()} has no copy, so it is restored empty.");
        }

        if (record.Copy?.FindWarning() is { } warning)
            report($"{Path()}: {warning}");
        bool isMissing = record.Copy is not null && !await _presence.IsThereAsync(record.Copy, cancellationToken);
        if (isMissing && record.Copy is { } copy)
        {
            result.Fail();
            var stores = contents.Store.Set.All.Where(store => store.IsReadable).Select(store => store.Label.Name);
            report(record.Placement?.Stores is { } placed && !placed.Split(' ').Intersect(stores).Any()
                ? $"{Path()} cannot be read: its rule keeps it in other stores ({placed}). Configure one of them."
                : $"{Path()} cannot be read: {copy.Key} is missing or truncated. Restore that object from a backup.");
            contents.Store.Set.Damage.Note(DamageLedger.LostFiles);
        }

        if (progress == RestoreProgress.Touched)
            report($"{Path()}: {InodeRestorer.TouchedWarning}");
        if (progress is RestoreProgress.Done or RestoreProgress.Touched)
        {
            result.Find();
            return;
        }

        if (damage is not null && !isMissing)
        {
            result.Fail();
            report($"{Path()} cannot be read until its map is restored from a backup: {damage}");
        }

        result.Make(record.Copy?.Size ?? 0);

        string Path() => tree.PathOf(held.FirstOrDefault() ?? record.Links[0]);
    }

    /// <summary>Gives a directory its attributes, after all its entries were created.</summary>
    public async Task DescribeDirectoryAsync(InodeRecord directory, CancellationToken cancellationToken)
    {
        ulong? made = await tree.MakeDirectoryAsync(directory.Ino, cancellationToken);
        foreach (string name in directory.Ino == InodeState.RootIno ? SettingNames.All : [])
        {
            if (directory.Xattrs?.GetValueOrDefault(name) is not { } value)
                continue;
            string shown = name == SettingNames.ClusterJoin ? "" : $" (\"{NameText.Printable(value)}\")";
            report($"The lost volume's setting {name}{shown} is not restored. See docs/reference/volume-settings.md.");
        }

        try
        {
            if (await tree.Finished.FindAsync(made!.Value, directory, cancellationToken) is not { } found)
            {
                await restorer.FinishDirectoryAsync(made.Value, directory, cancellationToken);
                return;
            }

            if ((found.Uid, found.Gid, found.Mode) != (directory.Uid, directory.Gid, directory.Mode))
                report($"{Path()}: {InodeRestorer.TouchedWarning}");

            // This run has changed its entries, and has not restored its times yet.
            if (found.Mtime != directory.Mtime && !tree.Finished.HasChanged(found.Ino))
                await restorer.RestoreTimesAsync(found, directory, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            result.Fail();
            _isRepeatable = true;
            report($"Directory {directory.Ino} of the lost volume, {Path()}: {exception.Message}");
        }

        string Path() => directory.Links is [var link, ..] ? tree.PathOf(link) : "/";
    }
}
