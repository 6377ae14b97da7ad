using System.IO;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.PowerShell.Tests;

/// <summary>Cmdlets for devices of a volume that nobody has mounted.</summary>
internal sealed class OfflineTests
{
    private Shell _shell = null!;
    private TestVolume _volume = null!;

    [OneTimeSetUp]
    public void Make()
    {
        _shell = new Shell();
        _volume = new TestVolume(_shell);
    }

    [OneTimeTearDown]
    public void Remove()
    {
        _volume?.Dispose();
        _shell?.Dispose();
    }

    [Test]
    public void InitializeVolume_HoldsAVolume_IsRefusedUntilForced()
    {
        const string Make = "Initialize-ScoutFsVolume $meta $data -QuorumSlot '0,127.0.0.1,5000' -AllowSmall ";
        byte[] before = Head();
        var failure = _shell.RunFailing(Make + "-Confirm:$false");
        Assert.That(failure.FullyQualifiedErrorId, Is.EqualTo(
            "ScoutFs.ForeignSignature,ScoutFs.PowerShell.Offline.InitializeVolumeCommand"));
        Assert.That(failure.Exception.Message, Does.Contain(_volume.Meta).And.Contain("-Force to overwrite"));
        _ = _shell.Run(Make + "-Force -WhatIf");
        _ = _shell.Run(Make + "-Force");
        Assert.That(_shell.Host.Questions.Single(), Does.Contain("Erase all existing data"));
        Assert.That(Head(), Is.EqualTo(before));
        dynamic made = _shell.Run(Make + "-Force -Confirm:$false").Single();
        Assert.That(made.MetaDevice, Is.EqualTo(_volume.Meta));
        Assert.That(made.TotalDataBytes, Is.EqualTo(16UL << 30));
        Assert.That(made.QuorumSlot, Has.Length.EqualTo(1));
        Assert.That(Head(), Is.Not.EqualTo(before));
    }

    [Test]
    public void TestVolume_New_IsSound()
    {
        string text = _volume.Mask(_shell.Render("Test-ScoutFsVolume $meta $data"));
        Assert.That(text, Is.EqualTo("""
            MetaDevice   : FOLDER/meta.img
            DataDevice   : FOLDER/data.img
            IsSound      : True
            ErrorCount   : 0
            WarningCount : 0
            Findings     : {}
            Notes        : {}
            NotChecked   : {}

            """));
        Assert.That(_shell.Run("(Test-ScoutFsVolume $meta $data).Statistics.Count")[0].BaseObject, Is.GreaterThan(0));
    }

    [Test]
    public void TestVolume_NoVolume_SaysWhichDevice()
    {
        var failure = _shell.RunFailing("Test-ScoutFsVolume $data $meta");
        Assert.That(failure.Exception.Message, Does.Contain(_volume.Data));
        failure = _shell.RunFailing("Test-ScoutFsVolume absent.img $data");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.DeviceNotFound,"));
    }

    [Test]
    public void GetDisk_Absent_IsRefused()
    {
        _ = _shell.Run("Get-ScoutFsDisk");
        var failure = _shell.RunFailing("Get-ScoutFsDisk naa.0123");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.DeviceNotFound,"));
        Assert.That(
            failure.Exception.Message,
            Does.Contain("naa.0123 was not found").And.Contain("Get-ScoutFsDisk to list"));
    }

    [Test]
    public void Quorum_Set_HasTheNewMembers()
    {
        _ = _shell.Run("$before = Get-ScoutFsQuorum $meta");
        Assert.That(_shell.Run("\"$before\"").Single().BaseObject, Is.EqualTo("0,127.0.0.1,5000"));
        _ = _shell.Run("Set-ScoutFsQuorum $meta '1,127.0.0.1,5001', '2,127.0.0.1,5002' -WhatIf");
        Assert.That(_shell.Run("Get-ScoutFsQuorum $meta"), Has.Count.EqualTo(1));
        _ = _shell.Run("Set-ScoutFsQuorum $meta '1,127.0.0.1,5001', '2,127.0.0.1,5002' -Confirm:$false");
        Assert.That(
            _shell.Run("\"$(Get-ScoutFsQuorum $meta)\"").Single().BaseObject,
            Is.EqualTo("1,127.0.0.1,5001 2,127.0.0.1,5002"));
        var failure = _shell.RunFailing("Set-ScoutFsQuorum $meta '1,nowhere,5001' -Confirm:$false");
        Assert.That(failure.Exception.Message, Is.EqualTo("'nowhere' is not an IPv4 address"));
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.Invalid,"));
        Assert.That(_shell.Warnings, Is.Empty);
        _ = _shell.Run("Set-ScoutFsQuorum $meta $before -Confirm:$false");
        Assert.That(_shell.Run("\"$(Get-ScoutFsQuorum $meta)\"").Single().BaseObject, Is.EqualTo("0,127.0.0.1,5000"));
    }

