using System;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Tape.Scsi;

/// <summary>A logical unit of an iSCSI target, over a session of its own and without authentication.</summary>
/// <remarks>libiscsi's own reconnection is off, because it repeats commands. After a failure, the next command logs in
/// again, and gets a unit attention instead of being sent.</remarks>
internal sealed unsafe class IscsiSession(string portal, string target, int lun, string host, Socket? claim)
    : IScsiTransport
{
    private const int Pending = -1;
    private const byte CheckCondition = 2;

    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(30);
    private static readonly byte[] NexusLoss = [0x72, 6, 0x29, 7, 0, 0, 0, 0];

    // Callbacks write here until the context is destroyed.
    private readonly int[] _status = GC.AllocateArray<int>(1, pinned: true);
    private nint _context;

    // What a failure means in the current phase. libiscsi's own message is often that of an earlier command.
    private string _failure = "";

    /// <inheritdoc/>
    public int MaxTransferBytes => 1 << 20;

    /// <summary>Logs in to <c>iscsi://HOST:PORT/TARGET/LUN</c>, with an initiator name that ends in the host.</summary>
    public static IscsiSession Open(string url, string host, bool isExclusive)
    {
        const string Alternative = "log in with the system's iSCSI initiator, and name the device that it creates.";
        if (url.AsSpan().ContainsAny('@', '?'))
            throw SystemScsiBus.CannotOpen("an iSCSI URL with credentials or options", Alternative);
        if (url.Split('/') is not ["iscsi:", "", { Length: > 0 } portal, { Length: > 0 } target, var number]
            || !byte.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out byte lun))
            throw SystemScsiBus.CannotOpen(url, "expected iscsi://HOST:PORT/TARGET/LUN, with a LUN below 256.");
        if (!OperatingSystem.IsLinux())
            throw SystemScsiBus.CannotOpen(url, Alternative);
        if (!NativeLibrary.TryLoad(IscsiNative.Library, out _))
            throw SystemScsiBus.CannotOpen(url, $"{IscsiNative.Library} is missing. Install it, or {Alternative}");
        var transport = new IscsiSession(portal, target, lun, host, isExclusive ? Claim(url) : null);
        try
        {
            transport.Login();
            return transport;
        }
        catch (TapeException error)
        {
            transport.Dispose();
            throw SystemScsiBus.CannotOpen(url, error.Message);
        }
    }

    /// <inheritdoc/>
    public ScsiResult Execute(ReadOnlySpan<byte> cdb, ReadOnlySpan<byte> dataOut, Span<byte> dataIn, TimeSpan timeout)
    {
        const int FromDevice = 1, ToDevice = 2, Underflow = 1;
        if (_context == 0)
        {
            Login();
            return new ScsiResult(CheckCondition, NexusLoss, 0);
        }

        int dataBytes = dataOut.Length + dataIn.Length;
        fixed (byte* cdbAt = cdb, outAt = dataOut, inAt = dataIn)
        {
            int direction = dataBytes == 0 ? 0 : dataIn.IsEmpty ? ToDevice : FromDevice;
            var task = IscsiNative.CreateTask(cdb.Length, cdbAt, direction, dataBytes);
            Require(task is not null);
            try
            {
                Require(dataIn.IsEmpty || IscsiNative.AddDataIn(task, dataBytes, inAt) == 0);
                Require(dataOut.IsEmpty || IscsiNative.AddDataOut(task, dataBytes, outAt) == 0);
                Require(IscsiNative.Submit(_context, lun, task, &Complete, 0, Begin()) == 0);
                byte status = Wait(timeout);
                byte[] sense = status == CheckCondition && task->ResponseBytes > 2
                    ? new ReadOnlySpan<byte>(task->Response + 2, task->ResponseBytes - 2).ToArray()
                    : [];
                return new ScsiResult(
                    status, sense, dataBytes - (task->ResidualKind == Underflow ? (int)task->ResidualBytes : 0));
            }
            finally
            {
                IscsiNative.Free(task);
            }
        }
    }

    /// <inheritdoc/>
    public void KeepAlive()
    {
        // The first call receives the target's NOP-In, and the second sends the reply.
        if (_context != 0 && !(TryService(0) && TryService(0)))
            Disconnect();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Disconnect();
        claim?.Dispose();
    }

    // An abstract socket is a lock that leaves no file behind, and that ends with its process.
    private static Socket Claim(string url)
    {
        string name = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(url)));
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint("\0scoutfs-tape-" + name));
            return socket;
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw error.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? SystemScsiBus.InUse(url)
                : SystemScsiBus.CannotOpen(url, error.Message);
        }
    }

    [UnmanagedCallersOnly]
    private static void Complete(nint context, int status, nint task, int* result) => *result = status & int.MaxValue;

    private void Login()
    {
        const int NormalSession = 2;
        _failure = "The iSCSI portal is unreachable";
        _context = IscsiNative.CreateContext("iqn.2026-01.invalid.scoutfs:" + host);
        Require(_context != 0);
        IscsiNative.SetNoReconnect(_context, 1);
        Require(IscsiNative.SetTarget(_context, target) == 0);
        Require(IscsiNative.SetSessionType(_context, NormalSession) == 0);
        Require(IscsiNative.Connect(_context, portal, &Complete, Begin()) == 0 && Wait(LoginTimeout) == 0);
        _failure = "The iSCSI target is unknown, or refuses the login";
        Require(IscsiNative.Login(_context, &Complete, Begin()) == 0 && Wait(LoginTimeout) == 0);
        _failure = "The iSCSI connection was lost";
    }

    private int* Begin()
    {
        _status[0] = Pending;
        return (int*)Marshal.UnsafeAddrOfPinnedArrayElement(_status, 0);
    }

    private byte Wait(TimeSpan timeout)
    {
        long start = Stopwatch.GetTimestamp();
        while (_status[0] == Pending)
        {
            if (Stopwatch.GetElapsedTime(start) > timeout)
                throw Fail($"No response within {timeout.TotalSeconds:0} s");
            Require(TryService(1000));
        }

        // Larger values are libiscsi's own errors.
        Require(_status[0] <= byte.MaxValue);
        return (byte)_status[0];
    }

    private bool TryService(int timeoutMs)
    {
        // struct pollfd: the descriptor, then 16 bits each of requested and returned events.
        int* poll = stackalloc int[] { IscsiNative.GetDescriptor(_context), IscsiNative.GetEvents(_context) };
        return poll[0] >= 0
            && (Libc.Poll(poll, 1, timeoutMs) <= 0 || IscsiNative.Service(_context, poll[1] >> 16) == 0);
    }

    private void Require(bool hasSucceeded)
    {
        if (!hasSucceeded)
            throw Fail(_failure);
    }

    // Disconnecting cancels the command, so libiscsi no longer uses its buffers.
    private TapeException Fail(string reason)
    {
        Disconnect();
        return new TapeException(TapeFault.Device, $"{reason}. Check the URL, the target and the network.");
    }

    private void Disconnect()
    {
        if (_context != 0)
            _ = IscsiNative.Destroy(_context);
        _context = 0;
    }
}
