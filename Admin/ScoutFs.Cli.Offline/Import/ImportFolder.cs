using System;
using System.Collections.Generic;
using System.IO;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>An open source directory.</summary>
/// <remarks>
/// <para>Names use the volume's encoding. Symbolic links are never followed. Failures throw
/// <see cref="ImportException"/> with a message that names the path.</para>
/// <para>Thread-safe and reference-counted: the creator has the first reference, <see cref="Hold"/> adds one, and the
/// last <see cref="Release"/> closes the directory.</para>
/// </remarks>
internal abstract class ImportFolder
{
    private int _holds = 1;

    /// <summary>Path for messages.</summary>
    public abstract string ShownPath { get; }

    /// <summary>Opens the source of an import, following symbolic links.</summary>
    /// <param name="path">A directory, or a file whose parent directory is opened.</param>
    /// <param name="fileName">Name of the file in the folder; null when the path is a directory.</param>
    /// <param name="map">The volume's mapping of Windows names; null: none on Linux, the default on Windows.</param>
    public static ImportFolder Open(string path, out byte[]? fileName, NameMap? map = null) =>
        OperatingSystem.IsLinux() && map is null
            ? ImportFolderLinux.OpenTop(path, out fileName)
            : ImportFolderPortable.OpenTop(path, map ?? NameMap.Sfu, out fileName);

    /// <summary>Returns the directory's own attributes.</summary>
    public abstract ImportNode Describe();

    /// <summary>Lists the entries in readdir order, without "." and "..".</summary>
    public abstract List<byte[]> ListNames();

    /// <summary>Lists the entries, but reports and omits those whose names a volume cannot store.</summary>
    public virtual List<byte[]> ListNames(Action<ImportException> onRefused) => ListNames();

    /// <summary>Returns an entry's attributes, like lstat(2).</summary>
    public abstract ImportNode Describe(byte[] name);

    /// <summary>Opens a subdirectory. The caller must release it.</summary>
    public abstract ImportFolder OpenFolder(byte[] name);

    /// <summary>Opens the parent directory. The caller must release it.</summary>
    /// <param name="id">The expected identity of the parent.</param>
    /// <param name="shownPath">Its path for messages.</param>
    /// <exception cref="ImportException">This directory has been moved or removed.</exception>
    public abstract ImportFolder OpenAbove(ImportId id, string shownPath);

    /// <summary>Opens a file in it.</summary>
    public abstract ImportFile OpenFile(byte[] name);

    /// <summary>Reads a symbolic link's target, in the volume's encoding.</summary>
    public abstract byte[] ReadLink(byte[] name);

    /// <summary>Extended attributes of the directory itself.</summary>
    public abstract List<ImportXattr> ReadXattrs();

    /// <summary>Extended attributes of a link, fifo, socket or device.</summary>
    public abstract List<ImportXattr> ReadXattrs(byte[] name);

    /// <summary>Adds a reference.</summary>
    public void Hold() => _ = System.Threading.Interlocked.Increment(ref _holds);

    /// <summary>Drops a reference.</summary>
    public void Release()
    {
        if (System.Threading.Interlocked.Decrement(ref _holds) == 0)
            Close();
    }

    /// <summary>Closes it.</summary>
    protected abstract void Close();
}

/// <summary>A source file open for reading. Not thread-safe.</summary>
/// <param name="handle">The file handle, which this object takes ownership of.</param>
/// <param name="path">Its path, as messages show it.</param>
internal abstract class ImportFile(SafeFileHandle handle, string path) : IDisposable
{
    /// <summary>The file.</summary>
    protected SafeFileHandle Handle { get; } = handle;

    /// <summary>Its path, as messages show it.</summary>
    protected string FilePath { get; } = path;

    /// <summary>Returns the file's current attributes.</summary>
    public abstract ImportNode Describe();

    /// <summary>Reads data. Returns a short count only at EOF.</summary>
    public int Read(Span<byte> target, ulong offsetBytes)
    {
        int done = 0;
        try
        {
            while (done < target.Length)
            {
                int got = RandomAccess.Read(Handle, target[done..], (long)offsetBytes + done);
                if (got == 0)
                    break;
                done += got;
            }

            return done;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ImportException(
                CliErrors.ErrorOf(exception), $"Cannot read {FilePath} at byte {offsetBytes}: {exception.Message}");
        }
    }

    /// <summary>Finds the next data range at or after an offset.</summary>
    /// <returns>False if the rest of the file is a hole.</returns>
    public abstract bool FindData(ulong fromBytes, ulong sizeBytes, out ulong startBytes, out ulong endBytes);

    /// <summary>Its extended attributes.</summary>
    public abstract List<ImportXattr> ReadXattrs();

    /// <inheritdoc/>
    public void Dispose()
    {
        Handle.Dispose();
        GC.SuppressFinalize(this);
    }
}
