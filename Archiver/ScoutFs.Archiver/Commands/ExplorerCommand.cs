using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Explorer;
using ScoutFs.Archiver.Files;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>explorer</c>: what the installer's context menu entries run. It needs no access to the configuration,
/// the store or the node, because the running archiver does the work.</summary>
internal static class ExplorerCommand
{
    private const string Name = "explorer";

    /// <summary>The command, which help does not list.</summary>
    public static Command Create()
    {
        var verb = new Argument<Verb>("VERB") { Description = "The menu entry." };
        verb.Validators.Add(result =>
        {
            if (Enum.TryParse(result.Tokens[0].Value, ignoreCase: true, out Verb value) && value > Verb.Status)
                result.AddError("The menu entries are recall, release, pin and status.");
        });
        var path = new Argument<string>("PATH") { Description = "A file or folder." };
        ArchiverCommand.ValidatePaths(path);
        var command = new Command(Name, "Runs an entry of Explorer's context menu.") { verb, path };
        command.Hidden = true;
        command.SetAction((parse, cancellationToken) => OperatingSystem.IsWindows()
            ? RunAsync(parse.GetValue(verb), parse.GetRequiredValue(path), cancellationToken)
            : throw new NodeException("This command runs only on Windows. Use recall, release, pin or versions."));
        return command;
    }

    /// <summary>Keeps the console that Explorer has opened until the user has read an error or the status.</summary>
    public static void HoldWindow(string[] args, int exitCode)
    {
        if (args is not [Name, var verb, ..] || Console.IsInputRedirected || (exitCode == 0 && verb != "status"))
            return;
        Console.WriteLine("Press Enter to close this window.");
        _ = Console.ReadLine();
    }

    [SupportedOSPlatform("windows")]
    private static async Task<int> RunAsync(Verb verb, string operand, CancellationToken cancellationToken)
    {
        // Explorer passes a drive as "S:\", in which the backslash escapes the quote.
        string path = operand.EndsWith('"') ? operand[..^1] + '\\' : operand;
        path = Path.GetFullPath(path);
        using var address =
            new VerbAddress(VerbAddress.Find(path) ?? throw new IOException(VerbAddress.NoArchiver(path)), path);
        var output = new FileOutput(
            verb switch { Verb.Recall => "recalled", Verb.Release => "released", _ => "pinned" }, isJson: false);
        VerbClient MakeClient(Action<NamedFile, ulong, FileResult> report) => new(
            verb,
            file => address.Issue(file, FileTicket.RightsFor(verb)),
            address.ConnectAsync,
            report,
            phase => output.Phase = phase);
        if (verb != Verb.Status)
        {
            Console.WriteLine(NameText.Escape(path));
            return await output.RunAsync(() => MakeClient(output.Add).RunAsync(path, cancellationToken));
        }

        var (count, exitCode) = (0, ExitCodes.Success);
        await ProgressLine.RunAsync(
            () => $"{count} files listed; {output.Phase ?? "asking the archiver"}",
            write => MakeClient((file, _, result) =>
            {
                count++;
                exitCode = result.Outcome == FileOutcome.Failed ? ExitCodes.Failed : exitCode;
                var lines = $"{result.Message}".Split('\n').Select(line => $"  {NameText.Escape(line)}");
                write(string.Join(Environment.NewLine, lines.Prepend(NameText.Escape(file.Path))));
            }).RunAsync(path, cancellationToken));
        if (count == 0)
            Console.WriteLine($"{NameText.Escape(path)} has no regular files.");
        return exitCode;
    }
}
