using System;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>State shared by the structural checks of one pass: the volume, the findings and the accounting.</summary>
/// <remarks>Not thread-safe. A pass that only identifies owners or collects items uses a sink that discards
/// findings.</remarks>
internal sealed class CheckContext : IDisposable
{
    private readonly IProgress<CheckProgress>? _progress;
    private string _phase = string.Empty;
    private long _nextProgressBlocks;

    /// <summary>Creates the context for a pass that merges <paramref name="sources"/> trees.</summary>
    public CheckContext(
        IBlockDevice meta,
        SuperBlock super,
        IFindingSink findings,
        CheckOptions options,
        MetaAccounting accounting,
        int sources,
        IProgress<CheckProgress>? progress)
    {
        Meta = meta;
        Super = super;
        Findings = findings;
        Accounting = accounting;
        _progress = progress;

        // Every tree of the item pass holds a path of blocks and a bloom block, and reads ahead.
        long fromBudget = options.CacheBytes / FormatConstants.LargeBlockBytes;
        int capacity = (int)Math.Max(fromBudget, (6L * sources) + 64);
        Cache = new BlockCache(
            meta, capacity, super.Header.Fsid, super.TotalMetaBlocks, static (_, _) => default);
    }

    /// <summary>Metadata device.</summary>
    public IBlockDevice Meta { get; }

    /// <summary>The metadata device's super block.</summary>
    public SuperBlock Super { get; }

    /// <summary>Receives the findings.</summary>
    public IFindingSink Findings { get; }

    /// <summary>Which metadata blocks have been seen in use or free.</summary>
    public MetaAccounting Accounting { get; }

    /// <summary>A block cache that does not validate block structure, because the checks do that.</summary>
    public BlockCache Cache { get; }

    /// <summary>Items of an item tree could not be read.</summary>
    public bool ItemsLost { get; set; }

    /// <summary>Srch entries could not be read.</summary>
    public bool SrchEntriesLost { get; set; }

    /// <summary>Part of a structure was unreadable, so unaccounted metadata blocks may belong to it.</summary>
    public bool MetaBlocksLost { get; set; }

    /// <summary>Free or used data extents could not be read.</summary>
    public bool DataBlocksLost { get; set; }

    /// <summary>A block did not match its reference, possibly because the volume changed during the check.</summary>
    public bool SawMismatch { get; private set; }

    /// <summary>Items seen, for progress.</summary>
    public long Items { get; set; }

    /// <summary>
    /// Returns a context for a repeat pass. It reports nothing and has its own accounting and a small cache.
    /// </summary>
    public CheckContext Quietly() => new(
        Meta,
        Super,
        NullFindingSink.Instance,
        new CheckOptions { CacheBytes = 4 << 20 },
        new MetaAccounting(Accounting.TotalBlocks),
        sources: 1,
        progress: null);

    /// <summary>Starts a named phase and reports progress.</summary>
    public void Enter(string phase)
    {
        _phase = phase;
        ReportProgress();
    }

    /// <summary>Checks for cancellation and periodically reports progress. Called for each block.</summary>
    public void Tick(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (Cache.BlocksRead >= _nextProgressBlocks)
            ReportProgress();
    }

    /// <summary>Leases a referenced block if its header is valid; otherwise reports I10, I11 or I12.</summary>
    /// <returns>A default lease when the block is not usable.</returns>
    public async ValueTask<BlockLease> ReadAsync(
        BlockRef blockRef, BlockMagic magic, string structure, CancellationToken cancellationToken)
    {
        Tick(cancellationToken);
        BlockLease lease;
        while (!Cache.TryGet(blockRef, magic, out lease))
        {
            var result = await Cache.LoadAsync(blockRef, magic, cancellationToken);
            if (result.Error == FsError.None)
                continue;
            ReportUnusable(result, blockRef, structure);
            return default;
        }

        return lease;
    }

    /// <summary>Reports why a block cannot be used.</summary>
    public void ReportUnusable(in BlockReadResult result, in BlockRef blockRef, string structure)
    {
        if (result.Error == FsError.Cancelled)
            throw new OperationCanceledException();
        if (result.Error == FsError.NoBuffers)
        {
            throw new VolumeException(
                FsError.NoBuffers, "The block cache is too small to check this volume. Increase the cache size.");
        }

        SawMismatch = true;
        var (invariant, what) = Describe(result.Corruption);
        Findings.Report(invariant, structure, At(blockRef), what);
    }

    /// <summary>Returns the invariant and the message for a block that does not match its reference.</summary>
    public static (string Invariant, string What) Describe(in Corruption fault)
    {
        string invariant = fault.Site switch
        {
            CorruptionSite.BlockMagic => "I11",
            CorruptionSite.BlockFsid or CorruptionSite.BlockBlkno or CorruptionSite.BlockSeq => "I12",
            _ => "I10",
        };
        string what = fault.Site switch
        {
            CorruptionSite.BlockOutsideDevice =>
                $"The block reference points to block {fault.Actual}, outside of the volume's {fault.Expected} blocks.",
            CorruptionSite.BlockUnreadable => "The device cannot read the block.",
            CorruptionSite.BlockCrc =>
                $"The stored checksum is {Hex(fault.Actual, 8)}, but the computed one is {Hex(fault.Expected, 8)}.",
            CorruptionSite.BlockMagic =>
                $"The magic is {Hex(fault.Actual, 8)}, expected {Hex(fault.Expected, 8)} "
                + $"({(BlockMagic)fault.Expected}).",
            CorruptionSite.BlockFsid =>
                $"The block belongs to another volume: fsid {Hex(fault.Actual, 16)}, expected "
                + $"{Hex(fault.Expected, 16)}.",
            CorruptionSite.BlockBlkno => $"The header says block {fault.Actual}, it was read at {fault.Expected}.",
            _ => $"The header's seq is {Hex(fault.Actual, 16)}, expected {Hex(fault.Expected, 16)}.",
        };
        return (invariant, what);
    }

    /// <summary>Formats the location of a finding, such as "block 17".</summary>
    public static string At(in BlockRef blockRef) =>
        string.Create(CultureInfo.InvariantCulture, $"block {blockRef.Blkno.Value}");

    /// <inheritdoc/>
    public void Dispose() => Cache.Dispose();

    private static string Hex(ulong value, int digits) =>
        "0x" + value.ToString("x" + digits.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    private void ReportProgress()
    {
        _nextProgressBlocks = Cache.BlocksRead + 256;
        long findings = Findings is CheckReport report ? report.ErrorCount + report.WarningCount : 0;
        _progress?.Report(new CheckProgress(_phase, Cache.BlocksRead, EstimateBlocks(), Items, findings));
    }

    // Counts all blocks that are not in the two metadata extent trees or the server's avail lists.
    private long EstimateBlocks()
    {
        ulong free = Super.MetaAlloc[0].TotalLen + Super.MetaAlloc[1].TotalLen
            + Super.ServerMetaAvail[0].TotalNr + Super.ServerMetaAvail[1].TotalNr;
        return free < Super.TotalMetaBlocks ? (long)(Super.TotalMetaBlocks - free) : 0;
    }
}

/// <summary>Discards findings. Used by repeat passes, whose findings have already been reported.</summary>
internal sealed class NullFindingSink : IFindingSink
{
    /// <summary>The one instance; it has no state.</summary>
    public static readonly NullFindingSink Instance = new();

    /// <inheritdoc/>
    public void Report(
        string invariant,
        string structure,
        string where,
        string what,
        FindingSeverity severity = FindingSeverity.Error)
    {
    }
}
