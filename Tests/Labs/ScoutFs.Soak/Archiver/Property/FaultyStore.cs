using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Soak.Mounted;
using ScoutFs.Soak.Posix;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>A store directory, and what can go wrong with it. It assumes only that file data is stored as is.</summary>
internal sealed class FaultyStore
{
    private const int Cwd = -100;
    private const uint Exchange = 2;

    private readonly string _other;
    private readonly HashSet<string> _strays = [];

    public FaultyStore(string root)
    {
        Root = Directory.CreateDirectory(root).FullName;
        _other = Directory.CreateDirectory(root + ".swap").FullName;
    }

    public string Root { get; }

    /// <summary>Its name in the configuration.</summary>
    public string Name => Path.GetFileName(Root);

    /// <summary>The keys of all objects, which are the relative paths of all files but the strays.</summary>
    public List<string> ListKeys() =>
    [
        .. Directory.EnumerateFiles(Root, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Root, path))
            .Where(key => !_strays.Contains(key))
            .Order(StringComparer.Ordinal),
    ];

    public string PathOf(string key) => Path.Combine(Root, key);

    /// <summary>Writes a file that is no part of the archive.</summary>
    public void AddStray(string key, byte[] bytes)
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(PathOf(key))!);
        File.WriteAllBytes(PathOf(key), bytes);
        _ = _strays.Add(key);
    }

    /// <summary>Whether an object has all the data of a small file without holes. An archiver may be running.
    /// </summary>
    public bool Holds(ModelContents contents)
    {
        byte[] data = new byte[contents.Size];
        contents.Fill(data, 0);
        var objects = ListKeys().Select(key => new FileInfo(PathOf(key)));
        return objects.OrderByDescending(static found => found.LastWriteTimeUtc).Any(found =>
        {
            try
            {
                return found.Length >= data.Length && File.ReadAllBytes(found.FullName).AsSpan().IndexOf(data) >= 0;
            }
            catch (IOException)
            {
                // It is being written, or was renamed.
                return false;
            }
        });
    }

    /// <summary>Deletes all of it, as when its disk is replaced.</summary>
    public void Erase()
    {
        Directory.Delete(Root, recursive: true);
        _ = Directory.CreateDirectory(Root);
    }

    /// <summary>Swaps it with an empty directory, as when its disk is unmounted, or mounted again.</summary>
    public void Toggle()
    {
        var reply = Reply.Of(Libc.RenameAt2(Cwd, ByteStrings.Of(Root), Cwd, ByteStrings.Of(_other), Exchange));
        if (!reply.IsOk)
            throw new SoakFailure($"{Root} cannot be exchanged with {_other}: {reply}");
    }

    /// <summary>Damages the newest copy of a file whose first bytes are unique, and no other file's data.</summary>
    /// <param name="contents">The file's data.</param>
    /// <param name="deletes">Deletes the object if it holds nothing else. Otherwise one bit changes.</param>
    /// <returns>What was done.</returns>
    public string Damage(ModelContents contents, bool deletes)
    {
        byte[] start = new byte[32];
        contents.Fill(start, 0);
        var objects = new DirectoryInfo(Root).EnumerateFiles("*", SearchOption.AllDirectories);
        foreach (var found in objects.OrderByDescending(static found => found.LastWriteTimeUtc))
        {
            byte[] bytes = File.ReadAllBytes(found.FullName);
            int offset = bytes.AsSpan().IndexOf(start);
            if (offset < 0)
                continue;
            string key = Path.GetRelativePath(Root, found.FullName);
            if (deletes && bytes.Length == contents.Size)
            {
                found.Delete();
                return $"deleted {key} in {Name}";
            }

            offset += (int)(contents.Size / 2);
            bytes[offset] ^= 1;
            File.WriteAllBytes(found.FullName, bytes);
            return $"changed byte {offset} of {key} in {Name}";
        }

        throw new SoakFailure($"{Root} has no copy of the file, although \"run --once\" succeeded.");
    }
}
