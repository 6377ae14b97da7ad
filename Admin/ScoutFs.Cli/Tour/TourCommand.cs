using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Tour;

/// <summary><c>tour</c>: unpacks the sample volume and demonstrates commands on it.</summary>
internal static class TourCommand
{
    // Each step is a caption and a command line. META and DATA are replaced with the image paths.
    private static readonly (string Text, string[] Arguments)[] Steps =
    [
        ("List the top level of the tree:", ["volume", "tree", "META", "DATA", "--depth", "1"]),
        ("Show a file's attributes, hard links and extents:",
            ["volume", "stat", "META", "DATA", "/hard/orig"]),
        ("Print its contents:", ["volume", "cat", "META", "DATA", "/hard/orig"]),
        ("Find files larger than 1 MiB:",
            ["volume", "find", "META", "DATA", "--size", "+1M"]),
        ("Check the volume against every invariant of the format:", ["check", "META", "DATA"]),
    ];

    /// <summary>The command.</summary>
    public static Command Create(CliRunner run)
    {
        var directory = new Argument<string?>("DIR")
        {
            Description = "Directory for the sample's two image files. [default: a new temporary directory]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new CliCommand(
            "tour",
            "Demonstrates scoutfs on a sample volume written by Linux scoutfs. Needs about 30 MiB of disk space.")
        {
            IsTextOnly = true,
            Examples = { new("tour ./sample", "Take the tour and keep the sample in ./sample") },
        };
        command.Add(directory);
        command.OnRun((parse, console, cancellationToken) =>
            RunAsync(run, console, parse.GetValue(directory), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliRunner run, CliConsole console, string? directory, CancellationToken cancellationToken)
    {
        var sample = await TourSample.OpenAsync(console, directory, cancellationToken);
        console.Print(
            "This sample volume was written by Linux scoutfs. Like every volume, it has a metadata device and a");
        console.Print(
            "data device. Here they are sparse image files, which use far less space than their size.");
        console.Print($"  META     {sample.Meta}");
        console.Print($"  DATA     {sample.Data}");
        console.Print($"  scoutfs  {CliQuoting.Program}");
        foreach (var (text, arguments) in Steps)
        {
            console.Print(string.Empty);
            console.Print(text);
            console.Print($"$ scoutfs {string.Join(' ', arguments)}");
            string[] filled = Array.ConvertAll(arguments, argument => argument switch
            {
                "META" => sample.Meta,
                "DATA" => sample.Data,
                _ => argument,
            });
            await console.Output.FlushAsync(cancellationToken);
            int exitCode = await run(filled, console, cancellationToken);
            if (exitCode != 0)
                return exitCode;

            // The file has no trailing newline.
            if (arguments[1] == "cat")
                console.Print(string.Empty);
        }

        console.Print(string.Empty);
        console.Print(
            "Use --help with any command for details. The sample is kept, so you can try more, for example:");
        console.Print(
            $"$ {CliQuoting.Program} volume export {CliQuoting.Quote(sample.Meta)} "
            + $"{CliQuoting.Quote(sample.Data)} /links "
            + "./links");
        return 0;
    }
}
