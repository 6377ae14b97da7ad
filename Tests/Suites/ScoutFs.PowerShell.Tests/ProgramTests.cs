using System;
using System.IO;
using System.Management.Automation;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>What becomes of cmdlets when the program that does the work is missing, ends, or is interrupted.</summary>
[Platform("Linux")]
internal sealed class ProgramTests
{
    private const string Variable = "SCOUTFS";

    private readonly string _program = Path.Combine(Path.GetTempPath(), $"scoutfs-program-{Guid.NewGuid():N}");
    private string? _real;
    private Shell _shell = null!;

    [OneTimeSetUp]
    public void Start()
    {
        _shell = new Shell();
        _real = Environment.GetEnvironmentVariable(Variable);
        Environment.SetEnvironmentVariable(Variable, _program);
    }

    [OneTimeTearDown]
    public void End()
    {
        Environment.SetEnvironmentVariable(Variable, _real);
        _shell.Dispose();
    }

    [TearDown]
    public void Remove() => File.Delete(_program);

    [Test]
    public void Program_Missing_IsNamed()
    {
        var failure = _shell.RunFailing("Get-ScoutFsVolume");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.ProgramNotFound,"));
        Assert.That(failure.Exception.Message, Does.Contain(_program));
    }

    [Test]
    public void Program_Ended_TellsItsLastWords()
    {
        // They arrive late, as when the thread that reads them is not scheduled.
        Write("read line; (exec >&-; sleep 1.2; echo no memory >&2) & exit 3");
        var failure = _shell.RunFailing("Get-ScoutFsVolume");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.ProgramEnded,"));
        Assert.That(failure.Exception.Message, Does.Contain("code 3").And.Contain("no memory"));
    }

    [Test]
    public async Task Pipeline_Stopped_EndsAtOnce()
    {
        // Says that it is at work, and goes on until its input ends.
        Write("""read line; echo '{"progress":{"phase":"working","done":1,"total":4}}'; cat >/dev/null""");
        using var shell = _shell.Start("Get-ScoutFsDisk");
        var working = new TaskCompletionSource<ProgressRecord>(TaskCreationOptions.RunContinuationsAsynchronously);
        shell.Streams.Progress.DataAdded += (_, added) =>
            working.TrySetResult(shell.Streams.Progress[added.Index]);
        var running = shell.InvokeAsync();
        var progress = await working.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.That(progress.PercentComplete, Is.EqualTo(25));
        Assert.That(progress.StatusDescription, Is.EqualTo("working"));
        await Task.Run(shell.Stop).WaitAsync(TimeSpan.FromSeconds(10));
        Assert.That(async () => await running, Throws.InstanceOf<PipelineStoppedException>());
        Assert.That(shell.InvocationStateInfo.State, Is.EqualTo(PSInvocationState.Stopped));
    }

    private void Write(string script)
    {
        File.WriteAllText(_program, $"#!/bin/sh\n{script}\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(
                _program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }
}
