using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Accounting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>usage</c>: what uses the space.</summary>
internal static class UsageCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "usage",
            "Sums the files and bytes of the volume by folder, owner, state or store, without walking the tree. It "
            + "says if changes are not counted yet.");
        var path = command.AddOperand<string?>(
            "DIRECTORY", ArgumentArity.ZeroOrOne, "Only the files below it. A hard-linked file counts in one folder.");
        var by = command.AddValue<string?>("--by", "KEY", "folder, owner, state or store. [default: folder]");
        _ = by.AcceptOnlyFromAmong("folder", "owner", "state", "store");
        var depth = command.AddValue<int?>(
            "--set-depth",
            "LEVELS",
            $"Count folders down to this level, 0 to {VolumePolicy.MaxDepth}; at first 2. After a change, the "
            + "archivers count all files again.");
        command.ChangingOptions = [depth];
        _ = command.AddConfig();
        var json = command.AddFlag("--json", "Print one JSON document.");
        return command.WithSession(async (session, parse, end) =>
        {
            string top = parse.GetValue(path) is { } given
                ? await Operands.FolderOfAsync(session.Volume, given, end)
                : "/";
            if (parse.GetValue(depth) is { } levels)
                await SetDepthAsync(session, top, levels, end);
            await RunAsync(session, top, parse.GetValue(by) ?? "folder", parse.GetValue(json), end);
            return ExitCodes.Success;
        });
    }

    /// <summary>Has the archivers apply a new policy to the files that do not change, and makes that durable.
    /// </summary>
    public static async Task PublishPolicyAsync(ArchiverSession session, CancellationToken cancellationToken)
    {
        var report = new MoverReport(session.Time, Console.Error.WriteLine);
        await new FolderRecount(session.Volume, report, _ => Task.CompletedTask).CheckRootAsync(cancellationToken);
        await session.Volume.SyncAsync(cancellationToken);
    }

    private static async Task SetDepthAsync(
        ArchiverSession session, string top, int levels, CancellationToken cancellationToken)
    {
        if (levels is < 0 or > VolumePolicy.MaxDepth)
            throw Operands.Refusal($"--set-depth takes 0 to {VolumePolicy.MaxDepth}.");
        RequireCounted(top, levels);
        await session.RequireAccessAsync(cancellationToken);
        await session.Volume.SetXattrAsync(
            InodeState.RootIno, VolumePolicy.DepthXattr, Encoding.ASCII.GetBytes($"{levels}"), cancellationToken);
        await PublishPolicyAsync(session, cancellationToken);
    }

    private static void RequireCounted(string top, int depth)
    {
        if (top.AsSpan().Count('/') - 1 is var level && level > depth)
        {
            throw Operands.Refusal(
                $"Folders are counted down to level {depth}, and {top} is at level {level}. Name a folder "
                + $"above it, or use \"du --apparent-size\", or --set-depth {level}.");
        }
    }

    private static async Task RunAsync(
        ArchiverSession session, string top, string by, bool isJson, CancellationToken cancellationToken)
    {
        await session.Volume.SyncAsync(cancellationToken);
        ulong number = (await session.ReadEpochAsync(cancellationToken)).Number;
        var (positions, _) = await MoverGroup.ReadAllAsync(session.Store, number, cancellationToken);
        var usage = await UsageReport.ReadAsync(session.Volume, positions, cancellationToken);
        int depth = usage.Policy.FolderDepth;
        RequireCounted(top, depth);
        long until = usage.IsCurrent
            ? session.Time.GetUtcNow().ToUnixTimeSeconds()
            : await ArchivedUntil.ReadAsync(session.Store, number, cancellationToken);
        var rows = ListRows(session, usage, top, by).ToList();
        string? note = usage.IsRecounting ? "The archivers are still counting files that have not changed."
            : usage.IsCurrent ? null
            : $"{(usage.Backlog.HasMore ? "Many" : $"{usage.Backlog.Files}")} changed files are not counted yet."
                + (until > 0 ? $" All changes before {ClockLog.TextOf(until)} are." : " Keep an archiver running.");
        if (await DamageLedger.LacksCopiesAsync(session.Store, number, cancellationToken))
        {
            await MarkedErrors.NoteAsync(
                "Copies are missing or damaged, but their files count as copied here. \"scoutfs-archiver verify\" "
                + "names them.");
        }

        if (isJson)
        {
            Console.WriteLine(new JsonObject
            {
                ["by"] = by,
                ["current"] = usage.IsCurrent,
                ["counted_until"] = usage.IsRecounting ? 0 : until,
                ["note"] = note,
                ["depth"] = depth,
                ["rows"] = new JsonArray([.. rows.Select(row => row.ToJson())]),
            }.ToJsonString());
            return;
        }

        TextTable.Print(
            5,
            ["FILES", "SIZE", "ONLINE", "RELEASED", "NO COPY", by.ToUpperInvariant()],
            rows.Select(row => row.ToCells()));
        if (by == "store")
            Console.WriteLine("These are the current files that belong there. Stores also keep earlier versions.");
        Console.WriteLine(note ?? "All changes are counted.");
    }

    private static IEnumerable<Row> ListRows(ArchiverSession session, UsageReport usage, string top, string by)
    {
        var inside = usage.Totals.Where(one => top == "/" || Contains(one.Folder)).ToList();
        _ = inside.RemoveAll(one => one.Total.Kind > TotalKind.Released && by != "store");
        var totals = inside.ConvertAll(one => one.Total);
        var names = new OwnerNames(session.Volume.MountPoint);
        return by switch
        {
            "state" => UsageStates.All.Select(
                state => new Row(state.ToWord(), totals.FindAll(total => total.Kind == state))),
            "store" => session.Stores.All.Select(
                store => new Row(store.Label.Name, PlacedTotals.Of(store.Label, totals, usage.Policy))),
            "owner" => totals.GroupBy(total => total.Uid)
                .Select(same => new Row(names.NameOf(same.Key), [.. same]) { Uid = same.Key })
                .OrderByDescending(row => row.Bytes),
            _ => (from one in inside
                  from folder in UsageReport.ListUpward(one.Folder)
                  where top == "/" || Contains(folder)
                  group one.Total by folder into same
                  select new Row(same.Key, [.. same]))
                .OrderBy(row => row.Name.Replace('/', '\0'), StringComparer.Ordinal),
        };

        bool Contains(string folder) => (folder + "/").StartsWith(top, StringComparison.Ordinal);
    }

    private sealed record Row(string Name, List<UsageTotal> Totals)
    {
        public uint? Uid { get; init; }

        public long Bytes => Totals.Sum(total => total.Bytes);

        // A partly recalled file counts as online.
        public string[] ToCells() =>
        [
            $"{Totals.Sum(total => total.Files)}",
            ByteText.Of(Bytes),
            ByteText.Of(BytesOf(state => state != TotalKind.Released)),
            ByteText.Of(BytesOf(state => state == TotalKind.Released)),
            ByteText.Of(BytesOf(UsageStates.LacksCopy)),
            Name,
        ];

        public JsonObject ToJson()
        {
            var row = new JsonObject
            {
                ["name"] = NameText.Readable(Name),
                ["uid"] = Uid,
                ["files"] = Totals.Sum(total => total.Files),
                ["bytes"] = Bytes,
            };
            foreach (var state in UsageStates.All)
                row[$"{state.ToWord()}_bytes"] = BytesOf(other => other == state);
            return row;
        }

        private long BytesOf(Func<TotalKind, bool> counts) =>
            Totals.Where(total => counts(total.Kind)).Sum(total => total.Bytes);
    }
}
