using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Threads;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Notifies the kernel of inodes that changed other than through its own requests.</summary>
/// <remarks>The kernel rejects notifications for unknown inodes, and all of them once the connection is closed.
/// Thread-safe.</remarks>
/// <param name="device">The connection, owned by the caller; null if there is no kernel to notify.</param>
internal sealed class FuseNotifier(SafeFileHandle? device)
{
    private readonly BlockingThreads _threads = new(sharesHandles: false, (int)(device?.DangerousGetHandle() ?? 0));
    private int _inFlightCount;

    /// <summary>The connection; null if there is no kernel to notify.</summary>
    public SafeFileHandle? Device => device;

    /// <summary>A notification is in flight.</summary>
    public bool IsBusy => Volatile.Read(ref _inFlightCount) > 0;

    /// <summary>Sends a notification about no inode, which only an unmount in progress can block.</summary>
    /// <param name="interval">Time between checks.</param>
    /// <param name="onBlocked">Called after each interval for as long as it is blocked in the kernel.</param>
    public async Task ProbeAsync(TimeSpan interval, Action onBlocked)
    {
        int thread = 0;
        var probe = _threads.RunAsync(() =>
        {
            Volatile.Write(ref thread, Libc.CurrentThread());
            bool isKnown = DropAttributes(0);
            Volatile.Write(ref thread, 0);
            return isKnown;
        });
        while (!await probe.EndsWithinAsync(interval))
        {
            if (Volatile.Read(ref thread) is not 0 and var id && FuseNative.IsWaitingForPage(id))
                onBlocked();
        }
    }

    /// <summary>Invalidates the attributes of an inode. Never blocks on requests while the inode is in use.</summary>
    /// <returns>False if the kernel does not know the inode yet, or has forgotten it.</returns>
    public bool DropAttributes(ulong ino) =>
        Notify(FuseInvalidateInode.Kind, new FuseInvalidateInode { Node = ino, Offset = -1 });

    /// <summary>Raises the kernel's i_size of a file, and returns once the kernel has the new size.</summary>
    /// <remarks>Sends NOTIFY_STORE for the last byte, from unreadable memory. The kernel updates the size first and
    /// then locks that page, as in <see cref="DropPagesAsync"/>, which may wait for a reply that the caller still
    /// owes.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="sizeBytes">At least 1.</param>
    /// <param name="dropsPage">Drops that page afterward. A read(2) that finds it empty keeps it while it sleeps, and
    /// then copies it up to a size that an append may have raised. Otherwise it looks the page up again.</param>
    public async Task RaiseSizeAsync(ulong ino, ulong sizeBytes, bool dropsPage = false)
    {
        int thread = 0;
        Task told = _threads.RunAsync(() =>
        {
            Volatile.Write(ref thread, Libc.CurrentThread());
            return Notify(FuseStore.Kind, new FuseStore { Node = ino, Offset = sizeBytes - 1, Length = 1 }, 1)
                && dropsPage && DropPages(ino, (sizeBytes - 1, sizeBytes));
        });
        while (!told.IsCompleted)
        {
            await told.WaitAsync(TimeSpan.FromMilliseconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!told.IsCompleted && Volatile.Read(ref thread) is not 0 and var id && FuseNative.IsWaitingForPage(id))
                return;
        }
    }

    /// <summary>Makes the kernel write back and drop pages of a file.</summary>
    /// <remarks>The kernel waits for each page that is being read or written back, on a thread that holds the
    /// connection open. If the daemon is killed, only a <c>ConnectionWatchdog</c> ends that wait.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="ranges">Whole pages, none empty.</param>
    public Task DropPagesAsync(ulong ino, List<(ulong From, ulong To)> ranges) =>
        _threads.RunAsync(() => ranges.TrueForAll(range => DropPages(ino, range)));

