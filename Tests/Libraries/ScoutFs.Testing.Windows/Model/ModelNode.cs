using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>A file or directory as it must be.</summary>
internal sealed class ModelNode(string name, bool isDirectory)
{
    /// <summary>Its name as it was given.</summary>
    public string Name { get; set; } = name;

    public bool IsDirectory => isDirectory;

    /// <summary>Directory that it is in; null: the root, or deleted.</summary>
    public ModelNode? Parent { get; set; }

    public uint Attributes { get; set; }

    public byte[] Contents { get; set; } = [];

    /// <summary>Whoever names them in another case means the same.</summary>
    public Dictionary<string, ModelNode> Entries { get; } = new(StringComparer.OrdinalIgnoreCase);

    public Dictionary<string, byte[]> Streams { get; } = new(StringComparer.OrdinalIgnoreCase);

    public List<ModelHandle> Handles { get; } = [];

    /// <summary>Goes with its last handle.</summary>
    public bool IsDoomed { get; set; }

    public string Path => Parent is null ? "" : Parent.Path + "\\" + Name;

    /// <summary>Something inside is open.</summary>
    public bool IsInUseBelow => Entries.Values.Any(static inner => inner.Handles.Count > 0 || inner.IsInUseBelow);

    public bool IsInside(ModelNode directory)
    {
        for (ModelNode? node = this; node is not null; node = node.Parent)
        {
            if (node == directory)
                return true;
        }

        return false;
    }

    public void Add(ModelNode entry)
    {
        Entries.Add(entry.Name, entry);
        entry.Parent = this;
    }

    public void Remove()
    {
        _ = Parent!.Entries.Remove(Name);
        Parent = null;
    }
}

/// <summary>A handle of the system, and what it may do.</summary>
internal sealed record ModelHandle(ModelNode Node, NtFile File, uint Access, uint Share)
{
    public bool DeletesOnClose { get; init; }

    /// <summary>Its file loses the name with this handle, whoever else has it open.</summary>
    public bool DeletesAtOnce { get; set; }
}
