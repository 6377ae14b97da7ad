using System.Collections;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>What the cmdlets that create and join a cluster have in common.</summary>
public abstract class ClusterSetupCmdlet : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("cluster join META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [SameAs("cluster join DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>Where to mount.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [SameAs("cluster join DIR")]
    public string MountPoint { get; set; } = "";

    /// <summary>The Redfish file.</summary>
    [Parameter]
    [SameAs("cluster join --redfish")]
    public string? Redfish { get; set; }

    /// <summary>This host's fence program.</summary>
    [Parameter]
    [SameAs("cluster join --fence-program")]
    public string? FenceProgram { get; set; }

    /// <summary>Name in the configuration.</summary>
    [Parameter]
    [SameAs("cluster join --name")]
    public string? Name { get; set; }

    /// <summary>Mount options.</summary>
    [Parameter(HelpMessage =
        "Mount options by name; $true for those without a value. \"scoutfsd --help\" lists them.")]
    public IDictionary? Option { get; set; }

    /// <summary>Another configuration file.</summary>
    [Parameter]
    [SameAs("cluster join --config")]
    public string? Configuration { get; set; }

    /// <summary>Does not enable the service.</summary>
    [Parameter]
    [SameAs("cluster join --no-service")]
    public SwitchParameter NoService { get; set; }

    /// <summary>Runs the command and writes its result.</summary>
    /// <param name="verb">"init" or "join".</param>
    /// <param name="own">Its own options; null ones are left out.</param>
    protected void SetUp(string verb, params string?[] own) => WriteObject(new ClusterMembership(RunCommand(
    [
        "cluster",
        verb,
        "--json",
        .. own,
        Redfish is null ? null : $"--redfish={Resolve(Redfish)}",
        FenceProgram is null ? null : $"--fence-program={Resolve(FenceProgram)}",
        Configuration is null ? null : $"--config={Resolve(Configuration)}",
        Name is null ? null : $"--name={Name}",
        MountVolumeCommand.OptionsWord(Option),
        NoService ? "--no-service" : null,
        "--",
        ResolveDevice(MetaDevice),
        ResolveDevice(DataDevice),
        ResolveMountPoint(MountPoint),
    ])));
}
