using System;
using System.Collections.Generic;
using System.Formats.Tar;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Contents;

/// <summary>The bytes of a container: a GNU tar file of small files. Immutable.</summary>
/// <remarks>Damage costs only the members that it touches.</remarks>
internal sealed class ContainerImage
{
    /// <summary>No container is longer. S3 takes it in one request.</summary>
    public const int MaxBytes = 16 << 20;

    /// <summary>The two empty blocks that end a tar file.</summary>
    public const int EndBytes = 2 * BlockBytes;

    private const int BlockBytes = 512;
    private const int ShortNameBytes = 100;
    private const int SizeField = 124;
    private const int SizeBytes = 12;
    private const int SumField = 148;
    private const int SumBytes = 8;
    private const int MagicField = 257;
    private const uint Permissions = 0x1ff;

    // What the octal fields of a header hold. The index and the catalogue have the exact values.
    private const uint MaxId = (1 << 21) - 1;
    private const int NobodyId = 65534;
    private const long MaxSeconds = (1L << 33) - 1;

    // Where the data of each intact member begins, by checksum. Needed only after repacking.
    private readonly Lazy<Dictionary<string, int>> _starts;

    /// <summary>Takes over the bytes of a container, which may be damaged.</summary>
    public ContainerImage(ReadOnlyMemory<byte> bytes) => (Bytes, _starts) = (bytes, new(Scan));

    /// <summary>All of it.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>Bytes that a member takes, with its headers.</summary>
    public static long SpaceOf(string name, ulong bytes)
    {
        int nameBytes = Encoding.UTF8.GetByteCount(name);
        return BlockBytes + RoundUp((long)bytes)
            + (nameBytes > ShortNameBytes ? BlockBytes + RoundUp(nameBytes + 1) : 0);
    }

    /// <summary>Bytes that members take, with their headers.</summary>
    public static long SpaceOf(IEnumerable<MemberRecord> members) =>
        members.Sum(member => SpaceOf(member.Name, member.Bytes));

    /// <summary>Builds a container from files.</summary>
    /// <returns>It, and its index: the members in the same order, with their offsets.</returns>
    public static (ContainerImage Image, IReadOnlyList<MemberRecord> Index) Build(
        IReadOnlyCollection<(MemberRecord Member, ReadOnlyMemory<byte> Data)> files)
    {
        var index = new List<MemberRecord>(files.Count);
        using var image = new MemoryStream(
            (int)files.Sum(file => SpaceOf(file.Member.Name, file.Member.Bytes)) + EndBytes);
        using (var tar = new TarWriter(image, TarEntryFormat.Gnu, leaveOpen: true))
        {
            foreach (var (member, data) in files)
            {
                var array = MemoryMarshal.TryGetArray(data, out var segment) ? segment : data.ToArray();
                using var stream = new MemoryStream(array.Array!, array.Offset, array.Count, writable: false);
                tar.WriteEntry(new GnuTarEntry(TarEntryType.RegularFile, member.Name)
                {
                    DataStream = stream,
                    Mode = (UnixFileMode)(member.Mode & Permissions),
                    Uid = member.Uid <= MaxId ? (int)member.Uid : NobodyId,
                    Gid = member.Gid <= MaxId ? (int)member.Gid : NobodyId,
                    ModificationTime = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(member.Mtime, 0, MaxSeconds)),
                });
                index.Add(member with { Offset = (ulong)(image.Position - RoundUp(data.Length)) });
            }
        }

        return (new ContainerImage(image.GetBuffer().AsMemory(0, (int)image.Length)), index);
    }

    /// <summary>The data of a member; null when nothing has its checksum.</summary>
    /// <param name="offset">Where it is, unless the container was repacked.</param>
    /// <param name="bytes">Its length.</param>
    /// <param name="sha256">Its checksum.</param>
    public ReadOnlyMemory<byte>? Find(ulong offset, ulong bytes, string sha256)
    {
        if (IsAt(offset))
            return Bytes.Slice((int)offset, (int)bytes);
        if (_starts.Value.TryGetValue(sha256, out int moved) && IsAt((ulong)moved))
            return Bytes.Slice(moved, (int)bytes);
        return null;

        bool IsAt(ulong start) => start <= (ulong)Bytes.Length && bytes <= (ulong)Bytes.Length - start
            && ContentsPiece.HashOf(Bytes.Span.Slice((int)start, (int)bytes)) == sha256;
    }

    private static long RoundUp(long bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;

    // The size field of a header with a valid checksum; null for any other block.
    private static long? SizeOf(ReadOnlySpan<byte> header)
    {
        if (!header[MagicField..].StartsWith("ustar"u8))
            return null;
        long sum = 0;
        for (int i = 0; i < BlockBytes; i++)
            sum += i is >= SumField and < SumField + SumBytes ? ' ' : header[i];
        return OctalOf(header.Slice(SumField, SumBytes)) == sum ? OctalOf(header.Slice(SizeField, SizeBytes)) : null;
    }

    private static long? OctalOf(ReadOnlySpan<byte> field)
    {
        var digits = field.Trim("\0 "u8);
        return digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'7')
            ? null
            : Convert.ToInt64(Encoding.ASCII.GetString(digits), 8);
    }

    // TarReader fails at a corrupt header, whereas this scan continues with the next valid one.
    private Dictionary<string, int> Scan()
    {
        var starts = new Dictionary<string, int>(StringComparer.Ordinal);
        var all = Bytes.Span;
        for (int start = BlockBytes; start < all.Length; start += BlockBytes)
        {
            if (SizeOf(all.Slice(start - BlockBytes, BlockBytes)) is not { } length || length > all.Length - start)
                continue;
            starts[ContentsPiece.HashOf(all.Slice(start, (int)length))] = start;
            start += (int)RoundUp(length);
        }

        return starts;
    }
}
