using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Devices;

/// <content>SCSI commands.</content>
internal static unsafe partial class LinuxNative
{
    private const uint SendScsi = 0x2285; // SG_IO

    /// <summary>Sends a command and waits for the reply. Returns false and sets errno if it was not sent.</summary>
    /// <param name="handle">A disk.</param>
    /// <param name="command">Command descriptor block.</param>
    /// <param name="parameters">Data-out buffer, or empty.</param>
    /// <param name="answer">Data-in buffer, or empty.</param>
    /// <param name="sense">Receives sense data.</param>
    /// <param name="timeoutMs">Command timeout.</param>
    /// <param name="reply">The result.</param>
    public static bool TrySendScsi(
        SafeFileHandle handle,
        ReadOnlySpan<byte> command,
        ReadOnlySpan<byte> parameters,
        Span<byte> answer,
        Span<byte> sense,
        uint timeoutMs,
        out ScsiResult reply)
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
            bool isSent = Libc.Control(handle, SendScsi, &request) == 0;
            reply = new ScsiResult(
                request.Status, request.HostStatus, request.SenseBytes, answer.Length - request.MissingBytes);
            return isSent;
        }
    }

    /// <summary>The result of a SCSI command.</summary>
    /// <param name="Status">SCSI status byte.</param>
    /// <param name="HostStatus">Host adapter status; 0 if there was no transport error.</param>
    /// <param name="SenseBytes">Bytes of sense data.</param>
    /// <param name="ReplyBytes">Bytes received from the disk.</param>
    public readonly record struct ScsiResult(byte Status, ushort HostStatus, byte SenseBytes, int ReplyBytes);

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
