using System;

namespace ScoutFs.Soak.Archive;

/// <summary>Reads files in every way there is, and judges what it sees.</summary>
internal sealed class ArchiveReader(Board board, string directory, ulong seed, Abilities abilities)
    : Worker(board, directory, seed, abilities)
{
    private static readonly Act[] Acts = [Act.Read, Act.Read, Act.ReadDirect, Act.ReadMapped, Act.Seek];

    /// <inheritdoc/>
    protected override bool IsWriter => false;

    /// <inheritdoc/>
    protected override void Work(FileModel model, OpenFile file)
    {
        const int Block = 4096;
        var act = Acts[Prng.NextInt32(Acts.Length)];
        if (!Abilities.Has(act))
            act = Act.Read;
        long offset = 0;
        long length = model.CapacityBytes;
        if (act != Act.Seek && Prng.NextInt32(3) != 0)
        {
            offset = Prng.NextInt32(model.CapacityBytes / Block) * (long)Block;
            length = Math.Min((1 + Prng.NextInt32(8)) * (long)Block, length - offset);
        }

        Read(model, file, act, offset, length);
    }
}
