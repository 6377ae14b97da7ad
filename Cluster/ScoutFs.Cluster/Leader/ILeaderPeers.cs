namespace ScoutFs.Cluster.Leader;

/// <summary>The leader's interface to its sessions, lock server and open inode map.</summary>
/// <remarks>
/// Called from any of the leader's threads, possibly inside a leader transaction. Implementations must not throw or
/// block, above all not on the leader. A disconnected mount is not an error.
/// </remarks>
public interface ILeaderPeers
{
    /// <summary>Whether a mount is currently connected.</summary>
    bool IsConnected(ulong rid) => true;

    /// <summary>Drops all lock entries of a reclaimed mount and grants the requests that they blocked.</summary>
    void DropLocks(ulong rid);

    /// <summary>Removes a mount from the open inode map and from the requests that are waiting for it.</summary>
    void DropOpenMap(ulong rid);

    /// <summary>Sends SYNC_LOG_TREES, which asks a mount to commit soon. Does not wait for the response.</summary>
    void SendSyncLogTrees(ulong rid);
}
