using System;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>An operation that is blocked on offline data.</summary>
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

    /// <summary>Identifies the wait; later waits have higher IDs.</summary>
    public ulong Id { get; }

    /// <summary>Inode number of the file.</summary>
    public ulong Ino { get; }

    /// <summary>First byte that it needs.</summary>
    public ulong Offset { get; }

    /// <summary>Read, Write or ChangeSize.</summary>
    public string Operation { get; }

    /// <summary>When it began to wait.</summary>
    public DateTime? Since { get; }

    /// <summary>PID of the caller; 0 if the OS does not report it.</summary>
    public int ProcessId { get; }

    /// <summary>Process name of the caller; empty if the OS does not report it.</summary>
    public string Program { get; }

    /// <summary>Offset of the caller's whole request.</summary>
    public ulong RequestOffset { get; }

    /// <summary>Length in bytes of the caller's whole request; 0 if unknown.</summary>
    public ulong RequestLength { get; }

    /// <summary>Why the recall takes long, such as a restore from cold storage; empty: unknown.</summary>
    public string Reason { get; }
}
