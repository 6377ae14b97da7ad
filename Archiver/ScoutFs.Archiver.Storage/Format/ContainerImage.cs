using System;
using System.Collections.Generic;
using System.Formats.Tar;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Format;

/// <summary>The format of a container: a GNU tar file of small files.</summary>
/// <remarks>Damage costs only the members that it touches.</remarks>
internal static class ContainerImage
{
    /// <summary>No member is longer, nor a container before archive format 4. S3 takes it in one request.</summary>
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

    /// <summary>The length of an intact container with these members.</summary>
    public static long LengthOf(IEnumerable<MemberRecord> members) => SpaceOf(members) + EndBytes;

    /// <summary>The tar entry of a member.</summary>
    public static GnuTarEntry EntryOf(MemberRecord member, Stream data) => new(TarEntryType.RegularFile, member.Name)
    {
        DataStream = data,
        Mode = (UnixFileMode)(member.Mode & Permissions),
        Uid = member.Uid <= MaxId ? (int)member.Uid : NobodyId,
        Gid = member.Gid <= MaxId ? (int)member.Gid : NobodyId,
        ModificationTime = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(member.Mtime, 0, MaxSeconds)),
    };

    /// <summary>A length with the padding of its last block.</summary>
    public static long RoundUp(long bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;

    /// <summary>Finds the checksum and the offset of each member without an index.</summary>
    /// <remarks>TarReader fails at a corrupt header, whereas this scan continues with the next valid one.</remarks>
    public static async IAsyncEnumerable<(string Sha256, ulong Offset)> ScanAsync(
        Stream tar, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = [];
        long position = 0;
        while (await ReadAsync(BlockBytes) == BlockBytes)
        {
            if (SizeOf(buffer) is not { } length || length > MaxBytes)
                continue;
            ulong start = (ulong)position;
            if (await ReadAsync((int)RoundUp(length)) >= length)
                yield return (ContentsPiece.HashOf(buffer.AsSpan(0, (int)length)), start);
        }

        async ValueTask<int> ReadAsync(int bytes)
        {
            if (buffer.Length < bytes)
                buffer = new byte[bytes];
            position += bytes;
            return await tar.ReadAtLeastAsync(buffer.AsMemory(0, bytes), bytes, false, cancellationToken);
        }
    }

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
}
