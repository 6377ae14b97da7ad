using System.Management.Automation;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet for the quota of one user, group or project.</summary>
public abstract class QuotaCmdlet : ArchiverCmdlet
{
    /// <summary>The name or UID of a user.</summary>
    [Parameter(ParameterSetName = "User", Mandatory = true, HelpMessage = "The name or UID of a user.")]
    public string? User { get; set; }

    /// <summary>The name or GID of a group.</summary>
    [Parameter(ParameterSetName = "Group", Mandatory = true, HelpMessage = "The name or GID of a group.")]
    public string? Group { get; set; }

    /// <summary>The ID of a project, or a directory that has it.</summary>
    [Parameter(ParameterSetName = "Project", Mandatory = true, HelpMessage =
        "The ID of a project, or a directory that has it.")]
    public string? Project { get; set; }

    /// <summary>The subject, for a prompt.</summary>
    internal string Subject => $"{ParameterSetName.ToLowerInvariant()} {User}{Group}{Project}";

    /// <summary>The subject, for the command.</summary>
    internal string[] SubjectOptions =>
    [
        .. Option("--user", User), .. Option("--group", Group),
        .. Option("--project", ulong.TryParse(Project, out _) ? Project : FullPathOf(Project)),
    ];
}
