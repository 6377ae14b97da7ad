using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Files;

namespace ScoutFs.Archiver.Tests.Files;

/// <summary>Files are sorted by their objects, also beyond the memory limit.</summary>
internal sealed class StoreOrderTests
{
    [Test]
    public void Batches_OfMoreFilesThanFitInMemory_KeepPathsAndDoNotSplitObjects()
    {
        string padding = new('k', 20_000);
        var files = Enumerable.Range(0, 2000).Select(i => new NamedFile($"ä\udc80{i}", (ulong)i, i % 3 == 0)).ToList();
        using var order = new StoreOrder();
        files.ForEach(file => order.Add($"{file.Ino % 10}{padding}", file));
        Assert.That(order.ReadBatches(300).ToList(), Is.EqualTo(files.OrderBy(file => file.Ino % 10).Chunk(400)));
    }
}
