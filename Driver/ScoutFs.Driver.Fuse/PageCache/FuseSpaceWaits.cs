using System;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Lets FUSE requests wait until an archive agent has made room.</summary>
internal static class FuseSpaceWaits
{
    /// <summary>Calls <see cref="SpaceWaits.RetryAsync"/> for a request that needs so many bytes.</summary>
    public static ValueTask<FsError> RetryWhenFreeAsync(
        this FileSystem fs, FuseRequest request, ulong bytes, Func<ValueTask<FsError>> attempt) =>
        fs.SpaceWaits.RetryAsync(
            new SpaceNeed(request.Header.Node, bytes, (int)request.Header.Pid)
            {
                BlocksWriters = request.Header.Opcode != FuseOpcode.Read,
            },
            attempt,
            request.Interrupted);
}
