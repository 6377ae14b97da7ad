using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Service.Tests.Network;

/// <summary>A network whose node writes down what comes in. It leads when the test says so.</summary>
internal sealed class TestPeer : INodeReceiver, ILockMessages, IMountMessages, IAsyncDisposable
{
    public const ulong Fsid = 0x0123456789abcdef;

    private readonly ConcurrentQueue<QuorumMessage> _messages = new();

    private TestPeer(QuorumSlot? slot, ClusterCredentials? credentials)
    {
        Network = new GrpcNodeNetwork(slot, Fsid, credentials, Log);
        Mount = new LeaderChannel(Fsid, formatVersion: 2, rid: 5, isQuorumMember: false)
        {
            Disconnected = () => Interlocked.Increment(ref _disconnects),
        };
        Mount.Attach(this, this);
    }

    private int _disconnects;

    public GrpcNodeNetwork Network { get; }

    public ListLog Log { get; } = new();

    public Counters Counters { get; } = new();

    public ushort Slots => 0x7fff;

    public IReadOnlyCollection<QuorumMessage> Messages => _messages;

    /// <summary>A mount that can be connected.</summary>
    public LeaderChannel Mount { get; }

    public int Disconnects => Volatile.Read(ref _disconnects);

    /// <summary>The leader's ends so far.</summary>
    public ConcurrentQueue<TestEndpoint> Accepted { get; } = new();

    public bool IsLeading { get; set; }

    /// <summary>What came by UDP.</summary>
    public ConcurrentQueue<QuorumMessage> Unprotected { get; } = new();

    public ConcurrentQueue<int> Contacts { get; } = new();

    /// <summary>Why nodes with the Linux module stay out; empty: they may come in.</summary>
    public string LinuxObstacle { get; set; } = "";

    public static async Task<TestPeer> StartAsync(QuorumSlot? slot, ClusterCredentials? credentials = null)
    {
        var peer = new TestPeer(slot, credentials);
        await peer.Network.ListenAsync(CancellationToken.None);
        peer.Network.Open(peer);
        return peer;
    }

    /// <summary>Waits until something is so.</summary>
    public static async Task UntilAsync(Func<bool> condition, string expected)
    {
        long start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            Assert.That(Stopwatch.GetElapsedTime(start), Is.LessThan(TimeSpan.FromSeconds(40)), expected);
            await Task.Delay(10);
        }
    }

    /// <summary>Waits until the log has a text.</summary>
    public Task UntilLoggedAsync(string text) => UntilAsync(
        () => string.Join('\n', Log.Lines).Contains(text, StringComparison.Ordinal),
        $"'{text}' in the log:\n{string.Join('\n', Log.Lines)}");

    public void OnMessage(in QuorumMessage message) => _messages.Enqueue(message);

    public void OnContact(int slot) => Contacts.Enqueue(slot);

    public StorageReport? OnStorageReport(StorageReport report, string address) =>
        report with { Fault = $"{address}: {report.Fault}" };

    public void OnUnprotectedMessage(in QuorumMessage message) => Unprotected.Enqueue(message);

    public ValueTask<string> FindLinuxObstacleAsync(ulong rid, uint address, CancellationToken cancellationToken) =>
        new(LinuxObstacle);

    public IFrameEndpoint? Accept(InetAddress peer)
    {
        if (!IsLeading)
            return null;
        var endpoint = new TestEndpoint(peer);
        Accepted.Enqueue(endpoint);
        return endpoint;
    }

    public void OnGrant(in WireLock grant)
    {
    }

    public void OnInvalidate(ulong requestId, in WireLock request)
    {
    }

    public void OnRecover(ulong requestId, in ItemKey from)
    {
    }

    public void OnSyncLogTrees()
    {
    }

    public void ReadOpenInodes(ulong group, Span<byte> bits)
    {
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();
}

/// <summary>A leader's end that only takes frames.</summary>
internal sealed class TestEndpoint(InetAddress peer) : IFrameEndpoint
{
    private int _disconnects;

    public InetAddress Peer { get; } = peer;

    public ConcurrentQueue<byte[]> Frames { get; } = new();

    public IFrameLink? Link { get; private set; }

    public int Disconnects => Volatile.Read(ref _disconnects);

    public int TakeFrame(IFrameLink link, Span<byte> into) => 0;

    public bool OnFrame(IFrameLink link, ReadOnlySpan<byte> frame)
    {
        Link = link;
        Frames.Enqueue(frame.ToArray());
        return true;
    }

    public void OnDisconnected(IFrameLink link) => Interlocked.Increment(ref _disconnects);
}
