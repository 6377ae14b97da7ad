using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Mounting;

namespace ScoutFs.PowerShell.Tests;

/// <summary>Cmdlets and the archiver on Windows, with a node that has a drive of the simulated WinFsp.</summary>
/// <remarks>Only drive.exe sees such a drive, so that cmdlets get files by number.</remarks>
[Platform("Win")]
internal sealed class DriveTests
{
    private const string Drive = "S:";

    private static readonly string Program = Path.Combine(WinFspInstallation.FindFolder() ?? "", "bin", "drive.exe");

    private Shell _shell = null!;
    private TestVolume _volume = null!;

    [OneTimeSetUp]
    public void Mount()
    {
        if (!File.Exists(Program))
            Assert.Ignore("The simulated WinFsp is not installed. Tests/Labs/wine/powershell runs these tests.");
        _shell = new Shell();
        _volume = new TestVolume(_shell);
        _shell.Set("mount", Drive);

        // A reader waits while the archiver starts, which can take longer than the default on a busy machine.
        _ = _shell.Run("Mount-ScoutFsVolume $meta $data $mount -Option @{ recall_seconds = 280 }");
    }

    [OneTimeTearDown]
    public void Leave()
    {
        _volume?.Dispose();
        _shell?.Dispose();
    }

    [Test]
    public void Volume_Mounted_IsShownAndCounted()
    {
        Assert.That(Text("Dismount-ScoutFsVolume S: -WhatIf; (Get-ScoutFsVolume S:).State"), Is.EqualTo("Mounted"));
        Assert.That(Text(@"(Get-ScoutFsVolume s:\).MountPoint"), Is.EqualTo(Drive));
        Assert.That(_shell.Run("Get-ScoutFsVolume | Get-ScoutFsStatistics | Where-Object Value -gt 0"), Is.Not.Empty);
        Assert.That(_shell.Run("Get-ScoutFsSession"), Has.Count.EqualTo(1));
        var failure = _shell.RunFailing("Get-ScoutFsVolume Q:");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.NotFound,"));
    }

    [Test]
    public void QuotaRule_AddedAndRemoved_IsListed()
    {
        _ = _shell.Run("Add-ScoutFsQuotaRule -Priority 9 -Name '1,L,-', '0,G,S', '3,L,-' -Operation Write -Limit 5");
        Assert.That(Text("(Get-ScoutFsQuotaRule).Limit"), Is.EqualTo("5"));
        Assert.That(_shell.Run("Get-ScoutFsQuotaRule | Remove-ScoutFsQuotaRule; Get-ScoutFsQuotaRule"), Is.Empty);
    }

    [Test]
    public async Task File_ReleasedAndStaged_ComesToWhoeverWaits()
    {
        const string Contents = "a film";
        string copy = Path.ChangeExtension(_volume.Meta, "copy");
        await File.WriteAllTextAsync(copy, Contents);
        _shell.Set("copy", copy);
        await WriteAsync("Füße", Contents);
        Assert.That(Text("$file = Get-ScoutFsFile -Ino $ino; $file.FullName"), Is.EqualTo(@"S:\Füße"));
        var failure = _shell.RunFailing("Invoke-ScoutFsRelease -Ino $ino -DataVersion 987654 -Confirm:$false");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.Stale,"));
        _ = _shell.Run("Invoke-ScoutFsRelease -Ino $ino -DataVersion $file.DataVersion -Confirm:$false");
        Assert.That(Text("(Get-ScoutFsFileExtent -Ino $ino).State"), Is.EqualTo("Offline"));

        var reading = UseAsync("read", "Füße");
        Assert.That(Text("(Get-ScoutFsDataWaiter -Follow | Select-Object -First 1).Ino"), Is.EqualTo(Text("$ino")));
        _ = _shell.Run("Invoke-ScoutFsStage -Ino $ino -DataVersion $file.DataVersion -ArchivePath $copy");
        Assert.That(await reading, Is.EqualTo(Contents));
    }

    [Test]
    public async Task File_ReleasedByTheArchiver_IsOfflineAndComesBack()
    {
        string folder = Path.GetDirectoryName(_volume.Meta)!;
        string configuration = Path.Combine(folder, "archiver.json");
        await File.WriteAllTextAsync(configuration, JsonSerializer.Serialize(new
        {
            volume = Drive,
            store = new { directory = Directory.CreateDirectory(Path.Combine(folder, "archive")).FullName },
            release = new { startPercent = 0, stopPercent = 0, minAgeHours = 0, minSize = "0" },
        }));
        await WriteAsync("letter", "Dear reader");
        _ = await FinishAsync(StartArchiver("init"));
        _ = await FinishAsync(StartArchiver("run", "--once"));
        Assert.That(Text("(Get-ScoutFsFileExtent -Ino $ino).State"), Is.EqualTo("Offline"));

        using var archiver = StartArchiver("run");
        var reading = UseAsync("read", "letter");
        var first = await Task.WhenAny(reading, archiver.WaitForExitAsync());
        archiver.Kill();
        await archiver.WaitForExitAsync();
        Assert.That(first, Is.SameAs(reading), "The archiver has ended by itself.");
        Assert.That(await reading, Is.EqualTo("Dear reader"));

        Process StartArchiver(params string[] arguments) => Start(
            Path.Combine(Shell.ProgramFolder, "scoutfs-archiver.exe"), [.. arguments, "--config", configuration]);
    }

    private static Task<string> UseAsync(string command, string name, string input = "") =>
        FinishAsync(Start(Program, [Drive, command, '\\' + name]), input);

    private static Process Start(string program, string[] arguments) => Process.Start(
        new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;

    private static async Task<string> FinishAsync(Process started, string input = "")
    {
        using var process = started;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, output);
        return output;
    }

    // Returns when it is among the changes, with its number in $ino.
    private async Task WriteAsync(string name, string contents)
    {
        _ = await UseAsync("write", name, contents);
        _ = _shell.Run(
            "$ino = (Get-ScoutFsInode -Index Data -Follow | Get-ScoutFsFile "
            + $"| Where-Object FullName -like '*{name}' | Select-Object -First 1).Ino");
    }

    private string Text(string script) => _shell.Run(script).Single().ToString();
}
