using System.CommandLine;
using System.Globalization;
using System.Linq;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Archive;

/// <summary><c>get-attr-x</c>, <c>set-attr-x</c> and the older <c>setattr</c>: what agents know and set of
/// files.</summary>
internal static class AttributeCommands
{
    private const string VersionIsZero = "data version must not be 0";

    // In the order in which they are printed, with their letters.
    private static readonly (ArchiveFields Field, string Name, char Letter, string Description)[] Fields =
    [
        (ArchiveFields.MetaSeq, "meta_seq", 'm', "Seq of the last change of anything."),
        (ArchiveFields.DataSeq, "data_seq", 'd', "Seq of the last change of contents."),
        (ArchiveFields.DataVersion, "data_version", 'v', "Version of the contents."),
        (ArchiveFields.OnlineBlocks, "online_blocks", 'n', "Blocks that are here."),
        (ArchiveFields.OfflineBlocks, "offline_blocks", 'f', "Blocks that are in the archive alone."),
        (ArchiveFields.Ctime, "ctime", 'c', "Time of the last change."),
        (ArchiveFields.Crtime, "crtime", 'r', "Time of creation."),
        (ArchiveFields.Size, "size", 's', "Size in bytes."),
        (ArchiveFields.Retention, "retention", 't', "1: nobody can change or remove the file."),
        (ArchiveFields.Project, "project_id", 'p', "Project id, which new files have from their directory."),
    ];

