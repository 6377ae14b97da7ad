using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Threads;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Opens files of our own mount, to use what the kernel does with them only for programs.</summary>
/// <remarks>
/// Each use has a thread of its own, which shares no open file with the rest of the process: it may wait for requests
/// to the mount, and must not keep the connection alive once the process was killed. Files are open for as long as a
/// use lasts, since nobody can unmount meanwhile. Any thread.
/// </remarks>
internal sealed class SelfMountFiles
{
    private const int MaxPathBytes = 4000;

    private readonly FileSystem _fs;
    private readonly string _mountPoint;
    private readonly (uint Major, uint Minor) _device;
    private readonly BlockingThreads _threads = new(sharesHandles: false);
    private readonly ConcurrentDictionary<int, bool> _atWork = [];
    private int _countAtWork;

    // By the thread that has the kernel ask.
    private readonly ConcurrentDictionary<int, WriteExclusion> _holds = [];

    // Not every root has that right.
    private volatile bool _mayOpenByNumber = FuseNative.EffectiveUser() == 0;

    /// <summary>Opens files of a mount.</summary>
    /// <param name="fs">Its filesystem.</param>
    /// <param name="mountPoint">Where it is mounted.</param>
    /// <param name="device">Its device number, "0:57"; empty: there is no mount, and nothing can be opened.</param>
    public SelfMountFiles(FileSystem fs, string mountPoint, string device)
    {
        _fs = fs;
        _mountPoint = mountPoint;
        string[] parts = device.Split(':');
        if (parts.Length == 2)
        {
            _device = (
                uint.Parse(parts[0], CultureInfo.InvariantCulture), uint.Parse(parts[1], CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Opens a file and uses it.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="use">What to do with the handle, which belongs to the thread that runs it and is closed
    /// afterwards.</param>
    /// <param name="flags">How to open it; 0: for reading.</param>
    /// <returns>False when it cannot be opened.</returns>
    public async Task<bool> UseAsync(ulong ino, Action<int> use, int flags = 0)
    {
        if (_device == default)
            return false;
        flags |= FuseNative.CloseOnExec;
        if (_mayOpenByNumber && await RunAsync(() => Use(ino, [], flags, use)))
            return true;
        byte[] path = await FindPathAsync(ino);
        bool isUsed = await RunAsync(() => Use(ino, path, flags, use));
        if (isUsed)
            _mayOpenByNumber = false;
        return isUsed;
    }

    /// <summary>Returns the size that the kernel has cached for a file; null if the file cannot be opened.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="refreshes">Makes the kernel request the attributes first.</param>
    public async Task<ulong?> GetCachedSizeAsync(ulong ino, bool refreshes)
    {
        ulong? size = null;
        _ = await UseAsync(ino, handle => size = FuseNative.GetCachedSize(handle, refreshes), FuseNative.PathOnly);
        return size;
    }

    /// <summary>Looks up the current path of a directory, which makes the kernel move its dentry there.</summary>
    /// <returns>False if the lookup failed and should be retried.</returns>
    public async Task<bool> LookUpAsync(ulong ino)
    {
        var (error, _, path) = await _fs.FindPathAsync(ino, 0, 0, MaxPathBytes, CancellationToken.None);
        return _device == default || error != FsError.None || await RunAsync(() => LookUp([.. path, 0]));
    }

    /// <summary>Waits until nobody writes to a file, and has a step run then; in a use of the file.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="hold">The step; somebody else may run it before.</param>
    public void Hold(int handle, WriteExclusion hold)
    {
        if (FuseNative.HasChanges(handle))
        {
            var companion = BlockingThreads.Companion;
            hold.WriteOut = () => companion.RunAsync(() => FuseNative.WriteOut(handle));
        }

        int thread = FuseNative.CurrentThread();
        _holds[thread] = hold;
        if (hold.Range is var (offset, length))
            FuseNative.AskForHole(handle, offset, length);
        else
            FuseNative.AskForData(handle);
        _ = _holds.TryRemove(thread, out _);
        hold.After?.Invoke(handle);
    }

    /// <summary>Runs the step for which one of our own threads has the kernel ask, if the request is that.</summary>
    /// <param name="thread">Who asks.</param>
    /// <returns>Null: it is somebody else's request.</returns>
    public Task? TryRunHeldAsync(uint thread)
    {
        if (!IsOwn(thread) || !_holds.TryGetValue((int)thread, out var hold))
            return null;
        return hold.TryBegin() ? hold.RunHeldAsync() : Task.CompletedTask;
    }

    /// <summary>Whether a request to the mount comes from a use of an own file. Any thread.</summary>
    public bool IsOwn(uint thread) => Volatile.Read(ref _countAtWork) != 0
        && _atWork.ContainsKey((int)thread);

    /// <summary>Has the kernel write out what programs have changed in files through mappings.</summary>
    /// <param name="inos">Inode numbers.</param>
    public async Task WriteOutAsync(ulong[] inos)
    {
        if (_device == default)
            return;
        var files = await FindFilesAsync(inos);
        if (_mayOpenByNumber)
        {
            _ = await RunAsync(() => UseAll(files, WriteOut));
            return;
        }

        foreach (ulong ino in files)
            _ = await UseAsync(ino, WriteOut);
    }

    /// <summary>Has the kernel drop what it has cached of files that nobody uses at the moment, so that their next
    /// reader asks us.</summary>
    /// <remarks>Only root may open the files without the mount being busy; others leave them cached.</remarks>
    /// <param name="inos">Inode numbers of regular files.</param>
    public async Task DropCachedAsync(ulong[] inos)
    {
        if (_device != default && _mayOpenByNumber)
            _ = await RunAsync(() => UseAll(inos, DropCached));
    }

    private Task<bool> RunAsync(Func<bool> work) => _threads.RunAsync(() =>
    {
        int thread = FuseNative.CurrentThread();
        _atWork[thread] = true;
        _ = Interlocked.Increment(ref _countAtWork);
        bool result = work();
        _ = Interlocked.Decrement(ref _countAtWork);
        _ = _atWork.TryRemove(thread, out _);
        return result;
    });

    // Opening a fifo waits for a partner, and opening a device may move a tape.
    private async ValueTask<ulong[]> FindFilesAsync(ulong[] inos)
    {
        var files = new List<ulong>(inos.Length);
        foreach (ulong ino in inos)
        {
            var (error, item) = await _fs.GetAttributesAsync(ino, CancellationToken.None);
            if (error == FsError.None && InodeAccess.IsRegular(item))
                files.Add(ino);
        }

        return [.. files];
    }

    // Nobody has asked for this: a mount that is not used any more must not be busy for it.
    private bool UseAll(ulong[] inos, Action<int> use)
    {
        int mount = FuseNative.OpenMount(_mountPoint);
        int root = mount < 0 ? OpenRoot() : CheckRoot(FuseNative.OpenIn(mount, ".", RootFlags));
        for (int i = 0; i < inos.Length && root >= 0; i++)
        {
            int handle = FuseNative.OpenInode(root, inos[i], FuseNative.CloseOnExec);
            if (handle < 0)
                continue;
            use(handle);
            _ = FuseNative.Close(handle);
        }

        if (root >= 0)
            _ = FuseNative.Close(root);
        return mount < 0 || FuseNative.Close(mount) == 0;
    }

    // Through a clone of the mount where possible, so that umount(2) does not find it busy.
    private unsafe bool LookUp(byte[] path)
    {
        int mount = FuseNative.OpenMount(_mountPoint);
        int root = mount < 0 ? OpenRoot() : CheckRoot(mount);
        if (root < 0)
            return true;
        int handle;
        fixed (byte* name = path)
            handle = FuseNative.OpenIn(root, name, FuseNative.PathOnly | FuseNative.CloseOnExec);
        _ = FuseNative.Close(root);
        return handle >= 0 && FuseNative.Close(handle) == 0;
    }

    private void WriteOut(int handle)
    {
        if (FuseNative.HasChanges(handle))
            Hold(handle, new WriteExclusion(static () => default));
    }

    // While the kernel lets nobody write: beside a write it would cache old contents for good.
    private void DropCached(int handle)
    {
        if (!FuseNative.IsCached(handle, 0, 0))
            return;
        var companion = BlockingThreads.Companion;
        Hold(handle, new WriteExclusion(async () => await companion.RunAsync(() => FuseNative.DropUnused(handle, 0, 0))));
    }

    private bool Use(ulong ino, byte[] path, int flags, Action<int> use)
    {
        int handle = Open(ino, path, flags);
        if (handle < 0)
            return false;
        use(handle);
        _ = FuseNative.Close(handle);
        return true;
    }

    private unsafe int Open(ulong ino, byte[] path, int flags)
    {
        int root = OpenRoot();
        if (root < 0)
            return root;
        int handle;
        if (path.Length == 0)
        {
            handle = FuseNative.OpenInode(root, ino, flags);
        }
        else
        {
            fixed (byte* name = path)
                handle = FuseNative.OpenHandle(name, flags);
        }

        _ = FuseNative.Close(root);
        return handle;
    }

    private static int RootFlags => FuseNative.OpenDirectory | FuseNative.CloseOnExec;

    private int OpenRoot() => CheckRoot(FuseNative.OpenHandle(_mountPoint, RootFlags));

    // Something else may lie at the mount point by now.
    private int CheckRoot(int root)
    {
        if (root < 0 || FuseNative.IsOn(root, _device))
            return root;
        _ = FuseNative.Close(root);
        return -1;
    }

    // Only root may open by number. Files without a name stay closed then.
    private async ValueTask<byte[]> FindPathAsync(ulong ino)
    {
        var (error, _, path) = await _fs.FindPathAsync(ino, 0, 0, MaxPathBytes, CancellationToken.None);
        return error == FsError.None ? [.. Encoding.UTF8.GetBytes(_mountPoint + "/"), .. path, 0] : [0];
    }
}
