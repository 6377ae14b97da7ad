namespace ScoutFs.Service.Configuration;

/// <summary>Values of the mount option file_locks.</summary>
internal enum FileLockScope
{
    /// <summary>Between nodes; within the node, with a warning, under a leader that does not support that.</summary>
    Auto,

    /// <summary>Between nodes; refused under a leader that does not support that.</summary>
    Cluster,

    /// <summary>Within the node, by the kernel.</summary>
    Local,
}
