using System;
using System.CommandLine;
using System.IO;
using System.Security.Cryptography;
using System.Threading.Tasks;
using ScoutFs.Cli.SelfTest.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Cli.Support;

namespace ScoutFs.Cli.SelfTest;

/// <summary><c>selftest-map</c>: the second process of checks that need one to exit, or to risk an in-page error.
/// </summary>
internal static class MappedReadCommand
{
    private const string Name = "selftest-map";
    private const string NoRecall = "--no-recall";

    /// <summary>The command.</summary>
    public static CliCommand Create()
    {
        var path = new Argument<string>("FILE") { Description = "A writable file, which is not changed." };
        var count = new Argument<int>("BYTES") { Description = "How much to read, at most." };
        var noRecall = new Option<bool>(NoRecall) { Description = "Windows: open with FILE_FLAG_OPEN_NO_RECALL." };
        var command = new CliCommand(Name, "Reads a file through a mapping, for the self-test.")
        {
            Hidden = true,
            IsTextOnly = true,
            Arguments = { path, count },
            Options = { noRecall },
            Examples = { new($"{Name} file 4096", "Print the SHA-256 of the first page") },
        };
        command.OnRun((parse, console, _) =>
        {
            try
            {
                var options = parse.GetValue(noRecall) ? OpenOptions.NoRecall : OpenOptions.None;
                using var view = MappedView.OfClosedFile(parse.GetRequiredValue(path), options);
                console.Print(HashOf(view.Load(0, (int)Math.Clamp(parse.GetValue(count), 0, view.LengthBytes))));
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
    public static void Verify(CheckContext test, string path, ReadOnlySpan<byte> expected, bool recalls = true)
    {
        string program = Environment.ProcessPath!;
        string[] command =
        [
            program,
            .. Path.GetFileNameWithoutExtension(program) == "dotnet" ? Environment.GetCommandLineArgs()[..1] : [],
            Name, path, $"{expected.Length}", .. recalls ? [] : new[] { NoRecall },
        ];
#pragma warning disable VSTHRD002 // A check runs on its own thread.
        string output = SupportBundle.RunAsync(command, test.Token).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        Expect.That(
            output.Contains(HashOf(expected), StringComparison.Ordinal),
            $"a mapped read by another process failed or got other data: {output.Trim()}");
    }

    private static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}
