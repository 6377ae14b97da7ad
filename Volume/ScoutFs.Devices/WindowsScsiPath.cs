using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;

namespace ScoutFs.Devices;

/// <summary>The single path to a disk that Windows shows. It carries persistent reservation commands only.</summary>
/// <param name="name">Name of the disk, for messages.</param>
/// <param name="disk">The open device; stays the caller's.</param>
/// <param name="windows">This host.</param>
/// <param name="timeout">How long a command may take. The class driver's own timeout and retries add up to minutes.
/// </param>
internal sealed class WindowsScsiPath(string name, IDiskIoctls disk, IWindowsDisks windows, TimeSpan timeout)
    : IScsiPath, IScsiPathSet
{
    private Thread? _pending;
    private string? _singlePath;
    private bool _hasAnswered;

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public IReadOnlyList<IScsiPath> List() => [this];

    /// <inheritdoc/>
    /// <remarks>Microsoft's DSM remembers the key of a registration, does not notice that it was preempted, and
    /// registers it on every path that returns. So only a disk that a storage port driver enumerates directly is safe.
    /// </remarks>
    public PathHazard? FindHazard()
    {
        int? number = DiskProperties.ReadNumber(disk);
        if (number is not null && _singlePath is not null && NumberAt(_singlePath) == number)
            return null;
        string[] paths = number is null ? [] : [.. windows.FindDisks().Where(path => NumberAt(path) == number)];
        if (paths.Any(static path => IsEnumeratedBy(path, "mpio")))
        {
            return new PathHazard(
                $"{name} is an MPIO disk. Windows registers a fenced host's key again when a path returns, and the "
                + "host's queued writes would then corrupt the volume.",
                IsActive: true);
        }

        _singlePath = paths is [var only] && IsEnumeratedBy(only, "scsi") ? only : null;
        return _singlePath is not null ? null : new PathHazard(
            $"Cannot determine whether {name} is a multipath disk. Multipath drivers register a fenced host's key "
            + "again when a path returns.",
            IsActive: false);
    }

    /// <inheritdoc/>
    public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
    {
        // A command that timed out may still be executed, and must not be overtaken.
        if (_pending is { IsAlive: true })
            return new ScsiReply(ScsiOutcome.Failed, Text: "an earlier command has not completed");
        bool isOut = command[0] == PersistentReserve.OutCode;
        bool isRegistering = isOut && command[1] == (byte)ReserveAction.RegisterAnyway;
        byte[] argument = WindowsReserve.Argument(command, parameters);
        byte[] buffer = new byte[answer.Length];
        int error = 0;
        int replyBytes = 0;
        _pending = new Thread(Send) { IsBackground = true, Name = "reservation command" };
        _pending.Start();
        if (!_pending.Join(timeout))
            return new ScsiReply(ScsiOutcome.Failed, Text: $"no response within {timeout.TotalSeconds:0} seconds");
        _pending = null;
        buffer.CopyTo(answer);
        string text = error == 0 ? "" : Marshal.GetPInvokeErrorMessage(error).Trim().TrimEnd('.');
        var reply = WindowsReserve.ReplyOf(error, replyBytes, text, isProbe: !_hasAnswered);
        _hasAnswered |= error == 0;
        return reply;

        void Send()
        {
            const int InvalidHandle = 6;
            try
            {
                uint code = isOut ? WindowsReserve.OutCode : WindowsReserve.InCode;
                error = disk.Ask(code, argument, buffer, out replyBytes);
                if (error == 0 && isRegistering)
                    WindowsDiskControl.RefreshWriteCache(disk);
            }
            catch (ObjectDisposedException)
            {
                // The device was closed after the timeout.
                error = InvalidHandle;
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    // A device interface path starts with the enumerator of its device: \\?\scsi#disk&ven_…
    private static bool IsEnumeratedBy(string path, string enumerator) =>
        path.StartsWith($@"\\?\{enumerator}#", StringComparison.OrdinalIgnoreCase);

    private int? NumberAt(string path)
    {
        using var opened = windows.TryOpen(path);
        return opened is null ? null : DiskProperties.ReadNumber(opened);
    }
}
