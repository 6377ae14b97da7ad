using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Platform.Hosts;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests;

/// <summary>Two nodes, of which one dies as if it were on another machine: a program has to cut it off.</summary>
[Platform("Linux")]
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
internal sealed class FenceMountTests
{
    private CliImages _images = null!;
    private string[] _directories = [];

    [SetUp]
    public async Task MountAsync()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = CliImages.Empty(24L << 30, 24L << 30);
        _directories = [_images.InDirectory("node0"), _images.InDirectory("node1")];
        string program = _images.InDirectory("fence");
        await File.WriteAllTextAsync(
            program, $"#!/bin/sh\n[ -e {program}.off ] && exit 0\necho \"no outlet for $SCOUTFS_FENCE_RID\"\nexit 1\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        ushort port = LoopbackPorts.Reserve(1)[0];
        string[] format = ["mkfs", "-A", "-Q", $"0,127.0.0.1,{port}", "-Q", $"1,127.0.0.2,{port}"];
        _ = (await CliRun.RunAsync([.. format, _images.Meta, _images.Data])).Expect(0);
        for (int slot = 0; slot < 2; slot++)
        {
            _ = Directory.CreateDirectory(_directories[slot]);
            string options = $"cluster,quorum_slot_nr={slot},fence=program,fence_program={program}";
            _ = (await CliRun.RunAsync("mount", "-o", options, _images.Meta, _images.Data, _directories[slot]))
                .Expect(0);
        }
    }

    [TearDown]
    public async Task UnmountAsync()
    {
        try
        {
            // Whatever has failed: nobody can leave before.
            await File.WriteAllTextAsync(_images.InDirectory("fence.off"), "");
            foreach (string directory in _directories)
                _ = (await CliRun.RunAsync("umount", directory)).Expect(0);
            _ = (await CliRun.RunAsync("check", _images.Meta, _images.Data)).Expect(0);
        }
        finally
        {
            foreach (string directory in _directories)
                CliSession.DeleteLog(directory);
            _images?.Dispose();
        }
    }

    [Test]
    public async Task Leader_OfAnotherMachine_IsCutOffByTheProgram()
    {
        // The first to mount leads.
        var dead = await StatusAsync(0);
        Assert.That((bool)dead["cluster"]!["is_leading"]!, Is.True);
        Assert.That((string)dead["cluster"]!["leader"]!, Does.StartWith("127.0.0.1:"));
        Assert.That(dead["cluster"]!["sessions"]![0]!["age_seconds"], Is.Not.Null);
        await using (var file = File.Create(Path.Combine(_directories[0], "before")))
        {
            file.Write("safe"u8);
            file.Flush(flushToDisk: true);
        }

        using (var process = Process.GetProcessById((int)dead["process_id"]!))
        {
            File.Delete(Path.Combine(StateDirectory.Path, "mounts", (string)dead["rid"]! + ".mount"));
            process.Kill();
            await process.WaitForExitAsync();
        }

        var timeout = Stopwatch.StartNew();
        JsonNode? fence;
        do
        {
            Assert.That(timeout.Elapsed, Is.LessThan(TimeSpan.FromMinutes(3)));
            await Task.Delay(100);
            fence = ((JsonArray)(await StatusAsync(1))["cluster"]!["fences"]!).FirstOrDefault();
        }
        while (fence is null || (int)fence["tries"]! < 2);

        // Before the leader gives up, which each of the other questions brings nearer.
        string health = await ReadAsync("healthz");
        await ExpectMetricsAsync($"scoutfs_fence_tries{{rid=\"{dead["rid"]}\"");
        using (Assert.EnterMultipleScope())
        {
            string rid = (string)dead["rid"]!;
            Assert.That((string)fence["rid"]!, Is.EqualTo(rid));
            Assert.That((string)fence["agent"]!, Is.EqualTo("program"));
            Assert.That((string)fence["last_result"]!, Does.EndWith($"exited with status 1: no outlet for {rid}"));
            Assert.That((string)fence["advice"]!, Does.Contain($"scoutfs fence {_directories[1]} {rid}"));
            string text = (await CliRun.RunAsync("status", _directories[1])).Expect(0).Output;
            Assert.That(text, Does.Contain("(former leader)").And.Contains("fence=program, for "));
            Assert.That((await CliRun.RunAsync("fence", _directories[1])).Expect(0).Output, Does.Contain("no outlet"));
            Assert.That(health, Does.Contain("must be fenced"));
        }

        await File.WriteAllTextAsync(_images.InDirectory("fence.off"), "");
        Assert.That(await File.ReadAllTextAsync(Path.Combine(_directories[1], "before")), Is.EqualTo("safe"));
        await ExpectMetricsAsync(
            "scoutfs_fences_total 1\n", "scoutfs_cluster_leading 1\n", "scoutfs_cluster_session_seconds{rid=");
    }

    // On a busy host, a scrape can time out. It then reports that its values are stale, and the first has none.
    private async Task ExpectMetricsAsync(params string[] expected)
    {
        var timeout = Stopwatch.StartNew();
        string text = await ReadAsync("metrics");
        while (!expected.All(text.Contains) && timeout.Elapsed < TimeSpan.FromMinutes(1)
            && !text.Contains("scoutfs_metrics_stale_seconds 0\n", StringComparison.Ordinal))
        {
            await Task.Delay(100);
            text = await ReadAsync("metrics");
        }

        foreach (string part in expected)
            Assert.That(text, Does.Contain(part));
    }

    private async Task<JsonNode> StatusAsync(int node) =>
        JsonNode.Parse((await CliRun.RunAsync("status", "--json", _directories[node])).Expect(0).Output)![0]!;

    private async Task<string> ReadAsync(string page)
    {
        string path = NodeSockets.PathOf(NodeSockets.NameOf(_directories[1]));
        using var client = new HttpClient(new SocketsHttpHandler
        {
            ConnectCallback = async (_, cancellationToken) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://node/" + page)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var response = await client.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }
}
