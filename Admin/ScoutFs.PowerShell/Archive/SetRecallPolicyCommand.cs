using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Set-ScoutFsRecallPolicy.</summary>
[Cmdlet(VerbsCommon.Set, "ScoutFsRecallPolicy", SupportsShouldProcess = true)]
[System.ComponentModel.Description(
    "Prevents processes, such as virus scanners and indexers, from recalling offline files. Their access fails "
    + "immediately. The policy lasts until unmount; the mount options recall and never_recall set it at mount time.")]
[Example("Set-ScoutFsRecallPolicy -DenyProcess clamd, updatedb", "Prevent scanners from recalling files")]
[Example("Set-ScoutFsRecallPolicy -ImplicitRecall $false", "Disable recalls for all processes")]
public sealed class SetRecallPolicyCommand : VolumeCmdlet
{
    /// <summary>Whether access triggers a recall.</summary>
    [Parameter(HelpMessage = "$false disables recalls. $true enables them, except for -DenyProcess.")]
    public bool? ImplicitRecall { get; set; }

    /// <summary>Processes that never trigger a recall.</summary>
    [Parameter(HelpMessage = "Names of processes that never trigger a recall. An empty list allows all.")]
    [AllowEmptyCollection]
    public string[]? DenyProcess { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        (string Name, string? Value)[] options =
        [
            ("recall", ImplicitRecall switch { true => "1", false => "0", null => null }),
            ("never_recall", DenyProcess is null ? null : string.Join(":", DenyProcess)),
        ];
        var given = options.Where(option => option.Value is not null).ToList();
        if (given.Count == 0)
        {
            throw new ScoutFsException(
                "Invalid", "Nothing to set. Specify -ImplicitRecall or -DenyProcess.");
        }

        string action = string.Join(", ", given.Select(option => $"{option.Name}={option.Value}"));
        if (!ShouldProcess(Volume ?? "the mounted volume", $"Set {action}"))
            return;
        foreach (var (name, value) in given)
            _ = Call("SetOption", Volume, ("name", name), ("value", value)).ToList();
    }
}
