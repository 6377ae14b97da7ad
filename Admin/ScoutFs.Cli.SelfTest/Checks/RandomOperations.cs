using System;
using System.IO;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Applies seeded random operations to a file and to an array, and compares the two.</summary>
internal static class RandomOperations
{
    private const int MaxSizeBytes = 512 << 10;

    /// <summary>On one mount.</summary>
    public static void Run(CheckContext test) => Run(test, test.Root, operations: 2000);

    /// <summary>Makes each operation through one of two handles.</summary>
    /// <param name="test">The first handle is in its directory.</param>
    /// <param name="secondRoot">The directory of the second handle.</param>
    /// <param name="operations">How many.</param>
    public static void Run(CheckContext test, string secondRoot, int operations)
    {
        string[] paths = [test.PathOf("f"), Path.Join(secondRoot, "f")];
        var random = test.Random;
        byte[] model = new byte[MaxSizeBytes];
        int size = 0;
        OsFiles.Put(paths[0], []);
        var files = new SafeFileHandle?[2];
        try
        {
            for (int step = 1; step <= operations; step++)
            {
                test.Token.ThrowIfCancellationRequested();
                int side = random.NextInt32(2);
                var file = files[side] ??= OsFiles.Open(paths[side]);

                // A quarter of the operations are aligned to blocks.
                int mask = random.NextInt32(4) == 0 ? -OsFiles.BlockBytes : -1;
                int offset = random.NextInt32(MaxSizeBytes) & mask;
                int count = Math.Max(1, random.NextInt32(random.NextInt32(2) == 0 ? 300 : 70_000) & mask);
                count = Math.Min(count, MaxSizeBytes - offset);
                string what = $"operation {step} of --seed {test.Settings.Seed}";
                switch (random.NextInt32(100))
                {
                    case < 40:
                        random.Fill(model.AsSpan(offset, count));
                        RandomAccess.Write(file, model.AsSpan(offset, count), offset);
                        size = Math.Max(size, offset + count);
                        break;
                    case < 80:
                        var expected = model.AsSpan(offset, Math.Clamp(size - offset, 0, count));
                        Expect.Bytes(OsFiles.Read(file, offset, count), expected, $"{what}, read at {offset}");
                        break;
                    case < 90:
                        RandomAccess.SetLength(file, offset);
                        model.AsSpan(offset).Clear();
                        size = offset;
                        break;
                    case < 91:
                        OsFiles.Flush(file);
                        break;
                    case < 95:
                        file.Dispose();
                        file = files[side] = OsFiles.Open(paths[side]);
                        break;
                    default:
                        Expect.Contents(file, model.AsSpan(0, size), $"{what}, whole file");
                        break;
                }

                Expect.Equal(RandomAccess.GetLength(file), size, $"{what}, size");
            }
        }
        finally
        {
            Array.ForEach(files, file => file?.Dispose());
        }

        foreach (string path in paths)
            Expect.Contents(path, model.AsSpan(0, size), $"after all operations of --seed {test.Settings.Seed}");
    }
}
