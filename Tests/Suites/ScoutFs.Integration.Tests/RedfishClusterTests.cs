using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Clusters;
using ScoutFs.Cli.Mounts;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;
using ScoutFs.Testing;
using ScoutFs.Testing.Fencing;

namespace ScoutFs.Integration.Tests;

/// <summary><c>fence=redfish</c> with real nodes, and a controller on loopback that has a system for each.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
internal sealed class RedfishClusterTests
{
    private CliImages _images = null!;
    private RedfishService _bmc = null!;

    [SetUp]
    public async Task StartAsync()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = CliImages.Empty(24L << 30, 24L << 30);
        _bmc = await RedfishService.StartAsync();
        _bmc.Systems["2"] = new();
        await File.WriteAllTextAsync(_images.InDirectory("ca.crt"), _bmc.Authority);
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_bmc is not null)
            await _bmc.DisposeAsync();
        _images?.Dispose();
    }

    [Test]
    public async Task InitAndJoin_RedfishFile_IsCheckedAndInstalledOnEachHost()
    {
        await using var first = new ClusterSetupHost(_images);
        await using var second = new ClusterSetupHost(_images);
        string source = WriteFile();
        string[] init = [$"--node=127.0.0.1:{LoopbackPorts.Reserve(1)[0]}", "-A", "--no-service", "--redfish", source];
        string files = first.Files;
        _bmc.Role = "ReadOnly";
        Assert.That((await first.InitAsync(init)).Expect(1).Error, Does.Contain("role ReadOnly"));
        Assert.That((await first.InitAsync([.. init, "--fence=scsi"])).Error, Does.Contain("cannot be used with"));
        Assert.That((await first.InitAsync([.. init[..3], "--fence=redfish"])).Error, Does.Contain("with --redfish"));
        Assert.That((first.Files, (await CliImages.HeadAsync(_images.Meta)).Max()), Is.EqualTo((files, (byte)0)));

        _bmc.Role = "Operator";
        var made = (await first.InitAsync([.. init, "--json"])).Expect(0);
        _ = (await first.InitAsync(init)).Expect(0);
        File.Delete(_images.InDirectory("ca.crt"));
        var joined = (await second.JoinAsync("--no-service", "--token", (string)JsonNode.Parse(made.Output)!["token"]!))
            .Expect(0);
        string installed = Path.Combine(second.Folder, "redfish.json");
        Assert.That(joined.Output, Does.Contain("fence=redfish"));
        Assert.That(File.GetUnixFileMode(installed), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.That(await File.ReadAllTextAsync(installed), Does.Contain($"{_bmc.Systems["2"].Uuid}"));
        var volume = await ClusterVolume.ReadAsync(
            new ClusterRequest("", _images.Meta, _images.Data, ""), CancellationToken.None);
        Assert.That(
            Encoding.Latin1.GetString(volume.Secret!) + volume.Settings + made.Output + made.Error + joined.Error,
            Does.Not.Contain("s3cret"));

        // The controller's address now leads to another host.
        string[] test = ["cluster", "test", "-o", $"fence_redfish={installed}", _images.Meta, _images.Data];
        Assert.That((await CliRun.RunAsync(test)).Expect(0).Output, Does.Contain("127.0.0.2 from this host"));
        _bmc.Systems["2"].Uuid = Guid.NewGuid();
        Assert.That((await CliRun.RunAsync(test)).Output, Does.Match("(?m)^fault +fencing +127.0.0.2 .*the UUID"));
        Assert.That(_bmc.Resets, Is.Empty);
    }

    [Test]
    public async Task Leader_OfAnotherHost_IsCheckedAndThenPoweredOff()
    {
        ushort port = LoopbackPorts.Reserve(1)[0];
        string[] devices = [_images.Meta, _images.Data];
        string[] mounts = [_images.InDirectory("node0"), _images.InDirectory("node1")];
        string[] slots = ["-Q", $"0,127.0.0.1,{port}", "-Q", $"1,127.0.0.2,{port}"];
        _ = (await CliRun.RunAsync(["mkfs", "-A", .. slots, .. devices])).Expect(0);
        string options = $"cluster,fence=redfish,fence_redfish={WriteFile()},fence_timeout_s=120";
        try
        {
            for (int slot = 0; slot < 2; slot++)
            {
                _ = Directory.CreateDirectory(mounts[slot]);
                string own = $"{options},quorum_slot_nr={slot}";
                _ = (await CliRun.RunAsync(["mount", "-o", own, .. devices, mounts[slot]])).Expect(0);
            }

            string report = (await CliRun.RunAsync(["cluster", "test", .. devices])).Expect(0).Output;
            Assert.That(report, Does.Match("127.0.0.2 from 127.0.0.1: .*/Systems/2 is On, and the account may"));
            Assert.That(report, Does.Match("127.0.0.1 from 127.0.0.2: .*/Systems/1 is On, and the account may"));
            _bmc.Systems["2"].IsReportedOff = true;
            Assert.That(
                (await CliRun.RunAsync(["cluster", "test", .. devices])).Expect(1).Output,
                Does.Match("(?m)^fault +fencing +127.0.0.2 from 127.0.0.1: .*is running, but is reported as off"));
            _bmc.Systems["2"].IsReportedOff = false;
            _bmc.Role = "ReadOnly";
            var refused = await CliRun.RunAsync(["cluster", "test", .. devices]);
            Assert.That((refused.ExitCode, _bmc.Resets.Count), Is.EqualTo((1, 0)));
            string status = (await CliRun.RunAsync("status", mounts[1])).Output;
            Assert.That(status, Does.Contain("could not be fenced now").And.Not.Contain("s3cret"));
            _bmc.Role = "Operator";

            await using (var file = File.Create(Path.Combine(mounts[0], "before")))
            {
                file.Write("safe"u8);
                file.Flush(flushToDisk: true);
            }

            // Without its record, the mount looks like one of another host.
            var dead = JsonNode.Parse((await CliRun.RunAsync("status", "--json", mounts[0])).Output)![0]!;
            File.Delete(Path.Combine(StateDirectory.Path, "mounts", $"{dead["rid"]}.mount"));
            using (var process = Process.GetProcessById((int)dead["process_id"]!))
                process.Kill();
            string text = await Task.Run(() => File.ReadAllText(Path.Combine(mounts[1], "before")))
                .WaitAsync(TimeSpan.FromMinutes(3));
            Assert.That(text, Is.EqualTo("safe"));
            Assert.That(_bmc.Systems.Values.Select(static one => one.PowerState), Is.EqualTo(["Off", "On"]));
        }
        finally
        {
            foreach (string mount in mounts)
            {
                _ = await CliRun.RunAsync("umount", "--force", mount);
                CliSession.DeleteLog(mount);
            }
        }

        _ = (await CliRun.RunAsync(["check", .. devices])).Expect(0);
    }

    private string WriteFile()
    {
        string path = _images.InDirectory("bmc.json");
        PrivateFile.Create(path, Encoding.UTF8.GetBytes($$"""
            {
              "user": "{{RedfishService.User}}", "password": "{{RedfishService.Password}}", "ca": "ca.crt",
              "nodes": {
                "127.0.0.1": { "url": "{{_bmc.Url}}", "system": "1" },
                "127.0.0.2": { "url": "{{_bmc.Url}}", "system": "2" }
              }
            }
            """));
        return path;
    }
}
