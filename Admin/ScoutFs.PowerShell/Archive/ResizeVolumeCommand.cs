using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Resize-ScoutFsVolume.</summary>
[Cmdlet(VerbsCommon.Resize, "ScoutFsVolume", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[SameAs("resize-devices")]
[System.ComponentModel.Description("A volume cannot shrink.")]
[Example("Resize-ScoutFsVolume -DataSize 20TB", "After the data disk has grown to 20 TB")]
public sealed class ResizeVolumeCommand : VolumeCmdlet
{
    private const int MetaBlockBytes = 1 << 16;
    private const int DataBlockBytes = 1 << 12;

    /// <summary>Size of the metadata device.</summary>
    [Parameter(HelpMessage = "New size of the metadata device, in bytes. Default: unchanged.")]
    public ulong MetaSize { get; set; }

    /// <summary>Size of the data device.</summary>
    [Parameter(HelpMessage = "New size of the data device, in bytes. Default: unchanged.")]
    public ulong DataSize { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (MetaSize == 0 && DataSize == 0)
            throw new ScoutFsException("Invalid", "No size was given. Specify -MetaSize or -DataSize.");
        string sizes = string.Join(", ", new[] { ("metadata", MetaSize), ("data", DataSize) }
            .Where(device => device.Item2 > 0)
            .Select(device => $"{device.Item1} to {SizeText.Of(device.Item2)}"));
        if (!ShouldProcess(Volume ?? "the mounted volume", $"Grow {sizes}"))
            return;
        _ = Call(
            "Resize",
            Volume,
            ("totalMetaBlocks", MetaSize / MetaBlockBytes),
            ("totalDataBlocks", DataSize / DataBlockBytes)).ToList();
    }
}