    /// <summary>Prints attributes.</summary>
    public static Command CreateGet()
    {
        var command = ArchiveCommand.Create(
            "get-attr-x",
            "Shows what archive agents know of a file: versions, blocks, times, retention, project.",
            new CliExample("get-attr-x /mnt/archive/film", "All of it"),
            new CliExample("get-attr-x -t /mnt/archive/film", "Whether it is under retention"));
        var options = Fields.Select(
            field => command.AddFlag(field.Description, $"--{field.Name}", $"-{field.Letter}")).ToList();
        var file = command.AddOperand("FILE", "A file or directory of a mounted volume.");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var wanted = Fields.Where((_, i) => parse.GetValue(options[i])).ToList();
            if (wanted.Count == 0)
                wanted = [.. Fields];
            string path = parse.GetValue(file)!;
            using var opened = await ArchiveFile.OpenAsync(path, false, cancellationToken);
            var asked = wanted.Aggregate(ArchiveFields.None, (all, field) => all | field.Field);
            var state = await ArchiveCommand.CallAsync(
                $"attr_x ioctl failed on '{path}'", () => opened.GetAttributesAsync(asked, cancellationToken));
            var values = wanted.Select(field => (field.Name, ValueOf(field.Field, state)));
            using var print = output(parse, console);
            if (print.IsJson)
            {
                print.PrintObject(values);
                return 0;
            }

            foreach (var (name, value) in values)
            {
                string text = string.Create(CultureInfo.InvariantCulture, $"{value}");
                print.Print(wanted.Count == 1 ? text : $"{name}: {text}");
            }

            return 0;
        });
        return command;
    }

    /// <summary>Sets attributes.</summary>
    public static Command CreateSet()
    {
        var command = ArchiveCommand.Create(
            "set-attr-x",
            "Sets what archive agents know of a file: retention, project, times; of a new file version and size, too.",
            new CliExample("set-attr-x -t 1 /mnt/archive/film", "Nobody can change or remove it any more"),
            new CliExample("set-attr-x -p 42 /mnt/archive/films", "New files in it belong to project 42"));
        command.Notes.Add("Needs an administrator. Seqs and blocks are the volume's own: what is given is ignored.");
        var options = Fields.Select(
            field => command.AddOption("VALUE", field.Description, $"--{field.Name}", $"-{field.Letter}")).ToList();
        var file = command.AddOperand("FILE", "A file or directory of a mounted volume.");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var given = Fields.Zip(options).ToDictionary(pair => pair.First.Field, pair => pair.Second);
            var changes = new SetFileRequest
            {
                Ctime = parse.GetTime(given[ArchiveFields.Ctime]),
                Crtime = parse.GetTime(given[ArchiveFields.Crtime]),
            };
            if (parse.GetNumber(given[ArchiveFields.DataVersion]) is { } version)
                changes.DataVersion = version != 0 ? version : throw new CliUsageException(VersionIsZero);
            if (parse.GetNumber(given[ArchiveFields.Size]) is { } size)
                changes.Size = size;
            if (parse.GetNumber(given[ArchiveFields.Retention]) is { } retention)
                changes.IsRetained = retention != 0;
            if (parse.GetNumber(given[ArchiveFields.Project]) is { } project)
                changes.ProjectId = project;
            string path = parse.GetValue(file)!;
            using var opened = await ArchiveFile.OpenAsync(path, false, cancellationToken);
            if (options.Any(option => parse.GetValue(option) is not null))
            {
                await ArchiveCommand.CallAsync(
                    $"attr_x ioctl failed on '{path}'", () => opened.SetAttributesAsync(changes, cancellationToken));
            }

            return 0;
        });
        return command;
    }

    /// <summary>Sets version, size and times of a file that is being restored.</summary>
    public static Command CreateSetOlder()
    {
        var command = ArchiveCommand.Create(
            "setattr",
            "Gives a new file the version, size and times of one that is in the archive.",
            new CliExample("setattr -V 5 -s 1048576 -o /mnt/archive/film", "Readers wait until it is brought back"));
        command.Notes.Add("Needs an administrator. Size and both times are always set, to 0 when they are not given.");
        var ctime = command.AddOption("SECS.NSECS", "Time of the last change.", "--ctime", "-t");
        var crtime = command.AddOption("SECS.NSECS", "Time of creation.", "--crtime", "-r");
        var version = command.AddOption("VERSION", "Version of the contents, not 0.", "--data-version", "-V");
        var size = command.AddOption("SIZE", "Size in bytes; suffixes K, M, G, T, P.", "--size", "-s");
        var offline = command.AddFlag("All of that size is in the archive.", "--offline", "-o");
        var file = command.AddOperand("FILE", "A file of a mounted volume that never had contents.");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong? dataVersion = parse.GetNumber(version);
            if (dataVersion == 0)
                throw new CliUsageException(VersionIsZero);
            ulong? bytes = parse.GetNumber(size);
            if (bytes is not null && dataVersion is null)
                throw new CliUsageException("must provide data-version if using --size option");
            if (parse.GetValue(offline) && bytes is null)
                throw new CliUsageException("must provide size if using --offline option");
            string path = parse.GetValue(file)!;
            using var opened = await ArchiveFile.OpenAsync(path, true, cancellationToken);
            await ArchiveCommand.CallAsync($"setattr_more ioctl failed on '{path}'", () => opened.RestoreAsync(
                dataVersion ?? 0,
                bytes ?? 0,
                parse.GetValue(offline),
                parse.GetTime(ctime) ?? new Time(),
                parse.GetTime(crtime) ?? new Time(),
                cancellationToken));
            return 0;
        });
        return command;
    }

    private static object ValueOf(ArchiveFields field, FileState state) => field switch
    {
        // Nanoseconds are a plain number, not a fraction, as on Linux.
        ArchiveFields.Ctime => TextOf(state.Ctime),
        ArchiveFields.Crtime => TextOf(state.Crtime),
        ArchiveFields.Retention => state.IsRetained ? 1UL : 0UL,
        ArchiveFields.MetaSeq => state.MetaSeq,
        ArchiveFields.DataSeq => state.DataSeq,
        ArchiveFields.DataVersion => state.DataVersion,
        ArchiveFields.OnlineBlocks => state.OnlineBlocks,
        ArchiveFields.OfflineBlocks => state.OfflineBlocks,
        ArchiveFields.Size => state.Size,
        _ => state.ProjectId,
    };

    private static string TextOf(Time time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.Seconds}.{time.Nanoseconds}");
}
