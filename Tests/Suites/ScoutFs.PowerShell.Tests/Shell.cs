using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using Microsoft.PowerShell;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>A PowerShell with the module imported as users do it.</summary>
internal sealed class Shell : IDisposable
{
    private readonly Runspace _runspace;

    /// <summary>Starts one.</summary>
    /// <param name="policy">The execution policy; only Windows has one.</param>
    public Shell(ExecutionPolicy policy = ExecutionPolicy.Bypass)
    {
        string program = OperatingSystem.IsWindows() ? "scoutfs.exe" : "scoutfs";
        Environment.SetEnvironmentVariable("SCOUTFS", Path.Combine(ProgramFolder, program));
        var state = InitialSessionState.CreateDefault2();
        if (OperatingSystem.IsWindows())
            state.ExecutionPolicy = policy;
        _runspace = RunspaceFactory.CreateRunspace(Host, state);
        _runspace.Open();
        _ = Run($"Import-Module '{Path.Combine(ModuleFolder, "ScoutFs.psd1")}'");
    }

    /// <summary>Where the programs are: beside these tests, unless they were published for another system.</summary>
    public static string ProgramFolder { get; } =
        Environment.GetEnvironmentVariable("SCOUTFS_TEST_PROGRAMS") ?? AppContext.BaseDirectory;

    /// <summary>The built module: beside these tests, in the folder of its project.</summary>
    public static string ModuleFolder { get; } = Path.GetFullPath(Path.Combine(
        AppContext.BaseDirectory,
        "..",
        "..",
        "ScoutFs.PowerShell",
        Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)),
        "ScoutFs"));

    /// <summary>The built archiver, for what no cmdlet does.</summary>
    public static string Archiver { get; } = Path.GetFullPath(Path.Combine(
        AppContext.BaseDirectory,
        "../../ScoutFs.Archiver",
        Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)),
        "scoutfs-archiver"));

    /// <summary>The source tree: these tests run in artifacts/bin/PROJECT/release.</summary>
    public static string Repository { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../.."));

    /// <summary>Who sits before it.</summary>
    public TestHost Host { get; } = new();

    /// <summary>What the last script warned of.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>Runs a script that must succeed.</summary>
    public IReadOnlyList<PSObject> Run(string script)
    {
        var (results, errors) = TryRun(script);
        Assert.That(errors, Is.Empty, script);
        return results;
    }

    /// <summary>Runs a script that must report one failure.</summary>
    /// <returns>The failure.</returns>
    public ErrorRecord RunFailing(string script)
    {
        var (_, errors) = TryRun(script);
        Assert.That(errors, Has.Count.EqualTo(1), script);
        return errors[0];
    }

    /// <summary>Runs a script and renders what comes out as in a window of 120 columns.</summary>
    public string Render(string script)
    {
        string text = (string)Run($"{script} | Out-String -Width 120")[0].BaseObject;
        var lines = text.ReplaceLineEndings("\n").Split('\n').Select(line => line.TrimEnd());
        return string.Join('\n', lines).Trim('\n') + "\n";
    }

    /// <summary>Sets a variable.</summary>
    public void Set(string name, object value) => _runspace.SessionStateProxy.SetVariable(name, value);

    /// <summary>Starts a script, to be stopped.</summary>
    public System.Management.Automation.PowerShell Start(string script)
    {
        var shell = System.Management.Automation.PowerShell.Create(_runspace);
        return shell.AddScript(script);
    }

    /// <inheritdoc/>
    public void Dispose() => _runspace.Dispose();

    /// <summary>Runs a script that may fail.</summary>
    public (IReadOnlyList<PSObject> Results, IReadOnlyList<ErrorRecord> Errors) TryRun(string script)
    {
        using var shell = Start(script);
        var errors = new List<ErrorRecord>();
        IReadOnlyList<PSObject> results = [];
        try
        {
            results = shell.Invoke();
        }
        catch (RuntimeException exception)
        {
            errors.Add(exception.ErrorRecord);
        }

        errors.AddRange(shell.Streams.Error);
        Warnings = [.. shell.Streams.Warning.Select(warning => warning.Message)];
        return (results, errors);
    }
}
