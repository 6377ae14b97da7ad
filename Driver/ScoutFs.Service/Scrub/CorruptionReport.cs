using System;
using System.Linq;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Scrub;

namespace ScoutFs.Service.Scrub;

/// <summary>Reports the corrupt blocks that calls and log merges have met, with paths. Thread-safe.</summary>
internal sealed class CorruptionReport(ILogger log)
{
    private const int MaxBlocks = 100;
    private const string Advice =
        "All other files stay in use. Run \"scoutfs scrub start\" to find any more, and plan a \"scoutfs repair\".";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Channel<ItemKey> _keys = Channel.CreateBounded<ItemKey>(1);
    private volatile CorruptBlock[] _known = [];
    private volatile string? _unlocated;

    /// <summary>A message about the last block; null if none was met.</summary>
    public string? Notice { get => field ?? _unlocated; private set; }

    /// <summary>Notes a key that cannot be read. Does not block.</summary>
    public void OnCorruptItem(ItemKey key)
    {
        // The search takes time, and does not find a block of a log tree.
        _unlocated = $"Damaged metadata has made some files unreadable. {Advice}";
        _ = !IsKnown(key) && _keys.Writer.TryWrite(key);
    }

    /// <summary>Examines the keys until it is canceled.</summary>
    public async Task RunAsync(IBlockDevice meta, TimeProvider time, CancellationToken cancellationToken)
    {
        do
        {
            var key = await _keys.Reader.ReadAsync(cancellationToken);
            try
            {
                if (IsKnown(key) || await CorruptPath.FindAsync(meta, key, cancellationToken) is not { } block)
                    continue;
                _known = [.. _known, block];
                var paths = await AffectedPaths.FindAsync(meta, block, cancellationToken);
                string among = string.Join(", ", paths.Select(static path => NameText.Printable(path)));
                Notice = $"Block {block.Blkno} of {meta.Name} is corrupt. {block.Impact}"
                    + $"{(paths.Count == 0 ? "" : $" Among them: {among}.")} {Advice}";
                log.CorruptionMet(Notice);
            }
            catch (VolumeException)
            {
                // A busy leader has reused the blocks. The next call that fails reports the key again.
            }
        }
        while (_known.Length < MaxBlocks && await time.DelayAsync(Pause, cancellationToken));
    }

    private bool IsKnown(ItemKey key) =>
        Array.Exists(_known, block => block.Range is var (first, last) && first <= key && key <= last);
}
