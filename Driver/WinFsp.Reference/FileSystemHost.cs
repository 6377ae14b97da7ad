using System;
using Fsp.Interop;

namespace Fsp;

/// <summary>
/// Mounts a <see cref="FileSystemBase"/>. Properties can be set until its Init returns. Boolean properties can only be
/// turned on: assigning false has no effect.
/// </summary>
public class FileSystemHost : IDisposable
{
    private readonly FileSystemBase _fileSystem;
    private NativeVolume? _volume;

    /// <summary>The native volume; available from shortly before Mounted is called.</summary>
    internal NativeVolume? Native => _volume;

    public FileSystemHost(FileSystemBase FileSystem) => _fileSystem = FileSystem;

    public ushort SectorSize { get; set; }
    public ushort SectorsPerAllocationUnit { get; set; }
    public ushort MaxComponentLength { get; set; }
    public ulong VolumeCreationTime { get; set; }
    public uint VolumeSerialNumber { get; set; }
    public uint FileInfoTimeout { get; set; }
    public uint DirInfoTimeout { get; set; }
    public uint SecurityTimeout { get; set; }
    public uint StreamInfoTimeout { get; set; }
    public uint EaTimeout { get; set; }
    public uint VolumeInfoTimeout { get; set; }
    public bool CaseSensitiveSearch { get; set => field |= value; }
    public bool CasePreservedNames { get; set => field |= value; }
    public bool UnicodeOnDisk { get; set => field |= value; }
    public bool PersistentAcls { get; set => field |= value; }
    public bool NamedStreams { get; set => field |= value; }
    public bool ExtendedAttributes { get; set => field |= value; }
    public bool ReparsePoints { get; set => field |= value; }
    public bool ReparsePointsAccessCheck { get; set => field |= value; }
    public bool PostCleanupWhenModifiedOnly { get; set => field |= value; }
    public bool PostDispositionWhenNecessaryOnly { get; set => field |= value; }
    public bool PassQueryDirectoryPattern { get; set => field |= value; }
    public bool PassQueryDirectoryFileName { get; set => field |= value; }
    public bool FlushAndPurgeOnCleanup { get; set => field |= value; }
    public bool DeviceControl { get; set => field |= value; }
    public bool AllowOpenInKernelMode { get; set => field |= value; }
    public bool WslFeatures { get; set => field |= value; }
    public bool SupportsPosixUnlinkRename { get; set => field |= value; }
    public bool RejectIrpPriorToTransact0 { get; set => field |= value; }
    public string? Prefix { get; set; }
    public string? FileSystemName { get; set; }

    private NativeVolume Volume => _volume ?? throw new InvalidOperationException("The file system is not mounted.");

    public static Version Version() => NativeSide.Current.Version;

    public static int SetDebugLogFile(string FileName) => NativeSide.Current.SetDebugLogFile(FileName);

    /// <summary>Checks whether a mount point is usable.</summary>
    public int Preflight(string? MountPoint) => NativeSide.Current.Preflight(MountPoint);

    public int Mount(
        string? MountPoint, byte[]? SecurityDescriptor = null, bool Synchronized = false, uint DebugLog = 0)
        => MountEx(MountPoint, 0, SecurityDescriptor, Synchronized, DebugLog);

    /// <param name="ThreadCount">Number of dispatcher threads; 0 means one per CPU.</param>
    public int MountEx(
        string? MountPoint, uint ThreadCount, byte[]? SecurityDescriptor = null, bool Synchronized = false,
        uint DebugLog = 0)
        => NativeSide.Current.Mount(this, MountPoint, ThreadCount, Synchronized, out _volume);

    public void Unmount()
    {
        _volume?.Unmount();
        _volume = null;
    }

    public string? MountPoint() => _volume?.MountPoint;

    public IntPtr FileSystemHandle() => _volume?.Handle ?? 0;

    public FileSystemBase FileSystem() => _fileSystem;

    /// <summary>Identifies this thread's request, so that it can be completed after STATUS_PENDING.</summary>
    public ulong GetOperationRequestHint() => Volume.RequestHint;

    public void SendReadResponse(ulong RequestHint, int Status, uint BytesTransferred)
        => Volume.SendReadResponse(RequestHint, Status, BytesTransferred);

    public void SendWriteResponse(ulong RequestHint, int Status, uint BytesTransferred, ref FileInfo FileInfo)
        => Volume.SendWriteResponse(RequestHint, Status, BytesTransferred, ref FileInfo);

    public void SendReadDirectoryResponse(ulong RequestHint, int Status, uint BytesTransferred)
        => Volume.SendReadDirectoryResponse(RequestHint, Status, BytesTransferred);

    /// <summary>Blocks renames until <see cref="NotifyEnd"/>. Returns STATUS_CANT_WAIT if a rename outlasts the
    /// timeout.</summary>
    public int NotifyBegin(uint Timeout) => Volume.NotifyBegin(Timeout);

    public int NotifyEnd() => Volume.NotifyEnd();

    public int Notify(NotifyInfo[] NotifyInfoArray) => Volume.Notify(NotifyInfoArray);

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (disposing)
            Unmount();
    }
}
