using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Get-ScoutFsVolume.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsVolume")]
[OutputType(typeof(MountedVolume))]
[SameAs("status")]
[Example("Get-ScoutFsVolume", "All mounted volumes")]
[Example("Get-ScoutFsVolume S: | Format-List", "Show all properties of one volume")]
[Example("Get-ScoutFsVolume | Where-Object State -ne Mounted", "List the volumes that have a problem")]
public sealed class GetVolumeCommand : ScoutFsCmdlet
{
    /// <summary>The mount points.</summary>
    [Parameter(Position = 0, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Mount points (drives or directories), with wildcards. Default: all volumes on this host.")]
    [Alias("MountPoint")]
    [ArgumentCompleter(typeof(MountPointCompleter))]
    [SupportsWildcards]
    public string[]? Volume { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var volumes = Ask(("nodes", true))
            .Select(message => new MountedVolume(message["answer"]))
            .OrderBy(volume => volume.MountPoint, System.StringComparer.Ordinal)
            .ToList();
        if (Volume is null)
        {
            WriteObject(volumes, enumerateCollection: true);
            return;
        }

        foreach (string name in Volume)
        {
            bool isPattern = WildcardPattern.ContainsWildcardCharacters(name);
            var pattern = WildcardPattern.Get(
                isPattern ? name : WildcardPattern.Escape(ResolveMountPoint(name).TrimEnd('\\')),
                System.IO.Path.DirectorySeparatorChar == '\\' ? WildcardOptions.IgnoreCase : WildcardOptions.None);
            var found = volumes.FindAll(volume => pattern.IsMatch(volume.MountPoint));
            WriteObject(found, enumerateCollection: true);
            if (found.Count == 0 && !isPattern)
            {
                Try(name, () => throw new ScoutFsException(
                    "NotFound", $"No volume is mounted at {name}. Run Get-ScoutFsVolume to list mounted volumes."));
            }
        }
    }
}
