using System.Collections.Generic;
using System.IO;
using Fsp;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>
/// Serves the processes that "drive.exe run" has started. A process has one connection for each of its concurrent calls
/// and keeps them until it exits, so its files are closed when its last connection ends.
/// </summary>
internal sealed class ForwardingServer(FileSystemHost host)
{
    /// <summary>The command that starts a connection. Its arguments are the SIDs of user and primary group.</summary>
    public const string Command = "--forward-calls";

    private const int ReadAheadBytes = 16 << 10;

    private readonly Dictionary<int, (ForwardedProcess Process, int Connections)> _processes = [];

    /// <summary>Runs the calls of one connection until reading or writing the pipe throws.</summary>
    public void Serve(Stream pipe, Caller caller)
    {
        ForwardedProcess process = Attach(caller);
        try
        {
            using var requests = new BufferedStream(pipe, ReadAheadBytes);
            while (true)
                process.Run(ForwardedRequest.Read(requests)).Write(pipe);
        }
        finally
        {
            if (Detach(caller.ProcessId))
                process.CloseAll();
        }
    }

    private ForwardedProcess Attach(Caller caller)
    {
        lock (_processes)
        {
            if (!_processes.TryGetValue(caller.ProcessId, out var known))
                known = (new ForwardedProcess(new NtCalls(host) { Caller = caller, FollowsJunctions = true }), 0);
            _processes[caller.ProcessId] = (known.Process, known.Connections + 1);
            return known.Process;
        }
    }

    /// <returns>True if this was the last connection of the process.</returns>
    private bool Detach(int processId)
    {
        lock (_processes)
        {
            (ForwardedProcess process, int connections) = _processes[processId];
            _processes[processId] = (process, connections - 1);
            return connections == 1 && _processes.Remove(processId);
        }
    }
}
