using System;
using System.IO;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>Cmdlets for volumes, in front of a node that runs.</summary>
[Platform("Linux")]
internal sealed class VolumeTests
{
    private Shell _shell = null!;
    private TestVolume _volume = null!;

    [OneTimeSetUp]
    public void Mount()
    {
        TestVolume.RequireFuse();
        _shell = new Shell();
        _volume = new TestVolume(_shell);
        dynamic volume = _shell.Run("Mount-ScoutFsVolume $meta $data $mount -Option @{ noatime = $true }").Single();
        Assert.That(volume.State.ToString(), Is.EqualTo("Mounted"));
        Assert.That(volume.MountPoint, Is.EqualTo(_volume.MountPoint));
    }

    [OneTimeTearDown]
    public void Leave()
    {
        _volume?.Dispose();
        _shell?.Dispose();
    }

    [SetUp]
    public void Forget()
    {
        _shell.Host.Questions.Clear();
        _shell.Host.SaysYes = false;
    }

    [Test]
    public void GetVolume_ByNameOrPattern_FindsThem()
    {
        Assert.That(_shell.Run("(Get-ScoutFsVolume $mount).TotalDataBytes")[0].BaseObject, Is.EqualTo(16UL << 30));
        Assert.That(_shell.Run("(Get-ScoutFsVolume */scoutfs-shell-*/mount).MountPoint"), Has.Some.EqualTo(
            _volume.MountPoint));
        Assert.That(
            _shell.Run("Set-Location $mount/..; (Get-ScoutFsVolume mount).Options['noatime']"), Has.Count.EqualTo(1));
        Assert.That(_shell.Run("Get-ScoutFsVolume nothing*"), Is.Empty);
        var failure = _shell.RunFailing("Get-ScoutFsVolume /nowhere");
        Assert.That(failure.FullyQualifiedErrorId, Is.EqualTo(
            "ScoutFs.NotFound,ScoutFs.PowerShell.Volumes.GetVolumeCommand"));
        Assert.That(failure.Exception.Message, Does.Contain("No volume is mounted at /nowhere"));
        Assert.That(failure.TargetObject, Is.EqualTo("/nowhere"));
    }

    [Test]
    public void GetStatistics_FromPipeline_CountsByName()
    {
        var counters = _shell.Run("Get-ScoutFsVolume $mount | Get-ScoutFsStatistics block_cache_*");
        Assert.That(counters, Has.Count.GreaterThan(5));
        foreach (dynamic counter in counters)
        {
            Assert.That(counter.Name, Does.StartWith("block_cache_"));
            Assert.That(counter.MountPoint, Is.EqualTo(_volume.MountPoint));
        }

        Assert.That(_shell.Run("Get-ScoutFsStatistics -Volume $mount | Where-Object Value -gt 0"), Is.Not.Empty);
    }

    [Test]
    public void SetVolumeOption_ThatMayChange_Changes()
    {
        const string Option = "data_prealloc_blocks";
        string before = Value();
        _ = _shell.Run($"Set-ScoutFsVolumeOption {Option} 1024 -Volume $mount -WhatIf");
        Assert.That(Value(), Is.EqualTo(before));
        _ = _shell.Run($"Set-ScoutFsVolumeOption {Option} 1024 -Volume $mount");
        Assert.That(Value(), Is.EqualTo("1024"));
        var failure = _shell.RunFailing("Set-ScoutFsVolumeOption data_prealloc_blocs 1 -Volume $mount");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.Invalid,"));
        Assert.That(failure.Exception.Message, Does.Contain(Option));
        Assert.That(
            _shell.RunFailing("Get-ScoutFsVolumeOption no_such_option -Volume $mount").FullyQualifiedErrorId,
            Does.StartWith("ScoutFs.NotFound,"));

        string Value() =>
            (string)_shell.Run($"(Get-ScoutFsVolumeOption {Option} -Volume $mount).Value").Single().BaseObject;
    }

