using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Holds mmap writeback of offline files until they are staged, so that no process blocks on it in the
/// kernel.</summary>
/// <remarks>
/// <para>close, munmap and fsync make the kernel write back all dirty pages of a file and wait for them. A partly
/// offline file cannot accept writes, and the blocked process may be the agent that was about to stage it. The
/// writeback is therefore acknowledged immediately. Reads see the data through <see cref="PendingWriteOverlay"/>, the
/// rest of the file is recalled, and the writes are applied in order as soon as the engine accepts them. fsync waits
/// for that.</para>
/// <para>The daemon keeps the file open during that time, which prevents an accidental unmount. Thread-safe.</para>
/// </remarks>
internal sealed class DeferredWriteback
{
    // Beyond this limit, pages stay under writeback in the kernel.
    private const long MaxBytes = 64 << 20;

    private readonly FileSystem _fs;
    private readonly SelfMountFiles _files;
    private readonly PendingWriteOverlay _pendingWrites;
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, DeferredFile> _deferred = [];

    // The error of each file whose deferred writes were lost, kept until the next fsync reports it.
    private readonly Dictionary<ulong, FsError> _losses = [];

    // The last of those errors, kept until the next syncfs reports it.
    private FsError _mountLoss;
    private volatile int _lossCount;
    private volatile int _count;
    private long _bytes;
    private ulong _lastWaiter;
    private bool _isOver;

    /// <summary>Creates the queue of a mount.</summary>
    public DeferredWriteback(FileSystem fs, SelfMountFiles files, PendingWriteOverlay pendingWrites)
    {
        _fs = fs;
        _files = files;
        _pendingWrites = pendingWrites;
    }

    /// <summary>Called when a file gets its first deferred write, and when its last one is gone.</summary>
    public (Action Begun, Action Ended) Watchers { get; set; } = (static () => { }, static () => { });

    /// <summary>Called with the inode, range and error when a deferred write is lost.</summary>
    public Action<ulong, ulong, int, FsError> Lost { get; set; } = static (_, _, _, _) => { };

    /// <summary>Called with the inode when the engine has accepted a deferred write, which the kernel does not see.
    /// </summary>
    public Action<ulong> Applied { get; set; } = static _ => { };

    /// <summary>Number of files with deferred writes.</summary>
    public int FileCount => _count;

    /// <summary>Whether a file has deferred writes. Later writes must queue behind them.</summary>
    public bool Has(ulong ino)
    {
        if (_count == 0)
            return false;
        lock (_mutex)
            return _deferred.ContainsKey(ino);
    }

    /// <summary>Defers a write until the file can accept it.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The bytes; copied.</param>
    /// <param name="flags">Flags of the write.</param>
    /// <returns>False if the queue is full or the mount has ended.</returns>
    public bool TryAdd(ulong ino, ulong offset, ReadOnlyMemory<byte> bytes, WriteFlags flags)
    {
        lock (_mutex)
        {
            if (_isOver || _bytes + bytes.Length > MaxBytes)
                return false;
            _bytes += bytes.Length;
            var write = _pendingWrites.Add(ino, offset, bytes.ToArray());
            if (_deferred.TryGetValue(ino, out var file))
            {
                file.Writes.Add((write, flags));
                return true;
            }

            file = new DeferredFile(ino);
            file.Writes.Add((write, flags));
            _deferred.Add(ino, file);
            _count++;
            Watchers.Begun();
            _ = Task.Run(() => GuardAsync(file));
            _ = _files.UseAsync(ino, handle =>
            {
                file.WaitForEnd();
                _files.Hold(handle, new WriteExclusion(static () => default));
            });
            return true;
        }
    }

    /// <summary>Returns and clears the error with which deferred writes of a file were lost, or None.</summary>
    public FsError TakeLoss(ulong ino)
    {
        if (_lossCount == 0)
            return FsError.None;
        lock (_mutex)
        {
            _ = _losses.Remove(ino, out var error);
            _lossCount = _losses.Count;
            return error;
        }
    }

