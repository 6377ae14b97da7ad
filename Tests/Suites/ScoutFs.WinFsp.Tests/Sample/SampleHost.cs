using Fsp;
using ScoutFs.Testing.Windows.Recordings;

namespace ScoutFs.WinFsp.Sample;

/// <summary>The properties of the volume that WinFsp was recorded with.</summary>
internal static class SampleHost
{
    /// <summary>Makes the host of a file system, which is not mounted yet.</summary>
    /// <param name="isCached">The kernel may keep answers for a second, and sizes and contents for ever.</param>
    public static FileSystemHost Make(SampleFileSystem files, bool isCached = false, bool isCaseSensitive = false)
    {
        uint kept = isCached ? 1000u : 0;
        var host = new FileSystemHost(files)
        {
            SectorSize = 4096,
            SectorsPerAllocationUnit = 1,
            MaxComponentLength = 255,
            VolumeCreationTime = (ulong)RecordedText.T0,
            VolumeSerialNumber = 0x12345678,
            FileInfoTimeout = isCached ? uint.MaxValue : 0,
            DirInfoTimeout = kept,
            SecurityTimeout = kept,
            StreamInfoTimeout = kept,
            EaTimeout = kept,
            VolumeInfoTimeout = 1000,
            CaseSensitiveSearch = isCaseSensitive,
            CasePreservedNames = true,
            UnicodeOnDisk = true,
            PersistentAcls = true,
            NamedStreams = true,
            ExtendedAttributes = true,
            ReparsePoints = true,
            ReparsePointsAccessCheck = true,
            PassQueryDirectoryPattern = true,
            PassQueryDirectoryFileName = true,
            DeviceControl = true,
            WslFeatures = true,
            SupportsPosixUnlinkRename = true,
            FlushAndPurgeOnCleanup = true,
            FileSystemName = "NTFS",
        };
        files.Host = host;
        return host;
    }
}
