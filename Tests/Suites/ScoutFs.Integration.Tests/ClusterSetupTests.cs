using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli;
using ScoutFs.Cli.Clusters;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;
using ScoutFs.Testing;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary><c>cluster init</c> and <c>cluster join</c>, with two hosts that share image files.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
internal sealed class ClusterSetupTests
{
    private const string NoService = "--no-service";
    private const string Slot0 = "--options=quorum_slot_nr=0";
    private const string Slot1 = "--options=quorum_slot_nr=1";

    private CliImages _images = null!;
#pragma warning disable NUnit1032 // The analyzer does not see that RemoveAsync disposes of both concurrently.
    private ClusterSetupHost _first = null!;
    private ClusterSetupHost _second = null!;
#pragma warning restore NUnit1032
    private string _nodes = "";

    [SetUp]
    public void Create()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = CliImages.Empty();
        _first = new ClusterSetupHost(_images);
        _second = new ClusterSetupHost(_images);
        _nodes = "--node=" + string.Join(',', LoopbackPorts.Reserve(3).Select(static port => $"127.0.0.1:{port}"));
    }

    [TearDown]
    public async Task RemoveAsync()
    {
        // The last majority unmounts together.
        await Task.WhenAll(_first.DisposeAsync().AsTask(), _second.DisposeAsync().AsTask());
        _images.Dispose();
    }

    [Test]
    public async Task InitAndJoin_OneCommandPerHost_MountWithTheVolumesSettings()
    {
        string fence = Path.Combine(_first.Folder, "fence");
        await File.WriteAllTextAsync(fence, "#!/bin/sh\nexit 1\n");
        File.SetUnixFileMode(fence, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string[] init = [_nodes, "-A", Slot0, "--fence-program", fence, "-o", "fence_timeout_s=7", "--json"];
        var made = JsonNode.Parse((await _first.InitAsync(init)).Expect(0).Output)!;
        Assert.That((string?)made["state"], Is.EqualTo("waiting"));
        string token = (string)made["token"]!;
        Assert.That(_first.Files, Does.Contain("// A comment.").And.Not.Contain("fence="));
        string waiting = (await CliRun.RunAsync("status", _first.MountPoint)).Output;
        Assert.That(waiting, Does.Match("joining as (follower|candidate)").And.Not.Contain(", ,"));

        // Both hosts see the same path, so the second lacks the script only if the first does.
        File.Delete(fence);
        var joined = (await _second.JoinAsync("--token", token, Slot1)).Expect(0);
        Assert.That(joined.Output, Does.Contain($"Mounted at {_second.MountPoint}.").And.Not.Contain(token));
        Assert.That(await File.ReadAllTextAsync(fence), Is.EqualTo("#!/bin/sh\nexit 1\n"));
        await File.WriteAllTextAsync(Path.Combine(_second.MountPoint, "file"), "shared");

        string files = _first.Files + _second.Files;
        var again = JsonNode.Parse((await _first.InitAsync([.. init, "--force"])).Expect(0).Output)!;
        Assert.That(((string?)again["token"], (string?)again["state"]), Is.EqualTo((token, "mounted")));
        _ = (await _second.JoinAsync(Slot1)).Expect(0);
        (await _second.InitAsync([.. init, "--force"])).ExpectFailure(
            "init failed: Device or resource busy (16)", "is in use");
        Assert.That(_first.Files + _second.Files, Is.EqualTo(files));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(_first.MountPoint, "file")), Is.EqualTo("shared"));
        foreach (var host in new[] { _first, _second })
        {
            string status = (await CliRun.RunAsync("status", "--json", host.MountPoint)).Expect(0).Output;
            Assert.That(status, Does.Contain("\"fence\": \"program\"").And.Contain("\"fence_timeout_s\": \"7\""));
        }

        string[] setOptions = ["cluster", "set-options", _second.MountPoint];
        _ = (await CliRun.RunAsync([.. setOptions, "fence_timeout_s=x"])).Expect(1);
        _ = (await CliRun.RunAsync([.. setOptions, "noatime"])).Expect(1);
        var changed = (await CliRun.RunAsync([.. setOptions, "fence_timeout_s=9"])).Expect(0);
        Assert.That(changed.Output, Does.Contain("fence=program,fence_timeout_s=9"));
        string applied = (await CliRun.RunAsync("status", "--json", _first.MountPoint)).Expect(0).Output;
        Assert.That(applied, Does.Contain("\"fence_timeout_s\": \"9\""));
        var restored = (await CliRun.RunAsync("cluster", "restore-settings", _first.MountPoint)).Expect(0);
        Assert.That(restored.Output, Does.StartWith("No setting"));
    }

    [Test]
    public async Task Init_InvalidInput_ChangesNothing()
    {
        string files = _first.Files;
        await RefusesAsync("Did you mean noatime?", _nodes, Slot0, "-o", "noatme");
        await RefusesAsync("does not exist", _nodes, Slot0, "--fence", "program");
        await RefusesAsync("fence=scsi cannot work", _nodes, Slot0, "--fence", "scsi");
        await RefusesAsync("Choose one with", _nodes);
        await RefusesAsync("No --node is an address of this host", "--node", "192.0.2.1");
        await RefusesAsync("same address and port", "--node", "127.0.0.1,127.0.0.1");
        await RefusesAsync("not an IPv4 address", "--node", "127.0.0.1:70000");
        await RefusesAsync("cannot be the name of a volume", _nodes, Slot0, "--name", "a/b");
        await RefusesAsync("cannot be used here", _nodes, Slot0, "-o", "fence=none");
        string[] init = ["cluster", "init", "-A", _nodes, Slot0, "--config", Path.Combine(_first.Folder, "other.json")];
        var uncreatable = await CliRun.RunAsync([.. init, _images.Meta, _images.Data, "/proc/scoutfs/a"]);
        Assert.That(uncreatable.Error, Does.Contain("/proc/scoutfs/a cannot be created"));
        _first.Fault = "No systemd.";
        await RefusesAsync("No systemd. With --no-service", _nodes, Slot0);

        async Task RefusesAsync(string reason, params string[] options)
        {
            var run = await _first.InitAsync(["-A", .. options]);
            Assert.That(run.ExitCode, Is.Not.Zero, reason);
            Assert.That(run.Error, Does.Contain(reason));
            Assert.That((await CliImages.HeadAsync(_images.Meta)).Max(), Is.Zero, reason);
            Assert.That(_first.Files, Is.EqualTo(files), reason);
            Assert.That(Directory.Exists(_first.MountPoint), Is.False, reason);
        }
    }

    // Without a data superblock, only the check for holders reads the metadata device's superblock a second time.
    [TestCase(0, true)]
    [TestCase(1, false)]
    public async Task Init_ForcedWhenOneReadFails_KeepsTheVolume(int failing, bool hasDataSuper)
    {
        _ = (await _first.InitAsync(_nodes, "-A", Slot0, NoService)).Expect(0);
        var request = new ClusterRequest(_first.Name, _images.Meta, _images.Data, _first.MountPoint)
        {
            Options = ["quorum_slot_nr=0"],
            UsesService = false,
        };
        var volume = await ClusterVolume.ReadAsync(request, CancellationToken.None);
        if (!hasDataSuper)
        {
            await using var data = File.OpenWrite(_images.Data);
            await data.WriteAsync(new byte[128 << 10]);
        }

        byte[] before = await CliImages.HeadAsync(_images.Meta);
        int reads = 0;
        request = request with
        {
            OpenDevice = async (path, token) => new FailingDevice(
                await CliDevices.OpenForReadingAsync(path, token), () => path == _images.Meta && reads++ == failing),
        };
        var console = new CliConsole(Stream.Null, TextWriter.Null, false, false, TimeProvider.System);
        var setup = new ClusterSetup(console, new ClusterHost(_first.ConfigurationFile, _first), request);
        var format = new FormatRequest { Slots = [.. volume.Slots], AllowSmall = true };

        await Assert.ThatAsync(
            () => setup.InitAsync(format, isForced: true, CancellationToken.None),
            Throws.TypeOf<VolumeException>().With.Message.Contains("input/output").And.Message.Contains("Nothing was"));
        Assert.That(await CliImages.HeadAsync(_images.Meta), Is.EqualTo(before));
    }

    [Test]
    public async Task Init_RepeatedWithForce_KeepsTheVolume([Values] bool areSlotsChanged, [Values] bool hasSecret)
    {
        string[] init = [_nodes, "-A", Slot0, NoService, "--force"];
        string[] devices = [_images.Meta, _images.Data];
        _ = (await _first.InitAsync(init)).Expect(0);
        _ = (await CliRun.RunAsync(["volume", "mkdir", .. devices, "/kept"])).Expect(0);
        if (!hasSecret)
            _ = (await CliRun.RunAsync(["volume", "setxattr", "-x", .. devices, "/", JoinSecret.XattrName])).Expect(0);
        if (areSlotsChanged)
        {
            string slot = "0," + _nodes.Split('=', ',')[1].Replace(':', ',');
            _ = (await CliRun.RunAsync("change-quorum-config", "--offline", "-Q", slot, _images.Meta)).Expect(0);
        }

        var again = await _first.InitAsync(init);
        Assert.That((await CliRun.RunAsync(["volume", "ls", .. devices])).Output, Does.Contain("kept"));
        if (areSlotsChanged)
            again.ExpectFailure("init failed: File exists (17)", "mkfs --force");
        else
            _ = again.Expect(0);
    }

    [Test]
    public async Task Init_ReplacingTheToken_KeepsTheStoredOptionsThatItDoesNotGive()
    {
        await InitWithOwnProgramAsync("fence_boot_wait_s=300,fence_timeout_s=7");
        string[] removal = ["volume", "setxattr", "-x", _images.Meta, _images.Data, "/", JoinSecret.XattrName];
        _ = (await CliRun.RunAsync(removal)).Expect(0);

        _ = (await _first.InitAsync(Slot0, NoService, "-o", "fence_timeout_s=9")).Expect(0);
        var volume = await ClusterVolume.ReadAsync(
            new ClusterRequest("", _images.Meta, _images.Data, ""), CancellationToken.None);
        Assert.That(volume.Settings.ToString(), Is.EqualTo("fence=program,fence_boot_wait_s=300,fence_timeout_s=9"));
    }

    [Test]
    public async Task SetOptions_MethodOnlyInTheNodesOptions_ChangesTheTimeout()
    {
        await InitWithOwnProgramAsync("fence_timeout_s=7");
        string[] set = ["volume", "setxattr", _images.Meta, _images.Data, "/", ClusterSettings.XattrName];
        _ = (await CliRun.RunAsync([.. set, "fence_timeout_s=7"])).Expect(0);
        _ = (await _first.JoinAsync(Slot0)).Expect(0);

        string[] setOptions = ["cluster", "set-options", _first.MountPoint];
        var changed = (await CliRun.RunAsync([.. setOptions, "fence_timeout_s=9"])).Expect(0);
        Assert.That(changed.Output, Does.Contain("are fence_timeout_s=9."));
        var refused = (await CliRun.RunAsync([.. setOptions, "fence=confirm"])).Expect(1);
        Assert.That(refused.Error, Does.Contain("fence=program"));
    }

    [Test]
    public async Task Init_AfterACopyOverTheSettings_RestoresLinuxNodes(
        [Values("allow 10.0.0.4", null)] string? own, [Values] bool removesKey)
    {
        _ = (await _first.InitAsync(_nodes, "-A", Slot0, NoService)).Expect(0);
        byte[]? list = own is null ? null : Encoding.ASCII.GetBytes(own);
        var before = await ChangeAsync(
            new(SettingNames.ClusterJoin, null), new(SettingNames.LinuxNodes, "allow 10.9.9.9"u8.ToArray()));
        _ = await ChangeAsync(
            new(SettingNames.ClusterJoin, before.ValueOf(SettingNames.ClusterJoin)) { IsBackupOnly = true },
            new(SettingNames.LinuxNodes, list) { IsBackupOnly = true });

        string[] removal = ["volume", "setxattr", "-x", _images.Meta, _images.Data, "/", SettingNames.ClusterJoin];
        var removed = removesKey ? (await CliRun.RunAsync(removal)).Expect(0) : null;
        var again = (await _first.InitAsync(Slot0, NoService)).Expect(0);

        var after = await ChangeAsync();
        Assert.That(after.ValueOf(SettingNames.LinuxNodes), Is.EqualTo(list));
        Assert.That(after.Damaged, Is.Empty);
        Assert.That((removed ?? again).Error, Does.Contain(SettingNames.LinuxNodes));

        // Returns the settings before the changes.
        Task<SecuritySettings> ChangeAsync(params SettingChange[] changes) => VolumeMount.RunAsync(
            new CliConsole(Stream.Null, TextWriter.Null, false, false, TimeProvider.System),
            new VolumeMountOperands.Values(_images.Meta, _images.Data, IsTakeOver: false),
            async mount =>
            {
                SecuritySettings? found = null;
                var error = await mount.Fs.Settings.ChangeAsync(
                    stored =>
                    {
                        found = new SecuritySettings(stored);
                        return changes;
                    },
                    CancellationToken.None);
                Assert.That(error, Is.EqualTo(FsError.None));
                return found!;
            },
            CancellationToken.None);
    }

    [Test]
    public async Task Init_RepeatedWithForceOnSwappedDevices_IsRefused()
    {
        string[] init = [_nodes, "-A", Slot0, NoService, "--force"];
        _ = (await _first.InitAsync(init)).Expect(0);
        _ = (await CliRun.RunAsync("volume", "mkdir", _images.Meta, _images.Data, "/kept")).Expect(0);
        string spare = _images.InDirectory("spare");
        File.Move(_images.Meta, spare);
        File.Move(_images.Data, _images.Meta);
        File.Move(spare, _images.Data);

        (await _first.InitAsync(init)).ExpectFailure("init failed: File exists (17)", "mkfs --force");
        Assert.That((await CliRun.RunAsync("volume", "ls", _images.Data, _images.Meta)).Output, Does.Contain("kept"));
    }

    [Test]
    public async Task Init_ExistingVolume_IsKeptAndAdmitsOnlyHostsWithTheToken()
    {
        string slot = "0," + _nodes.Split('=', ',')[1].Replace(':', ',');
        _ = (await CliRun.RunAsync("mkfs", "-A", "-Q", slot, _images.Meta, _images.Data)).Expect(0);
        _ = (await CliRun.RunAsync("volume", "mkdir", _images.Meta, _images.Data, "/kept")).Expect(0);
        (await _second.JoinAsync(NoService)).ExpectFailure(
            "join failed: No such file or directory (2)", "no cluster to join");
        (await _first.InitAsync(_nodes, "-A", Slot0, NoService)).ExpectFailure(
            "init failed: File exists (17)", "Leave out --node");
        var made = JsonNode.Parse((await _first.InitAsync(NoService, "--json")).Expect(0).Output)!;
        string token = (string)made["token"]!;
        Assert.That((await CliRun.RunAsync("volume", "ls", _images.Meta, _images.Data)).Output, Does.Contain("kept"));

        string files = _second.Files;
        const string denied = "join failed: Permission denied (13)";
        (await _second.JoinAsync(NoService)).ExpectFailure(denied, "Give the join token");
        (await _second.JoinAsync(NoService, "--token", JoinSecret.CreateToken())).ExpectFailure(denied, "not the join");
        (await _second.JoinAsync(NoService, "--token", token, "-o", "fence=scsi")).ExpectFailure(
            "join failed: Invalid argument (22)", "applies to the whole cluster");
        (await _second.InitAsync(NoService)).ExpectFailure("init failed: File exists (17)", "cluster join");
        Assert.That(_second.Files, Is.EqualTo(files));
        (await _first.JoinAsync(NoService, "--name", "other")).ExpectFailure(
            "join failed: File exists (17)", "already has the volume");

        // Neither the volume nor a host has the CA key in the clear.
        string tokenFile = Directory.GetFiles(_first.Folder, "join-token", SearchOption.AllDirectories).Single();
        _ = (await _second.JoinAsync(NoService, "--token-file", tokenFile)).Expect(0);
        var volume = await ClusterVolume.ReadAsync(
            new ClusterRequest("", _images.Meta, _images.Data, ""), CancellationToken.None);
        string key = JoinSecret.Decrypt(volume.Secret, volume.Fsid, token).Key.Split('\n')[2];
        Assert.That(Encoding.Latin1.GetString(volume.Secret!) + _first.Files + _second.Files, Does.Not.Contain(key));
        Assert.That(_second.Files, Does.Not.Contain(token));
        Assert.That(File.GetUnixFileMode(tokenFile), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));

        string[] set = ["volume", "setxattr", _images.Meta, _images.Data, "/", ClusterSettings.XattrName];
        _ = (await CliRun.RunAsync([.. set, "fence_program=/bin/true"])).Expect(0);
        var mount = await CliRun.RunAsync("mount", "-o", "cluster", _images.Meta, _images.Data, _first.MountPoint);
        CliSession.DeleteLog(_first.MountPoint);
        Assert.That(mount.Expect(1).Error, Does.Contain("can be set there"));
    }

    [Test]
    public async Task Join_CertificateForTheSlotOfAnotherHost_ReplacesIt()
    {
        string slot = $"0,127.0.0.2,{LoopbackPorts.Reserve(1)[0]}";
        _ = (await CliRun.RunAsync("mkfs", "-A", "-Q", slot, _images.Meta, _images.Data)).Expect(0);
        _ = (await _first.InitAsync(NoService)).Expect(0);
        var volume = await ClusterVolume.ReadAsync(
            new ClusterRequest("", _images.Meta, _images.Data, ""), CancellationToken.None);
        var folder = CertificateFolder.OfVolume(_first.ConfigurationFile, volume.Fsid);
        string token = folder.FindToken()!;
        using var authority = JoinSecret.Decrypt(volume.Secret, volume.Fsid, token).LoadAuthority();
        IPAddress[] former = [IPAddress.Parse("127.0.0.2")];
        folder.InstallHostFiles(authority, "old", former, TimeProvider.System.GetUtcNow(), TimeSpan.FromDays(365));
        Assert.That(folder.HasHostFiles(volume.Fsid, former, authority), Is.True);

        _ = (await _first.JoinAsync(NoService, "--token", token)).Expect(0);
        Assert.That(folder.HasHostFiles(volume.Fsid, former, authority), Is.False);
        Assert.That(folder.HasHostFiles(volume.Fsid, [], authority), Is.True);
    }

    [Test]
    public async Task Test_ConfigurationThatOthersCanChange_IsRefused()
    {
        if (!RootFolder.IsAvailable)
            Assert.Ignore("Needs root on Linux.");
        _ = (await _first.InitAsync(_nodes, "-A", Slot0, NoService)).Expect(0);
        string file = _first.ConfigurationFile;
        File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.OtherWrite);
        var test = new ClusterTest(_images.Meta, _images.Data, new NodeCertificateFiles(null, null, null))
        {
            ConfigurationFile = file,
        };

        await Assert.ThatAsync(
            () => test.RunAsync(CancellationToken.None),
            Throws.TypeOf<UntrustedPathException>().With.Message.Contains(file));
    }

    [Test]
    public async Task Test_RevokedHost_Fails()
    {
        _ = (await _first.InitAsync(_nodes, "-A", Slot0, NoService)).Expect(0);
        string[] test = await CreateTestCommandAsync("127.0.0.1");
        _ = (await CliRun.RunAsync([.. test, Slot0])).Expect(0);
        _ = (await CliRun.RunAsync("volume", "setxattr", _images.Meta, _images.Data, "/", SettingNames.Revoked, "n1"))
            .Expect(0);

        Assert.That((await CliRun.RunAsync([.. test, Slot0])).Expect(1).Output, Does.Contain("is revoked"));
    }

    [Test]
    public async Task Test_CertificateForAnotherAddress_FailsOnlyForAVoter([Values] bool isOnlySlot)
    {
        string nodes = isOnlySlot ? _nodes.Split(',')[0] : _nodes;
        _ = (await _first.InitAsync(nodes, "-A", Slot0, NoService)).Expect(0);
        string[] test = await CreateTestCommandAsync("127.0.0.2");

        Assert.That(
            (await CliRun.RunAsync([.. test, Slot0])).Expect(1).Output, Does.Contain("is not for address 127.0.0.1"));

        // Without the option, a node takes a slot only if exactly one has an address of its host.
        _ = (await CliRun.RunAsync(test)).Expect(isOnlySlot ? 1 : 0);
    }

    [Test]
    public async Task Mount_WithoutAMajorityOrATerminal_SaysWhatItWaitsFor()
    {
        _ = (await _first.InitAsync(_nodes, "-A", Slot0, NoService)).Expect(0);
        string folder = Directory.GetDirectories(Path.Combine(_first.Folder, "certs")).Single();

        // No cluster_key: the key is beside the certificate.
        string options = $"cluster,quorum_slot_nr=0,cluster_authority={folder}/authority.crt,"
            + $"cluster_certificate={folder}/node.crt";
        _ = (await CliRun.RunAsync("cluster", "test", "-o", options, _images.Meta, _images.Data)).Expect(0);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await using var error = new WatchedWriter("leader", stop);
        var console = new CliConsole(Stream.Null, error, false, false, new AdjustableTime { Speed = 100 });
        _ = await Program.RunAsync(
            ["mount", "-o", options, _images.Meta, _images.Data, _first.MountPoint], console, stop.Token);
        CliSession.DeleteLog(_first.MountPoint);
        Assert.That(error.ToString(), Does.Match("(?m)^Mounting: .*leader"));
    }

    [Test]
    public async Task Init_RepeatedWithAnotherFenceProgram_NamesTheEntryThatOverridesIt()
    {
        await InitWithOwnProgramAsync("fence_timeout_s=7");
        string usual = Path.Combine(_first.Folder, "fence");
        File.Copy(Path.Combine(_first.Folder, "own-fence"), usual);
        string files = _first.Files;

        (await _first.InitAsync(_nodes.Split(',')[0], "-A", Slot0, NoService, "--fence-program", usual)).ExpectFailure(
            "init failed: File exists (17)", "own-fence");
        Assert.That(_first.Files, Is.EqualTo(files));
    }

    // The program is not at the default path, so the only node gets fence=program as its own option.
    private async Task InitWithOwnProgramAsync(string options)
    {
        string fence = Path.Combine(_first.Folder, "own-fence");
        await File.WriteAllTextAsync(fence, "#!/bin/sh\nexit 1\n");
        File.SetUnixFileMode(fence, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string[] init = [_nodes.Split(',')[0], "-A", Slot0, NoService, "--fence-program", fence, "-o", options];
        _ = (await _first.InitAsync(init)).Expect(0);
    }

    private async Task<string[]> CreateTestCommandAsync(string address)
    {
        string folder = Path.Combine(_first.Folder, "manual");
        _ = (await CliRun.RunAsync("cert", "authority", folder, _images.Meta)).Expect(0);
        _ = (await CliRun.RunAsync("cert", "node", folder, "n1", address)).Expect(0);
        string options = $"cluster_ca={folder}/authority.crt,cluster_certificate={folder}/n1.crt";
        return ["cluster", "test", _images.Meta, _images.Data, "-o", options];
    }

    /// <summary>Cancels a command when it has printed a word.</summary>
    private sealed class WatchedWriter(string word, CancellationTokenSource stop) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            if (value?.Contains(word, StringComparison.Ordinal) == true)
                stop.Cancel();
        }
    }

    private sealed class FailingDevice(IBlockDevice device, Func<bool> fails) : PassingDevice(device), IAsyncDisposable
    {
        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
            fails() ? new(FsError.Io) : base.ReadAsync(offsetBytes, buffer, cancellationToken);

        ValueTask IAsyncDisposable.DisposeAsync() => Inner.DisposeAsync();
    }
}
