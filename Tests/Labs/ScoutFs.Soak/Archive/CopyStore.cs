using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;

namespace ScoutFs.Soak.Archive;

/// <summary>The agent's archive, beside the volume: contents by inode and version, and how far it has followed the
/// volume. It survives agent and node.</summary>
internal sealed class CopyStore
{
    private const int CountKept = 12;

    private readonly string _directory;
    private readonly ConcurrentDictionary<(long Ino, long Version), int> _copies = new();

    /// <summary>Opens it, with everything that earlier agents left.</summary>
    public CopyStore(string directory)
    {
        _directory = directory;
        _ = Directory.CreateDirectory(directory);
        foreach (string path in Directory.EnumerateFiles(directory, "*.copy"))
        {
            // The agent throws old ones away meanwhile.
            string[] parts = Path.GetFileName(path).Split('.');
            if (new FileInfo(path) is { Exists: true } copy)
                _copies[(Parse(parts[0]), Parse(parts[1]))] = (int)copy.Length;
        }
    }

    /// <summary>Everything up to here has been seen to.</summary>
    public long Position
    {
        get => File.Exists(PositionPath) ? Parse(File.ReadAllText(PositionPath)) : 0;
        set
        {
            File.WriteAllText(PositionPath + ".new", value.ToString(CultureInfo.InvariantCulture));
            File.Move(PositionPath + ".new", PositionPath, overwrite: true);
        }
    }

    private string PositionPath => Path.Combine(_directory, "position");

    /// <summary>Whether there is a copy.</summary>
    public bool Has(long ino, long version) => _copies.ContainsKey((ino, version));

    /// <summary>Versions of an inode of which there are copies; the last is the one that was taken last or later.
    /// </summary>
    public long[] Versions(long ino) =>
        [.. _copies.Keys.Where(key => key.Ino == ino).Select(key => key.Version).Order()];

    /// <summary>Keeps a copy. Once it returns, the contents may be released.</summary>
    public void Add(long ino, long version, ReadOnlySpan<byte> contents)
    {
        string path = PathOf(ino, version);
        string temporary = string.Create(CultureInfo.InvariantCulture, $"{path}.{Environment.CurrentManagedThreadId}");
        File.WriteAllBytes(temporary, contents);
        File.Move(temporary, path, overwrite: true);
        _copies[(ino, version)] = contents.Length;
        foreach (long old in Versions(ino).SkipLast(CountKept))
        {
            _ = _copies.TryRemove((ino, old), out _);
            File.Delete(PathOf(ino, old));
        }
    }

    /// <summary>Removes copies of inodes that have been gone for so long that no kill brings them back.</summary>
    public void Prune(HashSet<long> live)
    {
        var old = DateTime.UtcNow - TimeSpan.FromMinutes(2);
        foreach (var key in _copies.Keys.Where(key => !live.Contains(key.Ino)))
        {
            string path = PathOf(key.Ino, key.Version);
            if (File.GetLastWriteTimeUtc(path) < old && _copies.TryRemove(key, out _))
                File.Delete(path);
        }
    }

    /// <summary>A copy, or null.</summary>
    public byte[]? Find(long ino, long version)
    {
        try
        {
            return File.ReadAllBytes(PathOf(ino, version));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private static long Parse(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private string PathOf(long ino, long version) =>
        Path.Combine(_directory, string.Create(CultureInfo.InvariantCulture, $"{ino}.{version}.copy"));
}
