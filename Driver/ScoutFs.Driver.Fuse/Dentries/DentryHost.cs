using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>Connects <see cref="DirectoryGate"/> to a mounted volume and to Linux.</summary>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Sends notifications to the kernel.</param>
internal sealed class DentryHost(FileSystem fs, FuseNotifier notifier) : IDentryHost
{
    /// <inheritdoc/>
    public async ValueTask<(ulong? Ino, bool IsDirectory)> FindEntryAsync(ulong directory, byte[] name)
    {
        var (error, entry) = await fs.FindEntryAsync(directory, name, CancellationToken.None);
        return error is FsError.None or FsError.NotFound ? (entry.Ino, entry.IsDirectory) : (null, true);
    }

    /// <inheritdoc/>
    public Task<bool[]> InvalidateAsync(ulong directory, (byte[] Name, bool Unhashes)[] entries) =>
        notifier.InvalidateEntriesAsync(directory, entries);

    /// <inheritdoc/>
    public bool IsPastPathWalk(uint thread) => CallerStack.IsPastPathWalk(thread);
}
