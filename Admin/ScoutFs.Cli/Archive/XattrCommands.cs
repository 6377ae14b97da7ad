using System.CommandLine;
using System.Globalization;
using System.Linq;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Archive;

/// <summary>Commands for extended attributes whose names have scoutfs tags.</summary>
internal static class XattrCommands
{
    /// <summary>Finds files by a tagged name.</summary>
    public static Command CreateSearch()
    {
        var command = ArchiveCommand.Create(
            "search-xattrs",
            "Finds the files that have an extended attribute tagged srch, without walking the tree.",
            new CliExample(
                "search-xattrs -p /mnt/archive scoutfs.hide.srch.project7", "Print inode numbers; see ino-path"));
        command.Notes.Add(
            "Requires administrator privileges. Files whose attribute is not yet committed may be missing, and "
            + "listed files may no longer have it.");
        var path = command.AddPath();
        var name = command.AddOperand(
            "NAME", "Name of the attribute.", "must provide xattr containing .srch. scoutfs tag");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "search_xattrs ioctl failed",
                opened.SearchXattrsAsync(parse.GetValue(name)!, cancellationToken),
                ino => InodeCommands.PrintIno(print, ino));
        });
        return command;
    }

    /// <summary>Lists the xattrs that listxattr(2) omits.</summary>
    public static Command CreateListHidden()
    {
        var command = ArchiveCommand.Create(
            "list-hidden-xattrs",
            "Lists the extended attributes of a file that are tagged hide.",
            new CliExample("list-hidden-xattrs /mnt/archive/film", "List names; read values with getfattr -n"));
        var file = command.AddOperand("FILE", "A file or directory of a mounted volume.");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(parse.GetValue(file)!, false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "listxattr_hidden ioctl failed",
                opened.ListHiddenXattrsAsync(cancellationToken),
                found => print.PrintEntry(() => ToAscii(found), json => json.Member("name", found)));
        });
        return command;
    }

    /// <summary>Sums over attributes.</summary>
    public static Command CreateTotals()
    {
        var command = ArchiveCommand.Create(
            "read-xattr-totals",
            "Shows the totals of the extended attributes tagged totl.",
            new CliExample("read-xattr-totals -p /mnt/archive", "NAME = SUM, COUNT"));
        command.Notes.Add("Requires administrator privileges. Changes appear within 5 seconds of their commit.");
        var path = command.AddPath();
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "read_xattr_totals ioctl failed",
                opened.ListTotalsAsync(cancellationToken),
                total =>
                {
                    string totalName = string.Join('.', total.Name);
                    print.PrintEntry(
                        () => string.Create(
                            CultureInfo.InvariantCulture, $"{totalName} = {total.Sum}, {total.Count}"),
                        json =>
                        {
                            json.Member("name", totalName);
                            json.Member("total", total.Sum);
                            json.Member("count", total.Count);
                        });
                });
        });
        return command;
    }

    /// <summary>Lists the xattr index.</summary>
    public static Command CreateIndex()
    {
        const string description = "MAJOR.MINOR.INO; -1 is the maximum.";
        var command = ArchiveCommand.Create(
            "read-xattr-index",
            "Lists inodes sorted by the keys of their extended attributes tagged indx.",
            new CliExample("read-xattr-index -p /mnt/archive", "List the whole index"),
            new CliExample("read-xattr-index -p /mnt/archive 3.0.0 5.4000.-1", "List keys from 3.0 to 5.4000"));
        command.Notes.Add("Requires administrator privileges. Changes appear within 5 seconds of their commit.");
        var path = command.AddPath();
        var first = command.AddOperand("FIRST", $"First key: {description} [default: 0.0.0]", missing: null);
        var last = command.AddOperand("LAST", $"Last key, inclusive: {description} [default: 255.-1.-1]", null);
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var from = ParsePlace(parse.GetValue(first) ?? "0.0.0");
            var to = ParsePlace(parse.GetValue(last) ?? "255.-1.-1");
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "read_xattr_index ioctl failed",
                opened.ListXattrIndexAsync(from, to, cancellationToken),
                place => print.PrintEntry(
                    () => string.Create(CultureInfo.InvariantCulture, $"{place.Major}.{place.Minor} = {place.Ino}"),
                    json =>
                    {
                        json.Member("major", place.Major);
                        json.Member("minor", place.Minor);
                        json.Member("ino", place.Ino);
                    }));
        });
        return command;
    }

    private static XattrIndexPlace ParsePlace(string text)
    {
        string[] parts = text.Split('.');
        ulong[] numbers = new ulong[3];
        bool isValid = parts.Length == numbers.Length;
        for (int i = 0; i < numbers.Length && isValid; i++)
            isValid = NumberParser.TryParse(parts[i], out numbers[i]) is null;
        if (!isValid || numbers[0] > byte.MaxValue)
        {
            throw new LinuxFailureException(
                CliErrno.Invalid, $"invalid index position '{text}', try 'MAJOR.MINOR.INO' with a major of 0 to 255");
        }

        return new XattrIndexPlace { Major = (uint)numbers[0], Minor = numbers[1], Ino = numbers[2] };
    }

    // Like Linux scoutfs, print a question mark for each unprintable byte.
    private static string ToAscii(string name) => NameText.TryEncode(name, out byte[] bytes)
        ? string.Concat(bytes.Select(static letter => letter is >= 0x20 and < 0x7f ? (char)letter : '?'))
        : name;
}
