using ScoutFs.WinFsp.Host.Kernel;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Oplocks. A holder learns of a break from <see cref="NtFile.Oplock"/>.</summary>
public sealed partial class NtCalls
{
    private const int OplockNotGranted = unchecked((int)0xC00000E2);
    private const int InvalidOplockProtocol = unchecked((int)0xC00000E3);

    /// <summary>FSCTL_REQUEST_OPLOCK_LEVEL_2 or FSCTL_REQUEST_BATCH_OPLOCK, which need an overlapped handle.</summary>
    /// <returns>STATUS_PENDING if the oplock is granted.</returns>
    public IoResult RequestOplock(NtFile file, OplockLevel level)
    {
        using var call = Activity.Enter();
        if (file.File is not { Node.IsDirectory: false } open || level == OplockLevel.None)
            return new IoResult(STATUS_INVALID_PARAMETER);
        if ((open.Options & (FILE_SYNCHRONOUS_IO_ALERT | FILE_SYNCHRONOUS_IO_NONALERT)) != 0)
            return new IoResult(OplockNotGranted);
        open.Node.Lock.EnterExclusive();
        bool isGranted = open.Node.Oplocks.TryGrant(open, level);
        open.Node.Lock.Exit();
        return new IoResult(isGranted ? STATUS_PENDING : OplockNotGranted);
    }

    /// <summary>FSCTL_OPLOCK_BREAK_ACKNOWLEDGE: lets the calls continue that have broken a batch oplock.</summary>
    public IoResult AcknowledgeOplockBreak(NtFile file)
    {
        using var call = Activity.Enter();
        bool wasBreaking = file.File is { } open && open.Node.Oplocks.TryAcknowledge(open);
        return new IoResult(wasBreaking ? STATUS_SUCCESS : InvalidOplockProtocol);
    }
}