    [Test]
    public void DismountVolume_InUse_SaysByWhomAndTheForceAsks()
    {
        using (File.Create(Path.Combine(_volume.MountPoint, "open")))
        {
            var failure = _shell.RunFailing("Dismount-ScoutFsVolume $mount");
            Assert.That(failure.FullyQualifiedErrorId, Is.EqualTo(
                "ScoutFs.DeviceBusy,ScoutFs.PowerShell.Volumes.DismountVolumeCommand"));
            Assert.That(
                failure.Exception.Message, Does.Contain($"process {Environment.ProcessId}").And.Contain("-Force"));
            Assert.That(failure.CategoryInfo.Category.ToString(), Is.EqualTo("ResourceBusy"));
            _ = _shell.Run("Dismount-ScoutFsVolume $mount -Force");
            Assert.That(_shell.Host.Questions, Has.Count.EqualTo(1));
            Assert.That(_shell.Host.Questions[0], Does.Contain("lose unwritten data"));
        }

        _ = _shell.Run("Dismount-ScoutFsVolume $mount -WhatIf");
        _ = _shell.Run("Get-ScoutFsVolume $mount");
    }

    [Test]
    public void MountVolume_MountedAlready_SaysWhere()
    {
        var failure = _shell.RunFailing("Get-ScoutFsVolume $mount | Mount-ScoutFsVolume");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.DeviceBusy,"));
        Assert.That(failure.Exception.Message, Does.Contain(_volume.MountPoint).And.Contain("Get-ScoutFsVolume"));
        _ = _shell.Run("Mount-ScoutFsVolume $meta $data /nowhere -TakeOver -WhatIf");
        _ = _shell.Run("Mount-ScoutFsVolume $meta $data /nowhere -TakeOver");
        Assert.That(_shell.Host.Questions.Single(), Does.Contain("this corrupts it"));
    }

    [Test]
    public void TestVolume_Mounted_IsSound()
    {
        Assert.That(_shell.Run("Get-ScoutFsVolume $mount | Test-ScoutFsVolume -Quiet")[0].BaseObject, Is.True);
    }

    [Test]
    public void GetVolume_Completed_HasMountPoints()
    {
        dynamic completion = _shell.Run(
            "[System.Management.Automation.CommandCompletion]::CompleteInput("
            + "'Get-ScoutFsVolumeOption data_prealloc -Volume ' + $mount, 31, $null)").Single();
        Assert.That(completion.CompletionMatches.Count, Is.GreaterThan(0));
        Assert.That(completion.CompletionMatches[0].CompletionText, Does.StartWith("data_prealloc"));
    }

    [Test]
    public void GetLock_AfterAChange_HasTheInodesLock()
    {
        using var file = File.Create(Path.Combine(_volume.MountPoint, "locked"));
        dynamic held = _shell.Run("Get-ScoutFsLock -Volume $mount | Where-Object Covers -eq 'inodes 0 to 1023'")
            .Single();
        Assert.That($"{held.Mode} {held.IsWanted} {held.MountPoint}", Is.EqualTo($"Write False {_volume.MountPoint}"));
        Assert.That(
            _shell.RunFailing("Get-ScoutFsLock -Volume /nowhere").FullyQualifiedErrorId,
            Does.StartWith("ScoutFs.NotFound,"));
    }

    [Test]
    public void GetFence_NodeAlone_HasNone()
    {
        Assert.That(_shell.Run("Get-ScoutFsFence"), Is.Empty);
        var failure = _shell.RunFailing("Confirm-ScoutFsFence 0123456789abcdef -Volume $mount -Confirm:$false");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.NotPossible,"));
        Assert.That(failure.Exception.Message, Does.Contain("without -o cluster"));
        _ = _shell.Run("Confirm-ScoutFsFence 0123456789abcdef -Volume $mount");
        Assert.That(_shell.Host.Questions, Has.Count.EqualTo(1));
    }
}
