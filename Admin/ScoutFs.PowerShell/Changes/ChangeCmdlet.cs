using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Changes;

/// <summary>A cmdlet that changes a running cluster. With -WhatIf it checks all nodes, like --dry-run.</summary>
public abstract class ChangeCmdlet : VolumeCmdlet
{
    /// <summary>Requests the change, and writes the message about its result.</summary>
    private protected void Change(string kind, string action, params (string, object?)[] fields)
    {
        string text = $"{action} on {Volume ?? "the mounted volume"}";
        bool isWanted = ShouldProcess(text + ".", text + "?", "Confirm", out var reason);
        if (!isWanted && reason != ShouldProcessReason.WhatIf)
            return;
        var reply = Call(
            "ChangeCluster", Volume, [("kind", "CHANGE_KIND_" + kind), ("isDryRun", !isWanted), .. fields]);
        WriteObject(ResultOf(CommandWords.Translate(reply.Single()["answer"]["text"].Text)));
    }

    /// <summary>Returns the output for the message about the result.</summary>
    private protected virtual object ResultOf(string message) => message;
}
