using System;
using System.Collections.Concurrent;
using System.Threading;
using Fsp;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Threads;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>One mounted volume: the driver and the library of WinFsp between programs and a file system.</summary>
internal sealed class SimulatedVolume : NativeVolume
{
    private const string AllSessions = @"\\.\";

    private readonly WorkQueue _notices;
    private bool _isInSession;
    private int _spinningRequests;

    /// <param name="waitLimit">How long one call may wait for another, or for a late answer.</param>
    public SimulatedVolume(
        FileSystemHost host, string mountPoint, uint threadCount, TimeProvider time, TimeSpan waitLimit)
    {
        Host = host;
        MountPoint = mountPoint;
        Time = time;
        AllocationUnit = Math.Max(1u, (uint)host.SectorSize * host.SectorsPerAllocationUnit);
        Names = new PathNames(host.CaseSensitiveSearch, host.MaxComponentLength == 0 ? 255 : host.MaxComponentLength);
        Activity = new CallActivity(waitLimit);
        Renames = new FairLock(Activity);
        Closings = new WorkQueue(Activity);
        _notices = new WorkQueue(Activity);
        Dispatcher = new Dispatcher(host.FileSystem(), threadCount, Activity);
        Devices = new KernelNames(this);
        Nodes = new NodeTable(this);
        Watchers = new Watchers(Names);
        Opener = new Opener(this);
        Closer = new Closer(this);
        Renamer = new Renamer(this);
        Queries = new FileQueries(this);
        Changes = new FileChanges(this);
        Data = new DataTransfers(this);
        Listing = new DirectoryListing(this);
        Information = new VolumeQueries(this);
    }

    public FileSystemHost Host { get; }

    public override string MountPoint { get; }

    /// <summary>The mount point as names of the kernel have it: without the mark of drives for all sessions.</summary>
    public string Device => DeviceOf(MountPoint);

    /// <summary>0: there is no native library whose functions could be called with it.</summary>
    public override IntPtr Handle => LibraryHandle;

    /// <summary>What the native library knows the volume by, where there is one.</summary>
    public IntPtr LibraryHandle { get; set; }

    /// <summary>Called when somebody begins to unmount the volume.</summary>
    public Action? Unmounting { get; set; }

    /// <summary>The driver is older than 2.2 Beta 2: its notification worker waits behind a rename that was queued
    /// after NotifyBegin, and that rename waits for the worker.</summary>
    public bool HasNotifyDeadlock { get; set; }

    /// <summary>Calls of NotifyBegin so far.</summary>
    public int NotifySessions { get; private set; }

    /// <summary>The requests in <see cref="KernelNode.LockForCompletion"/> that have not got the lock.</summary>
    public int SpinningRequests => Volatile.Read(ref _spinningRequests);

    public TimeProvider Time { get; }

    public uint AllocationUnit { get; }

    public PathNames Names { get; }

    public KernelNames Devices { get; }

    public Preemptions Preemptions { get; } = new();

    public CallActivity Activity { get; }

    /// <summary>Shared while a name is opened, or changes elsewhere are told; exclusive for renames.</summary>
    public FairLock Renames { get; }

    public WorkQueue Closings { get; }

    public Dispatcher Dispatcher { get; }

    public ReturnedBuffers ReturnedBuffers { get; } = new();

    public NodeTable Nodes { get; }

    /// <summary>The sections that exist, also those of deleted files.</summary>
    public ConcurrentDictionary<MappedFile, bool> Sections { get; } = new();

    public Watchers Watchers { get; }

    public Opener Opener { get; }

    public Closer Closer { get; }

    public Renamer Renamer { get; }

    public FileQueries Queries { get; }

    public FileChanges Changes { get; }

    public DataTransfers Data { get; }

    public DirectoryListing Listing { get; }

    public VolumeQueries Information { get; }

    /// <summary>False after Unmount.</summary>
    public bool IsMounted { get; private set; } = true;

    /// <summary>The drive or directory that a mount point names.</summary>
    public static string DeviceOf(string mountPoint) => mountPoint.StartsWith(AllSessions, StringComparison.Ordinal)
        ? mountPoint[AllSessions.Length..]
        : mountPoint;

    public override ulong RequestHint => Dispatcher.CurrentHint;

    public void AddSpinningRequests(int count) => Interlocked.Add(ref _spinningRequests, count);

    public override void SendReadResponse(ulong requestHint, int status, uint bytesTransferred)
        => Dispatcher.Answer(requestHint, status, bytesTransferred, default);

    public override void SendWriteResponse(ulong requestHint, int status, uint bytesTransferred, ref FileInfo fileInfo)
        => Dispatcher.Answer(requestHint, status, bytesTransferred, fileInfo);

    public override void SendReadDirectoryResponse(ulong requestHint, int status, uint bytesTransferred)
        => Dispatcher.Answer(requestHint, status, bytesTransferred, default);

    /// <summary>A rename that is under way is taken to last longer than anybody waits.</summary>
    public override int NotifyBegin(uint timeoutMs)
    {
        NotifySessions++;
        _isInSession = Renames.TryEnterShared();
        return _isInSession ? STATUS_SUCCESS : STATUS_CANT_WAIT;
    }

    public override int NotifyEnd()
    {
        _isInSession = false;
        _notices.Post(() =>
        {
            if (HasNotifyDeadlock)
                Renames.EnterShared();
            if (HasNotifyDeadlock)
                Renames.Exit();
            Renames.Exit();
        });
        return STATUS_SUCCESS;
    }

    /// <summary>The driver looks at the changes later, without telling when. Outside a session it excludes renames
    /// itself.</summary>
    public override int Notify(NotifyInfo[] changes)
    {
        bool takesLock = !_isInSession;
        _notices.Post(() =>
        {
            if (takesLock)
                Renames.EnterShared();
            Array.ForEach(changes, Notice);
            if (takesLock)
                Renames.Exit();
        });
        return STATUS_SUCCESS;
    }

    public override void Unmount()
    {
        if (!IsMounted)
            return;
        Unmounting?.Invoke();
        IsMounted = false;
        StopDispatcher(isNormal: true);
        Host.FileSystem().Unmounted(Host);
    }

    /// <summary>Ends all requests; the file system hears whether it was asked for.</summary>
    public void StopDispatcher(bool isNormal)
    {
        if (Dispatcher.IsStopped)
            return;
        using (Activity.Enter())
            Dispatcher.Stop();
        Host.FileSystem().DispatcherStopped(isNormal);
    }

    private void Notice(NotifyInfo change)
    {
        if (Nodes.Find(change.FileName) is { } node)
        {
            node.Lock.EnterExclusive();
            node.Forget();
            node.Lock.Exit();
            node.Mapping?.Purge();
        }

        Nodes.ChangeListing(change.FileName);
        Watchers.ReportExactly(change.Action, change.Filter, change.FileName);
    }
}
