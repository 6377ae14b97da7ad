using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Devices;

/// <summary>The SCSI media changer commands (SMC). Every failure is a <see cref="TapeException"/>.</summary>
/// <remarks>Commands are repeated after a unit attention, and while the library is busy.</remarks>
public sealed class TapeChanger(IScsiDevice device, TimeProvider time)
{
    private const string ReadStatus = "READ ELEMENT STATUS";
    private const int BatchCount = 256;

    // A library scans all its slots after a door was opened.
    private static readonly TimeSpan InventoryTimeout = TimeSpan.FromHours(1);

    // A move may include the drive's load, and with it the calibration of a new cartridge.
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromHours(3);

    private readonly CommandChannel _channel = new(device);
    private int? _robot;

    private int BufferBytes => Math.Min(device.MaxTransferBytes, 60 << 10);

    /// <summary>All drives and usable slots, ordered by kind and address.</summary>
    public async Task<IReadOnlyList<ChangerElement>> ReadElementsAsync(CancellationToken cancellationToken)
    {
        byte[] layout = await ReadLayoutAsync(cancellationToken);
        List<ChangerElement> elements = [];
        foreach (var kind in Enum.GetValues<ElementKind>())
        {
            int at = 4 * (ElementStatus.TypeOf(kind) - 1);
            int first = BinaryPrimitives.ReadUInt16BigEndian(layout.AsSpan(at));
            int count = BinaryPrimitives.ReadUInt16BigEndian(layout.AsSpan(at + 2));
            var found = await ReadRangeAsync(kind, first, count, cancellationToken);
            if (kind == ElementKind.Drive)
                await AddSerialsAsync(found, cancellationToken);
            elements.AddRange(found);
        }

        return elements.DistinctBy(static element => element.Address).Count() == elements.Count
            ? elements
            : throw _channel.Malformed(ReadStatus);
    }

    /// <summary>Moves a cartridge between two element addresses. Unload a drive first.</summary>
    public async Task MoveAsync(int from, int to, CancellationToken cancellationToken)
    {
        if (_robot is null)
            _ = await ReadLayoutAsync(cancellationToken);
        byte[] cdb = [0xa5, 0, .. Word(_robot!.Value), .. Word(from), .. Word(to), 0, 0, 0, 0];
        _channel.Require(await SendAsync($"MOVE MEDIUM from {from} to {to}", cdb, MoveTimeout, [], cancellationToken));
    }

    private static byte[] Word(int value) => [checked((byte)(value >> 8)), (byte)(value & 0xff)];

    // The first address and the count of robots, slots, ports and drives.
    private async Task<byte[]> ReadLayoutAsync(CancellationToken cancellationToken)
    {
        const byte AddressPage = 0x1d;
        byte[] buffer = new byte[252];
        var response = await SendAsync(
            "MODE SENSE", [0x1a, 8, AddressPage, 0, 252, 0], InventoryTimeout, buffer, cancellationToken);
        byte[] layout = CommandChannel.FindModePage(_channel.Received(response, buffer), AddressPage);
        if (layout.Length < 16)
            throw _channel.Malformed("MODE SENSE");
        _robot = BinaryPrimitives.ReadUInt16BigEndian(layout);
        return layout;
    }

    private async Task<List<ChangerElement>> ReadRangeAsync(
        ElementKind kind, int first, int count, CancellationToken cancellationToken)
    {
        List<ChangerElement> elements = [];
        for (int next = first; count > 0 && next <= ushort.MaxValue;)
        {
            // A library without a barcode reader rejects the request for barcodes.
            var query = new Query(kind, next, count, HasBarcodes: true, HasSerials: false);
            byte[]? data = await TryReadAsync(query, cancellationToken)
                ?? await TryReadAsync(query with { HasBarcodes = false }, cancellationToken);
            var batch = ElementStatus.Parse(data, kind).Where(one => one.Element.Address >= query.First)
                .DistinctBy(static one => one.Element.Address).OrderBy(static one => one.Element.Address)
                .Take(count).ToList();
            if (batch.Count == 0)
            {
                // The layout may count elements that are not installed.
                if ((next > first || kind == ElementKind.Port) && data is null or [_, _, 0, 0, ..])
                    break;
                throw _channel.Malformed(ReadStatus);
            }

            // Without a residual, a serial number that was not requested may be truncated.
            elements.AddRange(batch.Where(static one => one.IsUsable)
                .Select(one => data?.Length == BufferBytes ? one.Element with { Serial = "" } : one.Element));
            next = batch[^1].Element.Address + 1;
            count -= batch.Count;
        }

        return elements;
    }

    // Some libraries report serial numbers only together with barcodes, some only without, and some never.
    private async Task AddSerialsAsync(List<ChangerElement> drives, CancellationToken cancellationToken)
    {
        foreach (bool hasBarcodes in new[] { true, false })
        {
            if (drives.TrueForAll(static drive => drive.Serial != ""))
                return;
            var query = new Query(ElementKind.Drive, drives[0].Address, drives.Count, hasBarcodes, HasSerials: true);
            foreach (var (found, _) in ElementStatus.Parse(await TryReadAsync(query, cancellationToken), query.Kind))
            {
                int index = drives.FindIndex(drive => drive.Address == found.Address && drive.Serial == "");
                if (index >= 0)
                    drives[index] = drives[index] with { Serial = found.Serial };
            }
        }
    }

    private async Task<byte[]?> TryReadAsync(Query query, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[BufferBytes];
        byte[] cdb =
        [
            0xb8, (byte)((query.HasBarcodes ? 0x10 : 0) | ElementStatus.TypeOf(query.Kind)), .. Word(query.First),
            .. Word(Math.Min(query.Count, BatchCount)), (byte)(query.HasSerials ? 1 : 0), 0, .. Word(buffer.Length),
            0, 0,
        ];
        var response = await SendAsync(ReadStatus, cdb, InventoryTimeout, buffer, cancellationToken);
        if (response.IsUnsupported)
            return null;

        // If the adapter reports no residual, the buffer's zeros must not complete a truncated serial number.
        byte[] data = _channel.Received(response, buffer);
        return query.HasSerials && data.Length == buffer.Length ? data.AsSpan().TrimEnd((byte)0).ToArray() : data;
    }

    private Task<Response> SendAsync(
        string name, byte[] cdb, TimeSpan timeout, byte[] dataIn, CancellationToken cancellationToken) =>
        _channel.RepeatAsync(
            () => _channel.SendAsync(name, cdb, timeout, dataIn: dataIn), time, InventoryTimeout, cancellationToken);

    private sealed record Query(ElementKind Kind, int First, int Count, bool HasBarcodes, bool HasSerials);
}
