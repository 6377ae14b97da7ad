using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>What a metadata dump contains and omits. Blocks have 64 KiB.</summary>
/// <param name="Fsid">The fsid of the copy.</param>
/// <param name="Blocks">Blocks in the dump, in use or not.</param>
/// <param name="CorruptBlocks">Blocks with a wrong checksum or structure. An obfuscated dump omits them.</param>
/// <param name="OldSrchBlocks">Srch leaves that are not in use, which an obfuscated dump omits.</param>
/// <param name="ForeignBlocks">Omitted blocks that are neither zeros nor recognizable as this volume's.</param>
/// <param name="UnreadableSectors">Sectors of 4 KiB that could not be read, and are zeros in the dump.</param>
public readonly record struct MetadumpReport(
    ulong Fsid, long Blocks, long CorruptBlocks, long OldSrchBlocks, long ForeignBlocks, long UnreadableSectors);

/// <summary>Writes the metadata of a volume, which may be corrupt, as a <see cref="PackedVolume"/>.</summary>
/// <remarks>It scans the metadata device instead of following references, so the dump has the blocks below corrupt
/// ones, and the old blocks that a repair looks for. A block without this volume's header may hold anything, including
/// file data, and is omitted. The copy gets a <see cref="CopyIdentity"/>. Not thread-safe.</remarks>
public sealed class MetadataDump
{
    private const int SmallBytes = FormatConstants.SmallBlockBytes;
    private const ulong SmallBlocksBlkno = 1;
    private const int BlocksPerPoll = 1024;

    private readonly IBlockDevice _meta;
    private readonly IBlockDevice _data;
    private readonly Memory<byte> _buffer;
    private readonly SuperBlock? _super;
    private readonly Prng _prng;
    private readonly CopyIdentity _identity;
    private BlockObfuscator? _obfuscator;
    private MetadumpReport _report;
    private long _scanned;

    private MetadataDump(
        IBlockDevice meta, IBlockDevice data, Memory<byte> buffer, SuperBlock? super, in SuperBlock any, Prng prng)
    {
        (_meta, _data, _buffer, _super, _prng) = (meta, data, buffer, super, prng);
        _identity = new CopyIdentity(any, prng);
    }

    /// <summary>The volume is mounted, or was not unmounted cleanly.</summary>
    public bool IsInUse { get; private set; }

