using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse;

/// <summary>A filesystem mounted on a directory of Linux.</summary>
/// <remarks>The filesystem stays its owner's: when <see cref="Completion"/> has completed, nobody uses it any more, and
/// its owner can unmount the volume. Any thread.</remarks>
public sealed partial class FuseMount : IAsyncDisposable
{
    private readonly FuseMountPoint _point;
    private readonly FuseNotifier _notifier;
    private readonly FuseOperations _operations;
    private readonly FuseConnection _connection;
    private readonly FuseDeviceTransport _device;
    private readonly UtabEntry? _umountNote;
    private readonly ConnectionWatchdog? _abortWatch;
    private FuseRingTransport? _ring;

    private FuseMount(FuseMountPoint point, FuseOptions options, FileSystem fs, SafeFileHandle device, ILogger log)
    {
        MountPoint = options.MountPoint;
        _point = point;
        _abortWatch = options.IsShared ? ConnectionWatchdog.TryStart(point.FindAbortPath()) : null;
        if (options.IsShared && _abortWatch is null)
            LogUnwatched(log);
        _notifier = new FuseNotifier(device);
        _operations = new FuseOperations(fs, options, _notifier, point.Device);
        _connection = new FuseConnection(device, _operations, log) { Cut = () => point.Unmount(isForced: true) };
        _device = new FuseDeviceTransport(_connection);
        _umountNote = point.IsRoot ? new UtabEntry(options) : null;
        if (options.UsesIoUring == true)
            _ring = FuseRingTransport.TryCreate(_connection);
        _operations.OffersIoUring = _ring is not null;
        if (options.KeepsProcessorsAwake)
            _operations.Processors = CpuLatencyRequest.TryCreate();
    }

    /// <summary>The directory.</summary>
    public string MountPoint { get; }

    /// <summary>How requests come, for people.</summary>
    public string Transport { get; private set; } = "";

    /// <summary>What the kernel holds of files; valid until <see cref="Completion"/>, harmless afterwards.</summary>
    public IPageCacheControl Caches => _operations.Caches;

    /// <summary>Completes when the kernel has ended the connection: after an unmount by whomever, or an
    /// abort.</summary>
    public Task Completion => _connection.Completion;

    /// <summary>Mounts; programs can use the directory when it returns.</summary>
    /// <param name="fs">The filesystem of a mounted volume.</param>
    /// <param name="options">Where and how.</param>
    /// <param name="log">Where to tell what goes wrong later.</param>
    /// <exception cref="FuseException">It cannot be mounted there.</exception>
    public static FuseMount Start(FileSystem fs, FuseOptions options, ILogger log)
    {
        bool isRingOffered = options.UsesIoUring != false && FuseRingTransport.IsOffered();
        if (options.UsesIoUring == true && !isRingOffered)
        {
            throw new FuseException(
                "The kernel does not offer FUSE over io_uring. As root, write Y to "
                + "/sys/module/fuse/parameters/enable_uring (Linux 6.14 or later), or mount without it.");
        }

        var point = new FuseMountPoint(options);
        var device = point.Mount();
        var mount = new FuseMount(point, options with { UsesIoUring = isRingOffered }, fs, device, log);
        try
        {
            mount.Serve(options);
        }
        catch (FuseException)
        {
            point.Unmount(isForced: true);
            mount.DisposeParts();
            throw;
        }

        point.RaiseReadAhead();
        mount._umountNote?.Leave();
        mount.TellLimit(log);
        return mount;
    }

    /// <summary>Who brings contents from the archive, from now on.</summary>
    public void SetRecalls(RecallRules rules) => _operations.Recalls = rules;

    /// <summary>Lists what programs have asked of some files and wait for.</summary>
    public IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) => _connection.ListRequests(inos);

    /// <summary>What the mount has done.</summary>
    public FuseCounts ReadCounts() => _operations.Counts;

    /// <summary>Takes the filesystem off its directory; <see cref="Completion"/> completes then.</summary>
    /// <param name="isForced">Also while it is in use: its users get errors.</param>
    /// <exception cref="FuseException">It is in use; the message says by whom.</exception>
    public void Unmount(bool isForced) => _point.Unmount(isForced);

    /// <summary>Says in a sentence what keeps <see cref="Completion"/> from completing after an unmount.</summary>
    public string ExplainRemaining() => _point.ExplainRemaining();

    /// <summary>Unmounts by force if it is still mounted, and waits for the end.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Completion.IsCompleted)
            Unmount(isForced: true);
        await Completion;
        _umountNote?.Remove();
        DisposeParts();
    }

    // The filesystem is its owner's again only when this has ended, too.
    private async Task WatchAsync(TimeSpan interval)
    {
        _connection.Enter();
        try
        {
            await _operations.AtimeRefresher.WatchAsync(interval);
        }
        finally
        {
            _connection.Leave();
        }
    }

    private void Serve(FuseOptions options)
    {
        int workers = options.Workers > 0 ? options.Workers : Math.Max(4, 2 * Environment.ProcessorCount);
        _device.Initialize();
        if (_ring is not null && (_operations.Flags & FuseFlags.OverIoUring) != 0)
        {
            // What is left for the device are notes that nobody waits for.
            workers = 1;
            _ring.Start();
            Transport = "io_uring, a queue for each processor";
        }
        else
        {
            _ring?.Dispose();
            _ring = null;
            Transport = string.Create(CultureInfo.InvariantCulture, $"/dev/fuse, {workers} workers");
        }

        _device.Start(workers, isBusy: _ring is null);
        _ = WatchAsync(options.UnseenReadsInterval);
        if (options.IsShared)
            _ = UnmountWatch.RunAsync(_notifier, _point, _connection);
        _connection.Leave();
    }

    private void TellLimit(ILogger log)
    {
        if (_operations.Deadline.LimitSec is > 0 and < RequestDeadline.MaxSec and var seconds)
            LogLimit(log, seconds);
    }

    private void DisposeParts()
    {
        _abortWatch?.Dispose();
        _ring?.Dispose();
        _device.Dispose();
        _connection.Dispose();
        _operations.Processors?.Dispose();
    }

    [LoggerMessage(9, LogLevel.Warning,
        "The kernel ends this mount if a request takes longer than {Seconds} s. So programs that wait longer for the "
        + "archive get \"Interrupted system call\". To let them wait, set fs.fuse.max_request_timeout to 0 and mount "
        + "again.")]
    private static partial void LogLimit(ILogger log, int seconds);

    [LoggerMessage(11, LogLevel.Warning,
        "If this node is killed, programs that map files may hang until \"umount -f\". To prevent that it needs "
        + "/bin/sh and the kernel's list of connections: mount -t fusectl fusectl /sys/fs/fuse/connections, and mount "
        + "again.")]
    private static partial void LogUnwatched(ILogger log);
}
