using System;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Locks;

/// <summary>Handles the requests for flock, POSIX and OFD locks of a cluster mount; see
/// docs/internals/fuse.md.</summary>
/// <remarks>Thread-safe. Every open file must have a handle of its own, and must be closed with FLUSH and
/// RELEASE.</remarks>
/// <param name="locks">The mount's file locks.</param>
/// <param name="deadline">The kernel's request timeout.</param>
/// <param name="writers">Excludes writers on Windows nodes.</param>
/// <param name="notices">Reaches the other nodes, and has the owners of this node's locks.</param>
internal sealed class FuseFileLocks(
    IFileLocks locks, RequestDeadline deadline, SingleWriterClaims writers, KernelNotices notices)
{
    private const int Deadlock = 35;
    private const int NoLocks = 37;

    // Each attempt after the first follows the release of another open file's lock.
    private const int MaxAttempts = 64;

    private readonly LockOwners _owners = notices.LockOwners!;
    private readonly SystemCalls _calls = new();

    // Owners that were found to be processes, so that their next file needs no look at /proc.
    private readonly ulong[] _processes = new ulong[256];

    /// <summary>Handles SETLK and SETLKW.</summary>
    public async ValueTask SetAsync(FuseRequest request)
    {
        var arguments = request.Arguments<FuseLockIn>();
        var (wanted, isKnown) = Decode(request.Header.Node, arguments);
        if (wanted.Mode == FileLockMode.None)
        {
            await locks.UnlockAsync(wanted);
            request.Reply(FsError.None);
            return;
        }

        if (!isKnown)
            wanted = wanted with { Kind = await IdentifyAsync(wanted, request.Header.Pid) };

        // Even a known owner: its ID may have been that of a closed file, whose late RELEASE must not end this lock.
        _owners.Add(wanted, arguments.Handle);
        bool waits = request.Header.Opcode == FuseOpcode.SetLockWait;
        long startedMs = Environment.TickCount64;
        var error = wanted.Kind == FileLockKind.Flock
            ? FsError.None
            : await writers.ClaimAsync(wanted.Ino, arguments.Handle, waits, request.Interrupted);
        if (error != FsError.None)
        {
            if (error == FsError.Cancelled)
                Reply(request, FileLockResult.Cancelled, startedMs);
            else
                request.Reply(error);
            return;
        }

        var (result, holder) = await locks.LockAsync(wanted, waits, request.Interrupted);
        for (int attempt = 1; await IsConflictGoneAsync(result, holder, attempt); attempt++)
            (result, holder) = await locks.LockAsync(wanted, waits, request.Interrupted);

        // Another thread may have closed a descriptor in the meantime.
        if (result == FileLockResult.Granted)
            _owners.Add(wanted, arguments.Handle);
        Reply(request, result, startedMs);
    }

    /// <summary>Handles GETLK.</summary>
    public async ValueTask TestAsync(FuseRequest request)
    {
        var (wanted, _) = Decode(request.Header.Node, request.Arguments<FuseLockIn>());
        if (wanted.Mode == FileLockMode.None)
        {
            request.Reply(FsError.Invalid);
            return;
        }

        long startedMs = Environment.TickCount64;
        var (result, holder) = await locks.TestAsync(wanted, request.Interrupted);
        for (int attempt = 1; await IsConflictGoneAsync(result, holder, attempt); attempt++)
            (result, holder) = await locks.TestAsync(wanted, request.Interrupted);
        if (result == FileLockResult.Granted)
            request.Reply(new FuseFileLock { Type = FuseFileLock.Unlock });
        else if (result == FileLockResult.Conflict)
            request.Reply(Encode(holder));
        else
            Reply(request, result, startedMs);
    }

    /// <summary>Handles FLUSH.</summary>
    public ValueTask FlushAsync(FuseRequest request)
    {
        var arguments = request.Arguments<FuseFlushIn>();
        request.Reply(FsError.None);
        return new ValueTask(_owners.OnFlushAsync(request.Header.Node, arguments.Owner, arguments.Handle));
    }

    /// <summary>Releases the locks of the open file that a RELEASE names.</summary>
    public void OnRelease(FuseRequest request)
    {
        _owners.OnRelease(request.Header.Node, request.Arguments<ulong>());
        writers.OnRelease(request.Arguments<ulong>());
    }

    // A process that has closed a file must find its locks gone, although close(2) does not wait for RELEASE.
    private async ValueTask<bool> IsConflictGoneAsync(FileLockResult result, FileLock holder, int attempt)
    {
        if (result != FileLockResult.Conflict || attempt >= MaxAttempts || holder.Kind == FileLockKind.Posix)
            return false;
        if (holder.Rid == locks.Rid)
            return await _owners.AwaitReleaseAsync(holder);
        if (attempt > 1)
            return false;
        await notices.OnLockRefusedAsync(holder.Ino);
        return true;
    }

    // An unknown byte-range owner is returned as a process. The handle names the owner of a flock, because the kernel
    // reuses its own ID before the RELEASE has arrived.
    private (FileLock Lock, bool IsKnown) Decode(ulong ino, in FuseLockIn arguments)
    {
        var range = arguments.Lock;
        var mode = range.Type switch
        {
            FuseFileLock.Read => FileLockMode.Read,
            FuseFileLock.Write => FileLockMode.Write,
            _ => FileLockMode.None,
        };
        var named = new FileLock(ino, FileLockKind.Flock, mode, range.Start, range.End, arguments.Handle, range.Pid);
        if ((arguments.Flags & FuseLockIn.IsFlock) != 0)
            return (named, true);
        var kind = _owners.FindKind(ino, arguments.Owner, arguments.Handle);
        return (named with { Kind = kind ?? FileLockKind.Posix, Owner = arguments.Owner }, kind is not null);
    }

    // The kernel looks a PID up on this host, where that of another node would name an unrelated process.
    private FuseFileLock Encode(in FileLock holder) => new()
    {
        Start = holder.Start,
        End = holder.End,
        Type = holder.Mode == FileLockMode.Write ? FuseFileLock.Write : FuseFileLock.Read,
        Pid = holder.Rid == locks.Rid && holder.Kind == FileLockKind.Posix ? holder.Pid : 0,
    };

    // fcntl with F_OFD_SETLK or F_OFD_SETLKW.
    private static bool IsOfdLock(ReadOnlySpan<byte> line, Architecture cpu)
    {
        Span<ulong> values = stackalloc ulong[SystemCalls.ValueCount];
        return SystemCalls.TryParse(line, out int number, values)
            && (cpu, number) is (Architecture.X64, 72) or (Architecture.Arm64, 25)
            && (uint)values[1] is 37 or 38;
    }

    // An OFD lock whose caller cannot be inspected passes for a POSIX lock, and ends with its owner's last RELEASE.
    private async ValueTask<FileLockKind> IdentifyAsync(FileLock wanted, uint thread)
    {
        int slot = (int)(wanted.Owner % (ulong)_processes.Length);
        if (Volatile.Read(ref _processes[slot]) == wanted.Owner)
            return FileLockKind.Posix;
        if (await _calls.IdentifyAsync(thread, IsOfdLock))
            return FileLockKind.Ofd;
        Volatile.Write(ref _processes[slot], wanted.Owner);
        return FileLockKind.Posix;
    }

    private void Reply(FuseRequest request, FileLockResult result, long startedMs) => request.Fail(result switch
    {
        FileLockResult.Granted => 0,
        FileLockResult.Conflict => ErrnoMap.Again,
        FileLockResult.Deadlock => Deadlock,

        // The kernel turns EINTR into ERESTARTSYS, which would reach a caller that has no signal pending.
        FileLockResult.Cancelled when !deadline.HasExpired(startedMs) => ErrnoMap.Interrupted,
        FileLockResult.Isolated => ErrnoMap.Of(FsError.Isolated),
        _ => NoLocks,
    });
}