    /// <summary>The same for any file. The file's own fsync still reports the error.</summary>
    public FsError TakeAnyLoss()
    {
        lock (_mutex)
        {
            (var error, _mountLoss) = (_mountLoss, FsError.None);
            return error;
        }
    }

    /// <summary>Waits until the engine has accepted all deferred writes of a file.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="blocksWriters">The caller excludes all other writers of the file while it waits.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>None, Cancelled.</returns>
    public async ValueTask<FsError> DrainAsync(ulong ino, bool blocksWriters, CancellationToken cancellationToken)
    {
        if (_count == 0)
            return FsError.None;
        DeferredFile? file;
        lock (_mutex)
        {
            if (!_deferred.TryGetValue(ino, out file))
                return FsError.None;
            if (blocksWriters)
                file.Waiter = ++_lastWaiter | (1UL << 63);
        }

        try
        {
            await file.Ended.Task.WaitAsync(cancellationToken);
            return FsError.None;
        }
        catch (OperationCanceledException)
        {
            return FsError.Cancelled;
        }
        finally
        {
            if (blocksWriters)
            {
                lock (_mutex)
                    file.Waiter = 0;
            }
        }
    }

    /// <summary>As <see cref="TryDrainAsync"/>, for all files.</summary>
    public async ValueTask<bool> TryDrainAllAsync(CancellationToken cancellationToken)
    {
        ulong[] inos;
        lock (_mutex)
            inos = [.. _deferred.Keys];
        bool isComplete = true;
        foreach (ulong ino in inos)
            isComplete &= await TryDrainAsync(ino, cancellationToken);
        return isComplete;
    }

