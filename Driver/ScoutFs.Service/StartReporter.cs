using System;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Service;

/// <summary>Tells whoever started the program how the start went, and leaves their terminal.</summary>
internal sealed class StartReporter
{
    private const int OpenReadWrite = 2;

    private int? _descriptor;

    /// <summary>Reports to a descriptor; null: nobody waits.</summary>
    public void Attach(int? descriptor) => _descriptor = descriptor;

    /// <summary>Somebody waits for the report, and the program then runs in the background.</summary>
    public bool IsAwaited => _descriptor is not null;

    /// <summary>The volume is mounted: says so, once, and goes on in a session of its own.</summary>
    /// <param name="plan">What is mounted.</param>
    /// <param name="keepsInput">Standard input stays open.</param>
    public void Succeed(MountConfiguration plan, bool keepsInput)
    {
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

        // Fails for the leader of a process group, which a shell has made one; it then ends with its terminal.
        _ = NewSession();
        int nowhere = OpenNative("/dev/null", OpenReadWrite);
        for (int descriptor = keepsInput ? 1 : 0; descriptor <= 2; descriptor++)
            _ = Duplicate(nowhere, descriptor);
        _ = CloseNative(nowhere);
        if (_descriptor > 2)
            _ = CloseNative(_descriptor.Value);
        _descriptor = null;
    }

    /// <summary>The volume is not mounted: says why. Only the first report counts.</summary>
    public void Fail(string message)
    {
        if (_descriptor is null)
            return;
        Write(new NodeStartReport { Error = message });
        _descriptor = null;
    }

    /// <summary>Tells systemd, where it has started the program as a service that notifies.</summary>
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
            // Then systemd judges by its own timeouts.
        }
    }

    private void Write(NodeStartReport report)
    {
        byte[] line = Encoding.UTF8.GetBytes(report.ToLine() + "\n");
        if (OperatingSystem.IsWindows())
        {
            // Descriptors are known by number within a program only; the command line allows no other.
            using var output = Console.OpenStandardOutput();
            output.Write(line);
            return;
        }

        // Not by a stream, which would write over the beginning of a file.
        _ = WriteNative(_descriptor!.Value, line, line.Length);
    }

    // What fails, fails because nobody waits any more; the volume is served all the same.
    [DllImport("libc", EntryPoint = "write")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint WriteNative(int descriptor, byte[] bytes, nint count);

    [DllImport("libc", EntryPoint = "setsid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int NewSession();

    [DllImport("libc", EntryPoint = "open")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int OpenNative([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "dup2")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Duplicate(int from, int to);

    [DllImport("libc", EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CloseNative(int descriptor);
}
