using System;
using System.IO;
using System.IO.Pipes;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Service.Admin;

namespace ScoutFs.Service.Tests;

internal sealed partial class NodePipesTests
{
    [Test]
    [Platform("Win")]
    [SupportedOSPlatform("windows")]
    public async Task Connect_PipeOfThisProcess_IsTrusted()
    {
        string path = NodePipes.PathOf(Path.GetRandomFileName());
        await using var server = NamedPipeServerStreamAcl.Create(
            NodePipes.NameOf(path),
            PipeDirection.InOut,
            1,
            PipeTransmissionMode.Byte,
            PipeOptions.Asynchronous,
            0,
            0,
            NodePipes.Security());
        var accepted = server.WaitForConnectionAsync();
        await using var client = await NodePipes.ConnectAsync(path, AdminChannel.WaitTimeout, CancellationToken.None);
        await accepted;
        Assert.That(server.IsConnected, Is.True);
    }

    [Test]
    [Platform("Win")]
    public async Task Listen_UnderTheProtectedPrefix_AlsoUsesTheAliasIfItIsFree([Values] bool isAliasTaken)
    {
        if (!Environment.IsPrivilegedProcess && Environment.GetEnvironmentVariable("WINEPREFIX") is null)
            Assert.Ignore("Needs elevation.");
        string path = NodePipes.PathOf(Path.GetRandomFileName(), isPrivileged: true);
        string alias = NodePipes.AliasOf(path)!;
        await using var other = isAliasTaken ? new NamedPipeServerStream(NodePipes.NameOf(alias)) : null;
        await using var service = await TestService.ListenAsync();
        await using var host = await AdminServer.StartAsync(
            service.Plan with { SocketPath = path },
            service.Node,
            TimeProvider.System,
            NullLoggerProvider.Instance,
            CancellationToken.None);
        Assert.That(NodePipes.List(), Does.Contain(path).And.Not.Contain(alias));
        string[] pipes = isAliasTaken ? [path] : [path, alias];
        foreach (string pipe in pipes)
        {
            using var client = NodeAdminClient.Connect(pipe);
            Assert.That((await client.GetStatusAsync(CancellationToken.None)).MountPoint, Is.EqualTo("/mnt/test"));
        }
    }
}
