namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet that works on files and trees, and writes a result for each file.</summary>
/// <param name="command">The command of the archiver.</param>
/// <param name="action">What -WhatIf says.</param>
public abstract class ArchiverFileCmdlet(string command, string action) : ArchiverPathCmdlet
{
    /// <summary>Further options of the command.</summary>
    internal virtual string[] Options => [];

    /// <inheritdoc/>
    internal sealed override bool Accepts(string path) => ShouldProcess(path, action);

    /// <inheritdoc/>
    internal sealed override void RunFor(string[] paths) => RunForFiles(command, [.. Options, .. paths]);
}
