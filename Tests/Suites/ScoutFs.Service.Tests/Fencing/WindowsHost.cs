using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using ScoutFs.Devices;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>A Windows host with one disk. Like the class driver, it turns PERSISTENT_RESERVE_COMMAND into SCSI.
/// </summary>
/// <param name="path">The path below the class driver.</param>
/// <param name="enumerator">First part of the disk's interface path.</param>
internal sealed class WindowsHost(IScsiPath path, string enumerator) : IWindowsDisks, IDiskIoctls
{
    public string Enumerator { get; set; } = enumerator;

    /// <summary>Control codes received, in order.</summary>
    public List<uint> Codes { get; } = [];

    /// <summary>Error of a command that the disk does not know.</summary>
    public int RefusalError { get; init; } = 1;

    public int? SanPolicy => null;

    public string WindowsDrive => @"C:\";

    private string Interface => $@"\\?\{Enumerator}#disk&ven_test#1#{{53f56307-b6bf-11d0-94f2-00a0c91efb8b}}";

    public IReadOnlyList<string> FindDisks() => [Interface];

    public IReadOnlyList<string> FindVolumes() => [];

    public IReadOnlyList<string> FindMountPoints(string volume) => [];

    public IDiskIoctls? TryOpen(string name) => name == Interface ? this : null;

    public int Ask(uint code, ReadOnlySpan<byte> request, Span<byte> answer, out int replyBytes)
    {
        replyBytes = 0;
        Codes.Add(code);
        if (code == 0x2d1080)
        {
            Convert.FromHexString("07000000" + "03000000" + "00000000").CopyTo(answer);
            replyBytes = 12;
            return 0;
        }

        if (code is not (0x2d5018 or 0x2dd01c))
            return 1;
        bool isOut = code == 0x2dd01c;
        byte[] command = [isOut ? (byte)0x5f : (byte)0x5e, request[8], request[9], 0, 0, 0, 0, 0, 24, 0];
        if (!isOut)
        {
            BinaryPrimitives.WriteUInt16BigEndian(
                command.AsSpan(7), BinaryPrimitives.ReadUInt16LittleEndian(request[10..]));
        }

        ScsiReply reply;
        do
            reply = path.Execute(command, isOut ? request.Slice(10, 24) : [], answer);
        while (reply.Outcome == ScsiOutcome.Again);
        replyBytes = reply.ReplyBytes;
        return reply.Outcome switch
        {
            ScsiOutcome.Done => 0,
            ScsiOutcome.Conflict => 170,
            ScsiOutcome.Refused => RefusalError,
            _ => 1117,
        };
    }

    public void Dispose()
    {
    }
}
