using System;
using System.IO;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>File data reads back as it was written, on both systems.</summary>
internal static class DataChecks
{
    private const int Block = OsFiles.BlockBytes;
    private const int Mebibyte = 1 << 20;

    public static Check[] All =>
    [
        new("data.sizes", Sizes),
        new("data.overwrite", Overwrite),
        new("data.holes", Holes),
        new("data.large-offset", LargeOffset),
        new("data.truncate", Truncate),
        new("data.append", Append),
        new("data.two-handles", TwoHandles),
        new("data.unbuffered", Unbuffered),
        new("data.flush", Flush),
        new("data.mapped", Mapped),
        new("data.random-operations", RandomOperations.Run),
    ];

    private static void Sizes(CheckContext test)
    {
        int[] sizes = [0, 1, 511, 512, Block - 1, Block, Block + 1, 65_535, 65_537, Mebibyte, (3 * Mebibyte) + 7];
        var files = Array.ConvertAll(sizes, size => (Path: test.PathOf($"f{size}"), Bytes: test.Bytes(size)));
        foreach (var (path, bytes) in files)
            OsFiles.Put(path, bytes);
        foreach (var (path, bytes) in files)
        {
            Expect.Equal(new FileInfo(path).Length, bytes.Length, "size by name");
            Expect.Contents(path, bytes, $"file of {bytes.Length} bytes");
            using var file = OsFiles.Open(path);
            Expect.Bytes(OsFiles.Read(file, bytes.Length + Block, 1), [], "read past EOF");
        }
    }

    private static void Overwrite(CheckContext test)
    {
        byte[] model = test.Bytes(2 * Mebibyte);
        using var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        RandomAccess.Write(file, model, 0);
        OsFiles.Flush(file);
        (int, int)[] ranges = [(0, 1), (Block - 1, 2), (3 * Block, Block), (70_001, 100_003), (Mebibyte - 5, Mebibyte)];
        foreach (var (offset, count) in ranges)
        {
            test.Bytes(count).CopyTo(model, offset);
            RandomAccess.Write(file, model.AsSpan(offset, count), offset);
            Expect.Contents(file, model, $"after overwriting {count} bytes at {offset}");
        }

        file.Dispose();
        Expect.Contents(test.PathOf("f"), model, "after reopening");
    }

    private static void Holes(CheckContext test)
    {
        // Blocks that were just freed must not show through the holes.
        using (var old = OsFiles.Open(test.PathOf("old"), FileMode.CreateNew))
        {
            RandomAccess.Write(old, test.Bytes(Mebibyte), 0);
            OsFiles.Flush(old);
        }

        Expect.Succeeds(OsFiles.Delete(test.PathOf("old")), "delete");
        byte[] model = new byte[(2 * Mebibyte) + 100];
        using (var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew))
        {
            foreach (int offset in new[] { Mebibyte + 17, 2 * Mebibyte, 5000 })
            {
                test.Bytes(100).CopyTo(model, offset);
                RandomAccess.Write(file, model.AsSpan(offset, 100), offset);
            }

            Expect.Contents(file, model, "file with holes");
            OsFiles.Flush(file);
        }

