using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Format;

/// <summary>How copies are stored, so that no archiver deletes or forgets one that is needed.</summary>
internal sealed class CopyRecordTests
{
    private static readonly CopyRecord Plain = new()
    {
        Key = ArchiveKeys.OfContents(1, 10, 2),
        Version = 2,
        Size = 5,
        Bytes = 5,
        Sha256 = "ab",
    };

    [Test]
    public void Member_Stored_LacksTheKeyThatFormat1Requires()
    {
        var tag = new FileTag { Copy = Plain with { Offset = 512 } };
        Assert.That(JsonNode.Parse(tag.ToBytes())!["copy"]!["key"], Is.Null);
        Assert.That(FileTag.TryParse(tag.ToBytes()), Is.EqualTo(tag));
    }

    [Test]
    public void BorrowedCopy_Stored_IsNoCopyToAnOlderArchiver()
    {
        var tag = new FileTag { Copy = Plain, IsBorrowed = true };
        Assert.That(JsonNode.Parse(tag.ToBytes())!["copy"], Is.Null);
        Assert.That(FileTag.TryParse(tag.ToBytes()), Is.EqualTo(tag));
    }

    [Test]
    public async Task TwoCopies_OfTheLastStateInOneSecond_BothStayInTheCatalogue()
    {
        using var store = new SimulatedStore();
        var record = new InodeRecord { Ino = 10, Seq = 7, Time = 100, Copy = Plain };
        foreach (var one in new[] { record, record with { Copy = Plain with { Key = "twin" } }, record })
            await CatalogueWriter.AppendAsync(store, 1, [one], default, default);
        var parts = await CatalogueReader.ListAsync(store, 1, default);
        var records = await CatalogueReader.ReadAsync(store, parts, null, default).ToListAsync();
        Assert.That(
            InodeHistory.Of(records, new RetentionLimit(200, ulong.MaxValue)).Kept.Select(kept => kept.Copy!.Key),
            Is.EquivalentTo(new[] { Plain.Key, "twin" }));
    }
}
