using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>What one inode must look like, on the original volume and on every rebuilt one.</summary>
internal sealed class ModelInode(InodeKind kind)
{
    public InodeKind Kind => kind;

    /// <summary>Its number on the current volume.</summary>
    public ulong Ino { get; set; }

    /// <summary>Its names; none for the root.</summary>
    public List<(ModelInode Directory, string Name)> Links { get; } = [];

    /// <summary>Every name that it ever had.</summary>
    public List<(ModelInode Directory, string Name)> History { get; } = [];

    /// <summary>The entries of a directory.</summary>
    public SortedDictionary<string, ModelInode> Entries { get; } = new(StringComparer.Ordinal);

    /// <summary>The data of a regular file.</summary>
    public ModelContents Contents { get; set; } = ModelContents.Empty;

    /// <summary>What <see cref="MountedTree.Describe"/> returned after a user's last change. The archiver must never
    /// change it.</summary>
    public string Attributes { get; set; } = "";

    /// <summary>Every mtime that a user has set.</summary>
    public HashSet<(long Seconds, uint Nanoseconds)> Mtimes { get; } = [];

    /// <summary>The atime that a user has set; null once a read may have changed it.</summary>
    public (long Seconds, uint Nanoseconds)? Atime { get; set; }

    public bool IsRetained { get; set; }

    public bool IsPinned { get; set; }

    public ulong ProjectId { get; set; }

    /// <summary>Its first path, relative to the root; "." for the root.</summary>
    public string Path => Links is [var (directory, name), ..] ? directory.PathOf(name) : ".";

    /// <summary>All its paths.</summary>
    public IEnumerable<string> Paths => Links.Select(static link => link.Directory.PathOf(link.Name));

    /// <summary>The path of an entry of this directory.</summary>
    public string PathOf(string name) => Links.Count == 0 ? name : $"{Path}/{name}";

    /// <summary>Whether it is a directory, or somewhere below it.</summary>
    public bool IsWithin(ModelInode directory) =>
        this == directory || Links.Any(link => link.Directory.IsWithin(directory));

    /// <summary>Returns an action that brings back its present state.</summary>
    public Action Save()
    {
        var values = (Ino, Contents, Attributes, Atime, IsRetained, IsPinned, ProjectId);
        var (links, history, entries) = (Links.ToList(), History.ToList(), Entries.ToList());
        return () =>
        {
            (Ino, Contents, Attributes, Atime, IsRetained, IsPinned, ProjectId) = values;
            Links.Clear();
            Links.AddRange(links);
            History.Clear();
            History.AddRange(history);
            Entries.Clear();
            entries.ForEach(entry => Entries.Add(entry.Key, entry.Value));
        };
    }

    /// <inheritdoc/>
    public override string ToString() => $"inode {Ino} ({ByteStrings.Quote(Path)})";
}
