using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace ScoutFs.Tape.Scsi;

/// <summary>The devices of this host, and on Linux also those at <c>iscsi://HOST:PORT/TARGET/LUN</c>.</summary>
public sealed class SystemScsiBus : IScsiBus
{
    /// <inheritdoc/>
    public IReadOnlyList<string> List() =>
    [
        .. (OperatingSystem.IsWindows() ? WindowsTransport.List() : LinuxTransport.List())
            .OrderBy(static path => path.Length).ThenBy(static path => path, StringComparer.Ordinal),
    ];

    /// <inheritdoc/>
    public Task<IScsiDevice> OpenAsync(string path, bool isExclusive) => ThreadedScsiDevice.OpenAsync(path, () =>
    {
        if (path.StartsWith("iscsi:", StringComparison.Ordinal))
            return IscsiSession.Open(path, Environment.MachineName, isExclusive);
        return OperatingSystem.IsWindows()
            ? WindowsTransport.Open(path, isExclusive)
            : LinuxTransport.Open(path, isExclusive);
    });

    internal static TapeException CannotOpen(string path, string reason) =>
        new(TapeFault.Device, $"Cannot open {path}: {reason}") { IsOfPath = true };

    internal static TapeException InUse(string path) => new(
        TapeFault.Reserved,
        $"Cannot open {path}: another process uses it, such as an archiver or a backup. If an archiver on this host "
        + "was paused, continue or end it.");
}
