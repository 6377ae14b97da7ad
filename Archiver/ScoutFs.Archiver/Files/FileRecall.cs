using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Recalls whole files. It needs no running mover.</summary>
internal sealed class FileRecall(ContentsRecall recall, int parallelCount) : IFileOperation
{
    /// <inheritdoc/>
    public bool IsRecalling => true;

    /// <summary>The journal of its process.</summary>
    public Journal Journal => recall.Stores.Journal;

    /// <summary>Waits before files on tape are tried again, given the reasons; null: they fail.</summary>
    public Func<IReadOnlyList<StoreException>, CancellationToken, Task>? Wait { get; init; }

    /// <summary>Returns the number of concurrent downloads from the store's latency and their lengths.</summary>
    public Func<TimeSpan, IEnumerable<ulong>, int> CountFor { get; init; } = (_, _) => parallelCount;

    /// <summary>No further files are requested while so much waits.</summary>
    public long WindowBytes { get; init; } = long.MaxValue;

    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        var isOffline = inodes.Where(found => found.Inode.IsFile).ToLookup(found => found.Inode.OfflineBlocks > 0);
        foreach (var found in isOffline[false])
            finish(found.Inode.Ino, FileResult.Unchanged);
        var waiting = new ConcurrentDictionary<ulong, StoreException>();
        var next = new Queue<InodeDescription>(isOffline[true]);
        for (List<InodeDescription> left = []; left.Count + next.Count > 0; waiting.Clear())
        {
            double bytes = left.Sum(found => (double)found.Inode.Size);
            for (; bytes < WindowBytes && next.TryDequeue(out var found); bytes += found.Inode.Size)
                left.Add(found);
            int count = CountFor(recall.Sources.Preferred.Latency, left.Select(found => found.Inode.Size));
            await new BulkRecall(recall).RecallManyAsync(left, count, Finish, cancellationToken);
            left = left.FindAll(found => waiting.ContainsKey(found.Inode.Ino));
            if (left.Count > 0)
                await Wait!([.. waiting.Values.DistinctBy(cold => cold.Message)], cancellationToken);
        }

        void Finish(RecallOutcome outcome)
        {
            if (outcome.Failure is DamagedCopyException or StoreException { IsLoss: true })
                recall.Damage.Note(DamageLedger.LostFiles);
            if (Wait is not null && outcome.Failure is StoreException { RetryAfter: not null } cold)
                waiting[outcome.Ino] = cold;
            else
                finish(outcome.Ino, ResultOf(outcome));
        }
    }

    private static FileResult ResultOf(RecallOutcome outcome) => outcome switch
    {
        { Failure: StoreException { IsCold: true } cold } =>
            FileResult.Failed($"{cold.Message} Its restore was requested; recall it later."),
        { Failure: { } failure } => FileResult.Failed(failure.Message),
        { Bytes: null } => FileResult.Failed(
            "This archive does not have its data. Use \"scoutfs stage\". If a repair marked it, restore it."),
        _ => FileResult.Done,
    };
}
