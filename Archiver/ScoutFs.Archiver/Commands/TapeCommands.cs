using System;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeMoving;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>tape</c>, and its subcommands that the mover executes. They need no mounted volume.</summary>
internal static class TapeCommands
{
    private static readonly TimeSpan FirstNotice = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan NoticeInterval = TimeSpan.FromMinutes(1);

    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host) => new("tape", "Manages the drives and cartridges of tape stores.")
    {
        TapeListCommands.CreateDiscover(host),
        TapeListCommands.CreateList(host),
        TapeStateCommands.CreateDrives(host),
        CreateTest(host),
        CreateJob(
            host,
            "label",
            "Adds blank cartridges to the store.",
            ArgumentArity.OneOrMore,
            ("--force", "Destroy foreign or unreadable data.")),
        CreateJob(
            host,
            "flush",
            "Writes all waiting data and the catalogue to tape now.",
            null,
            ("--evict", "Then remove the file data from the cache.")),
        CreateJob(host, "import", "Moves cartridges from the library's ports to slots.", null),
        CreateJob(host, "export", "Moves cartridges to ports, or ejects them.", ArgumentArity.OneOrMore),
        CreateJob(host, "close", "Prevents new writes to cartridges, which are still read.", ArgumentArity.OneOrMore),
        CreateJob(host, "reopen", "Undoes \"close\".", ArgumentArity.OneOrMore),
        TapeListCommands.CreateFiles(host),
        TapeListCommands.CreateNeeded(host),
        CreateJob(host, "verify", "Reads cartridges, and compares all checksums.", ArgumentArity.OneOrMore),
        CreateJob(host, "repack", "Moves the data that is still needed to other cartridges.", ArgumentArity.OneOrMore),
        CreateJob(
            host, "reuse", "Erases repacked cartridges, after reading the new copies.", ArgumentArity.OneOrMore),
        CreateJob(host,
            "forget", "Gives up lost cartridges, so that their copies count as missing.", ArgumentArity.OneOrMore),
        CreateJob(
            host,
            "clean",
            "Cleans drives with a cartridge whose barcode begins with CLN. Without a changer, it clears their "
            + "requests for cleaning.",
            ArgumentArity.ZeroOrMore),
        CreateJob(
            host, "disable", "Stops the use of drives on all nodes, and tries to empty them.", ArgumentArity.OneOrMore),
        CreateJob(host, "enable", "Returns drives to use, and forgets their failures.", ArgumentArity.OneOrMore),
        TapeStateCommands.CreateJobs(host),
        CreateJob(host, "cancel", "Ends jobs that are running.", ArgumentArity.OneOrMore),
        CreateJob(
            host,
            "takeover",
            "Confirms that all unresponsive movers have stopped, so that their drives can be used.",
            ArgumentArity.ZeroOrMore,
            ("--force", "Also remove a reservation that is not this store's, which aborts its holder.")),
        CreateJob(host, "upgrade", "Lets an older cache keep an index. Older archivers then refuse it.", null),
        CreateJob(host, "scan", "Reads the indexes of cartridges into the cache.", ArgumentArity.ZeroOrMore),
        CreateJob(
            host,
            "recover",
            "Rebuilds a lost cache, or a damaged run of its index, from the tapes. Repeat it to continue.",
            null,
            ("--partial", "Finish although cartridges are missing or unreadable.")),
    };

    /// <summary>Adds the options that all subcommands for a store have.</summary>
    public static (Option<string?> Store, Option<bool> Json) AddCommon(ArchiverCommand command)
    {
        var options =
            (command.AddValue<string?>("--store", "STORE", "The tape store, if there are several."), AddJson(command));
        _ = command.AddConfig();
        return options;
    }

    /// <summary>Adds the option for programs that poll.</summary>
    public static Option<bool> AddCached(ArchiverCommand command) =>
        command.AddFlag("--cached", "Rely on what the mover last recorded, without using the library.");

    /// <summary>Adds --json.</summary>
    public static Option<bool> AddJson(ArchiverCommand command) =>
        command.AddFlag("--json", "Print one JSON object per line.");

    /// <summary>Adds the operand BARCODE.</summary>
    public static Argument<string[]> AddBarcodes(ArchiverCommand command, ArgumentArity arity)
    {
        var barcodes = command.AddOperand<string[]>(
            "BARCODE",
            arity,
            arity.MinimumNumberOfValues > 0
                ? "A cartridge."
                : "A cartridge. [default: the data cartridges in slots and in this store's enabled drives]");
        barcodes.Validators.Add(ValidateBarcodes);
        return barcodes;
    }

    /// <summary>The tape stores that a command line selects.</summary>
    public static List<StoreSettings> Choose(ArchiverSettings settings, string? name) => settings.Stores
        .Where(store =>
            store.Tape is not null && store.Name.Equals(name ?? store.Name, StringComparison.OrdinalIgnoreCase))
        .ToList() is { Count: > 0 } stores
        ? stores
        : throw new NodeException(
            $"The configuration has no store {(name is null ? "" : $"\"{name}\" ")}with the group \"tape\".",
            ExitCodes.Usage);

    /// <summary>Runs a job with a progress line. Without a terminal, a line at intervals says what takes so long.
    /// </summary>
    public static Task ExecuteAsync(
        ArchiverHost host,
        StoreSettings store,
        TapeJob job,
        Action<TapeJobReply.Result> finish,
        CancellationToken end,
        bool detaches = false)
    {
        var (text, start, due) = ("starting", host.Time.GetTimestamp(), FirstNotice);
        return ProgressLine.RunAsync(
            () => text, write => host.MakeTapeMover(store, new MoverReport(host.Time, write)).ExecuteAsync(
            job,
            progress =>
            {
                text = NameText.Escape(progress);
                if (!Console.IsErrorRedirected || MarkedErrors.IsRequested || host.Time.GetElapsedTime(start) < due)
                    return;
                due += NoticeInterval;
                write($"Still {text}.");
            },
            finish,
            end,
            detaches));
    }

    private static void ValidateBarcodes(ArgumentResult result)
    {
        foreach (string word in result.Tokens.Select(token => token.Value))
        {
            if (!TapeLabel.IsName(word) || word[0] == '-')
                result.AddError($"'{word}' is neither an option nor a barcode of up to 32 letters, digits, - and _.");
        }
    }

    private static Command CreateJob(
        ArchiverHost host,
        string verb, string description, ArgumentArity? arity, (string Name, string Help)? flag = null)
    {
        var command = new ArchiverCommand(host, verb, description);
        bool takesBarcodes = verb is not ("clean" or "takeover" or "disable" or "enable" or "cancel");
        var operands = arity is not { } count ? null
            : takesBarcodes ? AddBarcodes(command, count)
            : verb == "cancel" ? command.AddOperand<string[]>("JOB", count, "An ID from \"tape jobs\".")
            : command.AddOperand<string[]>(
                "DRIVE",
                count,
                "As in tape.drives." + (count.MinimumNumberOfValues > 0 ? ""
                    : verb == "takeover" ? " [default: all enabled ones; --force omits those of other nodes]"
                    : " [default: all enabled ones that the mover reaches or that ask for cleaning]"));
        if (!takesBarcodes)
            ArchiverCommand.ValidatePaths(operands!);
        var option = flag is var (name, help) ? command.AddFlag(name, help) : null;
        var erase = verb != "label" ? null
            : command.AddValue<string?>("--erase-store", "ID", "Destroy data of the tape store with this ID.");
        var detach = !new TapeJob(verb, []).IsLong ? null
            : command.AddFlag("--detach", "Return when the running archiver has begun the job.");
        return WithJob(host, command, detach, null, parse => new TapeJob(
            verb,
            [.. (operands is null ? [] : parse.GetValue(operands) ?? [])
                .Select(one => takesBarcodes ? one.ToUpperInvariant() : one).Distinct()],
            option is not null && parse.GetValue(option),
            erase is null ? null : parse.GetValue(erase)));
    }

    private static Command CreateTest(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host, "test", "Tests the drives and the library with a blank cartridge, which counts as blank afterwards.");
        var barcode = command.AddOperand<string>("BARCODE", ArgumentArity.ExactlyOne, "A blank cartridge.");
        barcode.Validators.Add(ValidateBarcodes);
        var drives = command.AddValue<string[]>(
            "--drive", "DRIVE", "As in tape.drives. [default: all enabled ones that the mover reaches]");
        var megabytes = command.AddValue<int?>("--megabytes", "N", "What each drive writes. [default: 1024]");
        megabytes.Validators.Add(result =>
        {
            if (result.Tokens is [var token]
                && (!int.TryParse(token.Value, out int count) || count is < 1 or > 100_000))
                result.AddError("--megabytes must be a number from 1 to 100000.");
        });
        var trace = command.AddValue<string?>("--trace", "FILE", "Write the SCSI commands to this new file.");
        return WithJob(host, command, null, trace, parse =>
            new TapeJob("test", [parse.GetRequiredValue(barcode).ToUpperInvariant()])
            {
                Drives = parse.GetValue(drives),
                Bytes = (long)(parse.GetValue(megabytes) ?? 1024) << 20,
            });
    }

    private static Command WithJob(
        ArchiverHost host,
        ArchiverCommand command,
        Option<bool>? detach,
        Option<string?>? trace,
        Func<ParseResult, TapeJob> makeJob)
    {
        var (only, json) = AddCommon(command);
        return command.WithStores(async (tracked, parse, end) =>
        {
            var (stores, job) = (Choose(command.ReadSettings(parse), parse.GetValue(only)), makeJob(parse));
            if (stores.Count > 1 && job.Verb is not ("flush" or "import"))
                throw new NodeException("There are several tape stores. Choose one with --store.", ExitCodes.Usage);
            await using var traced = trace is not null && parse.GetValue(trace) is { } file ? CreateTrace(file) : null;
            bool isOk = true, detaches = detach is not null && parse.GetValue(detach);
            foreach (var store in stores)
            {
                var failure = await Attempt.CatchAsync(
                    () => ExecuteAsync(host, store, job, result => Print(store, result), end, detaches),
                    TapePool.IsFailure);
                if (failure is not null)
                    Print(store, TapeJobReply.Result.Of("", failure));
            }

            return isOk ? ExitCodes.Success : ExitCodes.Failed;

            void Print(StoreSettings store, TapeJobReply.Result result)
            {
                isOk &= result.IsOk;
                var line = new JsonObject
                {
                    ["store"] = store.Name,
                    ["subject"] = result.Subject,
                    ["ok"] = result.IsOk,
                    ["message"] = result.Message,
                };
                string subject = result.Subject is "" ? $"Store \"{store.Name}\"" : result.Subject;
                string text = $"{subject}: {result.Message}";
                traced?.Write($"# {text}\n{result.Trace}");
                if (result.IsFault)
                    tracked.NoteMoverFailure(store, text);
                if (parse.GetValue(json))
                    Console.WriteLine(line.ToJsonString());
                else
                    (result.IsOk ? Console.Out : Console.Error).WriteLine(NameText.Escape(text));
            }
        });
    }

    private static StreamWriter CreateTrace(string file)
    {
        try
        {
            var writer = new StreamWriter(PrivateFile.Open(file));
            writer.Write("# Each command has its start and duration in seconds, its repetitions, and its device.\n");
            return writer;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new NodeException($"Cannot create the trace: {exception.Message} Name a new file.", ExitCodes.Usage);
        }
    }
}
