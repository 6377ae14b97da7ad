using System;
using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Integration.Tests;

/// <summary>What <c>scoutfs status</c> makes of a node's answer.</summary>
internal sealed class NodeStatusTextTests
{
    [Test]
    public void Limits_OfTheKernel_AreShownToPeopleAndScripts()
    {
        var status = new NodeStatus { Kernel = new KernelStatus { FuseProtocol = "7.38", Limits = { "Less." } } };
        Assert.That(NodeStatusText.RowsOf(status, null, DateTimeOffset.UnixEpoch), Has.Member(("kernel", "Less.")));
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes))
            NodeStatusText.Write(writer, status);
        var kernel = JsonNode.Parse(bytes.WrittenSpan)!["kernel"]!;
        Assert.That(((string)kernel["fuse_protocol"]!, (string)kernel["limits"]![0]!), Is.EqualTo(("7.38", "Less.")));
    }

    [Test]
    public void Limits_OfALeader_AreShownToPeopleAndScripts()
    {
        var status = new NodeStatus { Cluster = new ClusterStatus { ShareModes = "node", Limits = { "Less." } } };
        Assert.That(NodeStatusText.RowsOf(status, null, DateTimeOffset.UnixEpoch), Has.Member(("limited", "Less.")));
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes))
            NodeStatusText.Write(writer, status);
        var cluster = JsonNode.Parse(bytes.WrittenSpan)!["cluster"]!;
        Assert.That(((string)cluster["share_modes"]!, (string)cluster["limits"]![0]!), Is.EqualTo(("node", "Less.")));
    }
}
