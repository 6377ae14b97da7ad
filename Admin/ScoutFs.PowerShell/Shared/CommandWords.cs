using System.Collections.Generic;
using System.Text.RegularExpressions;

namespace ScoutFs.PowerShell.Shared;

/// <summary>Translates command and option names in command-line messages to their cmdlet equivalents.</summary>
public static class CommandWords
{
    // Matches the program's name or path; a path with spaces has its own quotes.
    private const string Program =
        """(""[^"]*\\scoutfs\.exe"|"'[^']*/scoutfs'|"?(\S*[/\\])?scoutfs(\.exe)?)""";

    private static readonly List<KeyValuePair<Regex, string>> Words =
    [
        Word(Program + " status( [^\"\\s.]+)?\"?", "Get-ScoutFsVolume"),
        Word(Program + " disks\"?", "Get-ScoutFsDisk"),
        Word(Program + " up\"?", "Mount-ScoutFsVolume"),
        Word("\"umount --force\"", "-Force"),
        Word("\"fence [^\"]*\"", "Get-ScoutFsFence"),
        Word("\"status\"", "Get-ScoutFsVolume"),
        Word("\"umount\"", "Dismount-ScoutFsVolume"),
        Word(" Omit --forget\\.", ""),
        Word(Program + " id-map --ids\"?", "Set-ScoutFsIdSource"),
        Word(Program + " cluster init\"?", "Initialize-ScoutFsCluster"),
        Word(Program + " cluster join\"?", "Join-ScoutFsCluster"),
        Word(Program + " cluster thaw\"?", "Resume-ScoutFsVolume"),
        Word(Program + " cluster renew\"?", "Update-ScoutFsCertificate"),
        Tape("discover", "Get-ScoutFsTapeDevice"),
        Tape("list", "Get-ScoutFsTape"),
        Tape("drives", "Get-ScoutFsTapeDrive"),
        Tape("disable", "Disable-ScoutFsTapeDrive"),
        Tape("enable", "Enable-ScoutFsTapeDrive"),
        Tape("jobs", "Get-ScoutFsTapeJob"),
        Tape("cancel", "Stop-ScoutFsTapeJob"),
        Tape("label", "Initialize-ScoutFsTape"),
        Tape("flush", "Sync-ScoutFsTapeCache"),
        Tape("import", "Import-ScoutFsTape"),
        Tape("verify", "Test-ScoutFsTape"),
        Tape("repack", "Optimize-ScoutFsTape"),
        Tape("reuse", "Clear-ScoutFsTape"),
        Tape("forget", "Remove-ScoutFsTape"),
        Tape("clean", "Invoke-ScoutFsTapeCleaning"),
        Tape("takeover", "Invoke-ScoutFsTapeTakeover"),
        Tape("scan(?! )", "Update-ScoutFsTape -All"),
        Tape("scan", "Update-ScoutFsTape"),
        Tape("recover", "Restore-ScoutFsTapeCache"),
        Word("--token or --token-file", "-Token"),
        Word("--redfish", "-Redfish"),
        Word("--fence-program", "-FenceProgram"),
        Word("--node\\b(?!s)", "-Node"),
        Word("--name\\b", "-Name"),
        Word("--take-over", "-TakeOver"),
        Word("--from-replaced", "-FromReplaced"),
        Word("--list-volumes", "-ListVolumes"),
        Word("--fsid", "-Fsid"),
        Word("--bad-range", "-BadRange"),
        Word("--bad-map", "-BadMapPath"),
        Word("--no-service", "-NoService"),
        Word("--erase-store", "-EraseStore"),
        Word("--partial", "-Partial"),
        Word("--store\\b", "-Store"),
        Word("--force", "-Force"),
        Word("(?<=unless |allowing with )-A\\b", "-AllowSmall"),
        Word(@"\[default: (.*)\]", "Default: $1."),
    ];

    /// <summary>Translates a message.</summary>
    public static string Translate(string text)
    {
        foreach (var word in Words)
            text = word.Key.Replace(text, word.Value);
        return text;
    }

    private static KeyValuePair<Regex, string> Tape(string command, string cmdlet) =>
        Word($"\"(?:scoutfs-archiver )?tape {command}( [^\"]*)?\"", cmdlet + "$1");

    private static KeyValuePair<Regex, string> Word(string pattern, string cmdlet) =>
        new(new Regex(pattern, RegexOptions.CultureInvariant), cmdlet);
}
