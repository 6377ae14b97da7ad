namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>What GetVolumeInformation tells.</summary>
/// <param name="Flags">What the file system can do.</param>
public sealed record VolumeInformation(
    string Label, uint SerialNumber, int MaxComponentLength, uint Flags, string FileSystemName);
