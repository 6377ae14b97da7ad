using System;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Fence programs that are PowerShell scripts, run by a real pwsh.</summary>
[Platform("Linux")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PowerShellFenceTests
{
    private static readonly FenceRequest Request = new(
        0x123, new InetAddress { Family = 1, Addr = 0x0a000102 }, FenceReason.LostConnection);

    private readonly ConcurrentQueue<string> _output = new();
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder()
    {
        if (FenceProgramFile.FindCommand("pwsh") is null)
            Assert.Ignore("pwsh is missing: micromamba install -c conda-forge powershell");
        _folder = Directory.CreateTempSubdirectory("scoutfs-it's $a [b] ");
    }

    [TearDown]
    public void DeleteFolder() => _folder?.Delete(recursive: true);

    [Test]
    public async Task Fence_ScriptSucceeds_HasFenced()
    {
        var program = Create("\"off: $env:SCOUTFS_FENCE_IP\"\r\n");
        Assert.That(await program.FindFaultAsync(CancellationToken.None), Is.Null);
        Assert.That(_output, Is.Empty);
        Assert.That(await program.FenceAsync(Request, CancellationToken.None), Is.Null);
        Assert.That(() => _output, Has.One.EqualTo("off: 10.0.1.2").After(30_000, 20));
    }

    [TestCase("Test-Path /absent; exit 0")]
    [TestCase("sh -c 'exit 0'\r\nTest-Path /absent\r\nexit $LASTEXITCODE\r\n\r\n# SIG # Begin signature block\r\n")]
    public async Task Fence_ScriptExitsWithZeroAfterAStrayFalse_HasFenced(string script) =>
        Assert.That(await Create(script).FenceAsync(Request, CancellationToken.None), Is.Null);

    // "pwsh -File" exits with status 0 after the first two.
    [TestCase("Write-Error 'no such VM'; 'done'", "status 1: no such VM")]
    [TestCase("sh -c 'exit 4'", "status 4.")]
    [TestCase("sh -c 'exit 0'; return $false", "status 1: The script has returned $false.")]
    [TestCase("$isOff = 1 -eq 2; return $isOff", "status 1: The script has returned $false.")]
    [TestCase("'VM #1 runs'; return $false", "status 1: The script has returned $false.")]
    [TestCase("$isOff = 1 -eq 2; $isOff", "status 1: The script has returned $false.")]
    [TestCase("if (-not $env:SCOUTFS_FENCE_IP) { exit 2 }; 1 -eq 2", "status 1: The script has returned $false.")]
    [TestCase("sh -c 'exit 0'; $LASTEXITCODE -ne 0", "status 1: The script has returned $false.")]
    [TestCase("try { return $false } finally { sh -c 'exit 0' }", "status 1: The script has returned $false.")]
    [TestCase("sh -c 'echo on' | ForEach-Object { $_ -eq 'off' }", "status 1: The script has returned $false.")]
    [TestCase("try { 1 -eq 2; $null } catch { 'failed'; exit 1 }", "status 1: The script has returned $false.")]
    [TestCase("1 -eq 2\r\nexit\r\n", "status 1: The script has returned $false.")]
    [TestCase("'refused'; exit 3", "status 3: refused")]
    public async Task Fence_ScriptFails_HasNotFenced(string script, string expected) =>
        Assert.That(await Create(script).FenceAsync(Request, CancellationToken.None), Does.EndWith(expected));

    [TestCase("if ($true) {", "Missing closing '}'")]
    [TestCase(" \r\n", "is empty")]
    public async Task FindFault_ScriptThatCannotRun_NamesTheCause(string script, string expected) =>
        Assert.That(await Create(script).FindFaultAsync(CancellationToken.None), Does.Contain(expected));

    [Test]
    public void StartOf_CallerHasAModulePath_DoesNotPassItOn()
    {
        string? before = Environment.GetEnvironmentVariable("PSModulePath");
        Environment.SetEnvironmentVariable("PSModulePath", before ?? _folder.FullName);
        var start = PowerShellHost.StartOf("fence.ps1", isOnlyLoaded: false);
        Environment.SetEnvironmentVariable("PSModulePath", before);
        Assert.That(start.Environment.Keys, Has.None.EqualTo("PSModulePath"));
    }

    [TestCase("#Requires -Version 5.1", false)]
    [TestCase("# A script\r\n#requires -version 7.2", true)]
    [TestCase("#Requires -PSEdition Core", true)]
    public void NeedsPwsh_RequiresStatement_Decides(string text, bool expected) =>
        Assert.That(PowerShellHost.NeedsPwsh(text), Is.EqualTo(expected));

    [Test]
    public async Task StartOf_ScriptFailsInConstrainedLanguageMode_PrintsItsMessage()
    {
        var start = PowerShellHost.StartOf(Create("throw 'no such VM'").FilePath, isOnlyLoaded: false);
        start.ArgumentList[^1] =
            "$ExecutionContext.SessionState.LanguageMode = 'ConstrainedLanguage'; " + start.ArgumentList[^1];
        start.RedirectStandardOutput = true;
        using var process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That((process.ExitCode, output), Is.EqualTo((1, "no such VM\n")));
    }

    // In constrained language mode, each situation starts two more processes.
    [TestCase("FullLanguage", ".*")]
    [TestCase("ConstrainedLanguage", "saved|startFails|ownHostDown|check")]
    public async Task HyperV_EachSituation_SucceedsOnlyWhenTheRightVmIsOff(string languageMode, string selection)
    {
        string shipped = Path.Combine(AppContext.BaseDirectory, "Fencing");
        string script = Path.Combine(_folder.FullName, "fence-hyperv.ps1");
        await File.WriteAllTextAsync(script, await File.ReadAllTextAsync(Path.Combine(shipped, "fence-hyperv.ps1")));
        var alone = await ProgramAt(script).CheckAsync("10.0.1.2", CancellationToken.None);
        Assert.That(alone.Verdict, Is.EqualTo(FenceVerdict.Inaccessible));
        Assert.That(alone.Text, Does.Contain("fence-hyperv.json cannot be read"));

        _output.Clear();
        var cases = Create($"$languageMode = '{languageMode}'; $selection = '{selection}'\n"
            + await File.ReadAllTextAsync(Path.Combine(shipped, "FakeHyperV.ps1")));
        Assert.That(await cases.FenceAsync(Request, CancellationToken.None), Is.Null);
        const string Off = "Hyper-V reports that the VM node2 on hv1 is off.";
        const string Down = "hv2 cannot be queried: The RPC server is unavailable.";
        string[] expected =
        [
            "running 0 [stop node2@hv2] Hyper-V reports that the VM node2 on hv2 is off.",
            $"off 0 [stop node2@hv1] {Off}",
            $"reportedOff 0 [stop node2@hv1] {Off}",
            $"paused 0 [stop node2@hv1] {Off}",
            $"saved 0 [discard node2@hv1 stop node2@hv1] {Off}",
            $"restarted 0 [stop node2@hv1 start node2@hv1] {Off}",
            "startFails 0 [stop node2@hv1 start node2@hv1] It could not be started again: You do not have the required "
                + "permission.",
            "denied 1 [stop node2@hv1] You do not have the required permission.",
            "stuck 1 [stop node2@hv1] Hyper-V reports that the VM node2 on hv1 is Running, not off.",
            "missing 1 [] The Hyper-V hosts have 0 VMs that match node2, and exactly one must.",
            "twice 1 [] The Hyper-V hosts have 2 VMs that match node2, and exactly one must.",
            "replica 0 [stop node2@hv2] Hyper-V reports that the VM node2 on hv2 is off.",
            $"otherHostDown 0 [stop node2@hv1] {Off}",
            $"ownHostDown 1 [] {Down}",
            "wrongVm 1 [] The VM node2 has the address 10.0.1.1, not 10.0.1.2. Correct fence-hyperv.json.",
            $"noEntry 1 [] {_folder.FullName}/fence-hyperv.json names no VM for 10.0.1.9. Add it to nodes.",
            "check 0 [] can fence 10.0.1.2: the VM node2 on hv1 has that address and is Running.",
            "checkWithoutAddress 0 [] Hyper-V does not report that the VM node2 on hv1 has the address 10.0.1.2.",
            $"checkOff 0 [] {Off}",
            $"checkHostDown 1 [] {Down}",
            "Hyper-V reports that the VM node2 on hv2 is off.",
        ];
        expected = [languageMode, .. expected.Where(line => Regex.IsMatch(line, $"^({selection}|Hyper-V) "))];
        Assert.That(() => _output, Is.EqualTo(expected).After(30_000, 20));
    }

    // As Windows PowerShell saves a file: UTF-16, and not executable.
    private FenceProgram Create(string script)
    {
        string path = Path.Combine(_folder.FullName, "fence.ps1");
        File.WriteAllText(path, script, Encoding.Unicode);
        return ProgramAt(path);
    }

    private FenceProgram ProgramAt(string path) => new(path, TimeSpan.FromMinutes(5), TimeProvider.System)
    {
        ConfigurationFolder = _folder.FullName,
        OnOutput = _output.Enqueue,
    };
}
