using System;
using System.IO;
using System.IO.Pipes;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Fsp;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Installed.Forwarding;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.WinFsp.Host.Installed;

/// <summary>
/// Lets other processes use a volume: each connection to its pipe is one command (<see cref="DriveCommands"/>) or
/// a series of forwarded calls (<see cref="ForwardingServer"/>), and runs on a thread of its own.
/// </summary>
internal sealed class DriveServer : IDisposable
{
    private const int PipeBufferBytes = 64 << 10;

    private readonly string _name;
    private readonly string _device;
    private readonly CancellationTokenSource _stop = new();
    private readonly Mutex _place;
    private NamedPipeServerStream _next;

    private DriveServer(string name, string device, Mutex place)
    {
        _name = name;
        _device = device;
        _place = place;
        _next = Open(name);
    }

    /// <summary>Takes the pipe of a drive or directory; null when somebody else has it.</summary>
    /// <remarks>A mutex tells, since Wine lets any process add a server to another's pipe.</remarks>
    public static DriveServer? TryListen(string device)
    {
        string name = PipeOf(device);
        var place = new Mutex(initiallyOwned: false, "Global\\" + name, out bool isFree);
        if (isFree)
            return new DriveServer(name, device, place);
        place.Dispose();
        return null;
    }

    /// <summary>Begins to serve; calls before that wait.</summary>
    public void Start(FileSystemHost host) => _ = ServeAsync(host);

    /// <summary>Cuts all connections.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _next.Dispose();
        _place.Dispose();
    }

    /// <summary>A drive's letter, or a path with "-" for what names of pipes cannot have.</summary>
    private static string PipeOf(string device)
    {
        var letters = device.TrimEnd(':').Select(static unit => char.IsAsciiLetterOrDigit(unit) ? unit : '-');
        return "simulated-winfsp-" + string.Concat(letters);
    }

    private static NamedPipeServerStream Open(string name) => new(
        name, PipeDirection.InOut, NamedPipeServerStream.MaxAllowedServerInstances, PipeTransmissionMode.Byte,
        PipeOptions.Asynchronous, PipeBufferBytes, PipeBufferBytes);

    private async Task ServeAsync(FileSystemHost host)
    {
        var forwarding = new ForwardingServer(host);
        try
        {
            while (true)
            {
                await _next.WaitForConnectionAsync(_stop.Token);
                NamedPipeServerStream pipe = _next;
                _next = Open(_name);
                _ = Task.Factory.StartNew(
                    () => Serve(host, forwarding, pipe), CancellationToken.None, TaskCreationOptions.LongRunning,
                    TaskScheduler.Default);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The volume is unmounted.
        }
    }

    private void Serve(FileSystemHost host, ForwardingServer forwarding, NamedPipeServerStream pipe)
    {
        using var stop = _stop.Token.UnsafeRegister(static pipe => ((NamedPipeServerStream)pipe!).Dispose(), pipe);
        using (pipe)
        {
            try
            {
                var connection = new DriveConnection(pipe);
                string[] arguments = connection.ReadCommand(out int processId);
                if (arguments is [ForwardingServer.Command, var user, var group])
                {
                    var owner = new Caller { User = new Sid(user), PrimaryGroup = new Sid(group) };
                    forwarding.Serve(pipe, owner with { ProcessId = processId });
                    return;
                }

                // As the system's own account: on a new volume nobody else may write.
                var caller = new Caller { User = Sid.System, ProcessId = processId };
                var calls = new NtCalls(host) { Caller = caller };
                connection.End(new DriveCommands(new Win32Calls(calls), _device, connection).Run(arguments));
            }
            catch (Exception exception) when (exception is IOException or ObjectDisposedException)
            {
                // The caller has ended, or the volume is unmounted.
            }
        }
    }
}
