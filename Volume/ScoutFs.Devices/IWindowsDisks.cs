using System;
using System.Collections.Generic;

namespace ScoutFs.Devices;

/// <summary>What a disk or volume answers to the control codes of Windows.</summary>
/// <remarks>The seam between what Windows says, which needs Windows, and what it means, which is tested anywhere.
/// </remarks>
internal interface IDiskIoctls : IDisposable
{
    /// <summary>Sends a control code and waits for the answer.</summary>
    /// <param name="code">IOCTL_….</param>
    /// <param name="question">Its argument.</param>
    /// <param name="answer">Receives the answer.</param>
    /// <param name="answerBytes">Bytes of the answer.</param>
    /// <returns>0, or the error number of Windows.</returns>
    int Ask(uint code, ReadOnlySpan<byte> question, Span<byte> answer, out int answerBytes);
}

/// <summary>What a machine with Windows knows of its disks.</summary>
internal interface IWindowsDisks
{
    /// <summary>The policy by which new disks come online: 1 is OnlineAll. Null: it is not known, or the user does not
    /// care.</summary>
    int? SanPolicy { get; }

    /// <summary>Where Windows itself is installed: <c>C:\</c>.</summary>
    string WindowsDrive { get; }

    /// <summary>A path to each disk that is there now.</summary>
    IReadOnlyList<string> FindDisks();

    /// <summary>All volumes, as <c>\\?\Volume{…}\</c>.</summary>
    IReadOnlyList<string> FindVolumes();

    /// <summary>Where a volume is mounted: <c>E:\</c>. Often there is one place, sometimes none.</summary>
    IReadOnlyList<string> FindMountPoints(string volume);

    /// <summary>Opens a disk or volume to ask it, without the right to read or write. Null: it is not there.</summary>
    IDiskIoctls? TryOpen(string path);
}
