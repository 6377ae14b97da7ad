using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse;

/// <summary>Changes of mapped files that wait for the archive here, so that nobody waits for them in the
/// kernel.</summary>
/// <remarks>
/// <para>Whoever closes, unmaps or syncs a file has the kernel write out what any program has changed in it, and waits
/// for that. A file whose contents are partly in the archive alone cannot take changes, and the one who waits may be
/// the agent that was just about to bring them. So the kernel gets its answer at once. The changes are read from here
/// (<see cref="PendingWriteOverlay"/>), the archive is asked for the rest of the file, and the engine gets them in their
/// order as soon as it can. A sync of the file waits for that.</para>
/// <para>Meanwhile the file is open, which keeps the mount from being unmounted by accident. Any thread.</para>
/// </remarks>
internal sealed class DeferredWriteback
{
    // More stay with the kernel, as if they were being written.
    private const long MaxBytes = 64 << 20;

    private readonly FileSystem _fs;
    private readonly SelfMountFiles _files;
    private readonly PendingWriteOverlay _untaken;
    private readonly Lock _latch = new();
    private readonly Dictionary<ulong, ParkedFile> _parked = [];

    // Why changes of files were lost, until somebody syncs them.
    private readonly Dictionary<ulong, FsError> _losses = [];
    private volatile int _countLosses;
    private volatile int _count;
    private long _bytes;
    private ulong _lastWaiter;
    private bool _isOver;

    /// <summary>Creates it for a mount.</summary>
    public DeferredWriteback(FileSystem fs, SelfMountFiles files, PendingWriteOverlay untaken)
    {
        _fs = fs;
        _files = files;
        _untaken = untaken;
    }

    /// <summary>Called when changes of a file begin to wait, and when none is left.</summary>
    public (Action Begun, Action Ended) Watchers { get; set; } = (static () => { }, static () => { });

    /// <summary>Called with inode, range and reason when changes could not be kept.</summary>
    public Action<ulong, ulong, int, FsError> Lost { get; set; } = static (_, _, _, _) => { };

    /// <summary>Files with changes that wait.</summary>
    public int FileCount => _count;

    /// <summary>Whether changes of a file wait; whatever comes later must wait behind them.</summary>
    public bool Has(ulong ino)
    {
        if (_count == 0)
            return false;
        lock (_latch)
            return _parked.ContainsKey(ino);
    }

    /// <summary>Keeps changes of a file until it can take them.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The bytes; copied.</param>
    /// <param name="traits">How they are to be written.</param>
    /// <returns>False: there is no room.</returns>
    public bool TryAdd(ulong ino, ulong offset, ReadOnlyMemory<byte> bytes, WriteFlags traits)
    {
        lock (_latch)
        {
            if (_isOver || _bytes + bytes.Length > MaxBytes)
                return false;
            _bytes += bytes.Length;
            var write = _untaken.Add(ino, offset, bytes.ToArray());
            if (_parked.TryGetValue(ino, out var file))
            {
                file.Writes.Add((write, traits));
                return true;
            }

            file = new ParkedFile(ino);
            file.Writes.Add((write, traits));
            _parked.Add(ino, file);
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

    /// <summary>Why changes of a file were lost since this was asked last; None: none were.</summary>
    public FsError TakeLoss(ulong ino)
    {
        if (_countLosses == 0)
            return FsError.None;
        lock (_latch)
        {
            _ = _losses.Remove(ino, out var error);
            _countLosses = _losses.Count;
            return error;
        }
    }

    /// <summary>Waits until the engine has all changes of a file.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="isAlone">The caller keeps everybody else from writing to the file meanwhile.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>None, Cancelled.</returns>
    public async ValueTask<FsError> DrainAsync(ulong ino, bool isAlone, CancellationToken cancellationToken)
    {
        if (_count == 0)
            return FsError.None;
        ParkedFile? file;
        lock (_latch)
        {
            if (!_parked.TryGetValue(ino, out file))
                return FsError.None;
            if (isAlone)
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
            if (isAlone)
            {
                lock (_latch)
                    file.Waiter = 0;
            }
        }
    }

    /// <summary>Waits until the engine has all changes of a file, or must wait for the archive itself.</summary>
    /// <returns>Whether it has them.</returns>
    public async ValueTask<bool> TryDrainAsync(ulong ino)
    {
        while (true)
        {
            Task ended;
            lock (_latch)
            {
                if (!_parked.TryGetValue(ino, out var file))
                    return true;
                ended = file.Ended.Task;
            }

            if (_fs.FindWaiting(ino, isAlone: false) != 0)
                return false;
            _ = await Task.WhenAny(ended, Task.Delay(1));
        }
    }

    /// <summary>Finds the program that waits for changes of a file, and keeps everybody else from writing to
    /// it.</summary>
    /// <returns>A number of its own for each wait; 0: there is none.</returns>
    public ulong FindWaiter(ulong ino)
    {
        if (_count == 0)
            return 0;
        lock (_latch)
            return _parked.TryGetValue(ino, out var file) ? file.Waiter : 0;
    }

    /// <summary>Runs a change of size while the engine gets no changes of the file, and cuts off those that lie behind
    /// the new end.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="size">The new size.</param>
    /// <param name="resize">Changes the size.</param>
    /// <returns>What that returned.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> CutAsync(
        ulong ino, ulong size, Func<ValueTask<(FsError Error, InodeItem Item)>> resize)
    {
        ParkedFile? file;
        Task? idle = null;
        lock (_latch)
        {
            if (_parked.TryGetValue(ino, out file))
                idle = file.PauseAsync();
        }

        if (file is null)
            return await resize();
        await idle!;
        var (error, item) = await resize();
        lock (_latch)
        {
            for (int i = file.Writes.Count - 1; i >= 0 && error == FsError.None; i--)
                CutAt(size, file, i);
            file.Resume();
        }

        return (error, item);
    }

    /// <summary>A program has given a file a time that holds against its older changes.</summary>
    public void KeepTime(ulong ino)
    {
        lock (_latch)
        {
            if (!_parked.TryGetValue(ino, out var file))
                return;
            for (int i = 0; i < file.Writes.Count; i++)
                file.Writes[i] = (file.Writes[i].Write, file.Writes[i].Traits | WriteFlags.KeepsTime);
        }
    }

    /// <summary>The mount has ended: what still waits for the archive is lost.</summary>
    public void GiveUp()
    {
        lock (_latch)
        {
            _isOver = true;
            foreach (var file in _parked.Values)
                file.Stop.Cancel();
        }
    }

    private void CutAt(ulong size, ParkedFile file, int index)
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
        _untaken.Remove(write);
    }

