using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using ScoutFs.AdminApi;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Archive;

/// <summary>Commands about inodes by their numbers: which have changed, which exist, what they are called.</summary>
internal static class InodeCommands
{
    // So many lines have one above them that says what they are.
    private const int HeadedLines = 25;

    /// <summary>Prints an inode number.</summary>
    public static void PrintIno(ArchiveOutput print, ulong ino) => print.PrintEntry(
        () => ino.ToString(CultureInfo.InvariantCulture), json => json.Member("ino", ino));

    /// <summary>The change feed.</summary>
    public static Command CreateWalk()
    {
        const string position = "a seq, or SEQ.0.INO; -1 is the greatest.";
        var command = ArchiveCommand.Create(
            "walk-inodes",
            "Lists files in the order of their last change: how archive agents find what is new.",
            new CliExample("walk-inodes -p /mnt/archive -- data_seq 0 -1", "Everything with contents"),
            new CliExample("walk-inodes -p /mnt/archive -- meta_seq 1187 -1", "What has changed since seq 1187"));
        command.Notes.Add(
            "Only what is durable is listed (committed_seq of \"scoutfs statfs\"). A lone -- has to stand before "
            + "operands that begin with a dash.");
        var path = command.AddPath();
        var index = command.AddOperand(
            "INDEX", "meta_seq: any change; data_seq: changes of contents.", "must provide index name");
        var first = command.AddOperand("FIRST", $"First place: {position}", "must provide first position");
        var last = command.AddOperand("LAST", $"Last place, included: {position}", "must provide last position");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            string name = parse.GetValue(index)!;
            var order = name.ToUpperInvariant() switch
            {
                "META_SEQ" => InodeIndex.MetaSeq,
                "DATA_SEQ" => InodeIndex.DataSeq,
                _ => throw new LinuxFailureException(
                    CliErrno.Invalid, $"unknown index '{name}', try 'meta_seq' or 'data_seq'"),
            };
            var from = ParsePlace(parse.GetValue(first)!, "first", 0);
            var to = ParsePlace(parse.GetValue(last)!, "last", ulong.MaxValue);
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            int count = 0;
            return await ArchiveCommand.ListAsync(
                "walk_inodes ioctl failed",
                opened.WalkInodesAsync(order, from, to, cancellationToken),
                place =>
                {
                    if (count % HeadedLines == 0 && !print.IsJson)
                        print.Print($"{"#",-20} {"major",-20} {"minor",-10} {"ino",-20}");
                    print.PrintEntry(
                        () => string.Create(
                            CultureInfo.InvariantCulture, $"{count,-20} {place.Seq,-20} {0,-10} {place.Ino,-20}"),
                        json =>
                        {
                            json.Member("seq", place.Seq);
                            json.Member("ino", place.Ino);
                        });
                    count++;
                });
        });
        return command;
    }

    /// <summary>Paths of an inode.</summary>
    public static Command CreatePath()
    {
        var command = ArchiveCommand.Create(
            "ino-path",
            "Shows every path of an inode number, from the root of the volume.",
            new CliExample("ino-path -p /mnt/archive 11286", "A line for each hard link"));
        command.Notes.Add("Needs an administrator. The root, and numbers of no file, have no path.");
        var path = command.AddPath();
        var ino = AddIno(command);
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong number = ArchiveCommand.ToNumber(parse.GetValue(ino)!);
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "ino_path ioctl failed",
                opened.ListPathsAsync(number, cancellationToken),
                found => print.PrintEntry(() => found, json => json.Member("path", found)));
        });
        return command;
    }

    /// <summary>Directory entries of an inode.</summary>
    public static Command CreateEntries()
    {
        var command = ArchiveCommand.Create(
            "get-referring-entries",
            "Lists the directory entries that name an inode number.",
            new CliExample("get-referring-entries -p /mnt/archive 11286", "Directory, position in it, type and name"));
        command.Notes.Add("Needs an administrator. Types are those of readdir(3): 4 directory, 8 file, 10 link.");
        var path = command.AddPath();
        var ino = AddIno(command);
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong number = ArchiveCommand.ToNumber(parse.GetValue(ino)!);
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "get_referring_entries ioctl failed",
                opened.ListLinksAsync(number, cancellationToken),
                link =>
                {
                    string name = ArchiveClient.ToText(link.Name);
                    print.PrintEntry(
                        () => string.Create(
                            CultureInfo.InvariantCulture,
                            $"dir {link.DirectoryIno} pos {link.Position} type {link.Type} name {name}"),
                        json =>
                        {
                            json.Member("dir", link.DirectoryIno);
                            json.Member("pos", link.Position);
                            json.Member("type", link.Type);
                            json.Member("name", name);
                        });
                });
        });
        return command;
    }

    /// <summary>Numbers that are in use.</summary>
    public static Command CreateAllocated()
    {
        var command = ArchiveCommand.Create(
            "get-allocated-inos",
            "Lists the inode numbers in use, from one on to the end of its group of 1024.",
            new CliExample("get-allocated-inos -p /mnt/archive -i 1024", "Those of 1024 to 2047"),
            new CliExample("get-allocated-inos -p /mnt/archive -s -i 1042", "1042, if there is such a file"));
        command.Notes.Add("Needs an administrator.");
        var path = command.AddPath();
        var ino = command.AddOption("INO", "First number.", "--ino", "-i");
        var single = command.AddFlag("Only this number.", "--single", "-s");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong first = parse.RequireNumber(ino, "starting inode number");
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            var inos = await ArchiveCommand.CallAsync(
                "get_allocated_inos ioctl failed", () => opened.ListInodesAsync(first, cancellationToken));
            using var print = output(parse, console);
            foreach (ulong found in inos.Where(found => found == first || !parse.GetValue(single)))
                PrintIno(print, found);
            return 0;
        });
        return command;
    }

    private static Argument<string?> AddIno(CliCommand command) =>
        command.AddOperand("INO", "Inode number, as ls -i shows it.", "must provide inode number");

    // Linux takes one number or three. Its complaint about others names them as far as it has read them.
    private static InodePlace ParsePlace(string text, string which, ulong rest)
    {
        string[] parts = text.Split('.');
        ulong[] numbers = [0, 0, rest];
        string? fault = parts.Length is 1 or 3 ? null : parts[^1];
        for (int i = 0; i < Math.Min(parts.Length, numbers.Length) && fault is null; i++)
        {
            if (NumberParser.TryParse(parts[i], out numbers[i]) is not null)
                fault = parts[i];
        }

        if (fault is null)
            return new InodePlace { Seq = numbers[0], Ino = numbers[2] };
        throw new LinuxFailureException(
            CliErrno.Invalid,
            $"bad index pos at '{fault}'\ninvalid {which} position '{parts[0]}', try '1.2.3' or '-1'");
    }
}
