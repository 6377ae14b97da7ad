using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>A clone of the volume runs an archiver with the same stores. Both make the same changes with other data,
/// so their inode numbers and versions collide. Neither may lose anything.</summary>
internal sealed class VolumeClone(Drill drill)
{
    private readonly ArchiveSite _site = drill.Site;

    // The volume that is not the current one, and its model.
    private (SoakVolume Volume, Action RestoreModel) _other;

    public void Run()
    {
        _ = drill.Begin("a clone uses the same stores");
        var shared = drill.CreateWitnesses();
        drill.Archive(releases: true);
        var checkpoint = new Checkpoint(_site, drill.Model);
        _other = (_site.AddVolume(), checkpoint.RestoreModel);
        Checkpoint.Copy(checkpoint.Meta, _other.Volume.Meta);
        Checkpoint.Copy(checkpoint.Data, _other.Volume.Data);
        Switch();
        _site.Remount();

        // The clone's service starts while both volumes are still equal.
        bool hasService = !drill.Prng.OneIn(3);
        if (hasService)
        {
            drill.Configure(releases: false);
            _site.StartService();
            _site.WaitForService(static () => true);
        }

        Switch();
        var released = Diverge(shared[0], hasService: false, usesCommands: drill.Prng.OneIn(2));
        Switch();
        released.AddRange(Diverge(shared[0], hasService, usesCommands: drill.Prng.OneIn(2)));
        if (hasService)
            _site.StopService(isKilled: false);

        // Each now knows of the other, and one cleans away what only the other still needs.
        OnBoth(() => drill.Archive(releases: true));
        if (drill.Prng.OneIn(2))
            Switch();
        drill.Editor.Remove(shared[1]);
        drill.Configure(releases: false, keepDays: 0);
        _ = _site.Archiver("clean").Finish();
        _ = _site.Archiver("clean").Finish();

        var audit = new Audit(drill);
        audit.RequireStored(released);
        OnBoth(() =>
        {
            drill.Configure(releases: false);
            _ = audit.ReadAll();
            _ = _site.Archiver("verify").Finish();
            _site.Unmount();
        });
        checkpoint.Return();
    }

    // Returns the new versions.
    private List<PastVersion> Diverge(ModelInode shared, bool hasService, bool usesCommands)
    {
        ModelInode[] files = [.. drill.CreateWitnesses(), shared];
        drill.Rewrite(shared);
        _site.Probe.Sync();
        string[] paths = [.. files.Select(file => _site.Tree.Full(file.Path))];
        if (hasService)
        {
            _site.WaitForService(() => files.All(file => drill.IsStored(file.Contents)));
        }
        else if (usesCommands)
        {
            // They may refuse to work on a volume that has diverged.
            drill.Configure(releases: false);
            if (!_site.Archiver("archive", paths).Conclude().HasFailed)
                _ = _site.Archiver("release", paths).Conclude();
        }
        else
        {
            drill.Archive(releases: true);
        }

        return [.. files.Select(drill.VersionOf)];
    }

    private void OnBoth(Action step)
    {
        step();
        Switch();
        step();
    }

    private void Switch()
    {
        var (volume, restoreModel) = _other;
        _site.Log.Note($"continue on {volume.MountPoint}");
        _other = (_site.Volume, drill.Model.Save());
        _site.Volume = volume;
        restoreModel();
    }
}
