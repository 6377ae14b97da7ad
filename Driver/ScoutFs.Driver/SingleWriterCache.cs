using System;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>The current <see cref="SingleWriterPatterns"/> of a volume.</summary>
/// <remarks>They are cached like a resolved path: until the root's xattrs change or the mount releases a lock, which it
/// must do before another node can change them. Thread-safe.</remarks>
/// <param name="fs">The volume.</param>
public sealed class SingleWriterCache(FileSystem fs)
{
    private static readonly byte[] Name = Encoding.ASCII.GetBytes(SingleWriterPatterns.XattrName);

    private volatile Known? _known;

    /// <summary>Returns the patterns; null if they must be read again.</summary>
    public SingleWriterPatterns? Find() => _known is { } known && known.Stamp == fs.PathStamp ? known.Patterns : null;

    /// <summary>Returns the patterns; <see cref="SingleWriterPatterns.Default"/> if the volume stores none.</summary>
    /// <returns>None and the patterns; Corrupt, Io, Isolated, Cancelled.</returns>
    public ValueTask<(FsError Error, SingleWriterPatterns Patterns)> GetAsync(CancellationToken cancellationToken) =>
        Find() is { } patterns ? new((FsError.None, patterns)) : ReadAsync(cancellationToken);

    private async ValueTask<(FsError Error, SingleWriterPatterns Patterns)> ReadAsync(
        CancellationToken cancellationToken)
    {
        long stamp = fs.PathStamp;
        var (error, value) = await fs.GetXattrAsync(FormatConstants.RootIno, Name, cancellationToken);
        if (error is not (FsError.None or FsError.NoXattr))
            return (error, SingleWriterPatterns.Default);
        byte[]? stored = error == FsError.None ? value : null;
        var patterns = stored is null ? SingleWriterPatterns.Default
            : _known is { Value: { } old } known && old.AsSpan().SequenceEqual(stored) ? known.Patterns
            : SingleWriterPatterns.Parse(stored);
        _known = new Known(stamp, stored, patterns);
        return (FsError.None, patterns);
    }

    private sealed record Known(long Stamp, byte[]? Value, SingleWriterPatterns Patterns);
}
