using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>A directory being imported. It is complete when all its direct entries are.</summary>
internal sealed class ImportFrame(ImportFolder folder, ImportNode node, ulong ino, InodeItem? found, byte[] path)
{
    private int _pending = 1;

    /// <summary>The source directory, or null while the walk is far below it, which bounds the number of open
    /// descriptors. Only the walking task uses it.</summary>
    public ImportFolder? Folder { get; private set; } = folder;

    /// <summary>Path of the directory for messages.</summary>
    public string ShownPath { get; } = folder.ShownPath;

    /// <summary>The attributes that it gets: those of the source when the walk entered it.</summary>
    public ImportNode Node => node.WithAccessOf(found);

    /// <summary>Its extended attributes; null when they could not be read.</summary>
    public List<ImportXattr>? Xattrs { get; set; }

    /// <summary>Its inode in the volume.</summary>
    public ulong Ino => ino;

    /// <summary>The existing inode in the volume, or null if the import created it.</summary>
    public InodeItem? Found => found;

    /// <summary>Path in the volume.</summary>
    public byte[] Path => path;

    /// <summary>Subdirectories not yet visited.</summary>
    public Queue<(byte[] Name, ImportNode Node)> Below { get; } = new();

    /// <summary>An entry was created or removed, which changed the directory's timestamps.</summary>
    public bool HasChanges { get; set; }

    /// <summary>Releases the source directory.</summary>
    public void Close()
    {
        Folder?.Release();
        Folder = null;
    }

    /// <summary>Reopens the source directory.</summary>
    /// <param name="below">An open subdirectory.</param>
    /// <exception cref="ImportException">The directory was moved or removed.</exception>
    public void Reopen(ImportFolder below) => Folder ??= below.OpenAbove(node.Id, ShownPath);

    /// <summary>Increments the count of pending work.</summary>
    public void Begin() => _ = Interlocked.Increment(ref _pending);

    /// <summary>Decrements the count of pending work.</summary>
    /// <returns>True if it reached zero.</returns>
    public bool End() => Interlocked.Decrement(ref _pending) == 0;
}

/// <summary>The hard links of one source inode. The first that succeeds copies the data; the rest link to it.</summary>
internal sealed class ImportLinks
{
    /// <summary>Completes after the most recently found link, with the volume inode, or 0 if all failed.</summary>
    public Task<ulong> Ino { get; set; } = Task.FromResult(0UL);

    /// <summary>Links found so far.</summary>
    public uint NameCount { get; set; }
}

/// <summary>A non-directory entry to import.</summary>
/// <param name="Frame">The parent directory's frame.</param>
/// <param name="Folder">The source's parent directory. The job holds a reference to it.</param>
/// <param name="Name">The name.</param>
/// <param name="Node">The source's attributes when it was listed.</param>
/// <param name="Earlier">The volume inode created by earlier hard links, or 0 if there is none.</param>
internal sealed record ImportJob(
    ImportFrame Frame, ImportFolder Folder, byte[] Name, ImportNode Node, Task<ulong> Earlier)
{
    /// <summary>The volume inode, for later hard links, or 0 if it could not be created.</summary>
    public TaskCompletionSource<ulong> Ino { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
