using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;

namespace ScoutFs.Client;

/// <content>Contents of files on their way to the archive and back.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Opens the contents of a file, to be copied to the archive.</summary>
    /// <remarks>The copy is good when the stream has been read to its end. When the file is changed meanwhile, a read
    /// at the end at the latest throws <see cref="ScoutFsError.ContentsChanged"/>: throw the copy away, the file comes
    /// again in the change feed. No read waits for the archive: what is in it alone throws
    /// <see cref="ScoutFsError.Offline"/>.
    /// </remarks>
    /// <param name="version">From <see cref="FileState.Version"/>.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; null: to the end of the file.</param>
    /// <returns>A stream to read once, from its beginning; the caller's to dispose.</returns>
    public Stream OpenContents(FileVersion version, long offset = 0, long? length = null) =>
        OpenStream(new ReadRequest { Ino = version.Ino, DataVersion = version.DataVersion }, offset, length);

    /// <summary>Reads a file while it is being written. As with read(2), the data may be a mix of several versions:
    /// never release a file because of such a copy.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; null: to the end.</param>
    public Stream OpenChangingContents(ulong ino, long offset = 0, long? length = null) =>
        OpenStream(new ReadRequest { Ino = ino, IsAnyVersion = true }, offset, length);

    private Stream OpenStream(ReadRequest request, long offset, long? length)
    {
        request.Offset = Unsigned(offset, nameof(offset));
        request.Length = Unsigned(length ?? 0, nameof(length));
        return length == 0
            ? Stream.Null
            : new ContentsStream(token => ListAsync(
                _node.Archive.ReadBytesAsync(request, token), static bytes => bytes, token));
    }

#pragma warning disable RS0026 // The numbers tell these two apart, in every call.
    /// <summary>Frees the blocks of a file whose contents the archive has. Its size, times and names stay; who reads it
    /// waits until it is staged.</summary>
    /// <param name="version">What the archive has a good copy of.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.ContentsChanged"/>: nothing was freed.</exception>
    public Task ReleaseAsync(FileVersion version, CancellationToken cancellationToken = default) =>
        ReleaseAsync(version, 0, WholeFile, cancellationToken);

    /// <summary>Frees the blocks of a part of a file.</summary>
    /// <param name="version">What the archive has a good copy of.</param>
    /// <param name="offset">First byte, the start of a block of 4096 bytes.</param>
    /// <param name="length">Bytes, whole blocks. May reach past the end of the file.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.ContentsChanged"/>: nothing was freed.</exception>
    public Task ReleaseAsync(
        FileVersion version, long offset, long length, CancellationToken cancellationToken = default) =>
        RunAsync(_node.Archive.ReleaseAsync(
            version.Ino,
            version.DataVersion,
            Unsigned(offset, nameof(offset)),
            Unsigned(length, nameof(length)),
            cancellationToken));
#pragma warning restore RS0026

    /// <summary>Makes a part of a file that is in the archive alone a hole, as when a sparse file is
    /// restored.</summary>
    /// <param name="version">The file as it is.</param>
    /// <param name="offset">First byte, the start of a block of 4096 bytes.</param>
    /// <param name="length">Bytes, whole blocks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.ContentsChanged"/>;
    /// <see cref="ScoutFsError.Invalid"/>: something of it is on the volume.</exception>
    public Task PunchOfflineAsync(
        FileVersion version, long offset, long length, CancellationToken cancellationToken = default) =>
        RunAsync(_node.Archive.PunchOfflineAsync(
            version.Ino,
            version.DataVersion,
            Unsigned(offset, nameof(offset)),
            Unsigned(length, nameof(length)),
            cancellationToken));

    /// <summary>Brings contents back from the archive. Whoever waits for a part goes on as soon as it is
    /// there.</summary>
    /// <param name="version">What the contents are a copy of.</param>
    /// <param name="contents">Read to its end, which is that of a block or of the file.</param>
    /// <param name="offset">Where its first byte belongs in the file, the start of a block of 4096 bytes.</param>
    /// <param name="staged">Told how many bytes were sent so far.</param>
    /// <param name="cancellationToken">Gives up; what was brought back stays.</param>
    /// <returns>Bytes that were brought back.</returns>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.ContentsChanged"/>: nothing was written over what the
    /// file has now.</exception>
    public async Task<long> StageAsync(
        FileVersion version,
        Stream contents,
        long offset = 0,
        IProgress<long>? staged = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(contents);
        var progress = staged is null ? null : new SentBytes(staged);
        return (long)await RunAsync(_node.Archive.StageAsync(
            version.Ino,
            version.DataVersion,
            Unsigned(offset, nameof(offset)),
            contents,
            cancellationToken,
            progress));
    }

    // Whole blocks, and more than any file has.
    private const long WholeFile = long.MaxValue - (BlockBytes - 1);

    private sealed class SentBytes(IProgress<long> staged) : IProgress<ulong>
    {
        public void Report(ulong value) => staged.Report((long)value);
    }
}
