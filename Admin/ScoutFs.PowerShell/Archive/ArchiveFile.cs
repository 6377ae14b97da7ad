using System;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>The archive attributes of a file.</summary>
public sealed class ArchiveFile
{
    private const int BlockBytes = 4096;

    /// <summary>Reads a FileState.</summary>
    internal ArchiveFile(string? fullName, Json message)
    {
        var state = message["answer"];
        FullName = fullName;
        MountPoint = message["mountPoint"].Text;
        Ino = state["ino"].Number;
        Type = TypeOf(state["mode"].Number);
        Length = state["size"].Number;
        DataVersion = state["dataVersion"].Number;
        OnlineBytes = state["onlineBlocks"].Number * BlockBytes;
        OfflineBytes = state["offlineBlocks"].Number * BlockBytes;
        MetaSeq = state["metaSeq"].Number;
        DataSeq = state["dataSeq"].Number;
        IsRetained = state["isRetained"].IsTrue;
        ProjectId = state["projectId"].Number;
        CreationTime = TimeOf(state["crtime"]);
        LastWriteTime = TimeOf(state["mtime"]);
        LastChangeTime = TimeOf(state["ctime"]);
    }

    /// <summary>Its path; null if it has been unlinked.</summary>
    public string? FullName { get; }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Inode number, which is never used again.</summary>
    public ulong Ino { get; }

    /// <summary>File, Directory, SymbolicLink or Special.</summary>
    public string Type { get; }

    /// <summary>Size in bytes.</summary>
    public ulong Length { get; }

    /// <summary>Version of the file data; never reused for this inode.</summary>
    public ulong DataVersion { get; }

    /// <summary>Online bytes, in whole blocks.</summary>
    public ulong OnlineBytes { get; }

    /// <summary>Offline bytes, in whole blocks.</summary>
    public ulong OfflineBytes { get; }

    /// <summary>Sequence number of the last change to the inode.</summary>
    public ulong MetaSeq { get; }

    /// <summary>Sequence number of the last change to the file data.</summary>
    public ulong DataSeq { get; }

    /// <summary>It is under retention: contents and most attributes cannot change.</summary>
    public bool IsRetained { get; }

    /// <summary>Project, for quota.</summary>
    public ulong ProjectId { get; }

    /// <summary>Creation time.</summary>
    public DateTime CreationTime { get; }

    /// <summary>Data modification time (mtime).</summary>
    public DateTime LastWriteTime { get; }

    /// <summary>Inode change time (ctime).</summary>
    public DateTime LastChangeTime { get; }

    /// <inheritdoc/>
    public override string ToString() => FullName ?? $"inode {Ino}";

    // The S_IFMT values of stat(2).
    private static string TypeOf(ulong mode) => (mode & 0xF000) switch
    {
        0x8000 => "File",
        0x4000 => "Directory",
        0xA000 => "SymbolicLink",
        _ => "Special",
    };

    // Applications can set times outside the range of DateTime.
    private static DateTime TimeOf(Json time)
    {
        long seconds = time["seconds"].Signed;
        var whole = seconds < -62135596800 ? DateTime.MinValue
            : seconds > 253402300799 ? DateTime.MaxValue
            : DateTimeOffset.FromUnixTimeSeconds(seconds).LocalDateTime;
        long ticks = (long)Math.Min(time["nanoseconds"].Number, 999_999_999) / 100;
        return whole < DateTime.MaxValue.AddSeconds(-1) ? whole.AddTicks(ticks) : whole;
    }
}
