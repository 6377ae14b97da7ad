using System.Collections.Generic;
using System.Linq;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Uses the commands for single files and trees, beside the archiver service.</summary>
internal sealed class FileCommands(
    ArchiveSite site, ModelTree model, TreeOracle oracle, TreeEditor editor, Users users, Prng prng)
{
    private int _countRestored;

    /// <summary>Takes a tree offline, whatever the size of its files.</summary>
    public void ArchiveAndRelease(ArchivePolicy policy)
    {
        var top = prng.Pick(Nameable(model.Directories));
        var before = site.Probe.GetAll(model.Files);
        Run("archive", top);
        Run("release", top);
        if (oracle.ListUnreleased(policy with { MinSize = 0 }, before).Find(file => file.IsWithin(top)) is { } online)
            throw new SoakFailure($"release has succeeded, but {online} is online.");
    }

    /// <summary>Recalls or pins a small tree or a file, or unpins everything.</summary>
    public void RecallOrPin(ArchivePolicy policy)
    {
        if (model.Files.Exists(static file => file.IsPinned) && prng.OneIn(2))
        {
            Run("unpin", model.Root);
            model.Files.ForEach(static file => file.IsPinned = false);
            return;
        }

        var small = model.Directories.FindAll(directory => FilesOf(directory).Count is > 0 and < 15);
        var top = Pick(prng.OneIn(2) && Nameable(small).Count > 0 ? small : model.Files);
        bool pins = prng.OneIn(2);
        Run(pins ? "pin" : "recall", top);
        foreach (var file in FilesOf(top))
        {
            file.IsPinned |= pins;

            // Otherwise the service may have released it again.
            if ((file.IsPinned || !policy.Releases) && site.Probe.Get(file.Ino).OfflineBytes > 0)
                throw new SoakFailure($"The command has succeeded, but {file} is offline.");
        }
    }

    /// <summary>Archives a file, changes or deletes it, and restores the archived version under another name.</summary>
    public void Restore(ArchivePolicy policy)
    {
        var file = Pick(model.Files.Where(policy.Archives)
            .Where(static file => file is { IsRetained: false, IsPinned: false, Links.Count: 1, Contents.Size: > 0 }));

        // Its path must be in the catalogue, too, and a directory may have just been renamed.
        Run("archive", model.Root);
        string path = site.Tree.Full(file.Path);
        string version = site.Probe.Get(file.Ino).Version.ToString();
        var restored = new ModelInode(InodeKind.File) { Contents = file.Contents, Attributes = file.Attributes };
        if (prng.OneIn(2))
            editor.Remove(file);
        else
            editor.Write(file, 0, 1 + AwkwardValues.Size(prng));

        string name = $"restored-{++_countRestored}";
        _ = site.Archiver("restore", path, "--version", version, "--to", site.Tree.Full(name)).Finish();
        model.Link(model.Root, name, restored);
        restored.Ino = site.Tree.Stat(name).Ino;
        restored.ProjectId = site.Probe.Get(restored.Ino).ProjectId;
        oracle.Observe(model.Root);
        users.Read(restored);
    }

    // Other paths cannot be arguments, and are reached through their directories.
    private static List<ModelInode> Nameable(IEnumerable<ModelInode> inodes) =>
        [.. inodes.Where(static inode => ByteStrings.IsText(inode.Path))];

    private ModelInode Pick(IEnumerable<ModelInode> inodes) =>
        Nameable(inodes) is [_, ..] nameable ? prng.Pick(nameable) : editor.CreateUnique(AwkwardValues.BlockBytes);

    private List<ModelInode> FilesOf(ModelInode top) => model.Files.FindAll(file => file.IsWithin(top));

    private void Run(string command, ModelInode inode) => site.Archiver(command, site.Tree.Full(inode.Path)).Finish();
}
