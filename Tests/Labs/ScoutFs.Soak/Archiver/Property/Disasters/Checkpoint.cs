using System;
using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>A copy of the devices, the stores and the model, so that a scenario can continue after a real loss.
/// </summary>
internal sealed class Checkpoint
{
    private readonly ArchiveSite _site;
    private readonly SoakVolume _volume;
    private readonly string _directory;

    /// <summary>Takes it. No archiver may be running.</summary>
    public Checkpoint(ArchiveSite site, ModelTree model)
    {
        (_site, _volume, RestoreModel) = (site, site.Volume, model.Save());
        _directory = Directory.CreateDirectory(site.PathOf("checkpoint")).FullName;
        site.Unmount();
        site.Log.Note("copy the devices and the stores");
        Copy(_volume.Meta, Meta);
        Copy(_volume.Data, Data);
        site.Stores.ForEach(store => Copy(store.Root, Path.Combine(_directory, store.Name)));
        site.Remount();
    }

    /// <summary>The copy of the metadata device.</summary>
    public string Meta => Path.Combine(_directory, "meta.img");

    /// <summary>The copy of the data device.</summary>
    public string Data => Path.Combine(_directory, "data.img");

    public Action RestoreModel { get; }

    /// <summary>Copies a directory or a sparse image, with its times.</summary>
    public static void Copy(string from, string to) => new Programs().Run("cp", "-a", "-T", from, to);

    /// <summary>Destroys the current volume, which must be unmounted, and continues from the copies.</summary>
    public void Return()
    {
        _site.Log.Note("return to the copies of the devices and the stores");
        File.Delete(_site.Volume.Meta);
        File.Delete(_site.Volume.Data);
        File.Move(Meta, _volume.Meta, overwrite: true);
        File.Move(Data, _volume.Data, overwrite: true);
        foreach (var store in _site.Stores)
        {
            Directory.Delete(store.Root, recursive: true);
            Directory.Move(Path.Combine(_directory, store.Name), store.Root);
        }

        Discard();
        RestoreModel();
        _site.Volume = _volume;
        _site.Remount();
        _site.Adopt();
    }

    public void Discard() => Directory.Delete(_directory, recursive: true);
}
