using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Data;

/// <summary>Recognizes that a directory's files are read in readdir order, and reads the next ones ahead.</summary>
/// <remarks>It reads as much of each file as the reader has read of the last ones, so a scan of headers stays cheap.
/// Thread-safe; call without the mount-wide lock.</remarks>
/// <param name="prefetcher">Reads the data.</param>
/// <param name="latency">The latency of the data device.</param>
/// <param name="shares">The cluster's share modes; null in standalone mode.</param>
/// <param name="time">Clock.</param>
internal sealed class DirectoryReadahead(
    Prefetcher prefetcher, ReadLatency latency, IShareModes? shares, TimeProvider time)
{
    private const int MaxScans = 32;
    private const int MinSteps = 3;
    private const int MaxFiles = 64;
    private const ulong MaxHeadBytes = 4 << 20;

    // Removed entries and subdirectories leave gaps between positions, and several threads read slightly out of order.
    private const ulong MaxGap = 16;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly List<Scan> _scans = [];
    private int _clockHand;

    /// <summary>Records a read. If it starts the next file of a scan, reads ahead.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">Length.</param>
    public void OnRead(ulong ino, ulong offset, ulong bytes)
    {
        if (offset != 0)
        {
            Extend(ino, offset + bytes);
            return;
        }

        var link = new GetParentOperation(ino);
        if (prefetcher.TryRun(ino, ref link) != FsError.None)
            return;
        Scan? scan;
        int files;
        ulong headBytes;
        lock (_mutex)
        {
            long now = time.GetTimestamp();
            scan = Find(link.Parent, link.Pos, now);
            if (scan is null || !scan.Step(ino, link.Pos, bytes, now) || scan.IsPlanning)
                return;

            // Scans share half of the budget.
            ulong active = 0;
            foreach (var other in _scans)
                active += IsActive(other, now) ? 1UL : 0;
            ulong share = (ulong)prefetcher.BudgetBytes / 2 / Math.Max(active, 1);
            headBytes = Math.Min(scan.HeadBytes, share);
            ulong fitting = share / Math.Max(headBytes, FileCache.PieceBytes);
            files = (int)Math.Min(fitting, (ulong)Math.Min(MaxFiles, 2 * scan.StepCount));
            if (!scan.NeedsMore(files))
                return;
            scan.IsPlanning = true;
        }

        ReadAhead(scan, ino, link.Parent, files, headBytes);
    }

    private void ReadAhead(Scan scan, ulong ino, ulong directory, int files, ulong headBytes)
    {
        Prefetcher.Batch? batch = null;
        ulong pos = scan.PlannedPos;
        bool isAtEnd = false;
        while (scan.Ahead.Count < files)
        {
            var next = new NextFileOperation(directory, pos);
            var error = prefetcher.TryRun(directory, ref next);
            isAtEnd = error == FsError.NotFound;
            if (error != FsError.None)
                break;
            var file = new RevalidateFileOperation(next.Ino, null);
            error = prefetcher.TryRun(next.Ino, ref file);
            bool isOnline = error == FsError.None && file.State.OfflineBlocks == 0;
            ulong end = isOnline && latency.IsSlowFor(file.State.Size) ? Math.Min(file.State.Size, headBytes) : 0;
            if (error == FsError.WouldBlock || prefetcher.Add(ref batch, file.State, 0, end) < end)
                break;
            if (end > 0)
                shares?.Prefetch(next.Ino, ino);
            scan.Ahead.Enqueue(pos = next.Pos);
        }

        prefetcher.Submit(batch);
        lock (_mutex)
        {
            scan.PlannedPos = pos;
            scan.IsFinished = isAtEnd && scan.Ahead.Count == 0;
            scan.IsPlanning = false;
        }
    }

    private void Extend(ulong ino, ulong end)
    {
        lock (_mutex)
        {
            foreach (var scan in _scans)
            {
                if (scan.Ino == ino)
                    scan.ReadEnd = Math.Max(scan.ReadEnd, end);
            }
        }
    }

    private bool IsActive(Scan scan, long now) =>
        scan is { StepCount: >= MinSteps, IsFinished: false } && IsRecent(scan, now);

    private bool IsRecent(Scan scan, long now) => now - scan.UsedAt < time.TimestampFrequency;

    // Returns null if all scans are active, and in other directories.
    private Scan? Find(ulong directory, ulong pos, long now)
    {
        foreach (var scan in _scans)
        {
            if (scan.Directory == directory)
                return scan;
        }

        // A reader that has just finished one directory and begins another walks a tree, and keeps its window.
        foreach (var scan in _scans)
        {
            if (pos > MaxGap || !scan.IsFinished || !IsRecent(scan, now))
                continue;
            scan.ContinueIn(directory);
            return scan;
        }

        if (_scans.Count < MaxScans)
        {
            _scans.Add(new Scan { Directory = directory });
            return _scans[^1];
        }

        for (int i = 0; i < MaxScans; i++)
        {
            _clockHand = (_clockHand + 1) % MaxScans;
            var scan = _scans[_clockHand];
            if (scan.IsPlanning || IsActive(scan, now))
                continue;
            (scan.Directory, scan.Ino) = (directory, 0);
            return scan;
        }

        return null;
    }

    // Ahead and PlannedPos change only in the thread that has set IsPlanning, or under the lock while none has.
    private sealed class Scan
    {
        private ulong _pos;
        private bool _isRestarted;

        public ulong Directory { get; set; }

        // The furthest file that was read, or 0, and how far it was read.
        public ulong Ino { get; set; }

        public ulong ReadEnd { get; set; }

        // A maximum of ReadEnd that decays.
        public ulong HeadBytes { get; private set; }

        public int StepCount { get; private set; }

        public long UsedAt { get; private set; }

        public bool IsPlanning { get; set; }

        // The reader has reached the last file, so another directory may have the slot and the budget.
        public bool IsFinished { get; set; }

        // The positions of the files that were read ahead, and the last of them.
        public Queue<ulong> Ahead { get; } = new();

        public ulong PlannedPos { get; set; }

        // The reader may be another one, so large heads must be earned again.
        public void ContinueIn(ulong directory) =>
            (Directory, _pos, _isRestarted, HeadBytes, ReadEnd) = (directory, 0, true, 0, FileCache.PieceBytes);

        // Returns whether the file continues an established scan.
        public bool Step(ulong ino, ulong pos, ulong bytes, long now)
        {
            bool isEstablished = Ino != 0 && StepCount >= MinSteps;
            if (ino == Ino || (isEstablished && pos <= _pos && _pos - pos <= MaxGap))
                return false;
            bool isNext = Ino != 0 && pos > _pos
                && (pos - _pos <= MaxGap || (isEstablished && !_isRestarted && pos <= PlannedPos));
            StepCount = isNext ? Math.Min(StepCount + 1, MaxFiles) : 0;
            HeadBytes = isNext ? Math.Min(MaxHeadBytes, Math.Max(ReadEnd, HeadBytes - (HeadBytes / 8))) : 0;
            _isRestarted |= !isNext;
            (Ino, _pos, ReadEnd, UsedAt, IsFinished) = (ino, pos, bytes, now, false);
            return StepCount >= MinSteps;
        }

        // Waits until a quarter is missing, so that neighbors on the device are read in one request.
        public bool NeedsMore(int files)
        {
            while (Ahead.TryPeek(out ulong pos) && (_isRestarted || pos <= _pos))
                _ = Ahead.Dequeue();
            if (Ahead.Count == 0)
                PlannedPos = _pos;
            _isRestarted = false;
            return Ahead.Count < files - (files / 4);
        }
    }
}
