using System.IO;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>New-ScoutFsLink.</summary>
[Cmdlet(VerbsCommon.New, "ScoutFsLink", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(FileInfo))]
[SameAs("link")]
[Example(@"New-ScoutFsLink S:\other.mov -Target S:\film.mov", "Create a second hard link to a file")]
public sealed class NewLinkCommand : ScoutFsCmdlet
{
    /// <summary>The new name.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("link NAME")]
    public string Path { get; set; } = "";

    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath", "FullName")]
    [SameAs("link FILE")]
    public string Target { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string name = Resolve(Path);
        string file = Resolve(Target);
        if (!ShouldProcess(file, $"Create the hard link {name}"))
            return;
        _ = RunCommand("link", "--", file, name);
        WriteObject(new FileInfo(name));
    }
}
