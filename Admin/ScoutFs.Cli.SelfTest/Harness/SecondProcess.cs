using System;
using System.CommandLine;
using System.IO;
using System.Security.Cryptography;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary><c>selftest-map</c>: the second process of checks that need one to exit, to have another name or ID, or to
/// risk an in-page error.</summary>
internal static class SecondProcess
{
    private const string Name = "selftest-map";
    private const string NoRecall = "--no-recall";
    private const string ReadAs = "--read-as";
    private const string RenameTo = "--rename-to";

    /// <summary>The command.</summary>
    public static CliCommand Create()
    {
        var path = new Argument<string>("FILE") { Description = "A writable file, whose data is not changed." };
        var count = new Argument<int>("BYTES") { Description = "How much to read, at most." };
        var noRecall = new Option<bool>(NoRecall) { Description = "Windows: open with FILE_FLAG_OPEN_NO_RECALL." };
        var readAs = new Option<string?>(ReadAs)
        {
            HelpName = "TEXT",
            Description = "Windows: read a block without a mapping. The node sees TEXT in the command line.",
        };
        var renameTo = new Option<string?>(RenameTo) { HelpName = "PATH", Description = "Only rename the file." };
        var command = new CliCommand(Name, "Reads a file through a mapping, for the self-test.")
        {
            Hidden = true,
            IsTextOnly = true,
            Arguments = { path, count },
            Options = { noRecall, readAs, renameTo },
            Examples = { new($"{Name} file 4096", "Print the SHA-256 of the first page") },
        };
        command.OnRun((parse, console, _) =>
        {
            try
            {
                string file = parse.GetRequiredValue(path);
                if (parse.GetValue(renameTo) is { } target)
                    Expect.Succeeds(OsFiles.Rename(file, target), "rename");
                else if (parse.GetValue(readAs) is not null && OperatingSystem.IsWindows())
                    console.Print(HashOfBlock(file));
                else
                    console.Print(HashOfMapped(file, parse.GetValue(count), parse.GetValue(noRecall)));
                return Task.FromResult(0);
            }
            catch (Exception exception) when (exception is CheckStoppedException or ArgumentException)
            {
                throw new IOException(exception.Message, exception);
            }
        });
        return command;
    }

    /// <summary>Runs the command in a new process, and fails the check unless the file begins with these bytes.
    /// </summary>
    public static void VerifyMapped(CheckContext test, string path, ReadOnlySpan<byte> expected, bool recalls = true)
    {
        string[] options = recalls ? [] : [NoRecall];
        string output = Run(test, Environment.ProcessPath!, [path, $"{expected.Length}", .. options]);
        Expect.That(
            output.Contains(HashOf(expected), StringComparison.Ordinal),
            $"a mapped read by another process failed or got other data: {output}");
    }

    /// <summary>Reads the first block of a file in a copy of this program, with a text in its command line.</summary>
    /// <returns>The block's hash, or an error message.</returns>
    public static string Read(CheckContext test, string program, string text, string path) =>
        Run(test, program, [path, "0", ReadAs, text]);

    /// <summary>Renames a file in a new process, or fails the check.</summary>
    public static void Rename(CheckContext test, string from, string to)
    {
        string output = Run(test, Environment.ProcessPath!, [from, "0", RenameTo, to]);
        Expect.That(output.Length == 0, $"another process failed: {output}");
    }

    /// <summary>What the command prints for these bytes.</summary>
    public static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static string Run(CheckContext test, string program, string[] arguments)
    {
        string[] command =
        [
            program,
            .. Path.GetFileNameWithoutExtension(program) == "dotnet" ? Environment.GetCommandLineArgs()[..1] : [],
            Name, .. arguments,
        ];
#pragma warning disable VSTHRD002 // A check runs on its own thread.
        return CliPrograms.RunAsync(command, test.Token).GetAwaiter().GetResult().Trim();
#pragma warning restore VSTHRD002
    }

    private static string HashOfBlock(string path)
    {
        using var file = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        using var read = OverlappedCall.Read(file, 0);
        Expect.Succeeds(read.TryFinish(out var bytes), "read");
        return HashOf(bytes);
    }

    private static string HashOfMapped(string path, int count, bool neverRecalls)
    {
        using var view = MappedView.OfClosedFile(path, neverRecalls ? OpenOptions.NoRecall : OpenOptions.None);
        return HashOf(view.Load(0, (int)Math.Clamp(count, 0, view.LengthBytes)));
    }
}
