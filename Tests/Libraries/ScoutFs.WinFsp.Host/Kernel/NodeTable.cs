using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>The open paths of a volume.</summary>
internal sealed class NodeTable(SimulatedVolume volume)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, KernelNode> _nodes = [];

    public KernelNode? Find(string path)
    {
        lock (_lock)
            return _nodes.GetValueOrDefault(volume.Names.Fold(path));
    }

    /// <summary>The node of a path, new if nobody has it open.</summary>
    public KernelNode Get(string path)
    {
        lock (_lock)
        {
            string key = volume.Names.Fold(path);
            if (!_nodes.TryGetValue(key, out KernelNode? node))
                _nodes.Add(key, node = new KernelNode(volume, path));
            return node;
        }
    }

    /// <summary>Open paths inside a directory, however deep, and open streams of the path itself.</summary>
    public List<KernelNode> Below(string path, bool includesClosed = false)
    {
        lock (_lock)
        {
            return [.. _nodes.Values.Where(node => (includesClosed || node.Opens.Count > 0)
                && node.Path.Length > path.Length &&
                node.Path.StartsWith(path, volume.Names.Comparison) &&
                (path == "\\" || node.Path[path.Length] is '\\' or ':'))];
        }
    }

    /// <summary>Forgets a path that is closed, or now means another file.</summary>
    public void Remove(KernelNode node)
    {
        lock (_lock)
        {
            string key = volume.Names.Fold(node.Path);
            if (_nodes.GetValueOrDefault(key) == node)
                _nodes.Remove(key);
        }
    }

    /// <summary>Gives a path and all that is open below it another name.</summary>
    public void Move(KernelNode node, string path)
    {
        List<KernelNode> moved = [node, .. Below(node.Path, includesClosed: true)];
        int length = node.Path.Length;
        foreach (KernelNode each in moved)
            Remove(each);
        lock (_lock)
        {
            foreach (KernelNode each in moved)
            {
                each.Path = path + each.Path[length..];
                _nodes[volume.Names.Fold(each.Path)] = each;
            }
        }
    }

    /// <summary>Drops the cached listing of the directory that holds a path.</summary>
    public void ChangeListing(string path) => Find(PathNames.ParentOf(path))?.Listing.Drop();
}
