using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.Versioning;
using Microsoft.Win32;

namespace ScoutFs.Devices;

/// <summary>Enumerates this host's disks through the Windows API.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsDisks : IWindowsDisks
{
    private const string PolicyKey = @"HKEY_LOCAL_MACHINE\SYSTEM\CurrentControlSet\Services\partmgr\Parameters";

    /// <inheritdoc/>
    public int? SanPolicy => Environment.GetEnvironmentVariable(DiskRules.AnyPolicyVariable) == "1"
        ? null
        : Registry.GetValue(PolicyKey, "SanPolicy", null) as int?;

    /// <inheritdoc/>
    public string WindowsDrive => Path.GetPathRoot(Environment.SystemDirectory) ?? "";

    /// <inheritdoc/>
    public IReadOnlyList<string> FindDisks() => WindowsNative.FindDisks();

    /// <inheritdoc/>
    public IReadOnlyList<string> FindVolumes() => WindowsNative.FindVolumes();

    /// <inheritdoc/>
    public IReadOnlyList<string> FindMountPoints(string volume) => WindowsNative.FindMountPoints(volume);

    /// <inheritdoc/>
    public IDiskIoctls? TryOpen(string path)
    {
        var handle = WindowsNative.Open(path, access: 0, WindowsNative.ShareReadWrite, flags: 0);
        if (!handle.IsInvalid)
            return new WindowsDiskIoctls(handle);
        handle.Dispose();
        return null;
    }
}
