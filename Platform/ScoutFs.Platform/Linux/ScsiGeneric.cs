using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>SCSI pass-through on Linux.</summary>
public static unsafe class ScsiGeneric
{
    private const uint SendScsi = 0x2285; // SG_IO

    /// <summary>Sends a command and waits for the reply. Returns false and sets errno if it was not sent.</summary>
    /// <param name="handle">A disk or an sg device.</param>
    /// <param name="command">Command descriptor block.</param>
    /// <param name="parameters">Data-out buffer, or empty.</param>
    /// <param name="answer">Data-in buffer, or empty.</param>
    /// <param name="sense">Receives sense data.</param>
    /// <param name="timeoutMs">Command timeout.</param>
    /// <param name="reply">The result.</param>
    /// <param name="isQueued">Passes the request with write(2) and read(2), which only an sg device allows. There, a
    /// signal restarts the ioctl, which sends the command a second time.</param>
    public static bool TrySend(
        SafeFileHandle handle,
        ReadOnlySpan<byte> command,
        ReadOnlySpan<byte> parameters,
        Span<byte> answer,
        Span<byte> sense,
        uint timeoutMs,
        out Reply reply,
        bool isQueued = false)
    {
        const int None = -1;
        const int ToDevice = -2;
        const int FromDevice = -3;
        fixed (byte* commandAt = command, parametersAt = parameters, answerAt = answer, senseAt = sense)
        {
            var request = new ScsiRequest
            {
                InterfaceId = 'S',
                Direction = !parameters.IsEmpty ? ToDevice : !answer.IsEmpty ? FromDevice : None,
                CommandBytes = (byte)command.Length,
                MaxSenseBytes = (byte)sense.Length,
                DataBytes = (uint)(parameters.Length + answer.Length),
                Data = parameters.IsEmpty ? answerAt : parametersAt,
                Command = commandAt,
                Sense = senseAt,
                TimeoutMs = timeoutMs,
            };
            bool isSent = isQueued ? TryQueue(handle, &request) : Libc.Control(handle, SendScsi, &request) == 0;
            reply = new Reply(
                request.Status, request.HostStatus, request.DriverStatus, request.SenseBytes, request.MissingBytes);
            return isSent;
        }
    }

    private static bool TryQueue(SafeFileHandle handle, ScsiRequest* request)
    {
        const int Eintr = 4;
        if (Libc.Write(handle, (byte*)request, sizeof(ScsiRequest)) < 0)
            return false;
        while (Libc.Read(handle, (byte*)request, sizeof(ScsiRequest)) < 0)
        {
            if (Marshal.GetLastPInvokeError() != Eintr)
                return false;
        }

        return true;
    }

    /// <summary>The result of a SCSI command.</summary>
    /// <param name="Status">SCSI status byte.</param>
    /// <param name="HostStatus">Host adapter status; 0 if there was no transport error.</param>
    /// <param name="DriverStatus">Driver status; 8 only says that there is sense data.</param>
    /// <param name="SenseBytes">Bytes of sense data.</param>
    /// <param name="MissingBytes">Bytes of the buffer that were not transferred.</param>
    public readonly record struct Reply(
        byte Status, ushort HostStatus, ushort DriverStatus, byte SenseBytes, int MissingBytes);

    /// <summary>struct sg_io_hdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct ScsiRequest
    {
        public int InterfaceId;
        public int Direction;
        public byte CommandBytes;
        public byte MaxSenseBytes;
        public ushort VectorCount;
        public uint DataBytes;
        public byte* Data;
        public byte* Command;
        public byte* Sense;
        public uint TimeoutMs;
        public uint Flags;
        public int PackId;
        public nint UserPointer;
        public byte Status;
        public byte MaskedStatus;
        public byte MessageStatus;
        public byte SenseBytes;
        public ushort HostStatus;
        public ushort DriverStatus;
        public int MissingBytes;
        public uint DurationMs;
        public uint Info;
    }
}
