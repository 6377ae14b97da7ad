using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The files that users have made. It knows nothing of copies or of what is offline.</summary>
internal sealed class ModelTree
{
    private readonly List<ModelInode> _inodes = [];
    private readonly HashSet<(ModelInode Directory, string Name)> _deleted = [];

    public ModelTree() => _inodes.Add(Root);

    public ModelInode Root { get; } = new(InodeKind.Directory);

    /// <summary>All inodes, the oldest first.</summary>
    public IReadOnlyList<ModelInode> Inodes => _inodes;

    public List<ModelInode> Files => [.. _inodes.Where(static inode => inode.Kind == InodeKind.File)];

    public List<ModelInode> Directories => [.. _inodes.Where(static inode => inode.Kind == InodeKind.Directory)];

    /// <summary>Whether any inode was deleted since the last cleaning.</summary>
    public bool HasDeletions => _deleted.Count > 0;

    /// <summary>Adds a name, and with its first name the inode.</summary>
    public void Link(ModelInode directory, string name, ModelInode inode)
    {
        if (inode.History.Count == 0)
            _inodes.Add(inode);
        directory.Entries.Add(name, inode);
        inode.Links.Add((directory, name));
        inode.History.Add((directory, name));
    }

    /// <summary>Removes a name, and with its last name the inode.</summary>
    public void Unlink(ModelInode directory, string name)
    {
        var inode = directory.Entries[name];
        _ = directory.Entries.Remove(name);
        _ = inode.Links.Remove((directory, name));
        if (inode.Links.Count > 0)
            return;
        _ = _inodes.Remove(inode);
        _deleted.UnionWith([.. inode.History]);
    }

    /// <summary>Whether an inode that was deleted since the last cleaning ever had this name.</summary>
    public bool WasDeleted(ModelInode directory, string name) => _deleted.Contains((directory, name));

    /// <summary>Notes a cleaning: a rebuild must not return what was deleted until now.</summary>
    public void ForgetDeleted() => _deleted.Clear();

    /// <summary>Returns an action that brings back the present state, as often as it is called.</summary>
    public Action Save()
    {
        var (inodes, deleted) = (_inodes.ToList(), _deleted.ToList());
        var states = inodes.ConvertAll(static inode => inode.Save());
        return () =>
        {
            states.ForEach(static restore => restore());
            _inodes.Clear();
            _inodes.AddRange(inodes);
            _deleted.Clear();
            _deleted.UnionWith([.. deleted]);
        };
    }
}
