using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Finds out which of some inodes exist, a group at a time, for a caller that asks in ascending order.
/// Not thread-safe.</summary>
internal sealed class InodeCensus(IArchiveVolume volume, KeyRanges wanted)
{
    /// <summary>Inode numbers that are read together.</summary>
    public const ulong InodesOfGroup = 1024;

    private Dictionary<ulong, InodePresence> _inodes = [];
    private ulong _group = ulong.MaxValue;

    /// <summary>The state of an inode when its group was read.</summary>
    public async ValueTask<InodePresence> FindAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (_group != ino / InodesOfGroup)
        {
            var allocated = await volume.ListInodesAsync(ino / InodesOfGroup * InodesOfGroup, cancellationToken);
            allocated = [.. allocated.Where(wanted.Contains)];
            (_group, _inodes) = (ino / InodesOfGroup, allocated.ToDictionary(one => one, _ => InodePresence.Unlinked));
            var keep = VolumeQueries.Noting((refused, _) => _inodes[refused] = InodePresence.Linked);
            foreach (var file in await volume.PeekEachAsync(allocated, keep, cancellationToken))
            {
                if (file.Links.Count > 0 || file.Inode.Ino == InodeState.RootIno)
                    _inodes[file.Inode.Ino] = InodePresence.Linked;
            }
        }

        return _inodes.GetValueOrDefault(ino, InodePresence.Absent);
    }
}
