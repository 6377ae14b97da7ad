namespace ScoutFs.Volume.Locking;

/// <summary>The mode of a cluster lock. Sent on the wire; never renumber.</summary>
public enum LockMode : byte
{
    /// <summary>Not held.</summary>
    Null = 0,

    /// <summary>Items may be read; shared with other readers.</summary>
    Read = 1,

    /// <summary>Items may be read and changed; held by one mount.</summary>
    Write = 2,

    /// <summary>Items may be written blindly but not read; shared with other write-only holders.</summary>
    WriteOnly = 3,
}
