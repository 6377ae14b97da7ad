using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Model;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Checks that no node of a simulated cluster, fenced or not, returns a state that is older than an
/// acknowledged change.</summary>
/// <remarks>Nodes append to one file and read its size, so the size only grows and its lock is usually cached. Fences
/// stop only writes, so that a fenced node keeps running until it notices.</remarks>
/// <param name="seed">Chooses the nodes and the delays.</param>
public sealed class StaleReadBystander(ulong seed)
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly Prng _prng = new(seed);
    private ulong _ino;
    private ulong _syncedBytes;
    private string? _failure;

    /// <summary>For <see cref="ClusterOptions.Bystander"/>.</summary>
    public async Task<string?> RunAsync(ClusterWorld world, CancellationToken cancellationToken)
    {
        world.FencesOnlyWrites = true;
        while (_failure is null
            && await world.Time.DelayAsync(TimeSpan.FromMilliseconds(_prng.NextInt32(3000)), cancellationToken))
        {
            bool isWriting = _ino == 0 || _prng.NextInt32(3) == 0;
            var idle = world.Living.Where(static member => member.Visit.IsCompleted).ToArray();
            foreach (var member in isWriting && idle.Length > 0 ? [idle[_prng.NextInt32(idle.Length)]] : idle)
            {
                member.Visit = _ino == 0 ? CreateAsync(member)
                    : isWriting ? AppendAsync(world, member)
                    : ReadAsync(member);
            }
        }

        return _failure;
    }

    private async Task CreateAsync(ClusterMember member)
    {
        var fs = member.Node!.Fs;
        var (error, ino, _) = await fs.CreateAsync(
            FormatConstants.RootIno, ModelText.ToBytes($"growing{_prng.NextUInt64()}"), FileMode.Regular | 0x180, 0,
            default, new Creator(0, 0, fs.Now), None);
        if (error == FsError.None && await fs.SyncAsync(None) == FsError.None && _ino == 0)
            _ino = ino;
    }

    private async Task AppendAsync(ClusterWorld world, ClusterMember member)
    {
        var fs = member.Node!.Fs;
        var (error, _, item) = await fs.WritePieceAsync(_ino, 0, new byte[1], true, false, default, None);
        if (error != FsError.None)
            return;
        ReadCaches(world, item.Size);
        if (await fs.SyncAsync(None) == FsError.None)
            _syncedBytes = Math.Max(_syncedBytes, item.Size);
    }

    // The writer holds the lock at this moment, so every other answer comes from a cache that is no longer valid.
    private void ReadCaches(ClusterWorld world, ulong writtenBytes)
    {
        foreach (var member in world.Members.Where(static one => one is { Node: not null, IsKilled: false }))
        {
            var fs = member.Node!.Fs;
            if (!member.IsExiting && !fs.IsIsolated && fs.TryGetAttributes(_ino, out var item))
                Judge(member, item.Size, writtenBytes);
        }
    }

    private async Task ReadAsync(ClusterMember member)
    {
        ulong syncedBytes = _syncedBytes;
        if (await member.Node!.Fs.GetAttributesAsync(_ino, None) is (FsError.None, var item))
            Judge(member, item.Size, syncedBytes);
    }

    private void Judge(ClusterMember member, ulong sizeBytes, ulong acknowledgedBytes)
    {
        if (sizeBytes < acknowledgedBytes)
            _failure ??= $"{member.Name} reads the stale size {sizeBytes} after {acknowledgedBytes} was acknowledged";
    }
}
