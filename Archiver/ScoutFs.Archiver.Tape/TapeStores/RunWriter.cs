using System;
using System.Collections.Generic;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Writes a <see cref="SortedRun"/> in one pass, with one block of each level in memory.</summary>
internal sealed class RunWriter(IObjectWriter target, IncrementalHash hash, int blockBytes)
{
    /// <summary>The usual size of a block before its compression.</summary>
    public const int BlockBytes = 64 << 10;

    private readonly List<Level> _levels = [new()];
    private long _bytes;

    /// <summary>Writes a new run, which is durable after the next flush.</summary>
    /// <param name="medium">The cache.</param>
    /// <param name="records">Their keys must ascend.</param>
    /// <param name="expectedBytes">The approximate length of the run.</param>
    /// <param name="end">Cancels the call.</param>
    /// <param name="blockBytes">The size after which a block ends.</param>
    public static async Task<SortedRun> WriteAsync(
        IObjectStore medium,
        IAsyncEnumerable<RunRecord> records,
        long expectedBytes,
        CancellationToken end,
        int blockBytes = BlockBytes)
    {
        string key = $"{TapeKeys.Runs}{UniqueIds.New():n}{PlaceIndex.RunEnding}";
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await using var target = medium.Create(key, expectedBytes);
        var (writer, last) = (new RunWriter(target, hash, blockBytes), "");
        await foreach (var record in records.WithCancellation(end))
        {
            if (string.CompareOrdinal(last, record.Key) >= 0)
                throw new InvalidOperationException($"The key {record.Key} follows {last} in a run.");
            await writer.AddAsync(0, record, end);
            last = record.Key;
        }

        var (root, height) = await writer.FinishAsync(end);
        await target.CompleteAsync(end);
        return new SortedRun(key, writer._bytes, Convert.ToHexStringLower(hash.GetHashAndReset()), root, height);
    }

    private async Task<(SortedRun.Block Root, int Height)> FinishAsync(CancellationToken end)
    {
        int height = 0;
        for (; height < _levels.Count - 1; height++)
        {
            if (_levels[height].Records.Count > 0)
                await PromoteAsync(height, end);
        }

        return (await WriteBlockAsync(height, end), height);
    }

    private async Task AddAsync(int height, RunRecord record, CancellationToken end)
    {
        if (height == _levels.Count)
            _levels.Add(new());
        var level = _levels[height];
        level.Records.Add(record);
        level.Bytes += record.Bytes;
        if (level.Bytes >= blockBytes && (height == 0 || level.Records.Count > 1))
            await PromoteAsync(height, end);
    }

    private async Task PromoteAsync(int height, CancellationToken end)
    {
        string last = _levels[height].Records[^1].Key;
        await AddAsync(height + 1, new(last, (await WriteBlockAsync(height, end)).ToBytes()), end);
    }

    private async Task<SortedRun.Block> WriteBlockAsync(int height, CancellationToken end)
    {
        byte[] stored = RunRecord.Compress(_levels[height].Records);
        var block = SortedRun.Block.Of(_bytes, stored);
        (_levels[height], _bytes) = (new(), _bytes + stored.Length);
        hash.AppendData(stored);
        await target.WriteAsync(stored, end);
        return block;
    }

    private sealed class Level
    {
        public List<RunRecord> Records { get; } = [];

        public long Bytes { get; set; }
    }
}
