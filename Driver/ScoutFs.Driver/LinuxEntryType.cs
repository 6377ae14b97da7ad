using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver;

/// <summary>Maps directory entry types to Linux d_type values.</summary>
internal static class LinuxEntryType
{
    /// <summary>DT_FIFO, DT_CHR, DT_DIR, DT_BLK, DT_REG, DT_LNK or DT_SOCK; 0: unknown.</summary>
    public static byte Of(DirentType type)
    {
        ReadOnlySpan<byte> types = [1, 2, 4, 6, 8, 10, 12];
        return (int)type < types.Length ? types[(int)type] : (byte)0;
    }
}
