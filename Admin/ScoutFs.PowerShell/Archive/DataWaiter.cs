using System;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>An operation that waits for contents from the archive.</summary>
public sealed class DataWaiter
{
    /// <summary>Reads a Waiting.</summary>
    internal DataWaiter(string mountPoint, Json waiting)
    {
        MountPoint = mountPoint;
        Id = waiting["id"].Number;
        Ino = waiting["ino"].Number;
        Offset = waiting["offset"].Number;
        Operation = waiting["operation"].Text switch
        {
            "WAITING_OPERATION_READ" => "Read",
            "WAITING_OPERATION_WRITE" => "Write",
            "WAITING_OPERATION_CHANGE_SIZE" => "ChangeSize",
            _ => "Unknown",
        };
        Since = waiting["sinceMs"].Time;
        ProcessId = (int)waiting["processId"].Number;
        Program = waiting["program"].Text;
        RequestOffset = waiting["requestOffset"].Number;
        RequestLength = waiting["requestLength"].Number;
        Reason = waiting["reason"].Text;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>A number of its own; greater ones began later.</summary>
    public ulong Id { get; }

    /// <summary>Inode number of the file.</summary>
    public ulong Ino { get; }

    /// <summary>First byte that it needs.</summary>
    public ulong Offset { get; }

    /// <summary>Read, Write or ChangeSize.</summary>
    public string Operation { get; }

    /// <summary>Since when it waits.</summary>
    public DateTime? Since { get; }

    /// <summary>Process that waits; 0: the system does not tell.</summary>
    public int ProcessId { get; }

    /// <summary>Its program; empty: the system does not tell.</summary>
    public string Program { get; }

    /// <summary>First byte of all that it has asked for.</summary>
    public ulong RequestOffset { get; }

    /// <summary>Bytes of all that it has asked for; 0: not known.</summary>
    public ulong RequestLength { get; }

    /// <summary>Why the recall takes long, such as a restore from cold storage; empty: unknown.</summary>
    public string Reason { get; }
}
