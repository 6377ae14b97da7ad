using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>Gets the current state of a file for a cached read. While no item changes and no lock is released, further
/// reads of that file need no mount-wide lock.</summary>
/// <remarks>Thread-safe; call without the mount-wide lock.</remarks>
/// <param name="mount">The mount.</param>
internal sealed class RecentFileStates(Mount mount)
{
    private const int SlotCount = 61;

    private readonly Slot[] _slots = [.. Enumerable.Range(0, SlotCount).Select(static _ => new Slot())];

    /// <summary>Runs a <see cref="RevalidateFileOperation"/>, unless it would only repeat the last one.</summary>
    public ValueTask<(FsError Error, RevalidateFileOperation Seen)> GetAsync(
        ulong ino, Timespec? accessed, CancellationToken cancellationToken)
    {
        // A read that has updated the atime has changed the stamp. Otherwise no update is due within the same second.
        var key = (ino, mount.Runner.ChangeStamp, accessed?.Sec.Value);
        var slot = _slots[ino % SlotCount];
        lock (slot.Mutex)
        {
            if (slot.Key == key && !mount.Transaction.IsIsolated && !mount.Lease.IsExpired)
                return new((FsError.None, slot.Seen));
        }

        var seen = new RevalidateFileOperation(ino, accessed);
        if (!mount.Runner.TryRead(ref seen) || seen.Error != FsError.None)
            return mount.Runner.RunAsync(new RevalidateFileOperation(ino, accessed), cancellationToken);
        lock (slot.Mutex)
            (slot.Key, slot.Seen) = (key, seen);
        return new((FsError.None, seen));
    }

    private sealed class Slot
    {
        public readonly Lock Mutex = new();
        public (ulong Ino, long ChangeStamp, long? AccessedSec)? Key;
        public RevalidateFileOperation Seen;
    }
}
