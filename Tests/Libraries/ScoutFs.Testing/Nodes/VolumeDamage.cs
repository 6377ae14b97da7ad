using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Damages metadata at random, as disks and people do; all checksums are right afterwards.</summary>
/// <param name="volume">A good volume.</param>
/// <param name="prng">Draws what happens, and where.</param>
internal sealed class VolumeDamage(VolumeEditor volume, Prng prng)
{
    private readonly List<ulong> _blocks =
    [
        .. volume.Meta.AllocatedOffsets()
            .Select(static offset => (ulong)offset / FormatConstants.LargeBlockBytes)
            .Where(static blkno => blkno >= FormatConstants.FirstMetaBlkno),
    ];

    /// <summary>What was done, for messages.</summary>
    public string Description { get; private set; } = "";

    /// <summary>Whole blocks are not what is referred to: nothing but an error or the truth may come of it.</summary>
    public bool IsDetectable { get; private set; }

    /// <summary>Damages the volume.</summary>
    public void Apply()
    {
        ulong blkno = Any();
        switch (prng.NextInt32(8))
        {
            case < 3:
                FlipBits(blkno);
                break;
            case < 5:
                var mutator = new VolumeEditorMutator(volume, prng);
                for (int changes = 1 + prng.NextInt32(3); changes > 0; changes--)
                    mutator.Mutate();
                Description = string.Join(", ", mutator.Log);
                break;
            case 5:
                IsDetectable = true;
                Description = Text($"block {blkno} is as it was before");
                byte[] other = volume.ReadLarge(Any());
                volume.EditLarge(blkno, block =>
                {
                    ref var header = ref Disk.Ref<BlockHeader>(block.AsSpan());
                    header.Seq = header.Seq - 1 - (ulong)prng.NextInt32(100);
                    other.AsSpan(Disk.SizeOf<BlockHeader>()).CopyTo(block.AsSpan(Disk.SizeOf<BlockHeader>()));
                });
                break;
            case 6:
                IsDetectable = true;
                ulong second = Any();
                Description = Text($"blocks {blkno} and {second} have changed places");
                byte[] first = volume.ReadLarge(blkno);
                volume.WriteLarge(blkno, volume.ReadLarge(second));
                volume.WriteLarge(second, first);
                break;
            default:
                IsDetectable = true;
                Description = Text($"block {blkno} was never written");
                volume.WriteLarge(blkno, new byte[FormatConstants.LargeBlockBytes]);
                break;
        }
    }

    /// <summary>Changes bits of a block.</summary>
    public void Flip(ulong blkno, IReadOnlyList<(int Offset, int Bit)> bits)
    {
        Description = Text($"block {blkno}: {string.Join(' ', bits.Select(static bit => $"{bit.Offset}:{bit.Bit}"))}");
        volume.EditLarge(blkno, block =>
        {
            foreach (var (offset, bit) in bits)
                block[offset] ^= (byte)(1 << bit);
        });
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private ulong Any() => _blocks[prng.NextInt32(_blocks.Count)];

    // Mostly where something is: zeros in the middle of a block mean nothing.
    private void FlipBits(ulong blkno)
    {
        byte[] block = volume.ReadLarge(blkno);
        var bits = new (int Offset, int Bit)[1 + prng.NextInt32(4)];
        foreach (ref var bit in bits.AsSpan())
        {
            bit.Bit = prng.NextInt32(8);
            for (int tries = 0; tries < 50 && (bit.Offset < 32 || block[bit.Offset] == 0); tries++)
                bit.Offset = 32 + prng.NextInt32(block.Length - 32);
        }

        Flip(blkno, bits);
    }
}
