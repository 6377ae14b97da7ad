using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>The volume and the kernel, as <see cref="DirectoryGate"/> needs them.</summary>
internal interface IDentryHost
{
    /// <summary>Reads a directory entry under the directory's cluster lock.</summary>
    /// <returns>Its inode, 0 if there is none, or null if it cannot be read; and whether that is a directory.</returns>
    ValueTask<(ulong? Ino, bool IsDirectory)> FindEntryAsync(ulong directory, byte[] name);

    /// <summary>Notifies the kernel of dentries. Each notification waits for the directory's inode lock.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="entries">Each name, and whether its dentry is unhashed rather than only expired.</param>
    /// <returns>For each name, whether the kernel found a dentry.</returns>
    Task<bool[]> InvalidateAsync(ulong directory, (byte[] Name, bool Unhashes)[] entries);

    /// <summary>Whether a thread that waits for a GETATTR of a directory has certainly finished its path walk.
    /// </summary>
    bool IsPastPathWalk(uint thread);
}
