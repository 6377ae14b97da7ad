using System;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Protects what users have changed in the directories that an earlier run has finished. Thread-safe.
/// </summary>
/// <remarks>A directory belongs to root until it gets its attributes. The last of them is the creation time, which
/// therefore marks it as finished. If its mtime then differs from the record, entries were added or removed.</remarks>
/// <param name="volume">The new volume.</param>
/// <param name="report">Prints a message.</param>
internal sealed class FinishedDirectories(IArchiveVolume volume, Action<string> report)
{
    // By new inode number.
    private readonly ConcurrentDictionary<ulong, bool> _changed = new();
    private volatile bool _hasUnchanged;

    /// <summary>An earlier run has begun to create files.</summary>
    public bool IsRepeat { get; init; }

    /// <summary>Missing names are created even if users may have removed them.</summary>
    public bool RecreatesMissing { get; init; }

    /// <summary>The state of a directory if it is finished; otherwise null.</summary>
    public async Task<InodeState?> FindAsync(ulong made, InodeRecord record, CancellationToken end) =>
        IsRepeat && await volume.PeekAsync([made], end) is [var found] && found.Inode.Crtime == record.Crtime
            ? found.Inode
            : null;

    /// <summary>Checks a directory that existed, before this run creates anything in it.</summary>
    public async Task InspectAsync(ulong made, InodeRecord record, CancellationToken end)
    {
        if (await FindAsync(made, record, end) is not { } found)
            return;
        if (found.Mtime == record.Mtime)
            _hasUnchanged = true;
        else
            _changed[made] = true;
    }

    /// <summary>Checks the root. In a first run, makes sure that it does not look finished already.</summary>
    /// <remarks>A clone or snapshot from when the lost volume was empty has the creation time of its root.</remarks>
    public async Task InspectRootAsync(InodeRecord root, CancellationToken end)
    {
        const ulong ino = InodeState.RootIno;
        await InspectAsync(ino, root, end);
        if (!IsRepeat && await volume.PeekAsync([ino], end) is [var found] && found.Inode.Crtime == root.Crtime)
            await volume.RestoreAsync(ino, root with { Crtime = new(root.Crtime.Seconds + 1, 0) }, end);
    }

    /// <summary>Whether the entries of a directory have changed since it was finished.</summary>
    public bool HasChanged(ulong made) => _changed.ContainsKey(made);

    /// <summary>Whether a directory may be finished, with an mtime that only this run has changed.</summary>
    public bool MayBeUnchanged(ulong made) => _hasUnchanged && !HasChanged(made);

    /// <summary>Reports a name that a repeat is about to create in "lost+found", whose mtime proves nothing.</summary>
    public async Task ReportMissingAsync(FileName name, string path, CancellationToken end)
    {
        if (IsRepeat && await volume.FindEntryAsync(name.DirectoryIno, name.Name, end) == 0)
            ReportCreation(path);
    }

    /// <summary>Refuses a name that a user may have removed, or given to another directory.</summary>
    /// <exception cref="NodeException">The administrator must decide.</exception>
    public async Task RequireUnremovedAsync(FileName name, InodeRecord record, Func<string> path, CancellationToken end)
    {
        if (!HasChanged(name.DirectoryIno))
            return;
        ulong ino = await volume.FindEntryAsync(name.DirectoryIno, name.Name, end);
        bool isReplaced = ino != 0 && record.ToState().IsDirectory && await volume.PeekAsync([ino], end) is [var found]
            && found.Inode.Uid != 0 && found.Inode.Crtime != record.Crtime;
        if (ino != 0 && !isReplaced)
            return;
        if (!RecreatesMissing)
        {
            throw new NodeException(
                $"{NameText.Escape(path())} is missing from a directory that has changed since an earlier attempt, so "
                + "it may have been deleted or renamed on purpose. The rebuild is unfinished. Repeat the command with "
                + "--recreate-missing, which creates and names all such files.");
        }

        ReportCreation(path());
    }

    private void ReportCreation(string path) =>
        report($"{path} is created, but may have been deleted or renamed since an earlier attempt.");
}
