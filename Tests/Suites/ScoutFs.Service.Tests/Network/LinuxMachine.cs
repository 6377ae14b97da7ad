using System;
using System.Buffers.Binary;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing.Linux;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Keeps a <see cref="LinuxMount"/> connected to the current leader, as the kernel module does.</summary>
internal sealed class LinuxMachine : IFrameLink, IAsyncDisposable
{
    private readonly IBlockDevice _meta;
    private readonly CancellationTokenSource _end = new();
    private readonly SemaphoreSlim _ready = new(0);
    private readonly Task _life;
    private Socket? _socket;

    /// <summary>Starts it.</summary>
    /// <param name="meta">Metadata device.</param>
    /// <param name="mount">The mount.</param>
    public LinuxMachine(IBlockDevice meta, LinuxMount mount)
    {
        _meta = meta;
        Mount = mount;
        _life = Task.Run(LiveAsync);
    }

    public LinuxMount Mount { get; }

    public void NotifyFrames() => _ = _ready.Release();

    public void Close() => _socket?.Dispose();

    /// <summary>The network is gone for a moment: the machine notices, and comes again.</summary>
    public void Break() => _socket?.Dispose();

    public async ValueTask DisposeAsync()
    {
        if (_life.IsCompleted)
            return;
        await _end.CancelAsync();
        Close();
        await _life;
        _end.Dispose();
    }

    private async Task LiveAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                if (await FindLeaderAsync() is { } leader)
                    await CarryAsync(leader);
            }
            catch (Exception exception) when (exception is SocketException or ObjectDisposedException
                or OperationCanceledException)
            {
                // It tries again, for ever.
            }

            await Task.Delay(100);
        }
    }

    private async Task<IPEndPoint?> FindLeaderAsync()
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(_meta, _end.Token);
        if (error != FsError.None)
            return null;
        using var records = new QuorumRecords(_meta, super);
        var (_, snapshot) = await records.ReadAllAsync(skipUnreadable: false, _end.Token);
        var elected = snapshot.Slots
            .Select(static slot => (
                slot.Slot,
                Elect: QuorumSnapshot.Event(slot.Block, QuorumEventKind.Elect).Term.Value,
                Stop: QuorumSnapshot.Event(slot.Block, QuorumEventKind.Stop).Term.Value))
            .Where(static slot => slot.Elect > slot.Stop).ToArray();
        if (elected.Length == 0)
            return null;
        var leader = elected.MaxBy(static slot => slot.Elect).Slot;
        return new IPEndPoint(IPAddress.Parse(leader.AddressText), leader.Port);
    }

    private async Task CarryAsync(IPEndPoint leader)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using (var timeout = CancellationTokenSource.CreateLinkedTokenSource(_end.Token))
        {
            timeout.CancelAfter(TimeSpan.FromSeconds(1));
            await socket.ConnectAsync(leader, timeout.Token);
        }

        socket.NoDelay = true;
        _socket = socket;
        Mount.Connect(this);
        var sending = SendAsync(socket);
        try
        {
            await ReceiveAsync(socket);
        }
        finally
        {
            socket.Dispose();
            NotifyFrames();
            await sending;
            Mount.OnDisconnected(this);
        }
    }

    private async Task SendAsync(Socket socket)
    {
        byte[] frame = new byte[ReliableSession.MaxFrameBytes];
        try
        {
            while (true)
            {
                while (Mount.TakeFrame(this, frame) is var length and > 0)
                    _ = await socket.SendAsync(frame.AsMemory(0, length));
                await _ready.WaitAsync(_end.Token);
                if (socket.SafeHandle.IsClosed)
                    return;
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException
            or OperationCanceledException)
        {
            // The other loop knows.
        }
    }

    private async Task ReceiveAsync(Socket socket)
    {
        byte[] bytes = new byte[ReliableSession.MaxFrameBytes];
        while (true)
        {
            if (!await TryFillAsync(socket, bytes.AsMemory(0, LinuxFrame.HeaderBytes)))
                return;
            int length = LinuxFrame.HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(24));
            if (!await TryFillAsync(socket, bytes.AsMemory(LinuxFrame.HeaderBytes..length)))
                return;
            if (!Mount.OnFrame(this, bytes.AsSpan(0, length)))
                return;
        }
    }

    private async Task<bool> TryFillAsync(Socket socket, Memory<byte> into)
    {
        while (into.Length > 0)
        {
            int count = await socket.ReceiveAsync(into, _end.Token);
            if (count == 0)
                return false;
            into = into[count..];
        }

        return true;
    }
}
