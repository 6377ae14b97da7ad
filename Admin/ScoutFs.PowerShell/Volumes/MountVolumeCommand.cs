using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Mount-ScoutFsVolume.</summary>
[Cmdlet(VerbsData.Mount, "ScoutFsVolume", SupportsShouldProcess = true)]
[OutputType(typeof(MountedVolume))]
[SameAs("mount")]
[Example("Mount-ScoutFsVolume $meta $data S:", "Mount a volume")]
[Example("Mount-ScoutFsVolume $meta $data S: -Option @{ ro = $true; noatime = $true }", "With mount options")]
public sealed class MountVolumeCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("mount META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [SameAs("mount DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>The mount point.</summary>
    [Parameter(Mandatory = true, Position = 2, ValueFromPipelineByPropertyName = true, HelpMessage =
        "A free drive, or a directory: on Linux one that exists, on Windows one that does not.")]
    public string MountPoint { get; set; } = "";

    /// <summary>Mount options.</summary>
    [Parameter(HelpMessage =
        "Mount options by name; $true for those without a value. \"scoutfsd --help\" lists them.")]
    public IDictionary? Option { get; set; }

    /// <summary>Takes the volume over from a holder that is down.</summary>
    [Parameter]
    [SameAs("mount --take-over")]
    public SwitchParameter TakeOver { get; set; }

    /// <summary>Does not use the Windows service.</summary>
    [Parameter]
    [SameAs("mount --no-service")]
    public SwitchParameter NoService { get; set; }

    /// <summary>Mount options as one word of a command line; null if there are none.</summary>
    internal static string? OptionsWord(IDictionary? options) =>
        string.Join(",", WordsOf(options ?? new Hashtable())) is { Length: > 0 } list ? $"--options={list}" : null;

    /// <inheritdoc/>
    protected override void Run()
    {
        string mountPoint = ResolveMountPoint(MountPoint);
        string devices = $"the volume on {MetaDevice} and {DataDevice}";
        bool isWanted = TakeOver
            ? Dares(devices, "Take over and mount", $"If another host still uses {devices}, this corrupts it.")
            : ShouldProcess(devices, $"Mount at {mountPoint}");
        if (!isWanted)
            return;
        _ = RunCommand(
            "mount",
            OptionsWord(Option),
            TakeOver ? "--take-over" : null,
            NoService ? "--no-service" : null,
            "--",
            ResolveDevice(MetaDevice),
            ResolveDevice(DataDevice),
            mountPoint);
        foreach (var status in Call("GetStatus", mountPoint))
            WriteObject(new MountedVolume(status["answer"]));
    }

    private static IEnumerable<string> WordsOf(IDictionary options) => options.Cast<DictionaryEntry>()
        .Where(option => option.Value is not false)
        .Select(option => option.Value is null or true ? $"{option.Key}" : $"{option.Key}={option.Value}")
        .OrderBy(word => word, System.StringComparer.Ordinal);
}
