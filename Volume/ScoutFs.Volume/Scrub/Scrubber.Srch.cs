using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Scrub;

/// <content>Verifies srch files.</content>
public sealed partial class Scrubber
{
    private ValueTask<bool> SrchItemAsync(ItemKey key, byte[] value)
    {
        switch (key.Type)
        {
            case KeyType.SrchLog or KeyType.SrchSorted when value.Length == Disk.SizeOf<SrchFile>():
                var file = Disk.Ref<SrchFile>(value.AsSpan());
                bool isSorted = key.Type == KeyType.SrchSorted;
                return SrchFileAsync(
                    file, Numbered(isSorted ? "srch sorted file" : "srch log file", file.Ref.Blkno), isSorted);
            case KeyType.SrchPending or KeyType.SrchBusy when value.Length == Disk.SizeOf<SrchCompact>():
                return CompactionAsync(Disk.Ref<SrchCompact>(value.AsSpan()));
            default:
                return InvalidItemAsync("I76", "srch_root", key, value);
        }
    }

    // A compaction owns its output until it deletes its inputs, and from then on what is left of them (format §14.1).
    private ValueTask<bool> CompactionAsync(SrchCompact compaction)
    {
        string name = Numbered("srch compaction", compaction.Id);
        List<Func<ValueTask<bool>>> parts =
        [
            () => ListAsync(compaction.MetaAvail, name + " meta_avail"),
            () => ListAsync(compaction.MetaFreed, name + " meta_freed"),
        ];
        bool isDelete = (compaction.Flags & SrchCompact.FlagDelete) != 0;
        if (!isDelete)
            parts.Add(() => SrchFileAsync(compaction.Out, name + " output", isSorted: true));
        for (int i = 0; isDelete && i < Math.Min((int)compaction.Nr, FormatConstants.SrchCompactInputs); i++)
        {
            var input = compaction.Inputs[i];
            var freed = new SrchFileCheck.Freed(Math.Max(1, (int)input.Pos.Value), input.Blk);
            string inputName = Numbered(name + " input", (ulong)i);
            parts.Add(() => input.Pos > input.File.Height
                ? new(true)
                : SrchFileAsync(input.File, inputName, isSorted: false, freed));
        }

        return PartsAsync([.. parts]);
    }

    private async ValueTask<bool> SrchFileAsync(
        SrchFile file, string structure, bool isSorted, SrchFileCheck.Freed freed = default)
    {
        if (!SrchRadix.HasValidShape(file))
            _error.Set("I70", $"Height {file.Height}, {file.Blocks.Value} blocks and the root are inconsistent.");
        return await ReportErrorAsync(structure, 0) || file.Height == 0
            || await BlockAsync(file.Ref, file.Height - 1, 0);

        async ValueTask<bool> BlockAsync(BlockRef blockRef, int level, ulong first)
        {
            ulong end = first + Math.Min(SrchRadix.SpanOf(level + 1), file.Blocks - first);
            if (end <= _at.SrchBlock || freed.IsFreed(level, first))
                return true;
            var outcome = await ReadAsync(blockRef, SrchRadix.MagicAt(level), structure);
            if (outcome == Outcome.MaybeReused)
                return false;
            if (outcome == Outcome.Valid)
            {
                _blocks += first >= _at.SrchBlock ? 1 : 0;
                if (level == 0)
                {
                    new SrchFileCheck.EntryStream(_error, null, structure, file.Blocks, isSorted)
                        .OnLeaf(_reader.Block, first);
                    _ = await ReportErrorAsync(structure, blockRef.Blkno);
                }
                else if (!await ChildrenAsync(blockRef.Blkno, level, first, end))
                {
                    return false;
                }
            }

            _at.SrchBlock = end;
            await AdvanceAsync();
            return true;
        }

        async ValueTask<bool> ChildrenAsync(ulong blkno, int level, ulong first, ulong end)
        {
            var children = SrchRadix.Refs(_reader.Block).ToArray();
            ulong span = SrchRadix.SpanOf(level);
            for (ulong i = 0; i <= (end - first - 1) / span; i++)
            {
                ulong block = first + (i * span);
                if (children[i].IsNone && !freed.IsFreed(level - 1, block))
                    _error.Set("I71", $"There is no reference for logical block {block}.");
                if (!await ReportErrorAsync(structure, blkno) && !await BlockAsync(children[i], level - 1, block))
                    return false;
            }

            return true;
        }
    }
}
