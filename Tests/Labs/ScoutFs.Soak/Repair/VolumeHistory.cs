using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>Uses a small volume through the engine until it is full of old blocks and reused extents.</summary>
/// <remarks>Every data block is filled with the number of its inode, which exposes extents of another file.</remarks>
internal sealed class VolumeHistory
{
    private const int BlockBytes = FormatConstants.SmallBlockBytes;
    private const int Rounds = 24;
    private const int StepsPerRound = 130;
    private const int MaxFiles = 330;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly Prng _prng;
    private readonly SimScheduler _scheduler = new();
    private readonly List<ulong> _directories = [FormatConstants.RootIno];
    private readonly List<(ulong Directory, byte[] Name, ulong Ino)> _files = [];
    private bool _hasCheckpoints;
    private FileSystem _fs = null!;
    private int _names;

    /// <summary>Builds the volume.</summary>
    /// <param name="seed">Determines the history.</param>
    /// <param name="unmergedRounds">How many of the last rounds stay in log trees.</param>
    /// <param name="isCrashed">Whether the last mount ends without unmounting.</param>
    public VolumeHistory(ulong seed, int unmergedRounds, bool isCrashed)
    {
        _prng = new Prng(seed);
        _scheduler.Run(() => RunAsync(unmergedRounds, isCrashed));
    }

    /// <summary>The options of a mount that needs little memory.</summary>
    public static MountOptions Options { get; } = new()
    {
        BlockCacheBytes = 4 << 20,
        ItemCacheBytes = 4 << 20,
        DataBufferBytes = 4 << 20,
        DataPreallocBlocks = 4,
    };

    /// <summary>The volume.</summary>
    public VolumeEditor Volume { get; } = new(new("meta", 2L << 30), new("data", 1536L * BlockBytes));

    /// <summary>The devices after each round but the last two.</summary>
    public List<VolumeEditor> Earlier { get; } = [];

    /// <summary>Returns the data that an inode writes.</summary>
    public static byte[] DataOf(ulong ino, int blocks)
    {
        byte[] bytes = new byte[blocks * BlockBytes];
        MemoryMarshal.Cast<byte, ulong>(bytes.AsSpan()).Fill(ino);
        return bytes;
    }

    private async Task RunAsync(int unmergedRounds, bool isCrashed)
    {
        var time = new SimTime(_scheduler);
        await TestNode.FormatAsync(Volume.Meta, Volume.Data, _prng.NextUInt64());
        _hasCheckpoints = _prng.Fork("checkpoints").NextInt32(2) == 0;
        TestNode? node = null;
        for (int round = 0; round < Rounds; round++)
        {
            if (node is not null && round % 4 == 0 && round < Rounds - unmergedRounds)
            {
                await node.UnmountAsync();
                node = null;
            }

            node ??= await TestNode.StartAsync(
                Volume.Meta, Volume.Data, _prng.NextUInt64(), Options, time, stampsDisks: true);
            _fs = node.Fs;
            for (int step = 1; step <= StepsPerRound; step++)
            {
                await StepAsync();
                if (step % 45 == 0 || step == StepsPerRound)
                    await SyncAsync(node, isBesideWriter: _hasCheckpoints && step < StepsPerRound);
            }

            if (round < Rounds - unmergedRounds)
            {
                node.ForceMerge();
                await Task.Delay(TimeSpan.FromSeconds(25), time);
            }

            if (round < Rounds - 2)
                Earlier.Add(Volume.Fork());
        }

        await (isCrashed ? node!.DisposeAsync().AsTask() : node!.UnmountAsync());
    }

    // An attempted change during one commit makes the next fsync a checkpoint.
    private async Task SyncAsync(TestNode node, bool isBesideWriter)
    {
        var sync = isBesideWriter ? _fs.SyncFileAsync(None).AsTask() : _fs.SyncAsync(None).AsTask();
        lock (node.Mount.Gate)
        {
            if (_hasCheckpoints)
                _ = node.Mount.Transaction.TryHold(isAllocating: false);
        }

        Invariant.Require(await sync == FsError.None);
    }

