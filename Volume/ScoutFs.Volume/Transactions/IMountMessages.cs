using System;

namespace ScoutFs.Volume.Transactions;

/// <summary>The leader's requests to a mount, other than lock messages. Called by the Cluster layer.</summary>
/// <remarks>Calls are serialized, are made without the mount lock and do not wait.</remarks>
public interface IMountMessages
{
    /// <summary>Requests a prompt commit, because other mounts are waiting for this mount's open transaction
    /// (SYNC_LOG_TREES).</summary>
    /// <remarks>Does not wait for the commit. A mount that is unmounting ignores the request.</remarks>
    void OnSyncLogTrees();

    /// <summary>Reports which inodes of a group this mount has in use.</summary>
    /// <param name="group">Inode number divided by 1024.</param>
    /// <param name="bits">128 zero bytes; inode n of the group is bit n%8 of byte n/8.</param>
    void ReadOpenInodes(ulong group, Span<byte> bits);
}
