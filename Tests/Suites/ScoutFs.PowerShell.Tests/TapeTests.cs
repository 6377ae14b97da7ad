using System;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Tapes;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The tape cmdlets on tgt's library, with two stores that each have one drive and one cartridge.</summary>
[Platform("Linux")]
internal sealed class TapeTests
{
    private VirtualLibrary _library = null!;
    private Shell _shell = null!;
    private TestVolume _volume = null!;

    [OneTimeSetUp]
    public async Task ArchiveAFileAsync()
    {
        TestVolume.RequireFuse();
        _library = await VirtualLibrary.StartAsync();
        _shell = new Shell();
        _volume = new TestVolume(_shell);
        _shell.Set("archiver", Shell.Archiver);
        _shell.Set("changer", _library.Changer);
        _shell.Set("drives", _library.Drives.ToArray());
        _ = _shell.Run("""
            Mount-ScoutFsVolume $meta $data $mount
            Set-Location $mount/..
            $stores = 0, 1 | ForEach-Object {
                $tape = @{ changer = $changer; drives = , $drives[$_] }
                @{ name = "s$_"; directory = (New-Item -ItemType Directory "cache$_").FullName; tape = $tape }
            }
            ConvertTo-Json -Depth 4 @{ volume = $mount; store = $stores[0]; stores = , $stores[1] } > tape.json
            & $archiver init --config tape.json 2>&1
            $PSDefaultParameterValues['*-ScoutFs*:Configuration'] = 'tape.json'
            Initialize-ScoutFsTape TAPE01L8 -Store s0
            Initialize-ScoutFsTape TAPE02L8 -Store s1
            1..100 | ForEach-Object { 'text' > "$mount/$('f' * 200)$_" }
            Backup-ScoutFsFile $mount
            Sync-ScoutFsTapeCache
            """);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _volume?.Dispose();
        _shell?.Dispose();
        if (_library is not null)
            await _library.DisposeAsync();
    }

    [Test]
    public void Examples_All_Run()
    {
        var cmdlets = _shell.Run("Get-Command -Noun ScoutFsTape*").Select(one => (CmdletInfo)one.BaseObject).ToList();
        Assert.That(cmdlets, Is.Not.Empty);
        foreach (var (code, _) in cmdlets.SelectMany(HelpDocument.ExamplesOf))
        {
            string here = code.Replace(@"S:\", "$mount/", StringComparison.Ordinal)
                .Replace("A00001L9", "TAPE01L8", StringComparison.Ordinal);
            _ = _shell.Run($"& {{ $WhatIfPreference = $true; {here} }}");
        }
    }

    [Test]
    public void Pipeline_OfCartridgesOrResults_KeepsTheirStores() => Assert.That(
        Lines("Get-ScoutFsTape | Where-Object State -eq open | Test-ScoutFsTape | Test-ScoutFsTape", "Store"),
        Is.EqualTo(new[] { "TAPE01L8 s0", "TAPE02L8 s1" }));

    [Test]
    public void Find_MorePathsThanFitOnACommandLine_AddsThemUp() => Assert.That(
        Lines("Get-ChildItem $mount | Find-ScoutFsTape", "Files"),
        Is.EqualTo(new[] { "TAPE01L8 100", "TAPE02L8 100" }));

    [Test]
    public void Find_OneMissingPath_IsAnError() => Assert.That(
        _shell.RunFailing("Find-ScoutFsTape -LiteralPath $mount, $mount/missing").ToString(), Does.Contain("missing"));

    [Test]
    public void Initialize_BarcodeThatLooksLikeAnOption_IsRefused() => Assert.That(
        _shell.RunFailing("'--force', 'TAPE03L8' | Initialize-ScoutFsTape -Store s0").FullyQualifiedErrorId,
        Does.StartWith("ScoutFs.Invalid,"));

    [TestCase("Initialize-ScoutFsTape TAPE03L8 -Force")]
    [TestCase("Initialize-ScoutFsTape TAPE03L8 -EraseStore other")]
    [TestCase("Clear-ScoutFsTape TAPE01L8")]
    [TestCase("Remove-ScoutFsTape TAPE01L8")]
    public void DestructiveCmdlet_Declined_DoesNothing(string command)
    {
        _shell.Host.SaysYes = false;
        _shell.Host.Questions.Clear();
        Assert.That(_shell.Run($"{command} -Store s0"), Is.Empty);
        Assert.That(_shell.Host.Questions, Has.One.Contains("TAPE0"));
    }

    [Test]
    public void Test_Cartridge_ShowsProgress()
    {
        _shell.Host.Progress.Clear();
        _ = _shell.Run("Test-ScoutFsTape TAPE01L8 -Store s0");
        Assert.That(_shell.Host.Progress, Is.Not.Empty);
    }

    private string[] Lines(string script, string property) =>
        [.. _shell.Run(script).Select(one => $"{one} {one.Properties[property].Value}")];
}
