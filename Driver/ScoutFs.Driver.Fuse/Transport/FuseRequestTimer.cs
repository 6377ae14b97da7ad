using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Measures one request, from its dispatch until its reply is ready.</summary>
internal readonly struct FuseRequestTimer
{
    private readonly LatencyTimer _timer;

    /// <summary>Starts the measurement.</summary>
    public FuseRequestTimer(RequestStatistics statistics, FuseRequest request) =>
        _timer = statistics[OperationOf(request.Header.Opcode)].Start();

    /// <summary>Records the request. Call it before the reply is sent.</summary>
    public void Stop(RequestStatistics statistics, FuseRequest request)
    {
        long durationNs = _timer.Stop();
        if (!statistics.IsWatched)
            return;
        var header = request.Header;
        long bytes = request.Errno != 0 ? 0 : header.Opcode switch
        {
            FuseOpcode.Read => request.ReplyBytes,
            FuseOpcode.Write => request.Arguments<FuseWriteIn>().Length,
            _ => 0L,
        };
        statistics.Report(new CompletedRequest((int)header.Pid, OperationOf(header.Opcode), bytes, durationNs));
    }

    private static FileOperation OperationOf(FuseOpcode opcode) => opcode switch
    {
        FuseOpcode.Lookup => FileOperation.Lookup,
        FuseOpcode.GetAttr or FuseOpcode.Statx => FileOperation.GetAttr,
        FuseOpcode.SetAttr => FileOperation.SetAttr,
        FuseOpcode.ReadLink => FileOperation.ReadLink,
        FuseOpcode.Create or FuseOpcode.MkNod or FuseOpcode.TmpFile => FileOperation.Create,
        FuseOpcode.MkDir => FileOperation.MkDir,
        FuseOpcode.Link or FuseOpcode.Symlink => FileOperation.Link,
        FuseOpcode.Unlink or FuseOpcode.RmDir => FileOperation.Unlink,
        FuseOpcode.Rename or FuseOpcode.Rename2 => FileOperation.Rename,
        FuseOpcode.Open or FuseOpcode.OpenDir => FileOperation.Open,
        FuseOpcode.Flush or FuseOpcode.Release or FuseOpcode.ReleaseDir => FileOperation.Close,
        FuseOpcode.Read => FileOperation.Read,
        FuseOpcode.Write => FileOperation.Write,
        FuseOpcode.Fallocate => FileOperation.Fallocate,
        FuseOpcode.Fsync or FuseOpcode.FsyncDir or FuseOpcode.SyncFs => FileOperation.Fsync,
        FuseOpcode.ReadDir or FuseOpcode.ReadDirPlus => FileOperation.ReadDir,
        FuseOpcode.GetXattr or FuseOpcode.ListXattr => FileOperation.GetXattr,
        FuseOpcode.SetXattr or FuseOpcode.RemoveXattr => FileOperation.SetXattr,
        FuseOpcode.StatFs => FileOperation.StatFs,
        FuseOpcode.Ioctl => FileOperation.Ioctl,
        FuseOpcode.GetLock or FuseOpcode.SetLock or FuseOpcode.SetLockWait => FileOperation.Lock,
        _ => FileOperation.Other,
    };
}
