using System.Management.Automation;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet for the keys of encrypted stores.</summary>
public abstract class ArchiveKeyCmdlet : ArchiverCmdlet
{
    /// <summary>The store.</summary>
    [Parameter(HelpMessage = "The name of a store. Default: all encrypted stores.")]
    public string? Store { get; set; }

    /// <summary>Runs a command, and writes the keys that it prints.</summary>
    internal void RunForKeys(string command, params string[] arguments)
    {
        foreach (var key in RunArchiver(command, [.. Option("--store", Store), .. arguments]))
            WriteObject(new ArchiveKey(key));
    }
}
