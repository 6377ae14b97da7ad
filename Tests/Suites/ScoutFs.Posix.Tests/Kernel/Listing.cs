using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Text;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>One entry as getdents64(2) returns it.</summary>
/// <param name="Name">The name, a character a byte.</param>
/// <param name="Ino">Inode number.</param>
/// <param name="Type">Type of the file.</param>
/// <param name="Next">Position to seek to for the entries after this one (d_off).</param>
public readonly record struct DirectoryEntry(string Name, ulong Ino, FileType Type, long Next);

/// <summary>Reads a directory piece by piece.</summary>
public sealed unsafe class Listing(Folder folder, int bufferBytes = 32768) : IDisposable
{
    private readonly OpenFile _file = folder.Open(".", OpenFlags.O_DIRECTORY);
    private readonly byte[] _buffer = new byte[bufferBytes];

    public void Dispose() => _file.Dispose();

    /// <summary>Goes on from a position that an entry named, or from the start with 0.</summary>
    public void Seek(long position) => _file.Seek(position).Ok();

    /// <summary>Entries of the next call; none at the end.</summary>
    public Result TryNext(out IReadOnlyList<DirectoryEntry> entries)
    {
        const int NameOffset = 19;
        var found = new List<DirectoryEntry>();
        entries = found;
        fixed (byte* bytes = _buffer)
        {
            var result = Result.Of(Libc.Getdents64(_file.Number, bytes, (nuint)_buffer.Length));
            for (int at = 0; at < result.Value;)
            {
                byte* entry = bytes + at;
                ReadOnlySpan<byte> name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + NameOffset);
                found.Add(new DirectoryEntry(
                    Encoding.Latin1.GetString(name), *(ulong*)entry, (FileType)entry[18], *(long*)(entry + 8)));
                at += *(ushort*)(entry + 16);
            }

            return result;
        }
    }

    /// <summary>Entries of the next call; none at the end.</summary>
    public IReadOnlyList<DirectoryEntry> Next()
    {
        TryNext(out IReadOnlyList<DirectoryEntry> entries).Ok();
        return entries;
    }

    /// <summary>All entries from here on.</summary>
    public IEnumerable<DirectoryEntry> Rest()
    {
        for (IReadOnlyList<DirectoryEntry> entries = Next(); entries.Count > 0; entries = Next())
        {
            foreach (DirectoryEntry entry in entries)
                yield return entry;
        }
    }
}
