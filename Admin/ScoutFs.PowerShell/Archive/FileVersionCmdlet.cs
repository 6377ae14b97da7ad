using System.Management.Automation;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A cmdlet for one data_version of a file. A version means nothing without its inode: another file that has
/// taken over the path can have the same one.</summary>
public abstract class FileVersionCmdlet : FileCmdlet
{
    /// <summary>The file that was inspected.</summary>
    [Parameter(ParameterSetName = ByLiteralPath, ValueFromPipeline = true, HelpMessage =
        "A file piped from Get-ScoutFsFile. Its inode is used, even if its path now refers to another file.")]
    public ArchiveFile? InputObject { get; set; }

    /// <inheritdoc/>
    protected override FileTarget TargetOf(string literalPath) =>
        InputObject is { } file && file.FullName == literalPath
            ? new FileTarget(null, file.MountPoint, file.Ino) { Label = literalPath }
            : base.TargetOf(literalPath);
}
