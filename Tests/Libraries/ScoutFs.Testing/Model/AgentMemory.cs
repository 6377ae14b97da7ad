using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.Testing.Model;

/// <summary>An archive agent's records of files, and the check that they are still valid after a crash.</summary>
/// <remarks>
/// <para>A data_version that the agent has seen must always identify the same data. A file whose data differs from the
/// agent's copy must appear in the change feed after the agent's position.</para>
/// <para>A file may grow by zeros through fallocate without appearing in the feed; its version changes.</para>
/// <para>Immutable.</para>
/// </remarks>
public sealed class AgentMemory
{
    private const int BlockBytes = 4096;

    /// <summary>It has seen nothing yet.</summary>
    public static AgentMemory Empty { get; } = new(ImmutableDictionary<ulong, (ulong, ModelInode?)>.Empty, 0);

    private readonly ImmutableDictionary<ulong, (ulong Version, ModelInode? Inode)> _files;
    private readonly ulong _seenSeq;

    private AgentMemory(ImmutableDictionary<ulong, (ulong Version, ModelInode? Inode)> files, ulong seenSeq)
    {
        _files = files;
        _seenSeq = seenSeq;
    }

    /// <summary>Remembers copies of files, by inode number.</summary>
    /// <param name="seen">The files and their versions.</param>
    /// <param name="state">What the model says is in them.</param>
    /// <param name="seenSeq">All files that changed up to this seq have been seen; 0: this says nothing.</param>
    public AgentMemory With(IEnumerable<SeenVersion> seen, ModelState state, ulong seenSeq)
    {
        var files = _files.ToBuilder();
        foreach (var version in seen)
        {
            // What has lost its last name is not in the model any more, but may come back.
            files[version.Ino] = (version.Version, state.Find(version.Id));
        }

        return new AgentMemory(files.ToImmutable(), Math.Max(_seenSeq, seenSeq));
    }

    /// <summary>Compares with a volume, whose ids are inode numbers.</summary>
    /// <returns>What is wrong, or null.</returns>
    public string? Judge(ModelState found)
    {
        foreach (var inode in found.Inodes.Values.Where(static inode => inode.IsRegular).OrderBy(static i => i.Id))
        {
            if (Judge(inode) is { } wrong)
                return $"{found.PathOf(inode.Id)}, inode {inode.Id}, has data_version {inode.DataVersion}: {wrong}";
        }

        return null;
    }

    /// <summary>Compares contents, up to the end of the first file.</summary>
    private static bool IsBeginningOf(ModelInode beginning, ModelInode whole)
    {
        foreach (ulong number in beginning.Blocks.Keys.Union(whole.Blocks.Keys))
        {
            ulong start = number * BlockBytes;
            int used = start >= beginning.Size ? 0 : (int)Math.Min(BlockBytes, beginning.Size - start);
            if (!BytesOf(beginning, number)[..used].SequenceEqual(BytesOf(whole, number)[..used]))
                return false;
        }

        return true;
    }

    private static ReadOnlySpan<byte> BytesOf(ModelInode inode, ulong block) =>
        inode.Blocks.TryGetValue(block, out var found) ? found.Bytes : new byte[BlockBytes];

    private string? Judge(ModelInode inode)
    {
        bool isNew = inode.DataSeq > _seenSeq || _seenSeq == 0;
        if (!_files.TryGetValue(inode.Id, out var copy))
            return isNew ? null : $"the agent has passed its data_seq {inode.DataSeq} and never seen it";
        if (inode.DataVersion < copy.Version)
            return $"the agent has seen {copy.Version}, which will be given to other contents";
        bool isSame = copy.Inode is null || (inode.Size == copy.Inode.Size && IsBeginningOf(copy.Inode, inode));
        if (isSame)
            return null;
        if (inode.DataVersion == copy.Version)
            return "the agent has a copy of that version with other contents";
        bool isGrown = inode.Size > copy.Inode!.Size && IsBeginningOf(copy.Inode, inode);
        return isNew || isGrown
            ? null
            : $"the agent has a copy of version {copy.Version} and has passed its data_seq {inode.DataSeq}";
    }
}
