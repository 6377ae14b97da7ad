using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>A directory that is being imported: complete when everything directly in it is.</summary>
internal sealed class ImportFrame(ImportFolder folder, ImportNode node, ulong ino, InodeItem? found, byte[] path)
{
    private int _pending = 1;

    /// <summary>The directory of the tree, held by the frame; null while far below it work is done, so that the depth
    /// of a tree needs no open files. Used by the walk alone.</summary>
    public ImportFolder? Folder { get; private set; } = folder;

    /// <summary>Path of the directory for messages.</summary>
    public string ShownPath { get; } = folder.ShownPath;

    /// <summary>What it was like when it was entered.</summary>
    public ImportNode Node => node;

    /// <summary>Its extended attributes; null when they could not be read.</summary>
    public List<ImportXattr>? Xattrs { get; set; }

    /// <summary>Its inode in the volume.</summary>
    public ulong Ino => ino;

    /// <summary>What it was in the volume before; null when it was created.</summary>
    public InodeItem? Found => found;

    /// <summary>Path in the volume.</summary>
    public byte[] Path => path;

    /// <summary>Directories in it that are still to be entered.</summary>
    public Queue<(byte[] Name, ImportNode Node)> Below { get; } = new();

    /// <summary>Something in it was created or removed, which changes its times.</summary>
    public bool HasChanges { get; set; }

    /// <summary>Lets go of the directory.</summary>
    public void Close()
    {
        Folder?.Release();
        Folder = null;
    }

    /// <summary>Opens the directory again.</summary>
    /// <param name="below">A directory in it that is open.</param>
    /// <exception cref="ImportException">It is not there any more.</exception>
    public void Reopen(ImportFolder below) => Folder ??= below.OpenAbove(node.Id, ShownPath);

    /// <summary>Something more to wait for.</summary>
    public void Begin() => _ = Interlocked.Increment(ref _pending);

    /// <summary>Something less.</summary>
    /// <returns>True when that was the last.</returns>
    public bool End() => Interlocked.Decrement(ref _pending) == 0;
}

/// <summary>All names of one inode of the tree. The first that can be made gets the contents, and the others are linked
/// to it.</summary>
internal sealed class ImportLinks
{
    /// <summary>Inode in the volume when the name that was found last is made; 0 while none could be.</summary>
    public Task<ulong> Ino { get; set; } = Task.FromResult(0UL);

    /// <summary>Names found so far.</summary>
    public uint NameCount { get; set; }
}

/// <summary>A name that is no directory.</summary>
/// <param name="Frame">Directory that it is in.</param>
/// <param name="Folder">The same of the tree, held by the job.</param>
/// <param name="Name">The name.</param>
/// <param name="Node">What it was when it was found.</param>
/// <param name="Earlier">Inode of earlier names of the same file when they are made, 0: there is none yet.</param>
internal sealed record ImportJob(
    ImportFrame Frame, ImportFolder Folder, byte[] Name, ImportNode Node, Task<ulong> Earlier)
{
    /// <summary>Inode of this name, for later ones: 0 when it could not be made.</summary>
    public TaskCompletionSource<ulong> Ino { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
