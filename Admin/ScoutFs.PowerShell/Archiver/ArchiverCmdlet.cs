using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet that runs a command of <c>scoutfs-archiver</c>.</summary>
public abstract class ArchiverCmdlet : ScoutFsCmdlet
{
    /// <summary>The archiver's configuration.</summary>
    [Parameter(HelpMessage = "The archiver's configuration file. Default: the standard archiver.json.")]
    public string? Configuration { get; set; }

    /// <summary>Runs a command, such as "status" or "tape list".</summary>
    /// <returns>The objects that it prints with --json.</returns>
    internal IEnumerable<Json> RunArchiver(string command, params string[] arguments)
    {
        string[] words =
            [.. command.Split(' '), "--json", .. Option("--config", FullPathOf(Configuration)), .. arguments];
        return Ask(("archiver", words)).Select(message => message["answer"]);
    }

    /// <summary>Runs a command for files, and writes a result or an error for each.</summary>
    internal void RunForFiles(string command, params string[] arguments)
    {
        foreach (var file in RunArchiver(command, arguments).Select(answer => new ArchiverResult(answer)))
        {
            if (file.Result == "failed")
                WriteError(new ScoutFsException("Failed", $"{file.FullName}: {file.Message}").ToRecord(file.FullName));
            else
                WriteObject(file);
        }
    }

    /// <summary>An option with its value; nothing if it has none.</summary>
    internal static string[] Option(string name, string? value) => value is null ? [] : [name, value];

    /// <summary>An option without a value; nothing if it is not set.</summary>
    internal static string[] Flag(string name, bool isSet) => isSet ? [name] : [];

    /// <summary>A path as typed, for a process with another working directory.</summary>
    internal string? FullPathOf(string? path) => path is null ? null : Resolve(path);
}
