using System.Collections.Generic;
using System.Linq;
using System.Text;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Cluster.Tests.Quorum;

/// <summary>What is in force after a node that knows no backups has changed the settings.</summary>
internal sealed class SecuritySettingsTests
{
    private const ulong Fsid = 0x4141414141414141;
    private const string OwnSecret = "1AAAAAAAAkey";
    private const string ForeignSecret = "1BBBBBBBBkey";

    private Dictionary<string, StoredSetting> _xattrs = null!;
    private ulong _nextId;

    private SecuritySettings Now => new(new StoredSettings(Fsid, _xattrs));

    [SetUp]
    public void SetUpAsAnEarlierRelease()
    {
        _xattrs = [];
        Set(SettingNames.Cluster, "fence=program");
        Set(SettingNames.ClusterJoin, OwnSecret);
        Set(SettingNames.Revoked, "a\nb");
        Set(SettingNames.LinuxNodes, "allow 10.0.0.4 10.0.0.5");
        Apply(Now.BackupUpdates);
        Assert.That(Now.BackupUpdates, Is.Empty);
    }

    [TestCase(SettingNames.Cluster, "fence=confirm")]
    [TestCase(SettingNames.ClusterJoin, OwnSecret + "2")]
    [TestCase(SettingNames.Revoked, "a\nb\nc")]
    [TestCase(SettingNames.Revoked, "b")]
    [TestCase(SettingNames.LinuxNodes, "allow 10.0.0.9")]
    public void Change_ByACommand_IsAcceptedAndBackedUp(string name, string value)
    {
        Set(name, value);
        Assert.That(Now.Damaged, Is.Empty);
        Assert.That(TextOf(name), Is.EqualTo(value));
        Apply(Now.BackupUpdates);
        Assert.That(Now.Stored.FindBackup(name)!.Value, Is.EqualTo(Encoding.ASCII.GetBytes(value)));
    }

    [Test]
    public void Settings_ThatAreErased_KeepTheStricterState()
    {
        foreach (string name in SettingNames.Security)
            Set(name, null);
        Assert.That(Now.Damaged, Is.EqualTo(SettingNames.Security));
        Assert.That(SettingNames.Security.Select(TextOf), Is.EqualTo(["fence=program", OwnSecret, "a\nb", "refuse"]));
        AssertRestored("a\nb");
    }

    [Test]
    public void Settings_OfAnotherVolume_KeepTheStricterState()
    {
        Set(SettingNames.Cluster, "fence=confirm");
        Set(SettingNames.ClusterJoin, ForeignSecret);
        Set(SettingNames.Revoked, "a");
        Set(SettingNames.LinuxNodes, "allow 10.0.0.5 10.0.0.66");
        Assert.That(
            SettingNames.Security.Select(TextOf), Is.EqualTo(["fence=program", OwnSecret, "a\nb", "allow 10.0.0.5"]));
        AssertRestored("a\nb");
    }

    [TestCase("a", "a\nb")]
    [TestCase("c", "a\nb\nc")]
    public void Revocation_AfterTheListWasErased_LosesNone(string revoked, string expected)
    {
        Set(SettingNames.Revoked, null);
        Set(SettingNames.Revoked, revoked);
        Apply(Now.BackupUpdates);
        Assert.That(TextOf(SettingNames.Revoked), Is.EqualTo(expected));
        Set(SettingNames.Revoked, null);
        AssertRestored(expected);
    }

    [Test]
    public void LinuxNodes_ThatTheListHasLost_MayBeMounted([Values(null, "refuse", "alow 10.0.0.4")] string? value)
    {
        Set(SettingNames.LinuxNodes, value);
        Apply(Now.BackupUpdatesAfter([0x0a000004]));
        Assert.That((Now.AllowedLinuxHosts.Count, Now.FormerLinuxHosts.Count), Is.EqualTo((0, 2)));
        Assert.That(Now.MayHaveLinux);

        Apply(Now.BackupUpdatesAfter([0x0a000004, 0x0a000005]));
        Assert.That(Now.MayHaveLinux, Is.EqualTo(value != "refuse"));
    }

    private void AssertRestored(string revoked)
    {
        Apply(Now.BackupUpdates);
        Assert.That(Now.BackupUpdates, Is.Empty);
        Apply(Now.Restoration);
        Assert.That(Now.Damaged, Is.Empty);
        Assert.That(
            SettingNames.Security.Select(TextOf),
            Is.EqualTo(["fence=program", OwnSecret, revoked, "allow 10.0.0.4 10.0.0.5"]));
    }

    private string TextOf(string name) => Encoding.ASCII.GetString(Now.ValueOf(name) ?? []);

    private void Set(string name, string? value)
    {
        if (value is null)
            _ = _xattrs.Remove(name);
        else
            _xattrs[name] = new(_xattrs.GetValueOrDefault(name)?.Id ?? _nextId++, Encoding.ASCII.GetBytes(value));
    }

    private void Apply(IReadOnlyList<SettingChange> changes)
    {
        foreach (var change in changes)
        {
            if (!change.IsBackupOnly)
                Set(change.Name, Encoding.ASCII.GetString(change.Value!));
            _xattrs[SettingNames.BackupOf(change.Name, Fsid)] =
                new(0, Now.Stored.BackupFor(change.Name, change.Value!).ToBackup());
        }
    }
}
