using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;
using Spectre.Console;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>top</c>: shows what a mounted volume is doing.</summary>
internal static class TopCommand
{
    // How late a sample may be before the command says that it is waiting.
    private static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(5);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string?>("DIR")
        {
            Description = "Mount point. [default: the only volume on this host]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var interval = Number("--interval", "-i", "SECONDS", "Length of a sample, 0.1 to 60. [default: 2]", 0.1, 60);
        var count = Number("--count", "-n", "COUNT", "Exit after this many samples.", 1, int.MaxValue, isWhole: true);
        var rows = Number(
            "--rows", "-r", "COUNT", "Processes and locks to list, 1 to 100. [default: 5]", 1, 100, isWhole: true);
        var noPaths = new Option<bool>("--no-paths") { Description = "Show inode numbers, and look up no paths." };
        var json = CliJson.Option("Print each sample as a JSON object on one line.");
        var command = new CliCommand(
            "top", "Shows a mount's live rates and latencies, busiest processes and most contended cluster locks.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("top", "Watch the only mounted volume until Ctrl-C"),
                new("top --count 1 --interval 10 /mnt/archive", "Print one sample of ten seconds"),
                new("top --json /mnt/archive", "Print JSON, with counts, bytes and nanoseconds per sample"),
            },
            Notes =
            {
                "It shows this node only, and only requests that reach the daemon: not those that the kernel serves "
                + "from its caches. Processes are ordered by the time that their requests took.",
                "Looking up a path takes cluster locks for reading, at most every 30 seconds for each inode in a run.",
                "Only root, administrators and the user who mounted the volume may run it.",
            },
        };
        foreach (var option in new Option[] { interval, count, rows, noPaths, json })
            command.Add(option);
        command.Add(directory);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            parse.GetValue(directory),
            new ActivityRequest
            {
                IntervalMs = (uint)Math.Round((parse.GetValue(interval) ?? 2) * 1000),
                Count = (uint)(parse.GetValue(count) ?? 0),
                Rows = (uint)(parse.GetValue(rows) ?? 5),
                WithoutPaths = parse.GetValue(noPaths),
            },
            parse.GetValue(json),
            cancellationToken));
        return command;
    }

    private static Option<double?> Number(
        string name, string alias, string helpName, string description, double min, double max, bool isWhole = false) =>
        new(name, alias)
        {
            HelpName = helpName,
            Description = description,
            CustomParser = result =>
            {
                string text = result.Tokens[0].Value;
                var style = isWhole ? NumberStyles.None : NumberStyles.AllowDecimalPoint;
                if (double.TryParse(text, style, CultureInfo.InvariantCulture, out double value)
                    && value >= min && value <= max)
                {
                    return value;
                }

                string kind = isWhole ? "a whole number" : "a number";
                result.AddError(string.Create(
                    CultureInfo.InvariantCulture, $"{name} must be {kind} from {min} to {max}, not '{text}'."));
                return null;
            },
        };

    private static async Task<int> RunAsync(
        CliConsole console, string? path, ActivityRequest request, bool isJson, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        string mountPoint = path is null ? await FindOnlyAsync(cancellationToken) : MountPointPath.Resolve(path);
        using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
        console.Interrupted = _ => stop.Cancel();
        if (isJson || request.Count == 1 || NodeView.TryOpen(console) is not { } terminal)
        {
            await RepeatAsync(Print, console.Note);
            return 0;
        }

        await terminal.Live(new Text("")).Cropping(VerticalOverflowCropping.Bottom).StartAsync(context =>
        {
            Show(["Taking the first sample. Ctrl-C exits."]);
            return RepeatAsync(sample => Show(ActivityText.LinesOf(sample)), note => Show([note]));

            void Show(IEnumerable<string> lines)
            {
                context.UpdateTarget(new Text(NameText.EscapeLines(string.Join('\n', lines))));
                context.Refresh();
            }
        });
        return 0;

        void Print(ActivitySample sample)
        {
            if (isJson)
                CliJson.WriteLine(console, writer => ActivityText.Write(writer, sample));
            foreach (string line in isJson ? [] : ActivityText.LinesOf(sample).Append(""))
                console.Print(line);
            console.Output.Flush();
        }

        async Task RepeatAsync(Action<ActivitySample> show, Action<string> note)
        {
            var late = TimeSpan.FromMilliseconds(request.IntervalMs) + LateAfter;
            await using var samples = node.WatchActivityAsync(request, stop.Token).GetAsyncEnumerator(stop.Token);
            try
            {
                for (long shown = 0; request.Count == 0 || shown < request.Count; shown++)
                {
                    var next = samples.MoveNextAsync().AsTask();
                    await ((Task)next).WaitAsync(late, console.Time, CancellationToken.None)
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    if (!next.IsCompleted)
                        note($"The node of {mountPoint} does not respond: it may be stopped. Still waiting.");
                    if (!await next)
                        throw new VolumeException(FsError.NotFound, $"{mountPoint} has been unmounted.");
                    show(samples.Current);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // Ctrl-C is the normal way to stop watching.
            }
        }
    }

    private static async Task<string> FindOnlyAsync(CancellationToken cancellationToken)
    {
        var found = await NodeAdminClient.FindAllAsync(cancellationToken);
        string[] mountPoints = [.. found.Select(node => node.Status?.MountPoint).OfType<string>()];
        return mountPoints switch
        {
            [var only] => only,
            [] => throw StatusCommand.FindUnresponsive(found, mountPoint: null) ?? new VolumeException(
                FsError.NotFound,
                NodeSockets.FindPrivilegeHint() is { } hint
                    ? $"No volume is mounted by this user. {hint}"
                    : "No volume is mounted. Run \"scoutfs up\" to create and mount one."),
            _ => throw new VolumeException(
                FsError.Invalid,
                $"This host has several mounts. Name one of them: {string.Join(", ", mountPoints)}."),
        };
    }
}
