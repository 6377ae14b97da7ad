using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Cluster.Runtime.Fencing;

/// <summary>Starts fence programs that are PowerShell scripts.</summary>
internal static partial class PowerShellHost
{
    // The path is passed in the environment, which needs no quoting.
    private const string ScriptVariable = "SCOUTFS_FENCE_PROGRAM";

    // With -File, a script whose cmdlet or last program has failed exits with status 0, which would count as a fence.
    private const string Run = $"& $env:{ScriptVariable}; exit $LASTEXITCODE";

    // Not for a script whose result is certain to be its exit status. That may print $false by accident, as from
    // Test-Connection, and the pipe would wait for its background programs.
    private const string RunWithResult =
        $"& $env:{ScriptVariable} | ForEach-Object {{ if ($null -ne $_) {{ $last = $_ }}; $_ }}; "
        + "if ($last -is [bool] -and -not $last -and -not $LASTEXITCODE) { throw 'The script has returned $false.' }; "
        + "exit $LASTEXITCODE";

    // Parses the script and applies the execution policy. Constrained language mode forbids these calls.
    private const string Load = "if ($ExecutionContext.SessionState.LanguageMode -eq 'FullLanguage') { "
        + $"$script = $ExecutionContext.InvokeCommand.GetCommand($env:{ScriptVariable}, 'ExternalScript'); "
        + "$null = $script.get_ScriptBlock(); $script.ValidateScriptInfo($Host) }";

    // Constrained language mode forbids the console's methods, so there the message goes to standard output.
    private const string Fail = @"$message = $_.Exception.Message -replace '\s+', ' '; "
        + "try { [Console]::Error.WriteLine($message) } catch { $message }; exit 1";

    /// <summary>Why a script cannot be run, as a message; null if no cause is known.</summary>
    public static string? FindFault(string script) => string.IsNullOrWhiteSpace(ReadText(script))
        ? $"The fence program {script} is empty or not readable."
        : FindHostFault(script);

    /// <summary>Why there is no PowerShell that may run a script, as a message; null if there is one.</summary>
    public static string? FindHostFault(string script) => Find(script) is { } host
        ? FenceProgramFile.FindDistrust(host, "PowerShell executable")
        : $"The fence program {script} needs PowerShell (pwsh), which was not found. Install it for all users.";

    /// <summary>Returns how to run a script, or only to load it.</summary>
    public static ProcessStartInfo StartOf(string script, bool isOnlyLoaded)
    {
        string command = isOnlyLoaded ? Load : EndsOnlyByExit(ReadText(script)) ? Run : RunWithResult;

        // With the module path of PowerShell 7, Windows PowerShell would fail to load its own modules.
        var start = StartOf(Find(script) ?? "pwsh", script, command);
        _ = start.Environment.Remove("PSModulePath");
        return start;
    }

    /// <summary>Whether a script's #Requires statement excludes Windows PowerShell.</summary>
    public static bool NeedsPwsh(string text) => RequiresCore().IsMatch(text);

    private static ProcessStartInfo StartOf(string host, string script, string command) => new(host)
    {
        ArgumentList =
        {
            "-NoLogo", "-NoProfile", "-NonInteractive", "-ExecutionPolicy", "Bypass", "-Command",
            $"$ErrorActionPreference = 'Stop'; try {{ {command} }} catch {{ {Fail} }}",
        },
        Environment = { [ScriptVariable] = script, ["POWERSHELL_TELEMETRY_OPTOUT"] = "1" },
    };

    // Windows PowerShell is preferred: it is always installed, and loads all modules of Windows.
    private static string? Find(string script)
    {
        if (!OperatingSystem.IsWindows())
            return FenceProgramFile.FindCommand("pwsh");
        string programs = Environment.GetFolderPath(Environment.SpecialFolder.ProgramFiles);
        string?[] hosts =
        [
            NeedsPwsh(ReadText(script))
                ? null
                : Path.Combine(Environment.SystemDirectory, "WindowsPowerShell", "v1.0", "powershell.exe"),
            Path.Combine(programs, "PowerShell", "7", "pwsh.exe"),
        ];
        return hosts.FirstOrDefault(File.Exists) ?? FenceProgramFile.FindCommand("pwsh.exe");
    }

    private static bool EndsOnlyByExit(string text) => EndsWithExit().IsMatch(text) && !ReturnsValue().IsMatch(text);

    private static string ReadText(string script)
    {
        using var reader = new StreamReader(new MemoryStream(FenceProgramFile.ReadHead(script, 1 << 20)));
        return reader.ReadToEnd();
    }

    [GeneratedRegex(
        @"^\s*#requires\b.*-(Version\s+([6-9]|\d\d)|PSEdition\s+Core)",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex RequiresCore();

    [GeneratedRegex(@"^(?![ \t]*#).*\breturn\b[ \t]*[^\s;}#]", RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex ReturnsValue();

    // Comments may follow, such as a signature.
    [GeneratedRegex(
        @"^([^#\n]*;)?[ \t]*exit\b[ \t]*[^\s;{}#][^;{}#\n]*;?(?>\s|#.*)*\z",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex EndsWithExit();
}
