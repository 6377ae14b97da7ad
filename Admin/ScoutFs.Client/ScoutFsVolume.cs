using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;

namespace ScoutFs.Client;

/// <summary>A scoutfs volume that is mounted on this machine, as archive agents use it.</summary>
/// <remarks>
/// <para>One object serves any number of calls from any threads at a time; keep it as long as the program runs. It may
/// be used by whoever runs the volume's node, and by administrators.</para>
/// <para>Files are named by inode numbers, which are never used again; their contents by <see cref="FileVersion"/>. All
/// failures are <see cref="ScoutFsException"/>. After an unmount calls fail with
/// <see cref="ScoutFsError.NotMounted"/>, and work again when the same volume is mounted there again; another volume is
/// never taken for it.</para>
/// </remarks>
public sealed partial class ScoutFsVolume : IDisposable
{
    private readonly NodeAdminClient _node;

    private ScoutFsVolume(NodeAdminClient node, string mountPoint, ulong fsid)
    {
        _node = node;
        MountPoint = mountPoint;
        Fsid = fsid;
    }

    /// <summary>Where it is mounted: an absolute path, or a drive of Windows ("X:").</summary>
    public string MountPoint { get; }

    /// <summary>Names the volume, on all machines.</summary>
    public ulong Fsid { get; }

    /// <summary>Finds the volume that a path lies in.</summary>
    /// <param name="path">The mount point, or anything below it.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.NotMounted"/>.</exception>
    public static async Task<ScoutFsVolume> OpenAsync(string path, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var nodes = await NodeAdminClient.FindAllAsync(cancellationToken);
        if (FoundNode.FindNearest(nodes, MountPointPath.Resolve(path)) is var (node, _))
        {
            var status = node.Status!;
            return new ScoutFsVolume(
                NodeAdminClient.Connect(node.SocketPath, status.Fsid), status.MountPoint, status.Fsid);
        }

        string silent = string.Concat(nodes.Where(node => node.Status is null).Select(node => " " + node.Failure));
        throw new ScoutFsException(
            ScoutFsError.NotMounted,
            $"{path} lies in no scoutfs volume that this user may administer on this machine. \"scoutfs status\" lists "
            + $"those that are mounted.{silent}");
    }

    /// <summary>Connects to a node by its socket or pipe, for programs that see that one only: in a container, say.
    ///</summary>
    /// <param name="socketPath">Where it listens: what <c>scoutfsd --socket</c> was given.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.NotMounted"/>.</exception>
    public static async Task<ScoutFsVolume> ConnectAsync(
        string socketPath, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(socketPath);
        using var node = NodeAdminClient.Connect(socketPath);
        var status = await RunAsync(node.GetStatusAsync(cancellationToken));
        return status.Fsid != 0
            ? new ScoutFsVolume(NodeAdminClient.Connect(socketPath, status.Fsid), status.MountPoint, status.Fsid)
            : throw new ScoutFsException(
                ScoutFsError.NotMounted, $"The node at {socketPath} has no volume yet. {status.Message}".TrimEnd());
    }

    /// <summary>Sizes of the volume, and up to where changes are durable.</summary>
    public async Task<VolumeState> GetStateAsync(CancellationToken cancellationToken = default)
    {
        const long metaBlock = 1 << 16;
        var state = await RunAsync(_node.Archive.GetVolumeAsync(cancellationToken));
        ulong freeMetaBlocks = state.FreeMetaBlocks - Math.Min(state.FreeMetaBlocks, state.ReservedMetaBlocks);
        return new VolumeState
        {
            Fsid = state.Fsid,
            MountId = state.Rid,
            CommittedSeq = state.CommittedSeq,
            FormatVersion = state.FormatVersion,
            TotalDataBytes = (long)state.TotalDataBlocks * BlockBytes,
            FreeDataBytes = (long)state.FreeDataBlocks * BlockBytes,
            TotalMetaBytes = (long)state.TotalMetaBlocks * metaBlock,
            FreeMetaBytes = (long)freeMetaBlocks * metaBlock,
        };
    }

    /// <summary>Returns when everything that was changed through this mount before is durable.</summary>
    public Task SyncAsync(CancellationToken cancellationToken = default) =>
        RunAsync(_node.Archive.SyncAsync(cancellationToken));

    /// <summary>The same volume for as long as one mount lasts: afterwards all calls fail with
    /// <see cref="ScoutFsError.NotMounted"/>, also when it is mounted again.</summary>
    /// <remarks>Between two mounts the devices may have been set back to a snapshot. Then inode numbers, versions and
    /// seqs are given out a second time, and those that a program still has mean something else.</remarks>
    /// <param name="mountId">The mount's <see cref="VolumeState.MountId"/>.</param>
    /// <returns>An object of its own, which the caller disposes.</returns>
    public ScoutFsVolume ForMount(ulong mountId) =>
        new(NodeAdminClient.Connect(_node.SocketPath, Fsid, mountId), MountPoint, Fsid);

    /// <summary>Ends all calls that are still running.</summary>
    public void Dispose() => _node.Dispose();

    private const long BlockBytes = 4096;

    private static async Task<T> RunAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (NodeAdminException exception)
        {
            throw Failure(exception);
        }
    }

    private static async Task RunAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (NodeAdminException exception)
        {
            throw Failure(exception);
        }
    }

    private static async IAsyncEnumerable<TResult> ListAsync<T, TResult>(
        IAsyncEnumerable<T> entries, Func<T, TResult> convert,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var enumerator = entries.GetAsyncEnumerator(cancellationToken);
        while (true)
        {
            try
            {
                if (!await enumerator.MoveNextAsync())
                    break;
            }
            catch (NodeAdminException exception)
            {
                throw Failure(exception);
            }

            yield return convert(enumerator.Current);
        }
    }

    private static ScoutFsException Failure(NodeAdminException exception)
    {
        // ENODATA, and ENOLINK for a volume that is not there at the moment.
        const int noData = 61;
        const int noLink = 67;
        var error = exception.Code switch
        {
            StatusCode.Unavailable or StatusCode.DeadlineExceeded => ScoutFsError.NotMounted,
            StatusCode.NotFound => ScoutFsError.NotFound,
            StatusCode.Aborted => ScoutFsError.ContentsChanged,
            StatusCode.InvalidArgument when exception.Errno == noData => ScoutFsError.Offline,
            StatusCode.InvalidArgument => ScoutFsError.Invalid,
            StatusCode.AlreadyExists => ScoutFsError.AlreadyExists,
            StatusCode.PermissionDenied => ScoutFsError.NotPermitted,
            StatusCode.ResourceExhausted => ScoutFsError.NoSpace,
            StatusCode.FailedPrecondition when exception.Errno == noLink => ScoutFsError.NotMounted,
            StatusCode.FailedPrecondition => ScoutFsError.Unavailable,
            StatusCode.DataLoss => ScoutFsError.Damaged,
            StatusCode.Unimplemented => ScoutFsError.NodeTooOld,
            _ => ScoutFsError.Other,
        };
        return new ScoutFsException(error, exception.Message, exception) { Errno = exception.Errno };
    }

    private static ulong Unsigned(long value, string name)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value, name);
        return (ulong)value;
    }
}
