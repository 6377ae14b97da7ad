using System.CommandLine;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Bridge;

/// <summary><c>admin-bridge</c>: does what lines of JSON ask for, one after the other, for the cmdlets of
/// PowerShell.</summary>
/// <remarks>
/// <para>A request is an object on one line: {"run": ["mkfs", "--json", ...]} runs a command of this program, {"call":
/// "ListCounters", "volume": "/mnt/archive", "request": {}} makes a call of the node that serves a mount, and {"nodes":
/// true} asks all nodes of this machine for their status. With "file" in place of "volume" a call is for that file, and
/// its request gets the inode number. {"archiver": ["status", "--json"]} runs a command of scoutfs-archiver.</para>
/// <para>It is answered by any number of {"answer": ...}, {"note": "..."} and {"progress": ...}, and at last by {"end":
/// true} or {"error": "...", "id": "..."}. The end of the input interrupts what is being done, and ends this
/// program.</para>
/// </remarks>
internal static class BridgeCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var command = new CliCommand("admin-bridge", "Serves the cmdlets of PowerShell.")
        {
            Hidden = true,
            Examples = { new("admin-bridge", "Answers requests from standard input, each a line of JSON") },
        };
        command.OnRun((_, console, cancellationToken) => RunAsync(console, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CliConsole console, CancellationToken cancellationToken)
    {
        // Ctrl-C is for whoever has started this program, and says by the end of the input what is to end.
        console.Interrupted = _ => { };
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var requests = Channel.CreateUnbounded<string>();
        var reading = ReadAsync(console, requests.Writer, end);
        using (var session = new BridgeSession(console))
        {
            await foreach (string request in requests.Reader.ReadAllAsync(CancellationToken.None))
                await session.AnswerAsync(request, end.Token);
        }

        await reading;
        return 0;
    }

    private static async Task ReadAsync(
        CliConsole console, ChannelWriter<string> requests, CancellationTokenSource end)
    {
        using var input = new StreamReader(console.OpenInput(), new UTF8Encoding(false));
        while (await input.ReadLineAsync(CancellationToken.None) is { } line)
            _ = requests.TryWrite(line);
        await end.CancelAsync();
        requests.Complete();
    }
}
