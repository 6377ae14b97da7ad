using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Scrub;

namespace ScoutFs.Testing.Nodes;

/// <summary>Scrubs a simulated cluster again and again while its nodes work, and judges each scrub.</summary>
/// <remarks>The scrub sees the worst that the format allows: a block is garbage as soon as the current super block no
/// longer leads to it. In each scrub, one block that is in use is unreadable, too. No other block may be reported, and
/// every block that is in use from start to end must be read.</remarks>
/// <param name="seed">Chooses the unreadable blocks and the delays.</param>
public sealed class ScrubBystander(ulong seed)
{
    private readonly Prng _prng = new(seed);

    /// <summary>Scrubs that completed.</summary>
    public int ScrubCount { get; private set; }

    /// <summary>Reads that returned garbage because their block had been freed.</summary>
    public int ReuseCount { get; private set; }

    /// <summary>Unreadable blocks that were reported.</summary>
    public int FoundCount { get; private set; }

    /// <summary>For <see cref="ClusterOptions.Bystander"/>.</summary>
    public async Task<string?> RunAsync(ClusterWorld world, CancellationToken cancellationToken)
    {
        var (meta, data) = world.OpenDisks("scrub");
        var device = new ReusingDevice(this, world, meta);
        while (!cancellationToken.IsCancellationRequested)
        {
            var before = await device.InUseAsync();
            device.Unreadable = before.Order().ElementAt(_prng.NextInt32(before.Count));
            var reads = new ReferencedBlocks(device);
            var recorder = new ScrubRecorder();
            await Scrubber.RunAsync(reads, data, default, 100, recorder, world.Time, CancellationToken.None);
            var lasting = before.Intersect(await device.InUseAsync()).ToHashSet();
            if (recorder.Findings.Find(finding => finding.Blkno != device.Unreadable.Blkno) is { } wrong)
                return $"The scrub has a false finding: {wrong}";
            if (recorder.Findings.Count == 0 && lasting.Except(reads.Blocks).ToArray() is [var missed, ..])
                return $"The scrub missed block {missed}; the unreadable one is {device.Unreadable}.";
            ScrubCount++;
            FoundCount += recorder.Findings.Count;
            _ = await world.Time.DelayAsync(TimeSpan.FromMilliseconds(_prng.NextInt32(3000)), cancellationToken);
        }

        return null;
    }

    private sealed class ReusingDevice(ScrubBystander owner, ClusterWorld world, IBlockDevice meta)
        : PassingDevice(meta)
    {
        private (uint Crc, HashSet<(ulong Blkno, ulong Seq)> Blocks)? _inUse;

        public (ulong Blkno, ulong Seq) Unreadable { get; set; }

        // Takes no simulated time.
        public async Task<HashSet<(ulong Blkno, ulong Seq)>> InUseAsync()
        {
            var frozen = world.ForkMeta().Open("oracle");
            var (_, super, _) = await SmallBlocks.ReadSuperAsync(frozen, CancellationToken.None);
            if (_inUse?.Crc != super.Header.Crc.Value)
                _inUse = (super.Header.Crc, await ReferencedBlocks.OfAsync(frozen));
            return _inUse!.Value.Blocks;
        }

        public override async ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            if (owner._prng.NextInt32(8) == 0)
                await Task.Delay(TimeSpan.FromMilliseconds(owner._prng.NextInt32(500)), world.Time, cancellationToken);
            var error = await Inner.ReadAsync(offsetBytes, buffer, cancellationToken);
            if (error != FsError.None || buffer.Length != FormatConstants.LargeBlockBytes)
                return error;
            var block = ((ulong)(offsetBytes / buffer.Length), Disk.Ref<BlockHeader>(buffer.Span).Seq.Value);
            if (block == Unreadable)
                return FsError.Io;
            if ((await InUseAsync()).Contains(block))
                return FsError.None;
            owner.ReuseCount++;
            buffer.Span.Fill(0xee);
            return FsError.None;
        }
    }
}
