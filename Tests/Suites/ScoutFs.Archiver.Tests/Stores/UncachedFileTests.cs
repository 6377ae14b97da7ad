using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Files;

namespace ScoutFs.Archiver.Tests.Stores;

public sealed class UncachedFileTests
{
    private const int FileBytes = (9 << 20) + 5;

    [TestCase(0, null)]
    [TestCase(4095, 2L)]
    [TestCase(1, 5L << 20)]
    [TestCase(FileBytes - 3, 100L)]
    [TestCase(FileBytes + 1, null)]
    public async Task Range_AtAnyAlignment_IsReadExactly(int offset, long? length)
    {
        byte[] bytes = new byte[FileBytes], buffer = new byte[100_001];
        new Random(1).NextBytes(bytes);
        string path = Path.GetTempFileName();
        await File.WriteAllBytesAsync(path, bytes);
        using var read = new MemoryStream();
        using (var file = new UncachedFile(path, offset, length))
        {
            File.Delete(path);
            for (int count; (count = await file.ReadAsync(buffer, default)) > 0;)
                read.Write(buffer, 0, count);
        }

        Assert.That(read.ToArray().SequenceEqual(bytes.Skip(offset).Take((int)(length ?? FileBytes)).ToArray()));
    }
}