    // Something in the engine is broken: nothing more may be written (engine §11.7).
    private async Task GuardAsync(ParkedFile file)
    {
        try
        {
            await ApplyAsync(file);
        }
        catch (Exception failure)
        {
            _fs.Isolate($"Changes of a mapped file met a broken invariant: {failure.Message}");
            lock (_latch)
            {
                foreach (var (write, _) in file.Writes)
                    _untaken.Remove(write);
                End(file);
            }
        }
    }

    private async Task ApplyAsync(ParkedFile file)
    {
        while (true)
        {
            PendingWrite? next = null;
            var traits = WriteFlags.None;
            Task resumed;
            CancellationToken stop;
            lock (_latch)
            {
                resumed = file.WaitForResumeAsync();
                if (resumed.IsCompleted)
                {
                    if (file.Writes.Count == 0)
                    {
                        End(file);
                        return;
                    }

                    (next, traits) = file.Writes[0];
                }

                stop = _isOver ? new CancellationToken(canceled: true) : file.Stop.Token;
            }

            if (next is null)
            {
                await resumed;
                continue;
            }

            var error = await _fs.WriteBackAsync(file.Ino, next.Offset, next.Bytes, traits, stop);
            lock (_latch)
            {
                if (error == FsError.Cancelled && !_isOver)
                    continue;
                file.Writes.RemoveAt(0);
                _bytes -= next.Bytes.Length;
                if (error != FsError.None && _losses.TryAdd(file.Ino, error))
                    _countLosses = _losses.Count;
            }

            _untaken.Remove(next);
            if (error != FsError.None)
                Lost(file.Ino, next.Offset, next.Bytes.Length, error);
        }
    }

    private void End(ParkedFile file)
    {
        _ = _parked.Remove(file.Ino);
        _count--;
        file.End();
        Watchers.Ended();
    }

    // Guarded by the latch.
    private sealed class ParkedFile(ulong ino)
    {
        private int _pauses;
        private TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public readonly TaskCompletionSource Ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ulong Ino { get; } = ino;

        public List<(PendingWrite Write, WriteFlags Traits)> Writes { get; } = [];

        public CancellationTokenSource Stop { get; private set; } = new();

        public ulong Waiter { get; set; }

        public void End()
        {
            Ended.SetResult();
            lock (Writes)
                Monitor.PulseAll(Writes);
        }

        // Takes the calling thread.
        public void WaitForEnd()
        {
            lock (Writes)
            {
                while (!Ended.Task.IsCompleted)
                    _ = Monitor.Wait(Writes);
            }
        }

        // Completes when the engine gets nothing of the file any more.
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
