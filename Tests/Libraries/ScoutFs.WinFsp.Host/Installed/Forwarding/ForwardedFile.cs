using System.Threading;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>A file that another process has open.</summary>
internal sealed record ForwardedFile(NtFile File)
{
    /// <summary>Serializes the transfers that use the file position, as the I/O manager does.</summary>
    public Lock PositionLock { get; } = new();

    /// <summary>Set by the first change notification request; collects changes between requests.</summary>
    public NtWatch? Watch { get; set; }

    /// <summary>An oplock was granted, and its request has not reported the break yet.</summary>
    public bool HasOplockRequest { get; set; }
}
