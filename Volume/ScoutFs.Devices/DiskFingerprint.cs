using System;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Platform.Hosts;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Devices;

/// <summary>Identifies a disk by values that are not stored on it, so that a copy does not have them.</summary>
/// <param name="Scope">Only fingerprints of one scope are comparable. It includes every value that can change while
/// the disk stays the same.</param>
/// <param name="Id">Within a scope, equal for the same disk and different for any other.</param>
public sealed record DiskFingerprint(string Scope, string Id)
{
    /// <summary>Reads the fingerprint of a device. A device without a handle is identified by its name.</summary>
    public static DiskFingerprint Of(IBlockDevice device)
    {
        if (device is not RawBlockDevice raw)
            return new("name", device.Name);
        var (host, path) = (ReadHost(), BlockDevices.FullNameOf(raw.Name));
        var found = !OperatingSystem.IsWindows() ? new LinuxFingerprints(host).Of(raw.Handle)
            : raw.IsImage ? WindowsFingerprints.OfImage(raw.Handle, path, host)
            : WindowsFingerprints.OfDevice(new WindowsDiskIoctls(raw.Handle), new WindowsDisks(), host);
        return found ?? OfUnstable(host, path);
    }

    /// <summary>Returns <c>SCOPE-ID</c>, as hashes of 8 and 16 hex digits. Archives store this text, so the inputs
    /// of an ID must not change unless its scope does.</summary>
    public override string ToString() => $"{Hash(Scope)[..8]}-{Hash($"{Scope}\n{Id}")[..16]}";

    /// <summary>For a world-wide designator, such as <c>naa.600…</c>. Its type and length are the scope, because a
    /// disk can have one of each.</summary>
    internal static DiskFingerprint OfDesignator(string designator) =>
        new($"{designator.Split('.')[0]} {designator.Length}", designator);

    /// <summary>For a value that no other disk of the host has, but that can change.</summary>
    internal static DiskFingerprint OfUnstable(string host, string value) => new($"{host}\n{value}", "");

    /// <summary>For the part of this disk that starts at an offset.</summary>
    internal DiskFingerprint At(long offsetBytes) =>
        offsetBytes == 0 ? this : this with { Id = string.Create(CultureInfo.InvariantCulture, $"{Id}+{offsetBytes}") };

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string ReadHost() => SystemUuid.Read()?.ToString()
        ?? (OperatingSystem.IsLinux() && KernelFiles.FirstLine("/etc/machine-id") is { Length: > 0 } id
            ? id
            : Environment.MachineName);
}
