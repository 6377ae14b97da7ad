using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;
using ScoutFs.Service.Changes;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

internal sealed class LinuxNodesSettingTests : MountedFixture
{
    private LinuxNodesSetting Setting => new(Fs, member: null, new FakeTimeProvider());

    [Test]
    public async Task Allow_WithAReleasedFile_NamesIt()
    {
        var allow = new LinuxNodesChange { Allow = { "10.0.0.2" } };
        for (int i = 0; i < 1100; i++)
            _ = await CreateAsync($"online {i}");
        ulong ino = await MakeFileAsync("cold", [1]);
        Assert.That((await Setting.ChangeAsync(allow, None)).Warnings, Is.Empty);

        Assert.That(await Fs.ReleaseAsync(ino, 0, Block, await VersionAsync(ino), None), Is.EqualTo(FsError.None));

        Assert.That((await Setting.ChangeAsync(allow, None)).Warnings, Has.One.Contain("such as \"cold\""));
    }

    [Test]
    public async Task Allow_WhileTheListIsLost_KeepsTheBackupUntilAllAreRefused()
    {
        // What a copy on a kernel-module node leaves: the backup without the setting.
        var backup = new SettingChange(LinuxNodes.XattrName, Name("allow 10.0.0.1")) { IsBackupOnly = true };
        Assert.That(await Fs.Settings.ChangeAsync(_ => [backup], None), Is.EqualTo(FsError.None));
        var allow = new LinuxNodesChange { Allow = { "10.0.0.2" } };

        await Assert.ThatAsync(
            () => Setting.ChangeAsync(allow, None),
            Throws.TypeOf<NodeException>().With.Message.Contains("restore-settings"));

        _ = await Setting.ChangeAsync(new LinuxNodesChange { IsRefusingAll = true }, None);
        Assert.That((await Setting.ChangeAsync(allow, None)).Nodes.ToString(), Is.EqualTo("allow 10.0.0.2"));
    }
}
