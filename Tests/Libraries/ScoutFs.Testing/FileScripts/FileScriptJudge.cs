using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Testing.FileScripts;

/// <summary>Compares the files that a crash left with the states of a <see cref="FileScript"/>.</summary>
/// <remarks>
/// Names and sizes must equal the state after one step. So must the contents, with one exception: a volume overwrites
/// data in place, before it commits the metadata. The block in which a later step truncates a file may therefore
/// already hold the zeros of that truncation, or the data appended after it. One commit covers many steps, so this
/// applies to every step that had begun.
/// </remarks>
internal static class FileScriptJudge
{
    private const int BlockBytes = 4096;

    /// <summary>Finds the step after which the files were as they are now.</summary>
    /// <param name="found">Contents by file name.</param>
    /// <param name="seed">Seed of the script.</param>
    /// <param name="synced">Last step that is known to be durable.</param>
    /// <param name="begun">Last step that the writer began.</param>
    /// <param name="differences">For each step that does not match, its first difference.</param>
    /// <returns>The step, or null if none matches.</returns>
    public static long? Find(
        IReadOnlyDictionary<string, byte[]> found, ulong seed, long synced, long begun, out string differences)
    {
        var script = new FileScript(seed);
        var ahead = new FileScript(seed);
        var later = new Queue<FileStep>();
        for (; ahead.Count < begun; ahead.Advance())
        {
            if (ahead.Count < synced)
                script.Advance();
            else
                later.Enqueue(ahead.Peek());
        }

        differences = "";
        while (Compare(found, script, later) is { } difference)
        {
            differences += string.Create(CultureInfo.InvariantCulture, $"after step {script.Count}: {difference}\n");
            if (!later.TryDequeue(out _))
                return null;
            script.Advance();
        }

        return script.Count;
    }

    /// <summary>The bytes of a file of a script.</summary>
    public static byte[] ContentsOf(IReadOnlyList<FileScript.Piece> pieces)
    {
        byte[] bytes = new byte[pieces.Sum(piece => piece.LengthBytes)];
        int offset = 0;
        foreach (var piece in pieces)
        {
            Pattern.Fill(bytes.AsSpan(offset, piece.LengthBytes), piece.Seed, 0);
            offset += piece.LengthBytes;
        }

        return bytes;
    }

    // Returns null if the files match. The next step may have done the first part of an append.
    private static string? Compare(IReadOnlyDictionary<string, byte[]> found, FileScript script, Queue<FileStep> later)
    {
        foreach (string name in found.Keys.Except(script.Files.Keys))
            return $"{name} should not be there";
        var next = script.Peek();
        foreach (var (name, pieces) in script.Files)
        {
            if (!found.TryGetValue(name, out byte[]? bytes))
                return $"{name} is missing";
            var wanted = pieces;
            int length = pieces.Sum(piece => piece.LengthBytes);
            int more = bytes.Length - length;
            if (next.Act == FileAct.Append && next.Name == name && more > 0 && more <= next.LengthBytes)
                wanted = pieces.Add(new FileScript.Piece(next.Seed, more));
            else if (more != 0)
                return $"{name} has {bytes.Length} bytes, not {length}";
            byte[] image = ContentsOf(wanted);
            var wrong = Enumerable.Range(0, BlocksOf(bytes.Length)).ToList();
            int first = bytes.AsSpan().CommonPrefixLength(image);
            foreach (byte[] state in StatesOnDisk(image, name, length, later))
                _ = wrong.RemoveAll(block => BlockOf(bytes, block).SequenceEqual(BlockOf(state, block)));
            if (wrong.Count > 0)
                return $"{name} is wrong from byte {Math.Max(first, wrong[0] * BlockBytes)} on, of {bytes.Length}";
        }

        return null;
    }

    // Yields the image of a file's committed blocks, and then changes it as each later step does in place.
    private static IEnumerable<byte[]> StatesOnDisk(byte[] image, string name, int length, IEnumerable<FileStep> later)
    {
        yield return image;

        // Blocks past this offset no longer belong to the file. Appends allocate new ones.
        int ownedEnd = image.Length;
        foreach (var step in later)
        {
            if (step.Name != name)
            {
                if (step.NewName == name)
                    yield break;
                continue;
            }

            switch (step.Act)
            {
                case FileAct.Rename:
                    name = step.NewName;
                    break;
                case FileAct.Delete or FileAct.Create:
                    yield break;
                case FileAct.Truncate:
                    length = step.LengthBytes;
                    ownedEnd = Math.Min(ownedEnd, BlocksOf(length) * BlockBytes);
                    image.AsSpan(Math.Min(length, ownedEnd)..ownedEnd).Clear();
                    yield return image;
                    break;
                case FileAct.Append:
                    int end = Math.Min(ownedEnd, length + step.LengthBytes);
                    Pattern.Fill(image.AsSpan(Math.Min(length, end)..end), step.Seed, 0);
                    length += step.LengthBytes;
                    yield return image;
                    break;
            }
        }
    }

    private static int BlocksOf(int lengthBytes) => (lengthBytes + BlockBytes - 1) / BlockBytes;

    private static ReadOnlySpan<byte> BlockOf(byte[] bytes, int block) =>
        bytes.AsSpan(block * BlockBytes, Math.Min(BlockBytes, bytes.Length - (block * BlockBytes)));
}
