using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Divides the inodes of a rebuild into slices of equal size. Not thread-safe.</summary>
/// <param name="fsid">The lost volume.</param>
/// <param name="sliceInodes">The least size of a slice.</param>
internal sealed class RebuildPlan(ulong fsid, long sliceInodes) : IDisposable
{
    // Each finished slice takes an xattr of the root directory.
    private const int MaxSlices = 128;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private List<RebuildSlice> _slices = [];

    /// <summary>The slices, ascending.</summary>
    public IReadOnlyList<RebuildSlice> Slices => _slices;

    /// <summary>Equal for rebuilds of the same records, however the catalogue was merged between them.</summary>
    public string Id => Convert.ToHexStringLower(_hash.GetCurrentHash(), 0, 8);

    /// <summary>Adds an inode with a greater number than all before.</summary>
    public void Add(InodeRecord record)
    {
        if (_slices.Count == 0 || _slices[^1].Count == sliceInodes)
        {
            if (_slices.Count == MaxSlices)
                (_slices, sliceInodes) = ([.. _slices.Chunk(2).Select(two => two[0].Join(two[1]))], 2 * sliceInodes);
            _slices.Add(new RebuildSlice(record.Ino, record.Ino, 0, 0));
        }

        int directories = record.ToState().IsDirectory ? 1 : 0;
        _slices[^1] = _slices[^1].Join(new RebuildSlice(record.Ino, record.Ino, 1 - directories, directories));
        ReadOnlySpan<ulong> fields = [fsid, (ulong)sliceInodes, record.Ino, record.Seq, record.Copy?.Version ?? 0];
        Span<byte> bytes = stackalloc byte[fields.Length * sizeof(ulong)];
        for (int i = 0; i < fields.Length; i++)
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[(i * sizeof(ulong))..], fields[i]);
        _hash.AppendData(bytes);
    }

    /// <inheritdoc/>
    public void Dispose() => _hash.Dispose();
}
