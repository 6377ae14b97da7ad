using System.Collections.Generic;
using System.Management.Automation;
using ScoutFs.PowerShell.Archiver;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A cmdlet that runs a subcommand of <c>scoutfs-archiver tape</c>.</summary>
public abstract class TapeCmdlet : ArchiverCmdlet
{
    /// <summary>The store.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true, HelpMessage = "The name of a tape store, if there are several.")]
    [ValidateNotNullOrEmpty]
    public string? Store { get; set; }

    /// <summary>What -WhatIf calls the store.</summary>
    internal string StoreTarget => Store ?? "tape store";

    /// <summary>Runs a subcommand, and returns the objects that it prints.</summary>
    internal IEnumerable<Json> RunTape(string command, params string[] arguments) =>
        RunArchiver($"tape {command}", [.. Option("--store", Store), .. arguments]);

    /// <summary>Runs a subcommand, and writes a result or an error for each of its subjects.</summary>
    internal void RunForResults(string command, params string[] arguments)
    {
        foreach (var answer in RunTape(command, arguments))
        {
            var result = new TapeResult(answer);
            if (answer["ok"].IsTrue)
            {
                WriteObject(result);
                continue;
            }

            string subject = result.Subject.Length > 0 ? result.Subject : result.Store;
            string message = $"{subject}: {CommandWords.Translate(result.Message)}";
            WriteError(new ScoutFsException("Failed", message).ToRecord(subject));
        }
    }
}
