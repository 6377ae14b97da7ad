using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Archive;

/// <summary><c>counters</c>: prints the event counters of a mount.</summary>
internal static class CountersCommand
{
    private const string Mounts = "/sys/fs/scoutfs";
    private const int UsualColumns = 80;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var command = ArchiveCommand.Create(
            "counters",
            "Shows the event counters of a mount, accumulated since it was mounted.",
            new CliExample("counters /mnt/archive", "One counter per line"),
            new CliExample("counters -t /mnt/archive", "In as many columns as fit"));
        command.Notes.Add(
            "docs/internals/architecture.md lists the counters that are always 0 on a user-mode node. For a summary "
            + "and the current state, run \"scoutfs status\".");
        var isTable = command.AddFlag("Fill the terminal's width.", "--table", "-t");
        var place = command.AddOperand(
            "DIR", "Mount point, or for a kernel-module mount its directory under /sys/fs/scoutfs.",
            "must provide sysfs dir path");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var counters = await ReadAsync(parse.GetValue(place)!, cancellationToken);
            using var print = output(parse, console);
            if (print.IsJson)
            {
                print.PrintObject(json =>
                {
                    foreach (var (name, value) in counters)
                        json.Member(name, value);
                });
                return 0;
            }

            if (counters.Count == 0)
                return 0;
            int nameWidth = counters.Max(counter => counter.Key.Length);
            int valueWidth = counters.Max(counter => TextOf(counter.Value).Length);
            string[] cells =
            [
                .. counters.Select(counter =>
                    $"{counter.Key.PadRight(nameWidth)} {TextOf(counter.Value).PadLeft(valueWidth)}"),
            ];
            int columns = parse.GetValue(isTable) ? Math.Max(1, (Width(console) + 2) / (cells[0].Length + 2)) : 1;
            int rows = (cells.Length + columns - 1) / columns;
            for (int row = 0; row < rows; row++)
                print.Print(string.Join("  ", cells.Where((_, i) => i % rows == row)));
            return 0;
        });
        return command;
    }

    private static string TextOf(ulong value) => value.ToString(CultureInfo.InvariantCulture);

    private static int Width(CliConsole console) =>
        console.IsOutputTerminal && Console.WindowWidth > 0 ? Console.WindowWidth : UsualColumns;

    // Sorted by name.
    private static async Task<SortedDictionary<string, ulong>> ReadAsync(
        string place, CancellationToken cancellationToken)
    {
        await StatusCommand.RequireNotStoppedAsync(place, cancellationToken);
        if (await NodeAdminClient.FindOfFileAsync(place, cancellationToken) is var (node, _))
        {
            using (node)
                return Sort(await node.ListCountersAsync(cancellationToken));
        }

        // Only outside a volume is this a directory of sysfs. Inside, a user may have created one of that name.
        string folder = await FindOfModuleAsync(place, cancellationToken) ?? Path.Combine(place, "counters");
        try
        {
            return Sort(Directory.GetFiles(folder).Select(path => KeyValuePair.Create(
                Path.GetFileName(path), ulong.Parse(File.ReadAllText(path).Trim(), CultureInfo.InvariantCulture))));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            int errno = CliErrors.NumberOf(CliErrors.ErrorOf(exception));
            throw new LinuxFailureException(
                errno,
                $"failed to open sysfs counter dir '{folder}': {CliErrno.Describe(errno)}",
                StatusCommand.NotMounted(place).Message);
        }
    }

    private static SortedDictionary<string, ulong> Sort(IEnumerable<KeyValuePair<string, ulong>> counters) =>
        new(new Dictionary<string, ulong>(counters), StringComparer.Ordinal);

    // The sysfs directory of a kernel-module mount is named after its fsid and rid.
    private static async Task<string?> FindOfModuleAsync(string place, CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            using var opened = KernelArchiveFile.Open(place, isWriting: false);
            var volume = await opened.GetVolumeAsync(cancellationToken);
            return string.Create(
                CultureInfo.InvariantCulture, $"{Mounts}/f.{volume.Fsid >> 40:x6}.r.{volume.Rid >> 40:x6}/counters");
        }
        catch (ArchiveCallException)
        {
            return null;
        }
    }
}