    /// <summary>Waits until the engine has accepted all deferred writes of a file, or blocks on a recall.</summary>
    /// <returns>True if all writes were accepted.</returns>
    public async ValueTask<bool> TryDrainAsync(ulong ino, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Task ended;
            lock (_mutex)
            {
                if (!_deferred.TryGetValue(ino, out var file))
                    return true;
                ended = file.Ended.Task;
            }

            if (cancellationToken.IsCancellationRequested || _fs.FindWaiting(ino, blocksWriters: false) != 0)
                return false;
            _ = await ended.EndsWithinAsync(1);
        }
    }

    /// <summary>Finds the request that waits for a file's deferred writes while excluding all other writers.</summary>
    /// <returns>A unique ID of that wait, or 0 if there is none.</returns>
    public ulong FindWaiter(ulong ino)
    {
        if (_count == 0)
            return 0;
        lock (_mutex)
            return _deferred.TryGetValue(ino, out var file) ? file.Waiter : 0;
    }

    /// <summary>Pauses a file's deferred writes, changes its size, and trims the writes past the new EOF.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="size">The new size.</param>
    /// <param name="resize">Changes the size.</param>
    /// <returns>The result of <paramref name="resize"/>.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> SetSizeAsync(
        ulong ino, ulong size, Func<ValueTask<(FsError Error, InodeItem Item)>> resize)
    {
        DeferredFile? file;
        Task? idle = null;
        lock (_mutex)
        {
            if (_deferred.TryGetValue(ino, out file))
                idle = file.PauseAsync();
        }

        if (file is null)
            return await resize();
        await idle!;
        var (error, item) = await resize();
        lock (_mutex)
        {
            for (int i = file.Writes.Count - 1; i >= 0 && error == FsError.None; i--)
                CutAt(size, file, i);
            file.Resume();
        }

        return (error, item);
    }

    /// <summary>Keeps the deferred writes of a file from replacing an mtime that an application has just set.</summary>
    public void KeepTime(ulong ino)
    {
        lock (_mutex)
        {
            if (!_deferred.TryGetValue(ino, out var file))
                return;
            for (int i = 0; i < file.Writes.Count; i++)
                file.Writes[i] = (file.Writes[i].Write, file.Writes[i].Flags | WriteFlags.KeepsTime);
        }
    }

    /// <summary>Called when the mount ends. Writes that still wait for a recall are lost.</summary>
    public void Abandon()
    {
        lock (_mutex)
        {
            _isOver = true;
            foreach (var file in _deferred.Values)
                file.Stop.Cancel();
        }
    }

    private void CutAt(ulong size, DeferredFile file, int index)
    {
        var write = file.Writes[index].Write;
        if (write.Offset + (ulong)write.Bytes.Length <= size)
            return;
        int left = (int)(Math.Max(size, write.Offset) - write.Offset);
        _bytes -= write.Bytes.Length - left;
        write.Bytes = write.Bytes[..left];
        if (left > 0)
            return;
        file.Writes.RemoveAt(index);
        _pendingWrites.Remove(write);
    }

    // An exception means an internal error in the engine, after which nothing more may be written.
    private async Task GuardAsync(DeferredFile file)
    {
        try
        {
            await ApplyAsync(file);
        }
        catch (Exception failure)
        {
            _fs.Isolate($"Internal error during mmap writeback: {failure.Message}");
            lock (_mutex)
            {
                foreach (var (write, _) in file.Writes)
                    _pendingWrites.Remove(write);
                End(file);
            }
        }
    }

    private async Task ApplyAsync(DeferredFile file)
    {
        while (true)
        {
            PendingWrite? next = null;
            var flags = WriteFlags.None;
            Task resumed;
            CancellationToken stop;
            lock (_mutex)
            {
                resumed = file.WaitForResumeAsync();
                if (resumed.IsCompleted)
                {
                    if (file.Writes.Count == 0)
                    {
                        End(file);
                        return;
                    }

                    (next, flags) = file.Writes[0];
                }

                stop = _isOver ? new CancellationToken(canceled: true) : file.Stop.Token;
            }

            if (next is null)
            {
                await resumed;
                continue;
            }

            var error = await _fs.WriteBackAsync(file.Ino, next.Offset, next.Bytes, flags, stop);
            if (error == FsError.None)
                Applied(file.Ino);
            lock (_mutex)
            {
                if (error == FsError.Cancelled && !_isOver)
                    continue;
                file.Writes.RemoveAt(0);
                _bytes -= next.Bytes.Length;
                if (error != FsError.None)
                {
                    _ = _losses.TryAdd(file.Ino, error);
                    (_lossCount, _mountLoss) = (_losses.Count, error);
                }
            }

            _pendingWrites.Remove(next);
            if (error != FsError.None)
                Lost(file.Ino, next.Offset, next.Bytes.Length, error);
        }
    }

    private void End(DeferredFile file)
    {
        _ = _deferred.Remove(file.Ino);
        _count--;
        file.End();
        Watchers.Ended();
    }

    // Guarded by _mutex.
    private sealed class DeferredFile(ulong ino)
    {
        private int _pauses;
        private TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public readonly TaskCompletionSource Ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ulong Ino { get; } = ino;

        public List<(PendingWrite Write, WriteFlags Flags)> Writes { get; } = [];

        public CancellationTokenSource Stop { get; private set; } = new();

        public ulong Waiter { get; set; }

        public void End()
        {
            Ended.SetResult();
            lock (Writes)
                Monitor.PulseAll(Writes);
        }

        // Blocks the calling thread.
        public void WaitForEnd()
        {
            lock (Writes)
            {
                while (!Ended.Task.IsCompleted)
                    _ = Monitor.Wait(Writes);
            }
        }

        // Completes when no write of the file is in flight in the engine.
        public Task PauseAsync()
        {
            if (_pauses++ == 0)
                _ = ThreadPool.UnsafeQueueUserWorkItem(static stop => stop.Cancel(), Stop, preferLocal: false);
            return _idle.Task;
        }

        public void Resume()
        {
            if (--_pauses > 0)
                return;
            Stop = new CancellationTokenSource();
            _idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _resumed.SetResult();
            _resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        public Task WaitForResumeAsync()
        {
            if (_pauses == 0)
                return Task.CompletedTask;
            _ = _idle.TrySetResult();
            return _resumed.Task;
        }
    }
}
