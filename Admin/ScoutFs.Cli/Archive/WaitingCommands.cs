using System.CommandLine;
using System.Globalization;
using System.Linq;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Archive;

/// <summary><c>data-waiting</c> and <c>data-wait-err</c>: programs that wait for contents from the archive.</summary>
internal static class WaitingCommands
{
    // By their bits.
    private static readonly string[] Operations = ["read", "write", "change_size"];

    /// <summary>Lists what is waited for.</summary>
    public static Command CreateList()
    {
        var command = ArchiveCommand.Create(
            "data-waiting",
            "Lists the blocks of files that programs wait for, so that an archive agent can bring them back.",
            new CliExample("data-waiting -p /mnt/archive -I 0 -B 0", "All of this mount"));
        command.Notes.Add("Blocks have 4096 bytes. Programs on other nodes are listed there.");
        var path = command.AddPath();
        var ino = command.AddOption("INO", "Only what comes behind this inode number and block.", "--inode", "-I");
        var block = command.AddOption("BLOCK", "The block of that place.", "--block", "-B");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong afterIno = parse.RequireNumber(ino, "inode number");
            ulong afterBlock = parse.RequireNumber(block, "block number");
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var print = output(parse, console);
            return await ArchiveCommand.ListAsync(
                "data_waiting ioctl failed",
                opened.ListWaitingAsync(afterIno, afterBlock, cancellationToken),
                waiting =>
                {
                    string ops = string.Join(
                        ',', Operations.Where((_, bit) => (waiting.Operations & (1 << bit)) != 0));
                    print.PrintEntry(
                        () => string.Create(
                            CultureInfo.InvariantCulture, $"ino {waiting.Ino} iblock {waiting.Block} ops {ops}"),
                        json =>
                        {
                            json.Member("ino", waiting.Ino);
                            json.Member("block", waiting.Block);
                            json.Member("ops", ops);
                        });
                });
        });
        return command;
    }

    /// <summary>Ends waits with an error.</summary>
    public static Command CreateFail()
    {
        var command = ArchiveCommand.Create(
            "data-wait-err",
            "Ends waits for archived contents with an error, as when the archive cannot be read.",
            new CliExample(
                "data-wait-err -p /mnt/archive -I 1042 -V 5 -F 0 -C 4096 -O read -E -5",
                "Who reads the first block of inode 1042 gets \"Input/output error\""));
        command.Notes.Add("Needs an administrator. All options but --path must be there.");
        var path = command.AddPath();
        var ino = command.AddOption("INO", "Inode number of the file.", "--inode", "-I");
        var version = command.AddOption("VERSION", "Its data version; not compared.", "--version", "-V");
        var offset = command.AddOption("OFFSET", "First byte.", "--offset", "-F");
        var count = command.AddOption("COUNT", "Bytes.", "--count", "-C");
        var op = command.AddOption("OP", "What is waited with: read, write or change_size.", "--op", "-O");
        var err = command.AddOption("ERROR", "Number of an error of Linux, -4095 to -1.", "--err", "-E");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            const long greatestErrno = 4095;
            ulong file = parse.RequireNumber(ino, "inode number");
            ulong dataVersion = parse.RequireNumber(version, "data version");
            ulong from = parse.RequireNumber(offset, "offset");
            ulong bytes = parse.RequireNumber(count, "count");
            string name = parse.GetValue(op) ?? throw new CliUsageException("must provide operation with --op");
            int bit = System.Array.IndexOf(Operations, name);
            if (bit < 0)
                throw new CliUsageException($"invalid operation '{name}', there are {string.Join(", ", Operations)}");
            long error = (long)parse.RequireNumber(err, "error");
            if (error is >= 0 or < -greatestErrno)
                throw new CliUsageException("error must be -4095 to -1");
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            int found = await ArchiveCommand.CallAsync(
                "data_wait_err returned -1: error",
                () => opened.FailWaitingAsync(
                    file, dataVersion, from, bytes, (WaitingOperation)(1 << bit), (int)-error, cancellationToken),
                CliErrno.Io);
            console.Print(string.Create(CultureInfo.InvariantCulture, $"data_wait_err found {found} waiters."));
            return 0;
        });
        return command;
    }
}
