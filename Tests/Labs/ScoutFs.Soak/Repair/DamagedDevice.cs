using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>The metadata device of a damaged copy of a volume. Any attempt to change it throws.</summary>
internal sealed class DamagedDevice : IBlockDevice, IAllocatedRanges
{
    private const int Small = FormatConstants.SmallBlockBytes;
    private const int Large = FormatConstants.LargeBlockBytes;
    private const long SuperBytes = (long)FormatConstants.SuperBlkno * Small;

    private readonly SoundVolume _sound;
    private readonly Prng _prng;
    private readonly List<(long Start, long End)> _unreadable = [];
    private readonly List<string> _log;

    /// <summary>Damages the given number of places of a copy.</summary>
    public DamagedDevice(SoundVolume sound, Accident accident, Prng prng, int count)
    {
        (_sound, _prng, Copy, Blocks, _log) = (sound, prng, accident.Copy, accident.Blocks, accident.Log);

        // An accident has decided about the super blocks.
        switch (count == 0 || _log.Count > 0 ? -1 : prng.NextInt32(25))
        {
            case >= 0 and < 3:
                DamageSuper();
                count--;
                break;
            case 3:
                Note($"data super block: {DamageBytes(Copy.Data, SuperBytes, Small, prng.NextInt32(4))}");
                IsDataSuperDamaged = true;
                count--;
                break;
            case 4:
                Note($"quorum block 0: {DamageBytes(Copy.Meta, SuperBytes + Small, Small, prng.NextInt32(5))}");
                count--;
                break;
        }

        for (; count > 0; count--)
            DamageBlock();
    }

    /// <summary>Both devices of the copy, without the read errors.</summary>
    public VolumeEditor Copy { get; }

    /// <summary>The large blocks that were damaged.</summary>
    public HashSet<ulong> Blocks { get; }

    /// <summary>Whether the super block of the data device was damaged.</summary>
    public bool IsDataSuperDamaged { get; }

    /// <summary>What was done.</summary>
    public string Description => _log.Count == 0 ? "no damage" : string.Join("; ", _log);

    /// <inheritdoc/>
    public string Name => "damaged";

    /// <inheritdoc/>
    public long SizeBytes => Copy.Meta.SizeBytes;

    /// <inheritdoc/>
    public bool IsWritable => false;

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        Copy.Meta.TryFindAllocated(fromBytes, out startBytes, out endBytes);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        ReadAsync(offsetBytes, [buffer], cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        long end = offsetBytes + buffers.Sum(static buffer => (long)buffer.Length);
        return _unreadable.Exists(bad => bad.Start < end && offsetBytes < bad.End)
            ? new(FsError.Io)
            : Copy.Meta.ReadAsync(offsetBytes, buffers, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) => throw Changed();

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        throw Changed();

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
        throw Changed();

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) => new(FsError.ReadOnly);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static InvalidOperationException Changed() => new("The repair writes to the damaged device.");

    private void DamageSuper()
    {
        int kind = _prng.NextInt32(6);
        if (kind < 5 || _sound.History is not { Earlier: var earlier })
        {
            Note($"super block: {DamageBytes(Copy.Meta, SuperBytes, Small, kind % 5)}");
            return;
        }

        int round = _prng.NextInt32(earlier.Count);
        Copy.Meta.Write(SuperBytes, VolumeEditor.ReadSmall(earlier[round].Meta, FormatConstants.SuperBlkno));
        Note($"super block: stale, of round {round}");
    }

    private void DamageBlock()
    {
        ulong blkno = Choose();
        _ = Blocks.Add(blkno);
        int kind = _prng.NextInt32(9);
        ulong other = kind is 5 or 6 && _sound.Freed.Length > 0 ? Any(_sound.Freed) : Choose();
        byte[] block = _sound.Volume.ReadLarge(other);
        switch (kind)
        {
            case < 5:
                Note($"block {blkno}: {DamageBytes(Copy.Meta, (long)blkno * Large, Large, kind)}");
                break;
            case 5 or 6:
                // The write was lost, so the place still holds an older block.
                Disk.Ref<BlockHeader>(block.AsSpan()).Blkno = blkno;
                Disk.Ref<BlockHeader>(block.AsSpan()).Seq = _prng.NextUInt64();
                Copy.WriteLarge(blkno, block);
                Note($"block {blkno}: stale, with the contents of {other}");
                break;
            case 7:
                _ = Blocks.Add(other);
                Copy.WriteLarge(other, _sound.Volume.ReadLarge(blkno), isChecksumRenewed: false);
                Copy.WriteLarge(blkno, block, isChecksumRenewed: false);
                Note($"block {blkno}: swapped with {other}");
                break;
            default:
                Copy.WriteLarge(blkno, block, isChecksumRenewed: false);
                Note($"block {blkno}: overwritten with {other}");
                break;
        }
    }

    private string DamageBytes(VolumeEditorDevice device, long offset, int length, int kind)
    {
        byte[] bytes = new byte[length];
        device.Read(offset, bytes);
        int sector = _prng.NextInt32(length / Small) * Small;
        switch (kind)
        {
            case 0 or 1:
                // Half of the bits are near the start, where the header and the keys are.
                for (int bits = kind == 0 ? 1 : 2 + _prng.NextInt32(6); bits > 0; bits--)
                    bytes[_prng.NextInt32(_prng.NextInt32(2) == 0 ? 1024 : length)] ^= (byte)(1 << _prng.NextInt32(8));
                break;
            case 2:
                _prng.Fill(bytes.AsSpan(sector, Small));
                break;
            case 3:
                Array.Clear(bytes);
                break;
            default:
                _unreadable.Add((offset + sector, offset + sector + Small));
                break;
        }

        device.Write(offset, bytes);
        return kind switch { 0 => "one bit", 1 => "bits", 2 => "garbage sector", 3 => "zeroed", _ => "bad sector" };
    }

    private ulong Choose() => Any(_sound.Targets[_prng.NextInt32(_sound.Targets.Count)]);

    private ulong Any(ulong[] blocks) => blocks[_prng.NextInt32(blocks.Length)];

    private void Note(FormattableString text) => _log.Add(FormattableString.Invariant(text));
}
