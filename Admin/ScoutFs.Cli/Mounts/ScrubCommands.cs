using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>scrub</c>: the command group for the background verification of a mounted volume.</summary>
internal static class ScrubCommands
{
    private const int ExitFindings = 1;
    private const int ExitNoResult = 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Creates the group.</summary>
    public static Command Create()
    {
        var group = new CliCommand("scrub", "Verifies the metadata of a mounted volume in the background.")
        {
            Examples =
            {
                new("scrub start /mnt/archive", "Start a scrub on this node"),
                new("scrub status /mnt/archive", "Show its progress and findings"),
            },
            Notes =
            {
                "One node scrubs the whole volume. It continues after a restart and never changes the volume. The "
                + "mount option scrub_interval_days starts scrubs on a schedule.",
            },
        };
        group.Add(Create(
            "start",
            ScrubAction.Start,
            "Starts a scrub on this node.",
            new("scrub start --load 100 --wait /mnt/archive", "Scrub at full speed and wait for the result")));
        group.Add(Create(
            "pause",
            ScrubAction.Pause,
            "Pauses the scrub and keeps its position.",
            new("scrub pause /mnt/archive", "Pause until it is resumed, also across restarts")));
        group.Add(Create(
            "resume",
            ScrubAction.Resume,
            "Resumes a paused scrub, or changes the load of a running one.",
            new("scrub resume --load 50 /mnt/archive", "Continue at half of the full speed")));
        group.Add(Create(
            "cancel",
            ScrubAction.Cancel,
            "Ends the scrub and discards its position.",
            new("scrub cancel /mnt/archive", "Cancel, so that the next scrub starts over")));
        group.Add(Create(
            "status",
            ScrubAction.Unspecified,
            "Shows the progress and the findings of this node's current or last scrub.",
            new("scrub status --json /mnt/archive", "Print them for a script")));
        return group;
    }

    private static CliCommand Create(string name, ScrubAction action, string description, CliExample example)
    {
        var directory = new Argument<string>("DIR") { Description = "Mount point of the volume on this host." };
        var json = CliJson.Option("Print the status as a JSON object.");
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait until the scrub ends. Interrupting the command does not stop the scrub.",
        };
        var load = CliNumbers.NumberOption("PERCENT", "--load");
        load.Description = "Share of the time that the scrub may spend reading and verifying, 1 to 100. "
            + (action == ScrubAction.Start ? "[default: 3]" : "[default: unchanged]");
        var command = new CliCommand(name, description) { IsTextOnly = true, Examples = { example } };
        bool isStarting = action is ScrubAction.Start or ScrubAction.Resume;
        bool isQuery = action == ScrubAction.Unspecified;
        if (isStarting)
            command.Add(load);
        if (isStarting || isQuery)
        {
            command.Add(wait);
            command.Notes.Add(
                $"Exit codes: 0 success; 1 {(isQuery ? "" : "with --wait, ")}the scrub has findings; 2 the command "
                + "failed or, with --wait, the scrub stopped early without findings.");
        }

        command.Add(json);
        command.Add(directory);
        command.OnRun(
            async (parse, console, cancellationToken) =>
            {
                ulong? percent = isStarting ? parse.GetValue(load) : null;
                if (percent is < 1 or > 100)
                {
                    console.Refuse(null, "--load takes a number from 1 to 100.");
                    return CliExitCodes.Usage;
                }

                string mountPoint = MountPointPath.Resolve(parse.GetRequiredValue(directory));
                using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
                var request = new ScrubRequest { Action = action, LoadPercent = (uint)(percent ?? 0) };
                var scrub = await node.ScrubAsync(request, cancellationToken);
                bool isWaiting = (isStarting || isQuery) && parse.GetValue(wait);
                if (isWaiting)
                    scrub = await WaitAsync(console, node, cancellationToken);
                Print(console, scrub, mountPoint, parse.GetValue(json));
                if (scrub.FindingCount > 0 && (isWaiting || isQuery))
                    return ExitFindings;
                return isWaiting && scrub.State != ScrubState.Completed ? ExitNoResult : 0;
            },
            failureExitCode: ExitNoResult);
        return command;
    }

    private static Task<ScrubStatus> WaitAsync(
        CliConsole console, NodeAdminClient node, CancellationToken cancellationToken) =>
        CliProgress.RunAsync(console, isShown: true, async progress =>
        {
            string message = "";
            while (true)
            {
                var scrub = await node.ScrubAsync(new ScrubRequest(), cancellationToken);
                if (scrub.State != ScrubState.Running)
                    return scrub;
                if (scrub.Message.Length > 0 && scrub.Message != message)
                    console.Note(scrub.Message);
                message = scrub.Message;
                progress.Report("scrubbing", (long)scrub.VerifiedBytes, (long)scrub.TotalBytes);
                await Task.Delay(PollInterval, console.Time, cancellationToken);
            }
        });

    private static void Print(CliConsole console, ScrubStatus scrub, string mountPoint, bool isJson)
    {
        if (isJson)
        {
            CliJson.WriteDocument(console, writer => ScrubText.Write(writer, scrub, hasFindings: true));
            return;
        }

        foreach (string line in ScrubText.LinesOf(scrub, mountPoint))
            console.Print(line);
    }
}
