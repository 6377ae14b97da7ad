using System;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Get-ScoutFsVolumeOption.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsVolumeOption")]
[OutputType(typeof(VolumeOption))]
[System.ComponentModel.Description("Shows the effective mount options of a mounted volume.")]
[Example("Get-ScoutFsVolumeOption -Volume S:", "All options")]
[Example("Get-ScoutFsVolumeOption data_prealloc*", "Options that match a pattern")]
public sealed class GetVolumeOptionCommand : VolumeCmdlet
{
    /// <summary>The name.</summary>
    [Parameter(Position = 0, HelpMessage = "Names of options, with wildcards. Default: all.")]
    [ArgumentCompleter(typeof(OptionNameCompleter))]
    [SupportsWildcards]
    public string Name { get; set; } = "*";

    /// <inheritdoc/>
    protected override void Run()
    {
        var pattern = WildcardPattern.Get(Name, WildcardOptions.IgnoreCase);
        foreach (var message in Call("GetStatus", Volume))
        {
            var options = message["answer"]["options"].Members
                .Where(option => pattern.IsMatch(option.Key))
                .OrderBy(option => option.Key, StringComparer.Ordinal)
                .ToList();
            foreach (var option in options)
                WriteObject(new VolumeOption(message["mountPoint"].Text, option.Key, option.Value.Text));
            if (options.Count == 0 && !WildcardPattern.ContainsWildcardCharacters(Name))
            {
                throw new ScoutFsException(
                    "NotFound", $"The mount has no option {Name}. Run Get-ScoutFsVolumeOption to list its options.");
            }
        }
    }
}