    /// <summary>Identifies the volume by either of its super blocks.</summary>
    /// <param name="meta">Metadata device. It is only read.</param>
    /// <param name="data">Data device, of which only the super block is read.</param>
    /// <param name="prng">Source of the copy's identity and of invented names.</param>
    /// <param name="cancellationToken">Checked before each read.</param>
    /// <exception cref="VolumeException">Neither super block is valid, or the devices are not a pair.</exception>
    public static async ValueTask<MetadataDump> OpenAsync(
        IBlockDevice meta, IBlockDevice data, Prng prng, CancellationToken cancellationToken)
    {
        var buffer = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        var ofMeta = await TryReadSuperAsync(meta, isMeta: true, buffer, cancellationToken);
        var ofData = await TryReadSuperAsync(data, isMeta: false, buffer, cancellationToken);
        var any = ofMeta ?? ofData ?? throw new VolumeException(
            FsError.Corrupt,
            $"Neither {meta.Name} nor {data.Name} has a valid scoutfs super block. Check the paths. "
            + "\"scoutfs volume pack\" copies devices whatever they hold, including file data.");
        if (ofData is { } other && other.Header.Fsid != any.Header.Fsid)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"{meta.Name} and {data.Name} belong to different volumes. Give the two devices of one volume.");
        }

        var dump = new MetadataDump(meta, data, buffer, ofMeta, any, prng);
        try
        {
            dump.IsInUse = ofMeta is not null && await OfflineVolume.IsInUseAsync(meta, any, buffer, cancellationToken);
        }
        catch (VolumeException)
        {
            // An unreadable quorum block cannot prove that its owner has unmounted.
            dump.IsInUse = true;
        }

        return dump;
    }

    /// <summary>Writes the dump. Call it once.</summary>
    /// <param name="to">Where to write; need not be seekable. After a failure, it cannot be unpacked.</param>
    /// <param name="isObfuscated">Whether to replace names, symlink targets and xattr values. That reads the device
    /// twice, and takes memory for every directory entry.</param>
    /// <param name="progress">Receives the phase and the bytes of the metadata device that it has passed.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <exception cref="VolumeException">The volume has changed, or a device is unavailable.</exception>
    public async ValueTask<MetadumpReport> WriteAsync(
        Stream to, bool isObfuscated, Action<string, long>? progress, CancellationToken cancellationToken)
    {
        if (isObfuscated)
        {
            _obfuscator = new BlockObfuscator(_prng);
            await ScanAsync(NewMetaView("collecting names", progress), cancellationToken);
            await _obfuscator.AssignAsync(_meta, _super, cancellationToken);
        }

        _report = new MetadumpReport { Fsid = _identity.Fsid };
        var meta = NewMetaView("dumping", progress);
        var data = new FilteredDevice(_data, 2 * FormatConstants.LargeBlockBytes, (blkno, block, _) =>
        {
            FilterSmallBlocks(block.Span, blkno == SmallBlocksBlkno ? 1 : 0);
            return ValueTask.CompletedTask;
        });
        await PackedVolume.PackAsync(meta, data, to, null, () => VerifyAsync(cancellationToken), cancellationToken);
        return _report with { UnreadableSectors = meta.UnreadableSectors + data.UnreadableSectors };
    }

    /// <summary>The failure of a dump whose volume is not what it was.</summary>
    internal static VolumeException VolumeChanged() => new(
        FsError.Stale,
        "The volume changed during the dump, or its device returns different data each time. Unmount it on all "
        + "nodes, or dump a snapshot of its devices.");

    private static async ValueTask<SuperBlock?> TryReadSuperAsync(
        IBlockDevice device, bool isMeta, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            return await OfflineVolume.ReadSuperAsync(device, isMeta, buffer, cancellationToken);
        }
        catch (VolumeException exception) when (exception.Error is FsError.Corrupt or FsError.Io)
        {
            return null;
        }
    }

    // The bits by which the stored checksum is wrong.
    private static uint CrcErrorOf(ReadOnlySpan<byte> block) =>
        Disk.Ref<BlockHeader>(block).Crc ^ Crc32C.Compute(block[4..]);

    // A corrupt block keeps its error, so that the same bits can be corrected in the copy.
    private static void Stamp(Span<byte> block, uint crcError) =>
        Disk.Ref<BlockHeader>(block).Crc = Crc32C.Compute(block[4..]) ^ crcError;

    private FilteredDevice NewMetaView(string phase, Action<string, long>? progress) =>
        new(_meta, _meta.SizeBytes, async (blkno, block, cancellationToken) =>
        {
            if (blkno <= SmallBlocksBlkno)
                FilterSmallBlocks(block.Span, blkno == SmallBlocksBlkno ? 1 + FormatConstants.QuorumSlots : 0);
            else if (!TryFilterLarge(blkno, block.Span))
                block.Span.Clear();
            if (_scanned++ % BlocksPerPoll != 0)
                return;
            progress?.Invoke(phase, (long)blkno * FormatConstants.LargeBlockBytes);
            await RequireUnchangedAsync(cancellationToken);
        });

    private static async ValueTask ScanAsync(FilteredDevice view, CancellationToken cancellationToken)
    {
        var block = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        for (long at = 0; view.TryFindAllocated(at, out at, out long end);)
        {
            for (; at < end; at += block.Length)
            {
                var error = await view.ReadAsync(at, block, cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();
                if (error != FsError.None)
                    throw new VolumeException(error, $"Cannot read {view.Name}: {FsErrorTable.TextOf(error)}.");
            }
        }
    }

    private async ValueTask VerifyAsync(CancellationToken cancellationToken)
    {
        await RequireUnchangedAsync(cancellationToken);
        if (_report is { Blocks: 0, CorruptBlocks: 0 })
        {
            throw new VolumeException(
                FsError.Invalid, $"{_meta.Name} holds no metadata of the volume on {_data.Name}. Check the paths.");
        }
    }

    private async ValueTask RequireUnchangedAsync(CancellationToken cancellationToken)
    {
        var super = await TryReadSuperAsync(_meta, isMeta: true, _buffer, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (super?.Header.Crc.Value != _super?.Header.Crc.Value)
            throw VolumeChanged();
    }

    // Keeps the first small blocks: the super block, then quorum blocks.
    private void FilterSmallBlocks(Span<byte> blocks, int count)
    {
        blocks[(count * SmallBytes)..].Clear();
        for (int i = 0; i < count; i++)
        {
            var block = blocks.Slice(i * SmallBytes, SmallBytes);
            uint crcError = CrcErrorOf(block);
            if (!_identity.Owns(block) || (_obfuscator is not null && crcError != 0))
            {
                block.Clear();

                // Without this, the copy would not be recognized as a volume with a corrupt super block.
                if (i == 0)
                    Disk.Ref<BlockHeader>(block).Blkno = FormatConstants.SuperBlkno;
                continue;
            }

            if (_obfuscator is not null)
                block[(i == 0 ? Disk.SizeOf<SuperBlock>() : Disk.SizeOf<QuorumBlock>())..].Clear();
            if (i == 0)
                _identity.RewriteSuper(block);
            else
                _identity.RewriteQuorum(block);
            Stamp(block, crcError);
        }
    }

    private bool TryFilterLarge(ulong blkno, Span<byte> block)
    {
        if (!_identity.Owns(block))
        {
            if (block.ContainsAnyExcept((byte)0))
                _report = _report with { ForeignBlocks = _report.ForeignBlocks + 1 };
            return false;
        }

        uint crcError = CrcErrorOf(block);
        bool isKept = _obfuscator is null || (crcError == 0 && _obfuscator.TryRewrite(blkno, block));
        bool isOld = !isKept && crcError == 0 && Disk.Ref<BlockHeader>(block).Magic == (uint)BlockMagic.SrchLeaf;
        _report = _report with
        {
            Blocks = _report.Blocks + (isKept ? 1 : 0),
            OldSrchBlocks = _report.OldSrchBlocks + (isOld ? 1 : 0),
            CorruptBlocks = _report.CorruptBlocks + (crcError != 0 || (!isKept && !isOld) ? 1 : 0),
        };
        if (!isKept)
            return false;
        _identity.RewriteLarge(block, crcError == 0);
        Stamp(block, crcError);
        return true;
    }
}
