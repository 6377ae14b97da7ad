using System;
using System.Net.Sockets;
using System.Text;
using ScoutFs.Hosting;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Processes;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Reports the result of the start to the parent process, and detaches from its terminal.</summary>
internal sealed class StartReporter
{
    private const int OpenReadWrite = 2;

    private int? _descriptor;

    /// <summary>Sets the file descriptor for the report; null if no process waits for it.</summary>
    public void Attach(int? descriptor) => _descriptor = descriptor;

    /// <summary>True if a parent waits for the report. The daemon then runs in the background.</summary>
    public bool IsAwaited => _descriptor is not null;

    /// <summary>The exit code for an internal error. Once the volume was mounted, it may have changed.</summary>
    public int FaultCode { get; private set; } = ExitCodes.Failed;

    /// <summary>Reports a successful mount and continues in a new session. Call it once.</summary>
    /// <param name="plan">What is mounted.</param>
    /// <param name="keepsInput">Standard input stays open.</param>
    public void Succeed(MountConfiguration plan, bool keepsInput)
    {
        FaultCode = ExitCodes.NotClean;
        NotifySystemd("READY=1");
        if (_descriptor is null)
            return;
        Write(new NodeStartReport
        {
            SocketPath = plan.SocketPath,
            MountPoint = plan.MountPoint,
            ProcessId = Environment.ProcessId,
        });
        if (OperatingSystem.IsWindows())
            return;

        // setsid fails if a shell made this process a group leader. The daemon then exits with its terminal.
        _ = Libc.CreateSession();
        int nowhere = Libc.Open("/dev/null", OpenReadWrite);
        for (int descriptor = keepsInput ? 1 : 0; descriptor <= 2; descriptor++)
            _ = Libc.Duplicate(nowhere, descriptor);
        _ = Libc.Close(nowhere);
        if (_descriptor > 2)
            _ = Libc.Close(_descriptor.Value);
        _descriptor = null;
    }

    /// <summary>Reports a failed mount. Only the first report is sent.</summary>
    /// <param name="message">The error.</param>
    /// <param name="cause">The exception, if there is one.</param>
    public void Fail(string message, Exception? cause = null)
    {
        if (_descriptor is null)
            return;
        bool isMissing = cause?.GetBaseException() is VolumeException { Error: FsError.DeviceNotFound }
            or SocketException { SocketErrorCode: SocketError.AddressNotAvailable };
        Write(new NodeStartReport { Error = message, IsMissing = isMissing });
        _descriptor = null;
    }

    /// <summary>Sends a state to systemd, if it started the daemon as a Type=notify service.</summary>
    public static void NotifySystemd(string state)
    {
        string? path = Environment.GetEnvironmentVariable("NOTIFY_SOCKET");
        if (string.IsNullOrEmpty(path) || OperatingSystem.IsWindows())
            return;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path[0] == '@' ? "\0" + path[1..] : path));
            _ = socket.Send(Encoding.UTF8.GetBytes(state));
        }
        catch (SocketException)
        {
            // systemd then falls back on its own timeouts.
        }
    }

    private void Write(NodeStartReport report)
    {
        byte[] line = Encoding.UTF8.GetBytes(report.ToLine() + "\n");
        if (OperatingSystem.IsWindows())
        {
            // Windows does not inherit numbered descriptors, so the command line allows only standard output.
            using var output = Console.OpenStandardOutput();
            output.Write(line);
            return;
        }

        // Use write(2), because a FileStream would overwrite the start of a regular file.
        _ = Libc.Write(_descriptor!.Value, line);
    }
}
