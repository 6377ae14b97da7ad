using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;
using ScoutFs.Service.Clusters;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

internal sealed class LinuxNodesSettingTests : MountedFixture
{
    [Test]
    public async Task Allow_WhileTheListIsLost_KeepsTheBackupUntilAllAreRefused()
    {
        // What a copy on a kernel-module node leaves: the backup without the setting.
        var backup = new SettingChange(LinuxNodes.XattrName, Name("allow 10.0.0.1")) { IsBackupOnly = true };
        Assert.That(await Fs.Settings.ChangeAsync(_ => [backup], None), Is.EqualTo(FsError.None));
        var allow = new LinuxNodesChange { Allow = { "10.0.0.2" } };

        await Assert.ThatAsync(
            () => LinuxNodesSetting.ChangeAsync(Fs, allow, None),
            Throws.TypeOf<NodeException>().With.Message.Contains("restore-settings"));

        _ = await LinuxNodesSetting.ChangeAsync(Fs, new LinuxNodesChange { IsRefusingAll = true }, None);
        Assert.That((await LinuxNodesSetting.ChangeAsync(Fs, allow, None)).ToString(), Is.EqualTo("allow 10.0.0.2"));
    }
}
