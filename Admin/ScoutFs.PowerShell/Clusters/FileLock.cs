using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>A flock, POSIX or OFD lock that an application holds or waits for.</summary>
public sealed class FileLock
{
    /// <summary>Reads a FileLockState.</summary>
    internal FileLock(string mountPoint, Json state)
    {
        var range = state["lock"];
        MountPoint = mountPoint;
        Inode = state["ino"].Number;
        Path = state["path"].Text;
        Kind = Capitalize(range["kind"].Text);
        Mode = range["isExclusive"].IsTrue ? "Write" : "Read";
        Start = range["start"].Number;
        End = range["end"].IsThere ? range["end"].Number : null;
        ProcessId = (int)range["processId"].Number;
        WaitsFor = Capitalize(state["waitsFor"].Text);
        BlockingRid = state["blockingRid"].Number is not 0 and var rid ? MountedVolume.Hexadecimal(rid) : "";
        BlockingProcessId = state["blocker"].IsThere ? (int)state["blocker"]["processId"].Number : null;
    }

    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; }

    /// <summary>Inode number of the file.</summary>
    public ulong Inode { get; }

    /// <summary>Path from the root of the volume; empty if the file is unlinked or the lookup would wait.</summary>
    public string Path { get; }

    /// <summary>Posix, Ofd or Flock.</summary>
    public string Kind { get; }

    /// <summary>Read: shared; Write: exclusive.</summary>
    public string Mode { get; }

    /// <summary>First byte.</summary>
    public ulong Start { get; }

    /// <summary>Last byte; null: up to any end of the file.</summary>
    public ulong? End { get; }

    /// <summary>The process that asked for the lock.</summary>
    public int ProcessId { get; }

    /// <summary>Empty if the lock is held; otherwise Holder, Recall, Recovery or Leader.</summary>
    public string WaitsFor { get; }

    /// <summary>For Holder and Recall, the ID of the mount that is waited for; otherwise empty.</summary>
    public string BlockingRid { get; }

    /// <summary>For Holder, the process on that mount's host that took the conflicting lock.</summary>
    public int? BlockingProcessId { get; }

    private static string Capitalize(string word) =>
        word.Length == 0 ? "" : char.ToUpperInvariant(word[0]) + word.Remove(0, 1);
}