    /// <summary>Like <see cref="DropPagesAsync"/> for one range, but the caller can tell whether it blocks.</summary>
    /// <returns>The notification, and a test of whether it is asleep in the kernel.</returns>
    public (Task Dropped, Func<bool> IsBlocked) BeginDrop(ulong ino, (ulong From, ulong To) pages)
    {
        int thread = 0;
        var dropped = _threads.RunAsync(() =>
        {
            Volatile.Write(ref thread, Libc.CurrentThread());
            return DropPages(ino, pages);
        });
        return (dropped, () => Volatile.Read(ref thread) is not 0 and var id && FuseNative.IsWaitingForPage(id));
    }

    /// <summary>Invalidates the attributes and the cached listing of a directory.</summary>
    /// <remarks>Blocks while a caller copies entries from the cache, which may involve a page fault.</remarks>
    /// <returns>False if the kernel does not know the directory.</returns>
    public bool DropListing(ulong directory) =>
        Notify(FuseInvalidateInode.Kind, new FuseInvalidateInode { Node = directory });

    /// <summary>Calls <see cref="DropListing"/> on a thread that may block.</summary>
    public Task DropListingAsync(ulong directory) => _threads.RunAsync(() => DropListing(directory));

    /// <summary>Invalidates directory entries. The kernel forgets their inodes at the last close.</summary>
    /// <remarks>Each notification waits for the directory's inode lock, whose holder may be waiting for a cluster
    /// lock. No request and no lock handoff may wait for this call.</remarks>
    /// <param name="entries">Enumerated on another thread, each just before its notification.</param>
    public Task DropEntriesAsync(IEnumerable<(ulong Directory, byte[] Name)> entries) => _threads.RunAsync(() =>
    {
        foreach (var (directory, name) in entries)
            _ = InvalidateEntry(directory, name, unhashes: true);
        return true;
    });

    /// <summary>Like <see cref="DropEntriesAsync"/>, but can leave dentries hashed and only expire them.</summary>
    /// <returns>For each name, whether the kernel found a dentry.</returns>
    public Task<bool[]> InvalidateEntriesAsync(ulong directory, (byte[] Name, bool Unhashes)[] entries) =>
        _threads.RunAsync(
            () => Array.ConvertAll(entries, entry => InvalidateEntry(directory, entry.Name, entry.Unhashes)));

    private bool DropPages(ulong ino, (ulong From, ulong To) pages) => Notify(
        FuseInvalidateInode.Kind,
        new FuseInvalidateInode { Node = ino, Offset = (long)pages.From, Length = (long)(pages.To - pages.From) });

    private bool InvalidateEntry(ulong directory, byte[] name, bool unhashes)
    {
        var entry = new FuseInvalidateEntry
        {
            Parent = directory,
            NameBytes = (uint)name.Length,
            Flags = unhashes ? 0 : FuseInvalidateEntry.ExpireOnly,
        };
        return Send(FuseInvalidateEntry.Kind, entry, unreadableBytes: 0, tail: [.. name, 0]) == 0;
    }

    private bool Notify<T>(int kind, in T body, int unreadableBytes = 0)
        where T : unmanaged => Send(kind, body, unreadableBytes, tail: default) != ErrnoMap.NoEntry;

    // Returns 0 or an errno.
    private unsafe int Send<T>(int kind, in T body, int unreadableBytes, ReadOnlySpan<byte> tail)
        where T : unmanaged
    {
        if (device is null)
            return 0;
        int headerBytes = Unsafe.SizeOf<FuseOutHeader>();
        int bytes = headerBytes + sizeof(T) + tail.Length;
        byte* message = stackalloc byte[bytes];
        var target = new Span<byte>(message, bytes);
        MemoryMarshal.Write(target, new FuseOutHeader { Length = (uint)(bytes + unreadableBytes), Error = kind });
        MemoryMarshal.Write(target[headerBytes..], in body);
        tail.CopyTo(target[(bytes - tail.Length)..]);
        _ = Interlocked.Increment(ref _inFlightCount);
        try
        {
            return FuseNative.Write(device, message, bytes, unreadableBytes) >= 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        catch (ObjectDisposedException)
        {
            // The mount has ended.
            return 0;
        }
        finally
        {
            _ = Interlocked.Decrement(ref _inFlightCount);
        }
    }
}
