using System;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Refuses the truncate with which the kernel undoes a failed direct write past its cached size.</summary>
/// <remarks>That SETATTR states the cached size, so it would discard what other nodes have appended. It looks like that
/// of ftruncate(2). The kernel ignores an error in its own truncate and reports one to an application, so a refusal is
/// safe for both. Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="pages">Open files and their sizes.</param>
internal sealed class WriteRollbacks(FileSystem fs, PageCacheCoherence pages)
{
    private readonly SystemCalls _calls = new();

    private enum Call
    {
        Unknown,
        Truncate,
        AsyncWrite,
    }

    /// <summary>Decides whether a SETATTR may set the size.</summary>
    /// <returns>Stale if it may be a rollback and would change the size. Otherwise, unless it is null, the change
    /// counter that the inode must still have when it is truncated.</returns>
    public async ValueTask<(FsError Error, ulong? Version)> AdmitAsync(FuseRequest request)
    {
        if (pages.Files.FindOpen(request.Header.Node) is not { } file)
            return default;
        var wanted = request.Arguments<FuseSetAttrIn>();
        var failed = file.FailedWrite;
        file.FailedWrite = null;

        // A rollback has the writer's handle; truncate(2) and O_TRUNC have none.
        if ((wanted.Valid & FuseSetAttrValid.Handle) == 0)
            return default;
        var call = await _calls.IdentifyAsync(request.Header.Pid, Parse);
        if (call != Call.Unknown)
            return (call == Call.Truncate ? FsError.None : FsError.Stale, null);

        // A write can also fail before the kernel has sent a WRITE, as with a bad address.
        bool followsFailure = failed is not null && failed.Thread == request.Header.Pid
            && failed.Handle == wanted.Handle && (wanted.Size == failed.Offset || file.HasHadSize(wanted.Size));
        if (!followsFailure && await pages.Sizes.PeekAsync(file.Ino) != wanted.Size)
            return default;
        var (error, item) = await fs.GetAttributesAsync(file.Ino, request.Interrupted);
        return (error == FsError.None && item.Size != wanted.Size ? FsError.Stale : error, item.Version.Value);
    }

    private static Call Parse(ReadOnlySpan<byte> line, Architecture cpu)
    {
        if (!SystemCalls.TryParse(line, out int number, stackalloc ulong[SystemCalls.ValueCount]))
            return Call.Unknown;
        return (cpu, number) switch
        {
            // ftruncate, then the ftruncate and ftruncate64 of 32-bit processes. No call that writes, of either width,
            // has one of these numbers.
            (Architecture.X64, 77 or 93 or 194) or (Architecture.Arm64, 46 or 93 or 194) => Call.Truncate,

            // io_submit
            (Architecture.X64, 209) or (Architecture.Arm64, 2) => Call.AsyncWrite,
            _ => Call.Unknown,
        };
    }
}
