using System;
using System.Collections.Generic;

namespace ScoutFs.Devices;

/// <summary>Sends DeviceIoControl requests to a disk or volume.</summary>
/// <remarks>Separates the calls, which need Windows, from their interpretation, which is tested on any OS.</remarks>
internal interface IDiskIoctls : IDisposable
{
    /// <summary>Sends a control code and waits for the result.</summary>
    /// <param name="code">IOCTL_….</param>
    /// <param name="request">Input buffer.</param>
    /// <param name="answer">Output buffer.</param>
    /// <param name="replyBytes">Bytes returned.</param>
    /// <returns>0, or the Win32 error.</returns>
    int Ask(uint code, ReadOnlySpan<byte> request, Span<byte> answer, out int replyBytes);
}

/// <summary>Enumerates the disks and volumes of a Windows host.</summary>
internal interface IWindowsDisks
{
    /// <summary>The SAN policy, which decides whether new disks come online; 1 is OnlineAll. Null if it is unknown or
    /// the user has disabled the check.</summary>
    int? SanPolicy { get; }

    /// <summary>Where Windows itself is installed: <c>C:\</c>.</summary>
    string WindowsDrive { get; }

    /// <summary>Returns a path to each disk that is present.</summary>
    IReadOnlyList<string> FindDisks();

    /// <summary>All volumes, as <c>\\?\Volume{…}\</c>.</summary>
    IReadOnlyList<string> FindVolumes();

    /// <summary>Returns a volume's mount points, such as <c>E:\</c>. There may be none.</summary>
    IReadOnlyList<string> FindMountPoints(string volume);

    /// <summary>Opens a disk or volume for queries, without read or write access; null if that fails.</summary>
    IDiskIoctls? TryOpen(string path);
}
