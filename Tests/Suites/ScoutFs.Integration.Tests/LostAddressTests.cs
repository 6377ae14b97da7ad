using System;
using System.Diagnostics;
using System.IO;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Platform.Processes;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests;

/// <summary>A node in its own network namespace, whose address is removed as when a link goes down.</summary>
[Platform("Linux")]
internal sealed class LostAddressTests
{
    [Test]
    public async Task Leader_WithoutItsAddress_ServesItsOwnMount()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        using var images = CliImages.Empty();
        _ = (await CliRun.RunAsync("mkfs", "-A", "-Q", "0,127.0.0.1,5000", images.Meta, images.Data)).Expect(0);
        string directory = Directory.CreateDirectory(images.InDirectory("mount")).FullName;
        await RunAsync(
            "unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh",
            Path.Combine(AppContext.BaseDirectory, "scoutfs"), "mount", "-o", "cluster", images.Meta, images.Data,
            directory);
        try
        {
            var status = JsonNode.Parse((await CliRun.RunAsync("status", "--json", directory)).Expect(0).Output)![0]!;
            await RunAsync("nsenter", "--net", $"--target={status["process_id"]}", "ip", "address", "flush", "lo");

            string file = Path.Combine(directory, "file");
            await RunAsync("dd", "if=/dev/zero", $"of={file}", "count=1", "conv=fsync", "status=none");
        }
        finally
        {
            _ = (await CliRun.RunAsync("umount", directory)).Expect(0);
            CliSession.DeleteLog(directory);
        }

        _ = (await CliRun.RunAsync("check", images.Meta, images.Data)).Expect(0);
    }

    // Like a host that is booting.
    [Test]
    public async Task Mount_AddressOfItsCertificateIsMissing_FailsInsteadOfNotVoting()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        using var images = CliImages.Empty(24L << 30, 24L << 30);
        await using var host = new ClusterSetupHost(images);
        _ = (await host.InitAsync($"--node=127.0.0.1:{LoopbackPorts.Reserve(1)[0]}", "-A", "--no-service")).Expect(0);
        string[] arguments =
        [
            "--net", "sh", "-c", "ip link set lo up && ip address flush lo && exec timeout 120 \"$@\"", "sh",
            DaemonPath.Find(), "--config", host.ConfigurationFile,
            "--meta", images.Meta, "--data", images.Data, "--mount-point", host.Folder, "-o", "cluster",
            "--ready-fd", "1",
        ];
        using var daemon = Process.Start(new ProcessStartInfo("unshare", arguments) { RedirectStandardOutput = true })!;
        var report = NodeStartReport.Parse(await daemon.StandardOutput.ReadLineAsync());
        await daemon.WaitForExitAsync();
        Assert.That(report?.Error, Does.Contain("this host does not have that address"));
        Assert.That(report!.IsMissing);
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, program);
    }
}
