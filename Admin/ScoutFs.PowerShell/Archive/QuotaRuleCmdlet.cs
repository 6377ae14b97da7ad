using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A cmdlet that is given a whole quota rule.</summary>
public abstract class QuotaRuleCmdlet : VolumeCmdlet
{
    /// <summary>Priority.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "0 to 255. The matching rule with the highest priority applies.")]
    [ValidateRange(0, 255)]
    public int Priority { get; set; }

    /// <summary>The total.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "The three parts of the name of the total that is compared with the limit, each like '13,L,-': a number; L "
        + "for that literal number, or P, U or G for the project, user or group ID of the operation; and S to match "
        + "only when that ID equals the number, otherwise -.")]
    [ValidateCount(3, 3)]
    public string[] Name { get; set; } = [];

    /// <summary>What is limited.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Create limits file creation. Write limits writing file data.")]
    [ValidateSet("Create", "Write")]
    public string Operation { get; set; } = "";

    /// <summary>The limit.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage = "The limit on the total.")]
    public ulong Limit { get; set; }

    /// <summary>Compares the count.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true, HelpMessage = "Compare the total's count, not its sum.")]
    public SwitchParameter OfCount { get; set; }

    /// <summary>Sends the rule, subject to ShouldProcess.</summary>
    /// <param name="call">Its name in archive.proto.</param>
    /// <param name="action">The verb that -WhatIf shows.</param>
    private protected void Send(string call, string action)
    {
        string rule = $"rule {Priority} {string.Join(" ", Name)} {Operation} {Limit}";
        var request = QuotaRule.RequestOf(Priority, Name, Operation, Limit, OfCount);
        if (!ShouldProcess(Volume ?? "the mounted volume", $"{action} {rule}"))
            return;
        _ = Call(call, Volume, request).ToList();
    }
}
