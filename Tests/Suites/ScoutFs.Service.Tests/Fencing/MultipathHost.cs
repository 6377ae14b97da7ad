using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Testing.Fencing;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>A Linux host with a multipath map, whose paths a test adds and removes.</summary>
internal sealed class MultipathHost(ReservableDisk disk, params string[] names) : IScsiPathSet
{
    private List<IScsiPath> _paths = [.. names.Select(disk.Connect)];

    public WriteGate Gate { get; } = new();

    /// <summary>Replaces the paths; those that stay are the same objects, and the others stop working.</summary>
    public void Have(params string[] current)
    {
        disk.Broken.UnionWith(_paths.Select(static path => path.Name).Except(current));
        _paths = [.. current.Select(name => _paths.Find(path => path.Name == name) ?? disk.Connect(name))];
    }

    /// <summary>A write of the mount, which the kernel sends down this path.</summary>
    public Task<FsError> WriteAsync(string path) => Gate.RunAsync(path, via => new(Send(via))).AsTask();

    public FsError Send(string path) => disk.TakesWriteFrom(path) ? FsError.None : FsError.Isolated;

    public IReadOnlyList<IScsiPath> List() => _paths;

    public PathHazard? FindHazard() => null;

    public void Dispose()
    {
    }
}
