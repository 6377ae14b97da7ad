using System;
using System.Collections.Generic;
using System.IO;
using ScoutFs.Driver;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Windows.Model.NodeComparison;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>An archive agent that keeps its copies in memory.</summary>
/// <param name="agent">The node on which it runs.</param>
/// <param name="clock">The clock of the front ends.</param>
/// <param name="isSlow">It recalls whole files after a minute, instead of single blocks at once.</param>
internal sealed class ModelArchive(ComparedDrive agent, PacedClock clock, bool isSlow)
{
    private const int Block = 4096;

    private readonly ArchiveFiles _files = new(agent.Fs, agent.Mount.Caches);
    private readonly Dictionary<ulong, (ulong Version, byte[] Bytes)> _copies = [];

    /// <summary>Copies a file and releases all but its first blocks; false if it is missing, short or in use.</summary>
    public bool TryRelease(string path, int keptBlocks)
    {
        var (error, ino) = Wait(agent.Mount.FindAsync(path, default));
        if (error != FsError.None)
            return false;
        var item = Wait(agent.Fs.GetAttributesAsync(ino, default)).Item;
        ulong offset = (ulong)keptBlocks * Block, end = (item.Size.Value + Block - 1) / Block * Block;
        if (item.OfflineBlocks != 0UL || offset >= end)
            return false;
        byte[] bytes = new byte[item.Size.Value];
        _ = Wait(agent.Fs.ReadAsync(ino, 0, bytes, default));
        _copies[ino] = (item.DataVersion, bytes);
        return clock.Promptly(() => Wait(_files.ReleaseAsync(ino, offset, end - offset, item.DataVersion, default)))
            == FsError.None;
    }

    /// <summary>The first block of its files that a node waits for; null if there is none.</summary>
    public (ulong Ino, int Block)? FindWanted(ComparedDrive node)
    {
        var wanted = node.Fs.ListWaiting(0, 0, 100).Find(waiting => _copies.ContainsKey(waiting.Ino));
        return wanted.Ino == 0 ? null : (wanted.Ino, (int)wanted.Block);
    }

    /// <summary>Serves a request for a block.</summary>
    /// <exception cref="InvalidDataException">The file has changed although a part of it is offline.</exception>
    public void Recall(ulong ino, int block)
    {
        var (version, bytes) = _copies[ino];
        for (int step = 0; isSlow && step < 6; step++)
            clock.Advance(TimeSpan.FromSeconds(10));
        for (int offset = 0; offset < bytes.Length; offset += Block)
        {
            var part = bytes.AsMemory(offset, Math.Min(Block, bytes.Length - offset));
            if ((isSlow || offset == block * Block)
                && Wait(_files.StageAsync(ino, (ulong)offset, part, version, default)).Error == FsError.Stale
                && Wait(agent.Fs.GetAttributesAsync(ino, default)).Item.OfflineBlocks != 0UL)
            {
                throw new InvalidDataException($"Inode {ino} has offline blocks of a version that was never archived.");
            }
        }
    }
}
