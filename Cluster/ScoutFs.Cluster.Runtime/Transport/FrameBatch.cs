using System;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>A batch of consecutive frames in one message.</summary>
internal static class FrameBatch
{
    /// <summary>Maximum bytes sent in one batch; received ones may be larger (docs/internals/protocol.md).</summary>
    public const int MaxBytes = 32 * 1024;

    /// <summary>Length in bytes of the first frame.</summary>
    /// <returns>0: the bytes do not begin with a whole frame.</returns>
    public static int LengthOfFirst(ReadOnlySpan<byte> batch)
    {
        if (batch.Length < ReliableSession.HeaderBytes)
            return 0;
        int lengthBytes = ReliableSession.HeaderBytes + Disk.Ref<FrameHeader>(batch).DataLen;
        return lengthBytes <= Math.Min(batch.Length, ReliableSession.MaxFrameBytes) ? lengthBytes : 0;
    }

    /// <summary>Takes frames while there are any and a frame of maximum size would fit.</summary>
    /// <returns>Their length in bytes; 0: there are none.</returns>
    public static int Fill(IFrameEndpoint from, IFrameLink link, Span<byte> into)
    {
        int filledBytes = 0;
        while (into.Length - filledBytes >= ReliableSession.MaxFrameBytes)
        {
            int lengthBytes = from.TakeFrame(link, into[filledBytes..]);
            if (lengthBytes == 0)
                break;
            filledBytes += lengthBytes;
        }

        return filledBytes;
    }
}
