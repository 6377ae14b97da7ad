using System.Collections.Generic;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Driver;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Lists extents with the FIEMAP ioctl, which FUSE filesystems do not support.</summary>
internal static class KernelExtents
{
    private const uint Request = 0xc020660b;
    private const int BatchExtents = 512;

    // FIEMAP_FLAG_SYNC: write back dirty data first, so that the mapping is final.
    private const uint Sync = 1;
    private const uint IsLast = 1 << 0;
    private const uint IsUnknown = 1 << 1;
    private const uint IsUnwritten = 1 << 11;

    /// <summary>Lists the next extents of a file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <returns>An empty list if there are no more extents.</returns>
    public static List<Extent> List(SafeFileHandle file, ulong offset)
    {
        int headBytes = Disk.SizeOf<Head>();
        int entryBytes = Disk.SizeOf<Entry>();

        // The entries directly follow the header.
        var map = new Map
        {
            Head = new Head { Start = offset, Length = ulong.MaxValue - offset, Flags = Sync, Capacity = BatchExtents },
        };
        _ = KernelCalls.Make(file, Request, ref map);
        var bytes = Disk.Bytes(in map);
        var extents = new List<Extent>();
        for (int i = 0; i < (int)map.Head.Count; i++)
        {
            var entry = ArchiveCall.ToStructure<Entry>(bytes[(headBytes + (i * entryBytes))..]);
            bool isOffline = (entry.Flags & IsUnknown) != 0;
            extents.Add(new Extent
            {
                Offset = entry.Logical,
                Length = entry.Length,
                DeviceOffset = isOffline ? 0 : entry.Physical,
                IsOffline = isOffline,
                IsUnwritten = (entry.Flags & IsUnwritten) != 0,
                IsLast = (entry.Flags & IsLast) != 0,
            });
        }

        return extents;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Head
    {
        public ulong Start;
        public ulong Length;
        public uint Flags;
        public uint Count;
        public uint Capacity;
        public uint Reserved;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Entry
    {
        public ulong Logical;
        public ulong Physical;
        public ulong Length;
        public ulong Reserved0;
        public ulong Reserved1;
        public uint Flags;
        public uint Reserved2;
        public ulong Reserved3;
    }

    [System.Runtime.CompilerServices.InlineArray(BatchExtents)]
    private struct Entries
    {
        private Entry _first;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Map
    {
        public Head Head;
        public Entries Entries;
    }
}
