using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cli.Shared;

/// <summary>An example in a command's help.</summary>
/// <param name="CommandLine">The command line without the program name.</param>
/// <param name="Meaning">What it does, without a final period.</param>
internal sealed record CliExample(string CommandLine, string Meaning);

/// <summary>A command with examples, notes and the standard error handling.</summary>
internal sealed class CliCommand : Command
{
    /// <summary>Creates a command without options.</summary>
    /// <param name="name">The command name.</param>
    /// <param name="description">One or two sentences. The first appears in the command list.</param>
    public CliCommand(string name, string description)
        : base(name, description) => Validators.Add(result =>
        {
            CliArguments.RefuseEmpty(result);
            if (IsTextOnly)
                CliArguments.RefuseOtherBytes(result);
        });

    /// <summary>Rejects arguments that are not valid UTF-8, because the command passes them through string APIs that
    /// would alter them.</summary>
    public bool IsTextOnly { get; set; }

    /// <summary>The command mirrors the syntax and error messages of Linux scoutfs(8).</summary>
    public bool IsOfLinux { get; init; }

    /// <summary>Linux scoutfs has this command too, so scripts expect an errno line after every failure.</summary>
    public bool HasLinuxErrno { get; init; }

    /// <summary>The message that Linux scoutfs prints for each missing operand.</summary>
    public Dictionary<Argument, string> MissingOperands { get; } = [];

    /// <summary>Examples, printed at the end of help.</summary>
    public List<CliExample> Examples { get; } = [];

    /// <summary>Paragraphs after the options: what the command reads and writes, its exit codes.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Returns a last paragraph that needs the filesystem, which only help may access for it.</summary>
    public Func<string>? FindLastNote { get; init; }

    /// <summary>All paragraphs after the options.</summary>
    public IEnumerable<string> AllNotes => FindLastNote is null ? Notes : [.. Notes, FindLastNote()];

    /// <summary>Sets the command's action. <see cref="CliErrors.RunAsync"/> reports its failures.</summary>
    /// <param name="run">The action. Returns the exit code, 0 for success.</param>
    /// <param name="failureExitCode">Exit code of a failure, 1 unless the command's help says otherwise.</param>
    public void OnRun(Func<ParseResult, CliConsole, CancellationToken, Task<int>> run, int failureExitCode = 1) =>
        SetAction((parse, cancellationToken) =>
        {
            var console = (CliConsole)parse.InvocationConfiguration;
            return CliErrors.RunAsync(
                Name, console, failureExitCode, () => run(parse, console, cancellationToken), HasLinuxErrno);
        });
}