    [Test]
    public void UpdateVolumeFormat_OfAnOldVolume_RaisesIt()
    {
        string folder = Path.Combine(Path.GetDirectoryName(_volume.Meta)!, "old");
        _shell.Set("old", Directory.CreateDirectory(folder).FullName);
        foreach (string name in new[] { "meta", "data", "data2" })
            BlockDevices.CreateImage(Path.Combine(folder, name), 16L << 30);
        _ = _shell.Run(
            "Initialize-ScoutFsVolume $old/meta $old/data -QuorumSlot '0,127.0.0.1,5000' -AllowSmall -FormatVersion 1 "
            + "-Confirm:$false");
        _ = _shell.Run("Update-ScoutFsVolumeFormat $old/meta $old/data -WhatIf");
        Assert.That(Version(), Is.EqualTo(1));
        _ = _shell.Run("Update-ScoutFsVolumeFormat $old/meta $old/data -Confirm:$false");
        Assert.That(Version(), Is.EqualTo(2));
        Assert.That(
            _shell.RunFailing("Update-ScoutFsVolumeFormat $old/meta $old/data -Version 1 -Confirm:$false")
                .FullyQualifiedErrorId,
            Does.StartWith("ScoutFs.NotPermitted,"));

        _ = _shell.Run("Initialize-ScoutFsDataDisk $old/meta $old/data2 -WhatIf");
        Assert.That(_shell.RunFailing("Test-ScoutFsVolume $old/meta $old/data2").Exception.Message, Is.Not.Empty);
        _ = _shell.Run("Initialize-ScoutFsDataDisk $old/meta $old/data2 -Confirm:$false");
        Assert.That(_shell.Run("Test-ScoutFsVolume $old/meta $old/data2 -Quiet").Single().BaseObject, Is.True);
        Directory.Delete(folder, recursive: true);

        long Version() => (long)_shell.Run(
                "(& $env:SCOUTFS print --tree super --json $old/meta | ConvertFrom-Json).format_version")
            .Single().BaseObject;
    }

    [Test]
    public void IdMap_SetAndRemoved_HasWhoeverIsThere()
    {
        const string User = "S-1-5-21-1-2-3-1104";
        _ = _shell.Run($"Set-ScoutFsIdMap $meta $data {User} -Uid 1000 -WhatIf");
        Assert.That(_shell.Run("Get-ScoutFsIdMap $meta $data"), Is.Empty);
        _ = _shell.Run($"Set-ScoutFsIdMap $meta $data S-1-5-32-545 -Gid 100");
        Assert.That(_shell.Render($"Set-ScoutFsIdMap $meta $data {User} -Uid 1000"), Is.EqualTo("""
            Sid                 Kind   Id
            ---                 ----   --
            S-1-5-21-1-2-3-1104 User 1000

            """));
        Assert.That(
            _shell.RunFailing("Set-ScoutFsIdMap $meta $data somebody -Uid 7").FullyQualifiedErrorId,
            Does.StartWith("ScoutFs.Invalid,"));
        _ = _shell.Run($"Remove-ScoutFsIdMap $meta $data {User} -WhatIf");
        Assert.That(_shell.Run("Get-ScoutFsIdMap $meta $data"), Has.Count.EqualTo(2));
        _ = _shell.Run("Get-ScoutFsIdMap $meta $data | Remove-ScoutFsIdMap $meta $data");
        Assert.That(_shell.Run("Get-ScoutFsIdMap $meta $data"), Is.Empty);
        Assert.That(
            _shell.RunFailing($"Remove-ScoutFsIdMap $meta $data {User}").FullyQualifiedErrorId,
            Does.StartWith("ScoutFs.NotFound,"));
    }

    [Test]
    public void Certificates_OfAVolume_AreMadeOnce()
    {
        _shell.Set("certificates", Path.Combine(Path.GetDirectoryName(_volume.Meta)!, "certificates"));
        _ = _shell.Run("New-ScoutFsAuthority $certificates $meta -WhatIf");
        Assert.That(_shell.Run("Test-Path $certificates").Single().BaseObject, Is.False);
        dynamic authority = _shell.Run("New-ScoutFsAuthority $certificates $meta -Days 30").Single();
        Assert.That(File.Exists(authority.Certificate) && File.Exists(authority.Key), Is.True);
        Assert.That(authority.ValidUntil, Is.EqualTo(System.DateTime.UtcNow.Date.AddDays(30)).Within(1).Days);
        _ = _shell.Run("New-ScoutFsCertificate $certificates node1 127.0.0.1 -WhatIf");
        dynamic node = _shell.Run("New-ScoutFsCertificate $certificates node1 127.0.0.1").Single();
        Assert.That(node.Fsid, Is.EqualTo(authority.Fsid));
        Assert.That(Path.GetFileName(node.Certificate), Is.EqualTo("node1.crt"));
        Assert.That(
            _shell.RunFailing("New-ScoutFsCertificate $certificates node1 127.0.0.1").FullyQualifiedErrorId,
            Does.StartWith("ScoutFs.Exists,"));
        _ = _shell.Run("New-ScoutFsCertificate $certificates node1 127.0.0.1 -Force");
    }

    private byte[] Head()
    {
        var bytes = new byte[1 << 17];
        using var file = File.OpenRead(_volume.Meta);
        file.ReadExactly(bytes);
        return bytes;
    }
}
