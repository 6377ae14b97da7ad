using System;
using System.Collections.Generic;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace ScoutFs.Cli.Mounts;

/// <summary>A monitored node: its latest status, and its rates since the previous sample.</summary>
internal sealed class WatchedNode
{
    private long _lastTime;

    /// <summary>The latest status.</summary>
    public NodeStatus? Status { get; private set; }

    /// <summary>Rates between the last two samples.</summary>
    public NodeRates Rates { get; private set; }

    /// <summary>Records a new sample.</summary>
    public void Add(NodeStatus status, TimeProvider time)
    {
        long now = time.GetTimestamp();
        Rates = Status is null ? default : NodeRates.Between(Status, status, time.GetElapsedTime(_lastTime, now));
        (Status, _lastTime) = (status, now);
    }
}

/// <summary>Renders a live display of nodes on a terminal.</summary>
internal static class NodeView
{
    /// <summary>Opens the terminal. Returns null if output is redirected or the terminal lacks ANSI support.</summary>
    public static IAnsiConsole? TryOpen(CliConsole console)
    {
        bool isPlain = Environment.GetEnvironmentVariable("TERM") is "dumb" or "" or null
            && !OperatingSystem.IsWindows();
        if (!console.IsOutputTerminal || isPlain)
            return null;
        return AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(console.Output),
            Ansi = AnsiSupport.Yes,
            Interactive = InteractionSupport.Yes,
        });
    }

    /// <summary>Renders the nodes as a vertical list.</summary>
    public static IRenderable Render(IEnumerable<WatchedNode> nodes, DateTimeOffset now, string hint)
    {
        var rows = new List<IRenderable>();
        foreach (var node in nodes)
        {
            if (node.Status is { } status)
                rows.Add(Render(status, node.Rates, now));
        }

        rows.Add(new Text(hint, new Style(decoration: Decoration.Dim)));
        return new Rows(rows);
    }

    private static Rows Render(NodeStatus status, NodeRates rates, DateTimeOffset now)
    {
        var grid = new Grid().AddColumn(new GridColumn { NoWrap = true, Padding = new Padding(2, 0) }).AddColumn();
        foreach (var (label, value) in NodeStatusText.RowsOf(status, rates, now))
            _ = grid.AddRow(new Text(label), new Text(value));
        bool isValid = status.State is NodeState.Mounted or NodeState.Starting && status.Message.Length == 0;
        var style = new Style(isValid ? Color.Green : Color.Red, decoration: Decoration.Bold);
        string title = $"{NodeStatusText.LabelOf(status)} {NodeStatusText.StateOf(status, now)}";
        return new Rows(new Text(title, style), grid, new Text(""));
    }
}
