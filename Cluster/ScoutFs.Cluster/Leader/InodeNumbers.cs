using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Handles ALLOC_INODES. An inode number is never reused during the life of the volume.</summary>
internal static class InodeNumbers
{
    /// <summary>Allocates up to <paramref name="count"/> numbers; 0 if none are left.</summary>
    /// <returns>None once durable; NoSpace; or a device error. If the response is lost, the range stays
    /// unused.</returns>
    public static ValueTask<(FsError Error, WireInodeRange Range)> AllocateAsync(
        LeaderCommit commit, ulong count, CancellationToken cancellationToken) =>
        commit.RunAsync<WireInodeRange>(
            async transaction =>
            {
                var error = await transaction.OpenAsync();
                ulong ino = transaction.Super.NextIno;
                ulong nr = Math.Min(count, ulong.MaxValue - ino);
                transaction.Super.NextIno = ino + nr;
                return (error, new WireInodeRange { Ino = ino, Nr = nr });
            },
            cancellationToken);
}
