using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests;

/// <summary>Three nodes of this machine that have one volume mounted at the same time.</summary>
[Platform("Linux")]
internal sealed class ClusterMountTests
{
    private const int Nodes = 3;

    private CliImages _images = null!;
    private string[] _directories = [];

    // The tests share the cluster, and each has a directory.
    private static string Folder => TestContext.CurrentContext.Test.Name;

    [OneTimeSetUp]
    public async Task MountOnAllAsync()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = CliImages.Empty(24L << 30, 24L << 30);
        var format = new List<string> { "mkfs", "-A" };
        foreach (var (port, slot) in LoopbackPorts.Reserve(Nodes).Select((port, slot) => (port, slot)))
            format.AddRange(["-Q", $"{slot},127.0.0.1,{port}"]);
        _ = (await CliRun.RunAsync([.. format, _images.Meta, _images.Data])).Expect(0);
        _directories = [.. Enumerable.Range(0, Nodes).Select(node => _images.InDirectory("node" + node))];
        var runs = await Task.WhenAll(_directories.Select((_, slot) => MountAsync(slot)));
        foreach (var run in runs)
            _ = run.Expect(0);
    }

    [SetUp]
    public void MakeFolder() => Directory.CreateDirectory(InNode(0, ""));

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        var runs = await Task.WhenAll(_directories.Select(directory => CliRun.RunAsync("umount", directory)));
        try
        {
            foreach (var run in runs)
                _ = run.Expect(0);
            _ = (await CliRun.RunAsync("check", _images.Meta, _images.Data)).Expect(0);
        }
        finally
        {
            foreach (string directory in _directories)
                CliSession.DeleteLog(directory);
            _images.Dispose();
        }
    }

    [Test]
    public async Task Changes_OnOneNode_AreSeenOnAllByTheNextCall()
    {
        for (int i = 0; i < 3 * Nodes; i++)
        {
            string text = $"written by node {i % Nodes}, round {i}\n";
            await File.AppendAllTextAsync(InNode(i, "log"), text);
            await File.WriteAllTextAsync(InNode(i, "last"), text);
            Directory.CreateDirectory(InNode(i, "d" + i));
            if (i > 0)
                Directory.Delete(InNode(i, "d" + (i - 1)));
            for (int node = 0; node < Nodes; node++)
            {
                Assert.That(await File.ReadAllTextAsync(InNode(node, "last")), Is.EqualTo(text));
                Assert.That((await File.ReadAllLinesAsync(InNode(node, "log"))).Length, Is.EqualTo(i + 1));
                Assert.That(
                    Directory.GetFileSystemEntries(InNode(node, "")).Select(Path.GetFileName),
                    Is.EquivalentTo(new[] { "log", "last", "d" + i }));
            }
        }
    }

    [Test]
    public async Task Files_MadeByAllNodesAtOnce_AreThereOnce()
    {
        // A shell appends with O_APPEND, .NET does not.
        const int lines = 10;
        const string script = "for i in 0 1 2 3 4 5 6 7 8 9; do echo $0 $i >> f$((i / 5)) || exit 1; done";
        var shells = Enumerable.Range(0, Nodes).Select(node => InNode(node, ""))
            .Select(directory => Process.Start(
                new ProcessStartInfo("sh", ["-c", script, directory]) { WorkingDirectory = directory })!)
            .ToArray();
        foreach (var shell in shells)
        {
            await shell.WaitForExitAsync();
            Assert.That(shell.ExitCode, Is.Zero);
            shell.Dispose();
        }

        string[] first = await File.ReadAllLinesAsync(InNode(0, "f0"));
        string[] all = [.. first, .. await File.ReadAllLinesAsync(InNode(1, "f1"))];
        Assert.That(all, Has.Length.EqualTo(Nodes * lines));
        Assert.That(all, Is.Unique);
    }

    [Test]
    public async Task Leader_ThatIsKilled_IsReplacedByAnOther()
    {
        int leader = -1;
        for (int node = 0; node < Nodes; node++)
        {
            var status = await StatusAsync(node);
            Assert.That((string?)status["cluster"]!["share_modes"], Is.EqualTo("cluster"));
            Assert.That(status["cluster"]!["limits"]!.AsArray(), Is.Empty);
            if ((bool)status["cluster"]!["is_leading"]!)
                leader = node;
        }

        Assert.That(leader, Is.Not.Negative);
        string synced = InNode(leader, "synced");
        await using (var file = File.Create(synced))
        {
            file.Write("safe"u8);
            file.Flush(flushToDisk: true);
        }

        using (var process = Process.GetProcessById((int)(await StatusAsync(leader))["process_id"]!))
        {
            process.Kill();
            await process.WaitForExitAsync();
        }

        int other = leader + 1;
        Assert.That(await File.ReadAllTextAsync(InNode(other, "synced")), Is.EqualTo("safe"));
        await File.WriteAllTextAsync(InNode(other, "after"), "more");
        Assert.That(await File.ReadAllTextAsync(InNode(other + 1, "after")), Is.EqualTo("more"));

        // It comes back as any other mount.
        _ = (await CliRun.RunAsync("umount", _directories[leader])).Expect(0);
        _ = (await MountAsync(leader)).Expect(0);
        Assert.That(await File.ReadAllTextAsync(InNode(leader, "after")), Is.EqualTo("more"));
    }

    [Test]
    public async Task Node_InASlotThatAnotherHas_SaysSo()
    {
        string directory = _images.InDirectory("another");
        var run = (await MountAsync(0, directory)).Expect(1);
        Assert.That(
            run.Error, Does.Contain("Quorum slot 0 cannot listen at 127.0.0.1").And.Contains("Stop that process, or"));
        CliSession.DeleteLog(directory);
    }

    private static async Task<JsonNode> StatusAsync(string directory) =>
        JsonNode.Parse((await CliRun.RunAsync("status", "--json", directory)).Expect(0).Output)![0]!;

    private Task<JsonNode> StatusAsync(int node) => StatusAsync(_directories[node]);

    private string InNode(int node, string name) => Path.Combine(_directories[node % Nodes], Folder, name);

    private Task<CliRun> MountAsync(int slot) => MountAsync(slot, _directories[slot]);

    private Task<CliRun> MountAsync(int slot, string directory)
    {
        _ = Directory.CreateDirectory(directory);
        string options = $"cluster,quorum_slot_nr={slot}";
        return CliRun.RunAsync("mount", "-o", options, _images.Meta, _images.Data, directory);
    }
}
