using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Threads;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Opens files through our own mount, to use kernel operations that are available only on
/// descriptors.</summary>
/// <remarks>
/// Each use runs on a thread with a private descriptor table: it may block on requests to the mount, and must not keep
/// the connection open after the process is killed. A file stays open only during its use, because it prevents an
/// unmount. Thread-safe.
/// </remarks>
internal sealed class SelfMountFiles
{
    private const int MaxPathBytes = 4000;

    private readonly FileSystem _fs;
    private readonly string _mountPoint;
    private readonly (uint Major, uint Minor) _device;
    private readonly BlockingThreads _threads = new(sharesHandles: false);
    private readonly ConcurrentDictionary<int, bool> _inFlight = [];
    private int _inFlightCount;

    // Keyed by the thread that causes the request.
    private readonly ConcurrentDictionary<int, WriteExclusion> _holds = [];

    // open_by_handle_at(2) requires a capability that root may lack, as in a container.
    private volatile bool _mayOpenByNumber = Libc.EffectiveUser() == 0;

    /// <summary>Creates the opener of a mount.</summary>
    /// <param name="fs">Its filesystem.</param>
    /// <param name="mountPoint">Its mount point.</param>
    /// <param name="device">Its device number, such as "0:57"; empty if there is no mount, so nothing can be
    /// opened.</param>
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
    /// <param name="use">Receives the descriptor, which is valid only on that thread and is closed afterward.</param>
    /// <param name="flags">Flags of open(2); 0 for O_RDONLY.</param>
    /// <returns>False if the file cannot be opened.</returns>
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

    /// <summary>Looks up the current path of a directory, which makes the kernel move its dentry there.</summary>
    /// <returns>False if the lookup failed and should be retried.</returns>
    public async Task<bool> LookUpAsync(ulong ino)
    {
        var (error, _, path) = await _fs.FindPathAsync(ino, 0, 0, MaxPathBytes, CancellationToken.None);
        return _device == default || error != FsError.None || await RunAsync(() => LookUp([.. path, 0]));
    }

    /// <summary>Runs a step with the file's inode lock held. Call it from within a use of the file.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="hold">The step, which another thread may start first.</param>
    public void Hold(int handle, WriteExclusion hold)
    {
        if (FuseNative.HasChanges(handle))
        {
            var companion = BlockingThreads.Companion;
            hold.WriteOut = () => companion.RunAsync(() => FuseNative.WriteOut(handle));
        }

        int thread = Libc.CurrentThread();
        _holds[thread] = hold;
        if (hold.Range is var (offset, length))
            FuseNative.PunchHole(handle, offset, length);
        else
            FuseNative.SeekToData(handle);
        _ = _holds.TryRemove(thread, out _);
        hold.After?.Invoke(handle);
    }

    /// <summary>Runs the step that one of our own threads sent this request for.</summary>
    /// <param name="thread">The caller's thread ID.</param>
    /// <returns>Null for any other request.</returns>
    public Task? TryRunHeldAsync(uint thread)
    {
        if (!IsOwn(thread) || !_holds.TryGetValue((int)thread, out var hold))
            return null;
        return hold.TryBegin() ? hold.RunHeldAsync() : Task.CompletedTask;
    }

    /// <summary>Whether a request was caused by one of this class's threads. Thread-safe.</summary>
    public bool IsOwn(uint thread) => Volatile.Read(ref _inFlightCount) != 0
        && _inFlight.ContainsKey((int)thread);

    /// <summary>Writes back the dirty mmap pages of files.</summary>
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

    /// <summary>Drops the unused cached pages of files, so that the next read reaches the daemon.</summary>
    /// <remarks>Only root can open the files without making the mount busy. For other users this does
    /// nothing.</remarks>
    /// <param name="inos">Inode numbers of regular files.</param>
    public async Task DropCachedAsync(ulong[] inos)
    {
        if (_device != default && _mayOpenByNumber)
            _ = await RunAsync(() => UseAll(inos, DropCached));
    }

