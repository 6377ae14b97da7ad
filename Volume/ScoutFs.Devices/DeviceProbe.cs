using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>A signature found on a device.</summary>
/// <param name="Name">Description for messages: "ext4 filesystem", "LVM2 physical volume".</param>
/// <param name="OffsetBytes">Offset of the magic value.</param>
public sealed record DeviceSignature(string Name, long OffsetBytes);

/// <summary>The result of probing a device.</summary>
/// <param name="Error">None, or the read error.</param>
/// <param name="Found">All signatures, ordered by offset; empty if none was recognized.</param>
public sealed record DeviceProbeResult(FsError Error, IReadOnlyList<DeviceSignature> Found);

/// <summary>Detects existing content on a device before it is overwritten.</summary>
/// <remarks>
/// Searches the first and last MiB for signatures. For short magic values that can occur by chance (ext, FAT, partition
/// tables), the surrounding fields must also be plausible. Stale signatures are reported too: the user decides whether
/// they matter. A first sector without 55 AA is not a boot sector.
/// </remarks>
public static class DeviceProbe
{
    // The VMFS signature is just past the first MiB.
    private const int HeadBytes = (1 << 20) + BlockPool.BlockBytes;
    private const int TailBytes = 1 << 20;

    /// <summary>Probes a device; reads 2 MiB at most.</summary>
    public static async ValueTask<DeviceProbeResult> FindAsync(
        IBlockDevice device, CancellationToken cancellationToken)
    {
        var head = new byte[Math.Min(HeadBytes, device.SizeBytes)];
        var tail = new byte[Math.Min(TailBytes, device.SizeBytes)];
        long tailBytes = device.SizeBytes - tail.Length;
        using var pool = new BlockPool(1);
        var block = pool.TryRent()!;
        try
        {
            var error = await ReadAsync(device, 0, head, block.Memory, cancellationToken);
            if (error == FsError.None)
                error = await ReadAsync(device, tailBytes, tail, block.Memory, cancellationToken);
            if (error != FsError.None)
                return new DeviceProbeResult(error, []);
        }
        finally
        {
            pool.Return(block);
        }

        return new DeviceProbeResult(FsError.None, Find(new ProbedBytes(device.SizeBytes, head, tail)));
    }

    /// <summary>Searches the bytes read for signatures.</summary>
    private static List<DeviceSignature> Find(ProbedBytes bytes)
    {
        var found = new List<DeviceSignature>();
        foreach (var mark in SignatureTable.Marks)
        {
            if (bytes.At(mark.OffsetBytes, mark.Bytes.Length).SequenceEqual(mark.Bytes))
                found.Add(new DeviceSignature(mark.Name, mark.OffsetBytes));
        }

        foreach (var look in SignatureTable.Detectors)
            look(bytes, found);

        // On a small device, the head and tail overlap.
        return [.. found.Distinct().OrderBy(signature => signature.OffsetBytes)];
    }

    private static async ValueTask<FsError> ReadAsync(
        IBlockDevice device,
        long offsetBytes,
        Memory<byte> into,
        Memory<byte> block,
        CancellationToken cancellationToken)
    {
        while (!into.IsEmpty)
        {
            var part = block[..Math.Min(block.Length, into.Length)];
            var error = await device.ReadAsync(offsetBytes, part, cancellationToken);
            if (error != FsError.None)
                return error;
            part.CopyTo(into);
            into = into[part.Length..];
            offsetBytes += part.Length;
        }

        return FsError.None;
    }
}
