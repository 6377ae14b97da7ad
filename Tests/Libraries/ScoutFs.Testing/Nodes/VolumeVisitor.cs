using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Threading;
using ScoutFs.Testing.Model;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Looks at everything in a volume that may be damaged, changes some of it, and removes it all.</summary>
/// <param name="fs">The mounted volume.</param>
/// <param name="time">Clock of the world; the archive gives an error to whoever has waited for it a second.</param>
internal sealed class VolumeVisitor(FileSystem fs, TimeProvider time)
{
    private const int MaxEntries = 150;
    private const int MaxListings = 20;

    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromSeconds(1);

    private readonly List<Visited> _found = [];
    private readonly byte[] _buffer = new byte[1 << 16];

    /// <summary>What there is by path, where it could be read without an error.</summary>
    public Dictionary<string, string> Seen { get; } = [];

    /// <summary>There was more than is looked at.</summary>
    public bool IsCut => _found.Count >= MaxEntries;

    /// <summary>Calls made.</summary>
    public long CallCount { get; private set; }

    /// <summary>Some call was refused because the mount was cut off.</summary>
    public bool MetIsolation { get; private set; }

    /// <summary>Reads the tree from the root on, up to some entries.</summary>
    public async Task PollAsync()
    {
        await ListAsync("", FormatConstants.RootIno);
        for (int i = 0; i < _found.Count; i++)
        {
            var entry = _found[i];
            await LookAtAsync(entry);
            if (entry.IsDirectory)
                await ListAsync(entry.Path, entry.Ino);
        }
    }

    /// <summary>Makes files, and changes some that were found.</summary>
    public async Task ChangeAsync()
    {
        byte[] name = ModelText.ToBytes("new file");
        var (error, ino, _) = await CallAsync(token => fs.CreateAsync(
            FormatConstants.RootIno, name, FileMode.Regular | 0x1a4, 0, default, new Creator(0, 0, fs.Now), token));
        if (Note(error))
        {
            _ = Note((await CallAsync(token => fs.WriteAsync(ino, 5000, _buffer, false, false, token))).Error);
            _ = Note(await CallAsync(token => fs.SetXattrAsync(
                ino, ModelText.ToBytes("user.a"), new byte[3000], XattrMode.Any, token)));
        }

        foreach (var entry in _found.Where(static entry => !entry.IsDirectory).Take(20))
        {
            _ = Note((await CallAsync(token => fs.WriteAsync(entry.Ino, 100, _buffer, false, false, token))).Error);
            _ = Note(await CallAsync(token => fs.FallocateAsync(entry.Ino, 1 << 20, 1 << 16, true, token)));
            _ = Note((await CallAsync(token => fs.TruncateAsync(entry.Ino, 9000, token))).Error);
        }

        _ = Note(await CallAsync(fs.SyncAsync));
    }

    /// <summary>Removes what was found, the deepest first.</summary>
    public async Task RemoveAsync()
    {
        for (int i = _found.Count - 1; i >= 0; i--)
        {
            var entry = _found[i];
            _ = Note(await CallAsync(token => fs.UnlinkAsync(entry.Parent, entry.Name, entry.IsDirectory, token)));
        }

        _ = Note(await CallAsync(fs.SyncAsync));
    }

    private async Task ListAsync(string path, ulong ino)
    {
        var names = new List<string>();
        var entries = new List<ListedEntry>();
        ulong pos = 0;
        for (int i = 0; i < MaxListings && _found.Count < MaxEntries; i++)
        {
            var (error, isEnd) = await CallAsync(token => fs.ListAsync(ino, pos, entries, 50, token));
            if (!Note(error))
                return;
            foreach (var entry in entries)
            {
                string name = ModelText.FromBytes(entry.Name);
                names.Add(name);
                bool isDirectory = entry.Type == DirentType.Directory;
                _found.Add(new Visited($"{path}/{name}", ino, entry.Name, entry.Ino, isDirectory));
            }

            if (isEnd)
            {
                Seen[path + "/"] = string.Join('\n', names);
                return;
            }

            pos = entries.Count > 0 ? entries[^1].Pos + 1 : pos;
        }
    }

    private async Task LookAtAsync(Visited entry)
    {
        var (error, _, item) = await CallAsync(token => fs.LookupAsync(entry.Parent, entry.Name, token));
        if (!Note(error))
            return;
        var inode = VolumeState.FromItem(entry.Ino, item);
        Seen[entry.Path] = string.Create(
            CultureInfo.InvariantCulture,
            $"{inode.Mode:x} {inode.Uid} {inode.Gid} {inode.Size} {inode.Nlink} {inode.Mtime} {inode.DataVersion}");
        await LookAtXattrsAsync(entry);
        if (InodeAccess.IsSymlink(item))
        {
            (error, byte[] target) = await CallAsync(token => fs.ReadSymlinkAsync(entry.Ino, token));
            if (Note(error))
                Seen[entry.Path + " target"] = ModelText.FromBytes(target);
        }

        if (!InodeAccess.IsRegular(item))
            return;
        (error, int read) = await CallAsync(token => fs.ReadAsync(entry.Ino, 0, _buffer, false, token));
        if (Note(error))
            Seen[entry.Path + " contents"] = Text(_buffer.AsSpan(0, read));
        _ = Note((await CallAsync(token => fs.SeekAsync(entry.Ino, 0, true, token))).Error);
        var extents = new List<DataExtent>();
        (error, _) = await CallAsync(token => fs.ListExtentsAsync(entry.Ino, 0, ulong.MaxValue, extents, 100, token));
        if (Note(error))
            Seen[entry.Path + " extents"] = string.Join(' ', extents);
    }

    private async Task LookAtXattrsAsync(Visited entry)
    {
        var (error, names) = await CallAsync(token => fs.ListXattrsAsync(entry.Ino, token));
        if (!Note(error))
            return;
        Seen[entry.Path + " xattrs"] = string.Join('\n', names.Select(static xattr => ModelText.FromBytes(xattr.Name)));
        foreach (var xattr in names.Take(5))
        {
            (error, byte[] value) = await CallAsync(token => fs.GetXattrAsync(entry.Ino, xattr.Name, token));
            if (Note(error))
                Seen[$"{entry.Path} xattr {ModelText.FromBytes(xattr.Name)}"] = Text(value);
        }
    }

    private static string Text(ReadOnlySpan<byte> bytes) =>
        string.Create(CultureInfo.InvariantCulture, $"{bytes.Length} bytes, {Crc32C.Compute(bytes):x8}");

    private bool Note(FsError error)
    {
        MetIsolation |= error == FsError.Isolated;
        return error == FsError.None;
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, ValueTask<T>> call)
    {
        CallCount++;
        var calling = call(CancellationToken.None).AsTask();
        while (!await calling.EndsWithinAsync(ArchiveTimeout, time))
        {
            foreach (var waiting in fs.ListWaiting(0, 0, 100))
                _ = fs.FailWaiting(waiting.Ino, waiting.Block, waiting.Block, waiting.Op, FsError.Io);
        }

        return await calling;
    }

    private readonly record struct Visited(string Path, ulong Parent, byte[] Name, ulong Ino, bool IsDirectory);
}
