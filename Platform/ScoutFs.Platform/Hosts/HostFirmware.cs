using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Platform.Hosts;

/// <summary>Reads the inputs of <see cref="HostIdentity"/> from the firmware, the CPU and the hypervisor.</summary>
internal static class HostFirmware
{
    private const string LinuxTable = "/sys/firmware/dmi/tables/DMI";

    // 'RSMB', and the header of RawSMBIOSData that precedes the table.
    private const uint RawSmbiosProvider = 0x52534d42;
    private const int RawSmbiosHeaderBytes = 8;

    // IOCTL_VMGENCOUNTER_READ and the size of VM_GENCOUNTER.
    private const string GenerationDevice = @"\\.\VmGenerationCounter";
    private const uint ReadGeneration = 0x32c004;
    private const int GenerationBytes = 16;

    // CPUID leaves of the Hyper-V interface, its signature "Hv#1", and the privilege of the root partition.
    private const int InterfaceLeaf = 0x40000001;
    private const int FeaturesLeaf = 0x40000003;
    private const int HyperVSignature = 0x31237648;
    private const int CreatePartitions = 1;

    /// <summary>The SMBIOS structure table; empty if it is not readable. On Linux only root can read it.</summary>
    public static byte[] ReadSmbios()
    {
        if (OperatingSystem.IsWindows())
        {
            byte[] raw = new byte[GetSystemFirmwareTable(RawSmbiosProvider, 0, null, 0)];
            bool isRead = raw.Length > RawSmbiosHeaderBytes
                && GetSystemFirmwareTable(RawSmbiosProvider, 0, raw, raw.Length) == raw.Length;
            return isRead ? raw[RawSmbiosHeaderBytes..] : [];
        }

        try
        {
            return File.ReadAllBytes(LinuxTable);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Whether the CPU reports that this system is a guest of a hypervisor.</summary>
    public static bool IsGuest()
    {
        // The hypervisor-present flag is the sign bit of ECX.
        if (!X86Base.IsSupported || X86Base.CpuId(1, 0).Ecx >= 0)
            return false;

        // Physical Windows hosts with Hyper-V or virtualization-based security run in the root partition.
        return X86Base.CpuId(InterfaceLeaf, 0).Eax != HyperVSignature
            || (X86Base.CpuId(FeaturesLeaf, 0).Ebx & CreatePartitions) == 0;
    }

    /// <summary>The VM generation ID; empty if there is none. Linux does not expose it to applications.</summary>
    public static string ReadGenerationId()
    {
        if (!OperatingSystem.IsWindows())
            return "";
        try
        {
            using var device = File.OpenHandle(
                GenerationDevice, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            byte[] id = new byte[GenerationBytes];
            bool isRead = Kernel32.DeviceIoControl(device, ReadGeneration, id, out int byteCount);
            return isRead && byteCount == id.Length && id.AsSpan().ContainsAnyExcept((byte)0)
                ? Convert.ToHexString(id).ToLowerInvariant()
                : "";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or NotSupportedException)
        {
            return "";
        }
    }

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int GetSystemFirmwareTable(uint provider, uint table, [Out] byte[]? buffer, int sizeBytes);
}
