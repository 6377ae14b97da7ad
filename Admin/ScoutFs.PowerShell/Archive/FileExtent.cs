using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A contiguous extent of a file.</summary>
public sealed class FileExtent
{
    /// <summary>Reads an Extent.</summary>
    internal FileExtent(string file, Json extent)
    {
        FullName = file;
        Offset = extent["offset"].Number;
        Length = extent["length"].Number;
        DeviceOffset = extent["isOffline"].IsTrue ? null : extent["deviceOffset"].Number;
        State = extent["isOffline"].IsTrue ? "Offline" : extent["isUnwritten"].IsTrue ? "Unwritten" : "Online";
    }

    /// <summary>The file.</summary>
    public string FullName { get; }

    /// <summary>First byte in the file.</summary>
    public ulong Offset { get; }

    /// <summary>Bytes.</summary>
    public ulong Length { get; }

    /// <summary>Online, Offline, or Unwritten (preallocated; reads as zeros).</summary>
    public string State { get; }

    /// <summary>Byte offset on the data device; null if the extent is offline.</summary>
    public ulong? DeviceOffset { get; }
}
