using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Recalls for a node without an archiver. A FUSE mount stands in for the kernel module, whose ioctls it
/// has.</summary>
[Platform("Linux")]
[CancelAfter(300_000)]
[Category(TestCategories.Large)]
internal sealed class RemoteRecallTests
{
    private const string Flags = "scoutfs.hide.sam_flags";

    // The last line of a file begins in its second piece of 16 MiB.
    private const string Make = "seq 2500000";

    private static readonly string Archiver =
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../ScoutFs.Archiver/release/scoutfs-archiver"));

    private readonly List<Process> _started = [];
    private CliImages _images = null!;

    private static CancellationToken End => TestContext.CurrentContext.CancellationToken;

    private string Remote => _images.InDirectory("remote");

    private string[] Mounts => [_images.InDirectory("local"), Remote];

    [SetUp]
    public async Task MountAsync()
    {
        TestDisk.RequireRoot();
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = CliImages.Empty(24L << 30, 24L << 30);
        var slots = LoopbackPorts.Reserve(2).SelectMany((port, slot) => (string[])["-Q", $"{slot},127.0.0.1,{port}"]);
        _ = (await CliRun.RunAsync(["mkfs", "-A", .. slots, _images.Meta, _images.Data])).Expect(0);
        var runs = await Task.WhenAll(Mounts.Select(Directory.CreateDirectory).Select((mount, slot) => CliRun.RunAsync(
            "mount", "-o", $"cluster,quorum_slot_nr={slot}", _images.Meta, _images.Data, mount.FullName)));
        foreach (var run in runs)
            _ = run.Expect(0);
        await ConfigureAsync(servesGateway: false);
        _ = await ShellAsync("mkdir store; archiver init");
    }

    [TearDown]
    public async Task UnmountAsync()
    {
        foreach (var process in _started)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _started.Clear();
        if (_images is null)
            return;
        foreach (string mount in Mounts.Reverse())
        {
            _ = await CliRun.RunAsync("umount", "--force", mount);
            CliSession.DeleteLog(mount);
        }

        _images.Dispose();
    }

    [Test]
    public async Task Forwarder_WithAnArchiverElsewhere_EndsEveryWait()
    {
        _ = await ShellAsync(
            $"for f in read written cut lost; do (echo $f; {Make}) | tee $f >local/$f; done; "
            + "seq 200000 >local/unlinked; sync local; "
            + "archiver archive local/*; archiver release local/*; grep -rl '^lost$' store | xargs rm");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(End);
        var forwarder = CliRun.RunAsync(stop.Token, "forward-recalls", Remote);
        var reader = ShellAsync("cmp read remote/read");
        await UntilAsync("archiver status | grep 'wait for recalls, and no archiver is running[.]'");

        _ = Start("archiver run");
        _ = await reader;
        _ = await ShellAsync("echo more | tee -a written >>remote/written; cmp written local/written");
        _ = await ShellAsync("truncate -s 17000000 cut remote/cut; cmp cut local/cut");

        // Only the node that has an unlinked file open can stage it.
        Assert.That(await ShellAsync("exec <remote/unlinked; rm remote/unlinked; ! cat"), Does.Contain("No such file"));
        for (int attempt = 0; attempt < 2; attempt++)
            Assert.That(await ShellAsync("! head -c 1 remote/lost"), Does.Contain("Input/output error"));

        // A file that is larger than the volume.
        _ = await ShellAsync("touch local/huge");
        string huge = Path.Combine(Mounts[0], "huge");
        _ = (await CliRun.RunAsync("setattr", "-V", "1", "-s", "100G", "--offline", huge)).Expect(0);
        Assert.That(await ShellAsync("! echo more | tee -a remote/huge"), Does.Contain("No space left"));

        await stop.CancelAsync();
        Assert.That((await forwarder).Expect(0).Error, Does.Contain("cannot be recalled: Input/output error"));
        string[] list = ["list-hidden-xattrs", Remote];
        while ((await CliRun.RunAsync(list)).Expect(0).Output.Contains(".error.", StringComparison.Ordinal))
            await Task.Delay(100, End);
    }

