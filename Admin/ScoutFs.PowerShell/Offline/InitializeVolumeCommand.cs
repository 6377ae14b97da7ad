using System.Collections.Generic;
using System.Globalization;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Initialize-ScoutFsVolume.</summary>
[Cmdlet(VerbsData.Initialize, "ScoutFsVolume", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(NewVolume))]
[SameAs("mkfs")]
[Example("Initialize-ScoutFsVolume $meta $data -QuorumSlot '0,10.0.0.1,5000' -WhatIf", "Preview the operation")]
public sealed class InitializeVolumeCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("mkfs META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [SameAs("mkfs DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>Nodes that vote.</summary>
    [Parameter(Mandatory = true, HelpMessage =
        "The quorum members, each as 'NUMBER,ADDRESS,PORT': a slot number from 0 to 14, an IPv4 address and a port.")]
    public string[] QuorumSlot { get; set; } = [];

    /// <summary>Version of the format.</summary>
    [Parameter]
    [SameAs("mkfs --format-version")]
    public int? FormatVersion { get; set; }

    /// <summary>Size of the metadata device.</summary>
    [Parameter(HelpMessage = "Maximum bytes of the metadata device to use, such as 100GB. Default: all.")]
    public ulong? MetaSize { get; set; }

    /// <summary>Size of the data device.</summary>
    [Parameter(HelpMessage = "Maximum bytes of the data device to use, such as 10TB. Default: all.")]
    public ulong? DataSize { get; set; }

    /// <summary>Devices may be small.</summary>
    [Parameter]
    [SameAs("mkfs --allow-small-size")]
    public SwitchParameter AllowSmall { get; set; }

    /// <summary>Overwrites existing data.</summary>
    [Parameter]
    [SameAs("mkfs --force")]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string action = Force ? "Erase all existing data and create a volume" : "Create a volume";
        if (!ShouldProcess($"{MetaDevice} and {DataDevice}", action))
            return;
        var words = new List<string> { "mkfs", "--json" };
        foreach (string slot in QuorumSlot)
            words.AddRange(["-Q", slot]);
        AddNumber("-V", (ulong?)FormatVersion);
        AddNumber("-m", MetaSize);
        AddNumber("-d", DataSize);
        if (AllowSmall)
            words.Add("-A");
        if (Force)
            words.Add("--force");
        words.AddRange(["--", ResolveDevice(MetaDevice), ResolveDevice(DataDevice)]);
        WriteObject(new NewVolume(RunCommand([.. words])));

        void AddNumber(string option, ulong? number)
        {
            if (number is { } value)
                words.AddRange([option, value.ToString(CultureInfo.InvariantCulture)]);
        }
    }
}
