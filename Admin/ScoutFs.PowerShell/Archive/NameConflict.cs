namespace ScoutFs.PowerShell.Archive;

/// <summary>A name that behaves differently on Windows and Linux.</summary>
/// <param name="fullName">The path.</param>
/// <param name="reason">The kind of conflict.</param>
public sealed class NameConflict(string fullName, string reason)
{
    /// <summary>The path.</summary>
    public string FullName { get; } = fullName;

    /// <summary>Case: another name differs only in case. Characters: Windows shows substitutes for some characters.
    /// Device: it is a reserved device name on Windows.</summary>
    public string Reason { get; } = reason;
}
