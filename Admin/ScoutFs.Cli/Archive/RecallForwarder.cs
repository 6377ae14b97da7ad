using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Archive;

/// <summary>Publishes a mount's DATA_WAITING list as its <see cref="ForwarderNotice"/>, and passes the archivers'
/// errors to DATA_WAIT_ERR. It uses only ioctls and xattrs, so it works on a kernel-module mount.</summary>
/// <remarks>Failures throw <see cref="ArchiveCallException"/>. Not thread-safe.</remarks>
internal sealed class RecallForwarder : IDisposable
{
    private const long LongWaitMs = 60_000;
    private const string Status = "\"scoutfs-archiver status\" on a user-mode node";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly string _path;
    private readonly CliConsole _console;
    private readonly KernelArchiveFile _root;

    // The waits in the notice.
    private Dictionary<WaitingBlock, ForwardedWait> _waits = [];
    private bool _hasFailed;
    private long _lastMs;
    private long _warnedUntilMs;

    /// <summary>Opens a mount point.</summary>
    public RecallForwarder(string path, CliConsole console) =>
        (_path, _console, _root) = (path, console, KernelArchiveFile.Open(path, isWriting: false));

    private long NowMs => _console.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private SafeFileHandle Handle => _root.Handle;

    /// <summary>Forwards until it is canceled, and then marks the notice as stopped.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        ulong rid = (await _root.GetVolumeAsync(cancellationToken)).Rid;
        if (Libc.GetStatus(Handle, [0], ImportNative.AtEmptyPath, ImportNative.BasicStatus, out var status) != 0
            || status.Ino != FormatConstants.RootIno)
            throw new ArchiveCallException(CliErrno.Invalid, "Name the root directory of the volume.");
        long published = Publish(rid, new ForwarderNotice(NowMs, []));
        _console.Note($"Forwarding the recalls of {_path} (mount {rid:x16}).");
        try
        {
            while (true)
            {
                if (await ListAsync(cancellationToken)
                    || _console.Time.GetElapsedTime(published) >= ForwarderNotice.Interval)
                    published = Publish(rid, new ForwarderNotice(NowMs, [.. _waits.Values]));
                await Task.Delay(PollInterval, _console.Time, cancellationToken);
                foreach (var waits in _waits.ToLookup(entry => entry.Key.Ino))
                    await ApplyErrorAsync(rid, waits, cancellationToken);
                WarnOfLongWaits();
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            _ = Publish(rid, new ForwarderNotice(0, []));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _root.Dispose();

    // Returns whether the notice must change. The oldest waits go first if not all fit.
    private async Task<bool> ListAsync(CancellationToken cancellationToken)
    {
        var blocks = await _root.ListWaitingAsync(0, 0, cancellationToken).ToListAsync(cancellationToken);
        var before = _waits;
        _waits = blocks.OrderByDescending(before.ContainsKey).Take(ForwarderNotice.MaxWaits).ToDictionary(
            block => block,
            block => before.TryGetValue(block, out var wait)
                ? wait
                : new ForwardedWait(block.Ino, block.Block, block.Operations, _lastMs = Math.Max(NowMs, _lastMs + 1)));

        // A failed wait leaves the list before this poll, but not the notice.
        bool isChanged = _hasFailed || _waits.Count != before.Count || !_waits.Keys.All(before.ContainsKey);
        _hasFailed = false;
        return isChanged;
    }

    private async Task ApplyErrorAsync(
        ulong rid, IGrouping<ulong, KeyValuePair<WaitingBlock, ForwardedWait>> waits, CancellationToken cancellation)
    {
        const ulong BlockBytes = ForwarderNotice.BlockBytes;
        byte[] value = new byte[64];
        nint bytes = ImportNative.GetXattr(
            Handle, ToName(ForwarderNotice.ErrorNameOf(rid, waits.Key)), value, value.Length);
        if (ForwarderNotice.ParseError(value.AsSpan(0, Math.Max(0, (int)bytes))) is not var (errno, untilMs))
            return;
        foreach (var (block, wait) in waits.Where(entry => entry.Value.SinceMs <= untilMs))
        {
            // A process that retries is a new wait, to which this error does not apply.
            _hasFailed |= _waits.Remove(block);
            _console.Note($"Inode {wait.Ino} cannot be recalled: {CliErrno.Describe(errno)}. See {Status}.");
            try
            {
                var operations = (WaitingOperation)wait.Operations;
                _ = await _root.FailWaitingAsync(
                    wait.Ino, 0, wait.Block * BlockBytes, BlockBytes, operations, errno, cancellation);
            }
            catch (ArchiveCallException exception) when (exception.Errno == CliErrno.Stale)
            {
                // The inode is no longer cached, so nothing waits for it.
            }
        }
    }

    private void WarnOfLongWaits()
    {
        long untilMs = NowMs - LongWaitMs;
        foreach (var wait in _waits.Values.Where(wait => wait.SinceMs > _warnedUntilMs && wait.SinceMs <= untilMs))
            _console.Note($"A process has waited a minute for inode {wait.Ino}. If that is unusual, run {Status}.");
        _warnedUntilMs = untilMs;
    }

    // Returns the timestamp of the write.
    private long Publish(ulong rid, ForwarderNotice notice)
    {
        byte[] value = notice.ToBytes();
        if (ExportNative.SetXattr(Handle, ToName(ForwarderNotice.NameOf(rid)), value, (nuint)value.Length, 0) == 0)
            return _console.Time.GetTimestamp();
        throw new ArchiveCallException(
            Marshal.GetLastPInvokeError(),
            "The command must run as root, on a writable mount with free metadata space.");
    }

    private static byte[] ToName(string xattr) => Encoding.ASCII.GetBytes(xattr + '\0');
}
