using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Rebuild;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;
using ScoutFs.Volume.Offline.Repair.Target;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>The steps from the surveyed source to the trees of the new device, with a checkpoint after each.</summary>
internal sealed class RepairSteps(
    RepairContext context, RepairDevices devices, ScratchSpace scratch, SourceVolume source, DataDamage damage)
{
    // Skipped so that no inode number is used again that only lost blocks knew of.
    private const ulong SkippedInos = 1 << 26;

    private DataSweep _sweep = null!;
    private NameTree _names = null!;
    private int _doneCount;
    private bool _adoptsLeaves = true;
    private ulong _nextIno;

    /// <summary>The source, as the steps have used it.</summary>
    public SourceVolume Source { get; private set; } = source;

    /// <summary>What the steps pass on.</summary>
    public RebuildRecords Records { get; private set; } = null!;

    /// <summary>Runs the steps that the last checkpoint, if any, does not cover.</summary>
    /// <returns>The superblock with its trees, and the number of items.</returns>
    public async ValueTask<(SuperBlock Super, long Items)> RunAsync(
        SuperBlock super, TargetBlocks blocks, RepairCheckpoints? checkpoints)
    {
        Reset();
        if (checkpoints is not null && await checkpoints.LoadAsync() is { } saved)
            await SaveOrLoadAsync(saved);
        if (!_adoptsLeaves)
            await DropLeavesAsync();
        ulong deviceBlocks = (ulong)(devices.Data.SizeBytes / FormatConstants.SmallBlockBytes);
        Func<ValueTask>[] steps =
        [
            ReadItemsAsync,
            () => _sweep.RunAsync(Source, damage, super.TotalDataBlocks, deviceBlocks),
            LinkAsync,
        ];
        if (_doneCount > 0)
            context.Options.Observer?.OnResumed(_doneCount, steps.Length + 1);
        while (_doneCount < steps.Length)
        {
            await steps[_doneCount++]();
            if (checkpoints is not null)
                await checkpoints.SaveAsync(SaveOrLoadAsync);
        }

        return await WriteAsync(super, blocks);
    }

    private static ulong NextGroupOf(ulong ino) => (ino | (FormatConstants.LockGroupSize - 1)) + 1;

    private void Reset()
    {
        Records?.Dispose();
        Records = new RebuildRecords(scratch);
        (_sweep, _names) = (new DataSweep(context, Records), new NameTree(context, Records));
    }

    private async ValueTask SaveOrLoadAsync(SavedState state)
    {
        (_doneCount, _adoptsLeaves, _nextIno) = state.SaveOrLoad((_doneCount, _adoptsLeaves, _nextIno));
        string notes = new(state.SaveOrLoadAll(string.Join('\0', context.Notes)));
        Array.ForEach(notes.Split('\0', StringSplitOptions.RemoveEmptyEntries), context.Note);
        await Records.SaveOrLoadAsync(state);
        await _sweep.SaveOrLoadAsync(state);
        await _names.SaveOrLoadAsync(state);
    }

    private async ValueTask DropLeavesAsync()
    {
        _adoptsLeaves = false;
        Source = await SourceVolume.OpenAsync(context, devices, scratch, adoptsLeaves: false);
    }

    private async ValueTask ReadItemsAsync()
    {
        // Without the current super block, the volume may have had any size.
        ulong dataBlocks = Source.Survey.IsGuessed ? DataDamage.MaxBlocks : devices.Super.TotalDataBlocks;
        var salvage = new InodeSalvage(context, Source, Records, devices.Super.FormatVersion, damage, dataBlocks);
        await salvage.RunAsync();

        // One of the leaves that were taken for current is not, and nothing says which.
        if (_adoptsLeaves && salvage.HasContradiction && Source.Search?.FoundLeaves > 0)
        {
            Reset();
            await DropLeavesAsync();
            await ReadItemsAsync();
        }
    }

    private async ValueTask LinkAsync()
    {
        _nextIno = RebuildRecords.IsValidIno(devices.Super.NextIno) ? devices.Super.NextIno.Value : 0;
        if (Source.Survey.IsGuessed || _nextIno <= Records.MaxIno)
            _nextIno = NextGroupOf(Math.Max(_nextIno, Records.MaxIno) + SkippedInos);
        using var byTarget = new RecordSorter(scratch);
        await new EntrySalvage(context, Records, Source.Survey.Gaps, _names).RunAsync(byTarget);
        await _names.BuildAsync(byTarget, _nextIno);
    }

    private async ValueTask<(SuperBlock Super, long Items)> WriteAsync(SuperBlock super, TargetBlocks blocks)
    {
        var fsRoot = new TreeWriter(blocks, scratch, super.Seq);
        var inodes = new InodeWriter(context, Records, _names, fsRoot, super.Seq, super.FormatVersion)
        {
            IsDataUnverified = damage.IsUnverified,
        };
        await inodes.RunAsync();
        super.FsRoot = await fsRoot.FinishAsync();
        super.SrchRoot = await new SrchWriter(blocks, scratch).WriteAsync(inodes.SrchEntries);
        super.DataAlloc = await AllocatorWriter.WriteDataAsync(blocks, scratch, _sweep.FreeItems, _sweep.FreeBlocks);
        super.TotalDataBlocks = _sweep.TotalBlocks;
        super.InodeCount = (ulong)inodes.Inodes;
        super.NextIno = _names.HasLostAndFound ? NextGroupOf(_nextIno) : _nextIno;
        return (super, fsRoot.Items);
    }
}