    // Calls may fail, for example for lack of space. The volume, not a model, is what the repair is compared with.
    private async Task StepAsync()
    {
        int choice = _prng.NextInt32(100);
        if (_files.Count < 10 || (choice < 32 && _files.Count < MaxFiles))
        {
            await CreateAsync();
            return;
        }

        int index = _prng.NextInt32(_files.Count);
        var (directory, name, ino) = _files[index];
        var (to, newName) = (_directories[_prng.NextInt32(_directories.Count)], NewName());
        switch (choice)
        {
            case < 45:
                _ = await _fs.UnlinkAsync(directory, name, false, None);
                _files.RemoveAt(index);
                break;
            case < 52:
                if (await _fs.RenameAsync(directory, name, to, newName, true, None) == FsError.None)
                    _files[index] = (to, newName, ino);
                break;
            case < 56:
                if ((await _fs.LinkAsync(ino, to, newName, false, None)).Error == FsError.None)
                    _files.Add((to, newName, ino));
                break;
            case < 70:
                await SetXattrAsync(ino);
                break;
            default:
                await ChangeDataAsync(ino);
                break;
        }
    }

    private async Task CreateAsync()
    {
        ulong directory = _directories[_prng.NextInt32(_directories.Count)];
        int kind = _prng.NextInt32(20);
        uint type = kind switch { 0 => FileMode.Directory, 1 => FileMode.Symlink, _ => FileMode.Regular };
        byte[] name = NewName();
        byte[] target = kind == 1 ? Encoding.ASCII.GetBytes(new string('t', 1 + _prng.NextInt32(1500))) : [];
        var creator = new Creator((uint)_prng.NextInt32(5), 100, _fs.Now);
        var (error, ino, _) = await _fs.CreateAsync(directory, name, type | 0x1ed, 0, target, creator, None);
        if (error != FsError.None)
            return;
        if (type == FileMode.Directory)
            _directories.Add(ino);
        else
            _files.Add((directory, name, ino));
        if (type == FileMode.Regular)
            _ = await _fs.WriteAsync(ino, 0, DataOf(ino, 1 + _prng.NextInt32(4)), false, false, None);
    }

    private async Task SetXattrAsync(ulong ino)
    {
        (string Name, string Value)[] xattrs =
        [
            ("user.small", $"value {_names}"),
            ("user.large", new string((char)('a' + (_names % 26)), 900 + _prng.NextInt32(1500))),
            ($"scoutfs.srch.tag{_prng.NextInt32(2)}", ""),
            ($"scoutfs.totl.sum.1.2.{ino % 3}", $"{_names}"),
            ($"scoutfs.hide.indx.key.1.{ino % 7}", ""),
        ];
        var (name, value) = xattrs[_prng.NextInt32(xattrs.Length)];
        byte[]? bytes = _prng.NextInt32(4) == 0 ? null : Encoding.ASCII.GetBytes(value);
        _ = await _fs.SetXattrAsync(ino, Encoding.ASCII.GetBytes(name), bytes, XattrMode.Any, None);
    }

    private async Task ChangeDataAsync(ulong ino)
    {
        var (_, inode) = await _fs.GetAttributesAsync(ino, None);
        if ((inode.Mode & FileMode.TypeMask) != FileMode.Regular)
            return;
        ulong offset = (ulong)_prng.NextInt32(6) * BlockBytes;
        int choice = _prng.NextInt32(10);

        // Any other change of an offline file would wait for an archive agent.
        if (inode.OfflineBlocks > 0)
            _ = await _fs.StageAsync(ino, 0, DataOf(ino, (int)(inode.Size / BlockBytes)), inode.DataVersion, None);
        else if (choice < 2)
            _ = await _fs.ReleaseAsync(ino, 0, inode.Size, inode.DataVersion, None);
        else if (choice < 5)
            _ = await _fs.TruncateAsync(ino, offset / 2 / BlockBytes * BlockBytes, None);
        else if (choice < 6)
            _ = await _fs.FallocateAsync(ino, offset, 2 * BlockBytes, keepsSize: false, None);
        else
            _ = await _fs.WriteAsync(ino, offset, DataOf(ino, 1 + _prng.NextInt32(3)), false, false, None);
    }

    private byte[] NewName() =>
        [.. Encoding.ASCII.GetBytes($"{++_names}-"), .. Enumerable.Repeat((byte)'n', _prng.NextInt32(120))];
}
