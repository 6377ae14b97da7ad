using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Client;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Makes the calls of <see cref="IRecallRequests"/> to the daemon of a mount.</summary>
/// <param name="volume">The connection for xattrs. The other calls open their own when they first need it.</param>
/// <param name="rid">The mount.</param>
internal sealed class ClientRequests(ScoutFsVolume volume, ulong rid) : IRecallRequests
{
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private NodeAdminClient? _node;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListRootXattrsAsync(CancellationToken cancellationToken) =>
        await ClientCalls.CollectAsync(volume.ListXattrsAsync(InodeState.RootIno, cancellationToken));

    /// <inheritdoc/>
    public Task<byte[]?> ReadRootXattrAsync(string name, CancellationToken cancellationToken) =>
        ClientCalls.RunAsync(volume.GetXattrAsync(InodeState.RootIno, name, cancellationToken));

    /// <inheritdoc/>
    public async Task<IReadOnlyDictionary<ulong, string>> ListMountsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var sessions = await (await ConnectAsync(cancellationToken)).ListSessionsAsync(cancellationToken);
            return sessions.ToDictionary(session => session.Rid, session => session.Address);
        }
        catch (NodeAdminException exception)
        {
            throw new VolumeCallException(VolumeFault.Refused, exception.Message, exception);
        }
    }

    /// <inheritdoc/>
    public async Task<int> RecallAsync(ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        try
        {
            var archive = (await ConnectAsync(cancellationToken)).Archive;
            var request = new RecallRequest { Ino = ino, Offset = offset, Length = length, Waits = true };
            _ = await archive.CallAsync(archive.RecallAsync, request, cancellationToken);
            return 0;
        }
        catch (NodeAdminException exception)
        {
            // The end of this mount says nothing about the file.
            return exception is { Errno: > 0, Code: not (StatusCode.Cancelled or StatusCode.FailedPrecondition) }
                ? exception.Errno
                : throw new VolumeCallException(VolumeFault.Lost, exception.Message, exception);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new VolumeCallException(VolumeFault.Lost, $"{volume.MountPoint} is being unmounted.", exception);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_mutex)
            _node?.Dispose();
    }

    private async Task<NodeAdminClient> ConnectAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            if (_node is not null)
                return _node;
        }

        using var found = await NodeAdminClient.FindAsync(volume.MountPoint, cancellationToken)
            ?? throw new VolumeCallException(VolumeFault.Lost, $"The node of {volume.MountPoint} does not respond.");
        lock (_mutex)
            return _node ??= NodeAdminClient.Connect(found.SocketPath, volume.Fsid, rid);
    }
}
