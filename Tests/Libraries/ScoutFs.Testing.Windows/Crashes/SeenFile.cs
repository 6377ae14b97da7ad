using System;
using System.Collections.Generic;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>What programs see of a file or directory.</summary>
/// <param name="Ino">Its inode.</param>
/// <param name="Contents">Its contents.</param>
/// <param name="Parts">Everything else by name: attributes, times, streams, security and the like.</param>
internal sealed record SeenFile(ulong Ino, byte[] Contents, SortedDictionary<string, string> Parts)
{
    /// <summary>The part that tells whether the file has fewer blocks than its size needs.</summary>
    public const string SparsePart = "is sparse";

    // Disks write such pieces whole.
    private const int SectorBytes = 512;

    /// <summary>Names each part that is another one in a file that was found.</summary>
    /// <param name="found">The file.</param>
    /// <param name="before">The file before the last request. Blocks that a request cuts off go behind it, so that it
    /// may still count as sparse, or not, as it did. Null: there was none.</param>
    public IEnumerable<string> DifferentParts(SeenFile found, SeenFile? before = null)
    {
        if (Ino != found.Ino)
            yield return $"inode: expected {Ino}, got {found.Ino}";
        foreach (var (name, value) in Parts)
        {
            if (!found.Parts.TryGetValue(name, out string? other))
                yield return $"{name}: missing";
            else if (other != value && (name != SparsePart || other != before?.Parts.GetValueOrDefault(name)))
                yield return $"{name}: expected {value}, got {other}";
        }

        foreach (string name in found.Parts.Keys)
        {
            if (!Parts.ContainsKey(name))
                yield return $"{name}: should not be there";
        }
    }

    /// <summary>Finds contents that are older than these; those of later states may be there, since files are
    /// overwritten in place.</summary>
    /// <returns>Where they are, or -1.</returns>
    public int OlderContents(SeenFile found, IEnumerable<SeenFile> later)
    {
        int end = Math.Min(Contents.Length, found.Contents.Length);
        for (int at = 0; at < end; at += SectorBytes)
        {
            var sector = found.Contents.AsSpan(at, Math.Min(SectorBytes, end - at));
            if (!HasSector(at, sector) && !IsAnyOf(later, at, sector))
                return at;
        }

        return -1;
    }

    private static bool IsAnyOf(IEnumerable<SeenFile> files, int at, ReadOnlySpan<byte> sector)
    {
        foreach (var file in files)
        {
            if (file.HasSector(at, sector))
                return true;
        }

        return false;
    }

    // Behind the end there are zeros.
    private bool HasSector(int at, ReadOnlySpan<byte> sector)
    {
        int bytes = Math.Clamp(Contents.Length - at, 0, sector.Length);
        return sector[..bytes].SequenceEqual(Contents.AsSpan(Math.Min(at, Contents.Length), bytes))
            && sector[bytes..].IndexOfAnyExcept((byte)0) < 0;
    }
}