    [Test]
    public async Task Release_BesideKernelModuleNodes_NeedsAForwarderOnEach()
    {
        _ = await ShellAsync("seq 99999 | tee local/a >local/b; archiver archive local/a local/b");
        _ = (await CliRun.RunAsync("linux-nodes", Mounts[0], "allow", "127.0.0.1")).Expect(0);
        Assert.That(await ShellAsync("! archiver release local/a"), Does.Contain("forward-recalls\" on each of them"));

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(End);
        var forwarder = CliRun.RunAsync(stop.Token, "forward-recalls", Remote);
        await UntilAsync("archiver release local/a");
        _ = await ShellAsync("archiver status");

        await stop.CancelAsync();
        _ = (await forwarder).Expect(0);
        Assert.That(await ShellAsync("! archiver release local/b"), Does.Contain("on the node 127.0.0.1"));
        Assert.That(await ShellAsync("! archiver status"), Does.Contain("No forwarder is running on the node"));

        // A subdirectory has no notice that an archiver would read.
        string folder = Directory.CreateDirectory(Path.Combine(Remote, "folder")).FullName;
        Assert.That((await CliRun.RunAsync("forward-recalls", folder)).Expect(1).Error, Does.Contain("root directory"));
        Assert.That((await CliRun.RunAsync("forward-recalls", "/")).Expect(1).Error, Does.Contain("not a file or"));
    }

    [Test]
    public async Task GatewayFlags_WithTheOption_RequestRecallsAndPreventCopies()
    {
        _ = await ShellAsync(
            "for f in early late lost copied; do (echo $f; seq 200000) | tee $f >local/$f; done; "
            + $"setfattr -n {Flags} -v 4 local/copied; archiver archive local/*; "
            + "archiver release local/early local/late local/lost; grep -rl '^lost$' store | xargs rm; "
            + $"setfattr -n {Flags} -v 1 remote/early remote/lost; seq 99999 >remote/part; "
            + $"setfattr -n {Flags} -v 4 remote/part; sync remote");
        Assert.That(await ShellAsync("archiver explain local/copied"), Does.Not.Contain("versitygw"));

        await ConfigureAsync(servesGateway: true);
        foreach (string command in (string[])["archive local/part", "release local/copied"])
            Assert.That(await ShellAsync($"! archiver {command}"), Does.Contain("needing no copy"));

        // The quiet time is an hour.
        _ = Start("archiver run");
        await UntilAsync($"! getfattr -n {Flags} remote/early && getfattr -n {Flags} remote/lost | grep '\"2\"'");
        _ = await ShellAsync($"setfattr -n {Flags} -v 9 remote/late; sync remote");
        await UntilAsync($"getfattr -n {Flags} remote/late | grep '\"8\"'");
        _ = await ShellAsync("cmp early remote/early; cmp late remote/late; cmp copied remote/copied");
    }

    private Task ConfigureAsync(bool servesGateway) => File.WriteAllTextAsync(
        _images.InDirectory("archiver.json"),
        new JsonObject
        {
            ["volume"] = Mounts[0],
            ["versitygw"] = servesGateway,
            ["store"] = new JsonObject { ["directory"] = _images.InDirectory("store") },
            ["archive"] = new JsonObject { ["quietSeconds"] = 3600 },
        }.ToJsonString());

    private async Task UntilAsync(string condition) => _ = await ShellAsync($"until {condition}; do sleep 0.3; done");

    // Returns both outputs of a script, which must succeed.
    private async Task<string> ShellAsync(string script)
    {
        var shell = Start(script);
        string text = await shell.StandardOutput.ReadToEndAsync(End);
        await shell.WaitForExitAsync(End);
        Assert.That(shell.ExitCode, Is.Zero, $"{script}\n{text}");
        return text;
    }

    private Process Start(string script)
    {
        const string Prolog = "exec 2>&1; archiver() { \"$0\" \"$@\" --config archiver.json; }; ";
        _started.Add(Process.Start(new ProcessStartInfo("sh", ["-ec", Prolog + script, Archiver])
        {
            WorkingDirectory = Path.GetDirectoryName(Remote),
            RedirectStandardOutput = true,
            Environment = { ["LC_ALL"] = "C", ["DOTNET_TieredPGO"] = "0" },
        })!);
        return _started[^1];
    }
}
