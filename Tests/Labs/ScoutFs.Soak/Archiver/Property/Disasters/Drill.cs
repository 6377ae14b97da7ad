using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>The steps that all disasters share. The archiver service is stopped before and after each.</summary>
/// <remarks>A witness is a new file whose data no other file has, so that it can be found in a store.</remarks>
internal sealed class Drill(
    ArchiveSite site, ModelTree model, TreeOracle oracle, TreeEditor editor, Administrator administrator, Prng root)
{
    /// <summary>A witness that usually shares a container.</summary>
    public const int SmallBytes = 5000;

    /// <summary>A witness that usually has an object of its own.</summary>
    public const int LargeBytes = 600_000;

    private const int RetentionDays = 30;

    private readonly Prng _root = root;
    private int _count;

    public ArchiveSite Site => site;

    public ModelTree Model => model;

    public TreeOracle Oracle => oracle;

    public TreeEditor Editor => editor;

    /// <summary>The choices of this disaster. Some depend on the objects in a store, so no other step uses it.
    /// </summary>
    public Prng Prng { get; private set; } = root;

    /// <summary>Begins a disaster.</summary>
    /// <returns>A name for it that no file has.</returns>
    public string Begin(string disaster)
    {
        site.Log.Note($"disaster: {disaster}");
        Prng = _root.Fork($"{++_count}");
        return $"disaster-{_count}";
    }

    /// <summary>Configures the policy of the round, but so that every file is archived.</summary>
    public void Configure(bool releases, int keepDays = RetentionDays) => site.Configure(administrator.Policy with
    {
        Releases = releases,
        KeepDays = keepDays,
        ExcludesSuffix = false,
        ExcludesDirectory = false,
    });

    /// <summary>Archives all changes, which must succeed.</summary>
    public void Archive(bool releases)
    {
        Configure(releases);
        _ = site.Archiver("run", "--once").Finish();
    }

    /// <summary>Creates a small and a large witness.</summary>
    public ModelInode[] CreateWitnesses() => [editor.CreateUnique(SmallBytes), editor.CreateUnique(LargeBytes)];

    /// <summary>Gives a witness other data of the same size.</summary>
    public void Rewrite(ModelInode file)
    {
        long size = file.Contents.Size;
        editor.Resize(file, 0);
        editor.Write(file, 0, size);
    }

    /// <summary>The version that a file has now.</summary>
    public PastVersion VersionOf(ModelInode file) =>
        new(file.Path, site.Probe.Get(file.Ino).Version.ToString(), file.Contents);

    /// <summary>Overwrites one of two archived witnesses, and deletes the other.</summary>
    public List<PastVersion> Supersede(ModelInode[] witnesses)
    {
        var files = Prng.Shuffle(witnesses);
        var versions = files.ConvertAll(VersionOf);
        Rewrite(files[0]);
        editor.Remove(files[1]);
        return versions;
    }

    /// <summary>The files that have no offline data.</summary>
    public List<ModelInode> ListOnline(List<ModelInode> files)
    {
        var states = site.Probe.GetAll(files);
        return [.. files.Where(file => states[file.Ino].OfflineBytes == 0)];
    }

    /// <summary>Whether a store has the data of a witness.</summary>
    public bool IsStored(ModelContents contents) => site.Stores.Exists(store => store.Holds(contents));
}
