using System;
using System.Diagnostics;
using System.IO;
using System.IO.MemoryMappedFiles;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests;

/// <summary>A Linux mount whose only possible leader is stopped, so that its lease expires and nobody is fenced.
/// </summary>
[Platform("Linux")]
internal sealed class SuspendedMountTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Test]
    public async Task Mount_WhileSuspended_DropsKernelCachesAndLosesNothing()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        using var images = CliImages.Empty(24L << 30, 24L << 30);

        // A node takes no slot by itself if several have its address.
        var slots = LoopbackPorts.Reserve(2).SelectMany(static (port, nr) => new[] { "-Q", $"{nr},127.0.0.1,{port}" });
        _ = (await CliRun.RunAsync(["mkfs", "-A", .. slots, images.Meta, images.Data])).Expect(0);
        string leader = await MountAsync(images, "leader", "cluster,quorum_slot_nr=0,reconnect_timeout_ms=600000");
        string client = await MountAsync(images, "client", "cluster,noatime");
        try
        {
            await SuspendAsync(leader, client);
        }
        finally
        {
            foreach (string directory in new[] { client, leader })
            {
                _ = (await CliRun.RunAsync("umount", directory)).Expect(0);
                CliSession.DeleteLog(directory);
            }
        }
    }

    private static async Task SuspendAsync(string leader, string client)
    {
        string path = Path.Combine(client, "mapped");
        await File.WriteAllTextAsync(path, "old");
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var mapping = MemoryMappedFile.CreateFromFile(
            stream, null, 0, MemoryMappedFileAccess.Read, HandleInheritability.None, leaveOpen: true);
        using var view = mapping.CreateViewAccessor(0, 0, MemoryMappedFileAccess.Read);
        Assert.That(view.ReadByte(0), Is.EqualTo((byte)'o'));
        await File.WriteAllTextAsync(Path.Combine(client, "dirty"), "kept");

        string process = (await StatusAsync(leader))["process_id"]!.ToString();
        await RunAsync($"kill -STOP {process}");
        using var listing = new Process { StartInfo = new("ls", [client]) { RedirectStandardOutput = true } };
        using var reading = new Process { StartInfo = new("cat", [path]) { RedirectStandardOutput = true } };
        try
        {
            await WaitAsync(async () => !await IsResidentAsync(path));
            await WaitAsync(async () => (bool)(await StatusAsync(client))["cluster"]!["is_suspended"]!);
            foreach (var caller in new[] { listing, reading })
            {
                _ = caller.Start();
                await BlockedCalls.WaitForFuseAsync(caller.Id);
            }

            // The daemon answers this later request, and neither of theirs.
            Assert.That(
                (await CliRun.RunAsync("status", client)).Output, Does.Contain("SUSPENDED").And.Contain("suspended"));
            Assert.That((listing.HasExited, reading.HasExited), Is.EqualTo((false, false)));
            reading.Kill();
            await reading.WaitForExitAsync().WaitAsync(WaitTimeout);
        }
        finally
        {
            await RunAsync($"kill -CONT {process}");
        }

        Assert.That(await listing.StandardOutput.ReadToEndAsync(), Is.EqualTo("dirty\nmapped\n"));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(leader, "dirty")), Is.EqualTo("kept"));
        Assert.That(view.ReadByte(0), Is.EqualTo((byte)'o'));
    }

    // Touching the mapping would block this thread in managed code, and with it the garbage collector.
    private static async Task<bool> IsResidentAsync(string path) => (await File.ReadAllLinesAsync("/proc/self/smaps"))
        .SkipWhile(line => !line.EndsWith(path, StringComparison.Ordinal))
        .First(static line => line.StartsWith("Rss:", StringComparison.Ordinal))
        .EndsWith(" 0 kB", StringComparison.Ordinal) is false;

    private static async Task WaitAsync(Func<Task<bool>> isDone)
    {
        for (var waited = Stopwatch.StartNew(); !await isDone(); await Task.Delay(100))
            Assert.That(waited.Elapsed, Is.LessThan(WaitTimeout));
    }

    private static async Task<string> MountAsync(CliImages images, string name, string options)
    {
        string directory = Directory.CreateDirectory(images.InDirectory(name)).FullName;
        _ = (await CliRun.RunAsync("mount", "-o", options, images.Meta, images.Data, directory)).Expect(0);
        return directory;
    }

    private static async Task<JsonNode> StatusAsync(string directory) =>
        JsonNode.Parse((await CliRun.RunAsync("status", "--json", directory)).Expect(0).Output)![0]!;

    private static async Task RunAsync(string script)
    {
        using var shell = Process.Start("sh", ["-c", script]);
        await shell.WaitForExitAsync();
        Assert.That(shell.ExitCode, Is.Zero, script);
    }
}