    private Task<bool> RunAsync(Func<bool> work) => _threads.RunAsync(() =>
    {
        int thread = Libc.CurrentThread();
        _inFlight[thread] = true;
        _ = Interlocked.Increment(ref _inFlightCount);
        bool result = work();
        _ = Interlocked.Decrement(ref _inFlightCount);
        _ = _inFlight.TryRemove(thread, out _);
        return result;
    });

    // Select regular files: opening a FIFO blocks, and opening a device may move a tape.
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

    // This is background work, which must not make an idle mount busy, so it uses a clone of the mount.
    private bool UseAll(ulong[] inos, Action<int> use)
    {
        int mount = FuseNative.OpenMount(_mountPoint);
        int root = mount < 0 ? OpenRoot() : CheckRoot(Libc.OpenAt(mount, ".", RootFlags));
        for (int i = 0; i < inos.Length && root >= 0; i++)
        {
            int handle = FuseNative.OpenInode(root, inos[i], FuseNative.CloseOnExec);
            if (handle < 0)
                continue;
            use(handle);
            _ = Libc.Close(handle);
        }

        if (root >= 0)
            _ = Libc.Close(root);
        return mount < 0 || Libc.Close(mount) == 0;
    }

    // Through a clone of the mount where possible, so that umount(2) does not find it busy.
    private unsafe bool LookUp(byte[] path)
    {
        int mount = FuseNative.OpenMount(_mountPoint);
        int root = OpenVolumeRoot(mount < 0 ? OpenRoot() : CheckRoot(mount));
        if (root < 0)
            return true;
        int handle;
        fixed (byte* name = path)
            handle = Libc.OpenAt(root, name, FuseNative.PathOnly | FuseNative.CloseOnExec);
        _ = Libc.Close(root);
        return handle >= 0 && Libc.Close(handle) == 0;
    }

    // A subdirectory may be bind-mounted over the mount point. Takes ownership of the descriptor.
    private int OpenVolumeRoot(int top)
    {
        if (top < 0 || !_mayOpenByNumber || FuseNative.Is(top, FormatConstants.RootIno))
            return top;
        int directory = Libc.OpenAt(top, ".", RootFlags);
        int root = FuseNative.OpenInode(directory, FormatConstants.RootIno, RootFlags);
        _ = Libc.Close(directory);
        _ = Libc.Close(top);
        return root;
    }

    private void WriteOut(int handle)
    {
        if (FuseNative.HasChanges(handle))
            Hold(handle, new WriteExclusion(static () => default));
    }

    // Hold the inode lock: concurrently with a write, the kernel could reread the old data and keep it indefinitely.
    private void DropCached(int handle)
    {
        if (!FuseNative.IsCached(handle, 0, 0))
            return;
        var companion = BlockingThreads.Companion;
        Hold(
            handle,
            new WriteExclusion(async () => await companion.RunAsync(() => FuseNative.DropUnused(handle, 0, 0))));
    }

    private bool Use(ulong ino, byte[] path, int flags, Action<int> use)
    {
        int handle = Open(ino, path, flags);
        if (handle < 0)
            return false;
        use(handle);
        _ = Libc.Close(handle);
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
                handle = Libc.Open(name, flags);
        }

        _ = Libc.Close(root);
        return handle;
    }

    private static int RootFlags => FuseNative.OpenDirectory | FuseNative.CloseOnExec;

    private int OpenRoot() => CheckRoot(Libc.Open(_mountPoint, RootFlags));

    // Something else may be mounted there by now.
    private int CheckRoot(int root)
    {
        if (root < 0 || FuseNative.IsOn(root, _device))
            return root;
        _ = Libc.Close(root);
        return -1;
    }

    // Only root can open by inode number. Other users need a path, so they cannot open unlinked files.
    private async ValueTask<byte[]> FindPathAsync(ulong ino)
    {
        var (error, _, path) = await _fs.FindPathAsync(ino, 0, 0, MaxPathBytes, CancellationToken.None);
        return error == FsError.None ? [.. Encoding.UTF8.GetBytes(_mountPoint + "/"), .. path, 0] : [0];
    }
}
