using System;
using System.Runtime.Versioning;
using Microsoft.Win32;

namespace ScoutFs.Devices;

/// <summary>The timeouts of Windows that decide how long a request can take while its path fails over.</summary>
/// <param name="DiskSec">The disk timeout. MPIO tries another path only after it has failed a request.</param>
/// <param name="RemovalSec">How long MPIO holds requests while a disk has no path.</param>
public sealed record PathTimeouts(uint DiskSec = 60, uint RemovalSec = 20)
{
    private const string Services = @"HKEY_LOCAL_MACHINE\SYSTEM\CurrentControlSet\Services";
    private const int SpareSec = 10;
    private const int MaxSec = 3600;

    /// <summary>Those of this host; null on other systems.</summary>
    public static PathTimeouts? OfHost { get; } = OperatingSystem.IsWindows() ? Read() : null;

    /// <summary>The longest failover: a request times out on two silent paths, as when one fabric leads to both
    /// controllers, and then waits for a path.</summary>
    public long FailoverSec => (2L * DiskSec) + RemovalSec;

    /// <summary>A value of the mount option storage_timeout_ms that outlasts a failover.</summary>
    public int StorageTimeoutMs => (int)Math.Min(FailoverSec + SpareSec, MaxSec) * 1000;

    [SupportedOSPlatform("windows")]
    private static PathTimeouts Read()
    {
        var usual = new PathTimeouts();
        return new(
            ValueOf("Disk", "TimeOutValue") ?? usual.DiskSec,
            ValueOf(@"mpio\Parameters", "PDORemovePeriod") ?? usual.RemovalSec);

        static uint? ValueOf(string key, string name)
        {
            try
            {
                return Registry.GetValue($@"{Services}\{key}", name, null) is int value and not 0 ? (uint)value : null;
            }
            catch (System.Security.SecurityException)
            {
                return null;
            }
        }
    }
}
