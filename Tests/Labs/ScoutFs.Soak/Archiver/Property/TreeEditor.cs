using System;
using System.Linq;
using ScoutFs.Client;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Makes each change to both the volume and the model, and logs it.</summary>
/// <remarks>The attributes of every inode involved are checked before the change, and observed after it.</remarks>
internal sealed class TreeEditor(ArchiveSite site, ModelTree model, TreeOracle oracle)
{
    private const ulong SeedStep = 0x9E3779B97F4A7C15;

    // Each write has other data than all earlier ones.
    private ulong _seed;
    private int _countUnique;

    public ModelInode Create(ModelInode directory, string name, InodeKind kind, string target = "")
    {
        var inode = new ModelInode(kind);
        string path = directory.PathOf(name);
        Change($"create {kind} {ByteStrings.Quote(name)} in", [directory], () =>
        {
            site.Tree.Create(path, kind, target);
            model.Link(directory, name, inode);
        });
        inode.Ino = site.Tree.Stat(path).Ino;
        inode.ProjectId = site.Probe.Get(inode.Ino).ProjectId;
        oracle.Observe(inode);
        return inode;
    }

    /// <summary>Takes an inode that a restore has created into the model.</summary>
    public ModelInode Adopt(ModelInode directory, string name, InodeKind kind, ModelContents? contents = null)
    {
        var inode = new ModelInode(kind) { Contents = contents ?? ModelContents.Empty };
        var status = site.Tree.Stat(directory.PathOf(name));
        if (contents is not null && (long)status.Size != contents.Size)
            throw new SoakFailure($"The restored {name} has {status.Size} bytes, not {contents.Size}.");
        model.Link(directory, name, inode);
        inode.Ino = status.Ino;
        inode.ProjectId = site.Probe.Get(inode.Ino).ProjectId;
        oracle.Observe(inode);
        oracle.Observe(directory);
        return inode;
    }

    /// <summary>Creates a file in the root whose data no other file has, and which no policy excludes.</summary>
    public ModelInode CreateUnique(long size)
    {
        var file = Create(model.Root, $"unique-{++_countUnique}-file", InodeKind.File);
        Write(file, 0, size);
        return file;
    }

    public void Write(ModelInode file, long offset, long length) => Change($"write {length} at {offset}", [file], () =>
    {
        site.Tree.Write(file.Path, offset, length, _seed += SeedStep);
        file.Contents = file.Contents.Write(offset, length, _seed);
    });

    public void Resize(ModelInode file, long size) => Change($"truncate to {size}", [file], () =>
    {
        site.Tree.Resize(file.Path, size);
        file.Contents = file.Contents.Resize(size);
    });

    public void Allocate(ModelInode file, long offset, long length, bool keepsSize) =>
        Change($"fallocate {length} at {offset}{(keepsSize ? " keeping the size" : "")}", [file], () =>
        {
            site.Tree.Allocate(file.Path, offset, length, keepsSize);
            if (!keepsSize)
                file.Contents = file.Contents.Resize(Math.Max(file.Contents.Size, offset + length));
        });

    public void Link(ModelInode inode, ModelInode directory, string name) =>
        Change($"link as {ByteStrings.Quote(directory.PathOf(name))}", [inode, directory], () =>
        {
            site.Tree.Link(inode.Path, directory.PathOf(name));
            model.Link(directory, name, inode);
        });

    /// <summary>Renames the first name of an inode. Another inode may have the new name.</summary>
    public void Rename(ModelInode inode, ModelInode directory, string name)
    {
        var from = inode.Links[0];
        ModelInode[] replaced = directory.Entries.TryGetValue(name, out var other) ? [other] : [];
        string to = directory.PathOf(name);
        Change($"rename to {ByteStrings.Quote(to)}", [inode, from.Directory, directory, .. replaced], () =>
        {
            site.Tree.Rename(inode.Path, to);
            if (other is not null)
                model.Unlink(directory, name);
            model.Link(directory, name, inode);
            model.Unlink(from.Directory, from.Name);
        });
    }

    /// <summary>Removes the first name of an inode.</summary>
    public void Remove(ModelInode inode)
    {
        var (directory, name) = inode.Links[0];
        Change("remove", [inode, directory], () =>
        {
            site.Tree.Remove(inode.Path, inode.Kind == InodeKind.Directory);
            model.Unlink(directory, name);
        });
    }

    /// <summary>Removes the first name of an inode, and everything below it.</summary>
    public void RemoveTree(ModelInode inode)
    {
        foreach (var (name, entry) in inode.Entries.ToList())
        {
            // Its first name is the one that is removed.
            _ = entry.Links.Remove((inode, name));
            entry.Links.Insert(0, (inode, name));
            RemoveTree(entry);
        }

        Remove(inode);
    }

    public void SetTimes(ModelInode inode, (long, long) atime, (long, long) mtime) =>
        Change($"set atime {atime} and mtime {mtime}", [inode], () =>
        {
            site.Tree.SetTimes(inode.Path, atime, mtime);
            var status = site.Tree.Stat(inode.Path);

            // The catalogue does not record a change of the atime alone.
            bool isRecorded = inode.Mtimes.Add((status.MtimeSec, status.MtimeNsec));
            if (inode.Kind == InodeKind.File)
                inode.Atime = isRecorded ? (status.AtimeSec, status.AtimeNsec) : null;
        });

    public void SetRetained(ModelInode file, bool isRetained) => Change($"set retention {isRetained}", [file], () =>
    {
        site.Probe.Set(file.Ino, new FileChanges { IsRetained = isRetained });
        file.IsRetained = isRetained;
    });

    public void SetProject(ModelInode inode, ulong id) => Change($"set project ID {id}", [inode], () =>
    {
        site.Probe.Set(inode.Ino, new FileChanges { ProjectId = id });
        inode.ProjectId = id;
    });

    /// <summary>Makes a change of which the model needs only the resulting attributes.</summary>
    public void Change(string step, ModelInode inode, Action<MountedTree, string> change) =>
        Change(step, [inode], () => change(site.Tree, inode.Path));

    private void Change(string step, ModelInode[] inodes, Action change)
    {
        site.Log.Note($"inode {inodes[0].Ino}: {step} {ByteStrings.Quote(inodes[0].Path)}");
        Array.ForEach(inodes, oracle.CheckAttributes);
        change();
        foreach (var inode in inodes.Where(inode => inode.Links.Count > 0 || inode == model.Root))
            oracle.Observe(inode);
    }
}
