using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>Engine calls that several kinds of request share.</summary>
internal static class EngineCalls
{
    /// <summary>Makes a metadata change through a write-through handle durable before the request completes.</summary>
    public static async ValueTask<NtStatus> WriteThroughAsync(
        this FileSystem fs, OpenFile file, NtStatus status, CancellationToken cancellationToken) =>
        status == NtStatus.Success && file.IsWriteThrough
            ? StatusMap.Of(await fs.SyncFileAsync(cancellationToken))
            : status;

    /// <summary>Sets an xattr, or removes it if the value is null. Removing a missing xattr succeeds.</summary>
    public static async ValueTask<FsError> StoreXattrAsync(
        this FileSystem fs, ulong ino, ReadOnlyMemory<byte> name, byte[]? value, CancellationToken cancellationToken)
    {
        var error = await fs.SetXattrAsync(ino, name, value, XattrMode.Any, cancellationToken);
        return error == FsError.NoXattr ? FsError.None : error;
    }
}
