using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Client;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Blocking calls to the node of a volume, for what stat(2) does not show.</summary>
internal sealed class VolumeProbe(string mountPoint) : IDisposable
{
    private readonly ScoutFsVolume _volume = Wait(ScoutFsVolume.OpenAsync(mountPoint));

    public ulong Fsid => _volume.Fsid;

    public FileState Get(ulong ino) => Wait(_volume.GetFileAsync(ino));

    /// <summary>The states of many inodes, by number.</summary>
    public Dictionary<ulong, FileState> GetAll(IEnumerable<ModelInode> inodes) =>
        Wait(_volume.GlanceAtFilesAsync(inodes.Select(static inode => inode.Ino))
            .ToDictionaryAsync(static file => file.State.Ino, static file => file.State)
            .AsTask());

    public void Set(ulong ino, FileChanges changes) => Wait(_volume.SetFileAsync(ino, changes));

    /// <summary>Makes all changes durable.</summary>
    public void Sync() => Wait(_volume.SyncAsync());

    /// <inheritdoc/>
    public void Dispose() => _volume.Dispose();

#pragma warning disable VSTHRD002 // The test has no synchronization context.
    private static T Wait<T>(Task<T> task) => task.GetAwaiter().GetResult();

    private static void Wait(Task task) => task.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
}