        Expect.Contents(test.PathOf("f"), model, "file with holes, reopened");
    }

    private static void LargeOffset(CheckContext test)
    {
        const long Offset = (1L << 32) - 100;
        string path = test.PathOf("f");
        using var file = OsFiles.Open(path, FileMode.CreateNew);

        // Without proof that holes take no space, the write below could allocate 4 GiB.
        if (OperatingSystem.IsWindows())
            _ = Win32.SetSparse(file);
        RandomAccess.Write(file, [1], 8 * Mebibyte);
        OsFiles.Flush(file);
        long allocatedBytes = OperatingSystem.IsWindows()
            ? Win32.StandardOf(file).AllocatedBytes
            : Libc.StatusOf(path).AllocatedBytes;
        if (allocatedBytes >= 4 * Mebibyte)
            throw CheckStoppedException.Skip("the file is not sparse, so the check would need 4 GiB");
        byte[] bytes = test.Bytes(200);
        RandomAccess.Write(file, bytes, Offset);
        Expect.Equal(RandomAccess.GetLength(file), Offset + 200, "size after a write across 4 GiB");
        Expect.Bytes(OsFiles.Read(file, Offset - 50, 300), [.. new byte[50], .. bytes], "data across 4 GiB");
        Expect.Bytes(OsFiles.Read(file, 0, Block), new byte[Block], "start of the file");
    }

    private static void Truncate(CheckContext test)
    {
        string path = test.PathOf("f");
        foreach (int size in new[] { 70_001, 2 * Block, 1, 0 })
        {
            byte[] bytes = test.Bytes(200_000);
            using (var file = OsFiles.Open(path, FileMode.Create))
            {
                RandomAccess.Write(file, bytes, 0);
                OsFiles.Flush(file);
                RandomAccess.SetLength(file, size);
                Expect.Contents(file, bytes.AsSpan(0, size), $"after truncating to {size}");
                RandomAccess.SetLength(file, bytes.Length);
                bytes.AsSpan(size).Clear();
                Expect.Contents(file, bytes, $"after truncating to {size} and extending");
            }

            Expect.Contents(path, bytes, $"after truncating to {size}, extending and reopening");
        }

        foreach (var mode in new[] { FileMode.Create, FileMode.Truncate })
        {
            OsFiles.Put(path, test.Bytes(5000));
            OsFiles.Open(path, mode).Dispose();
            Expect.Contents(path, [], $"after open ({mode})");
        }
    }

    private static void Append(CheckContext test)
    {
        string path = test.PathOf("f");
        byte[] model = test.Bytes(10);
        OsFiles.Put(path, model);
        using var first = OsFiles.Open(path, options: OpenOptions.Append);
        using var second = OsFiles.Open(path, options: OpenOptions.Append);
        for (int round = 0; round < 20; round++)
        {
            byte[] bytes = test.Bytes(1 + (round * 517));
            RandomAccess.Write(round % 2 == 0 ? first : second, bytes, 0);
            model = [.. model, .. bytes];
        }

        Expect.Contents(path, model, "after appends through two handles");
    }

    private static void TwoHandles(CheckContext test)
    {
        using var writer = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        using var reader = OsFiles.Open(test.PathOf("f"), options: OpenOptions.ReadOnly);
        foreach (int size in new[] { 100, 100, 9000, 50, 300_000 })
        {
            byte[] bytes = test.Bytes(size);
            RandomAccess.Write(writer, bytes, 0);
            RandomAccess.SetLength(writer, size);
            Expect.Contents(reader, bytes, "read through another handle");
        }
    }

    private static void Unbuffered(CheckContext test)
    {
        string path = test.PathOf("f");
        byte[] model = test.Bytes(Mebibyte);
        var buffer = OsFiles.AlignedBuffer(Mebibyte).Span;
        using var direct = OsFiles.Open(path, FileMode.CreateNew, OpenOptions.Unbuffered);
        using var buffered = OsFiles.Open(path);
        model.CopyTo(buffer);
        RandomAccess.Write(direct, buffer, 0);
        Expect.Contents(buffered, model, "buffered read after an unbuffered write");

        test.Bytes(Block).CopyTo(buffer);
        buffer[..Block].CopyTo(model.AsSpan(5 * Block));
        RandomAccess.Write(direct, buffer[..Block], 5 * Block);
        Expect.Contents(buffered, model, "buffered read after an unbuffered overwrite");

        test.Bytes(9000).CopyTo(model, 12_345);
        RandomAccess.Write(buffered, model.AsSpan(12_345, 9000), 12_345);
        Expect.Bytes(buffer[..RandomAccess.Read(direct, buffer, 0)], model, "unbuffered read after a buffered write");

        RandomAccess.SetLength(buffered, 5000);
        Expect.Bytes(buffer[..RandomAccess.Read(direct, buffer, 0)], model.AsSpan(0, 5000), "unbuffered read to EOF");
    }

    private static void Flush(CheckContext test)
    {
        foreach (var options in new[] { OpenOptions.None, OpenOptions.WriteThrough })
        {
            string path = test.PathOf($"f{options}");
            byte[] bytes = test.Bytes(16 * Block);
            using (var file = OsFiles.Open(path, FileMode.CreateNew, options))
            {
                RandomAccess.Write(file, bytes, 0);
                if (options == OpenOptions.None)
                    OsFiles.Flush(file);
            }

            using var direct = OsFiles.Open(path, options: OpenOptions.Unbuffered);
            var buffer = OsFiles.AlignedBuffer(bytes.Length).Span;
            string what = options == OpenOptions.None ? "a flush" : "a write-through write";
            Expect.Bytes(buffer[..RandomAccess.Read(direct, buffer, 0)], bytes, $"unbuffered read after {what}");
        }
    }

    private static void Mapped(CheckContext test)
    {
        string path = test.PathOf("f");
        byte[] model = test.Bytes(100_000);
        OsFiles.Put(path, model);
        using (var file = OsFiles.Open(path))
        using (var view = new MappedView(file, path))
        {
            Expect.Bytes(view.Load(0, model.Length), model, "mapping of an existing file");
            test.Bytes(10_000).CopyTo(model, 4000);
            view.Store(4000, model.AsSpan(4000, 10_000));
            view.Flush();
            Expect.Contents(file, model, "read after a flushed store");

            test.Bytes(5000).CopyTo(model, 50_000);
            RandomAccess.Write(file, model.AsSpan(50_000, 5000), 50_000);
            Expect.Bytes(view.Load(0, model.Length), model, "mapping after a write");

            // The last, partial page, stored after the handle is closed and never flushed explicitly.
            file.Dispose();
            test.Bytes(100).CopyTo(model, 99_900);
            view.Store(99_900, model.AsSpan(99_900));
        }

        Expect.Contents(path, model, "after unmapping");
    }
}
