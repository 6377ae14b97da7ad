using System;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Mounts;

/// <summary>Reports the progress of a slow mount as plain lines on standard error, without a terminal.</summary>
/// <param name="console">Receives the lines.</param>
internal sealed class MountProgressNotes(CliConsole console)
{
    // A mount that is faster than this prints nothing.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(5);

    private readonly long _start = console.Time.GetTimestamp();
    private string _shown = "";

    /// <summary>Prints the node's message if it has changed.</summary>
    public void Show(string message)
    {
        if (message.Length == 0 || message == _shown || console.Time.GetElapsedTime(_start) < Delay)
            return;
        _shown = message;
        console.Note($"Mounting: {message}");
    }
}
