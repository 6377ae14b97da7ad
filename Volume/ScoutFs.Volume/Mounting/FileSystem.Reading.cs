using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Reading files.</content>
public sealed partial class FileSystem
{
    /// <summary>Whether the OS reads far enough ahead into its page cache for all but long streams.</summary>
    public bool OsReadsAhead { get; set; }

    /// <summary>Reads from a file, waiting for offline data to be staged.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, directly from the device if its address and the offset are multiples of
    /// 4096. The buffer past the bytes read is undefined.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the bytes read, which are fewer than requested at EOF; otherwise the error.</returns>
    /// <remarks>May block the calling thread during device I/O. For concurrent reads, call from several
    /// threads.</remarks>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        ReadAsync(ino, offset, target, waitsForStaging: true, cancellationToken);

    /// <summary>Reads from a file, optionally without waiting for staging. Readahead must not make an application wait
    /// for data that it did not request.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, as with the other overload.</param>
    /// <param name="waitsForStaging">True to wait for offline data; false to fail immediately with Offline.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="isAccess">True for an application's read, which updates atime if that is due.</param>
    /// <param name="isPaging">True if the read fills the page cache; see <see cref="OsReadsAhead"/>.</param>
    /// <param name="pinned">If not null, receives cached data in place of the target. It is released first.</param>
    /// <returns>None and the bytes read, which are fewer than requested at EOF; otherwise the error.</returns>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        CancellationToken cancellationToken,
        bool isAccess = false,
        bool isPaging = false,
        PinnedChunks? pinned = null)
    {
        bool osReadsAhead = isPaging && OsReadsAhead;
        return _reader.ReadAsync(
            ino, offset, target, waitsForStaging, isAccess ? Now : null, osReadsAhead, pinned, cancellationToken);
    }

    /// <summary>Reads from the volume, bypassing the file cache. Waits for staging even if the data is
    /// cached.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the bytes read, 0 at or past EOF; otherwise the error.</returns>
    public ValueTask<(FsError Error, int Read)> ReadStagedAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        _reader.ReadStagedAsync(ino, offset, target, cancellationToken);

    /// <inheritdoc cref="FileReader.StopReadaheadAsync"/>
    internal Task StopReadaheadAsync() => _reader.StopReadaheadAsync();
}
