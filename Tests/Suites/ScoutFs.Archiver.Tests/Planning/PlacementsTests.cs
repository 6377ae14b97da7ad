using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>The stores of a file, and what they mean for its release.</summary>
internal sealed class PlacementsTests
{
    private static readonly CopyRecord Copy = new() { Key = "key", Version = 1, Size = 1, Sha256 = "" };

    [TestCase("1:b 2:c", "c")]
    [TestCase("1: 2:c", "c")]
    [TestCase("1:b 2:", null)]
    [TestCase("1:a 2:c 2:b", "b c")]
    [TestCase("2: 2:b", null)]
    public void Stores_OfACopy_AreThoseOfAllRecordsOfItsLastState(string history, string? stores)
    {
        var records = history.Split(' ').Select(text => RecordOf((ulong)(text[0] - '0'), 0) with
        {
            Placement = text.Length > 2 ? new Placement { Stores = text[2..] } : null,
        });
        Assert.That(Placement.Of([.. records], Copy)?.Stores, Is.EqualTo(stores));
    }

    [Test]
    public void Period_OfARecordWithATwin_BeginsWithTheNextState()
    {
        InodeRecord[] records =
        [
            RecordOf(1, 10) with { Placement = new() { KeepDays = 1 } }, RecordOf(1, 11), RecordOf(2, 500),
        ];
        var history = InodeHistory.Of(
            records, new(1000, ulong.MaxValue), one => new(one.Placement is null ? 1000 : 100, ulong.MaxValue));
        Assert.That(history.Kept, Is.EqualTo([records[0], records[2]]));
        Assert.That(InodeHistory.FindNextExpiry(history.Kept, _ => 900), Is.EqualTo(1400));
    }

    [TestCase("a", 3, 0, "", 1, null)]
    [TestCase("c", 3, 0, "", 2, null)]
    [TestCase("b c", 1, 1, "", 1, null)]
    [TestCase("a", 2, 2, "", 2, "requires 2 copies")]
    [TestCase("c", 3, 0, "b", 2, "requires a copy in \"b\"")]
    [TestCase("b x", 3, 0, "", 2, "no store \"x\"")]
    public async Task Release_OfAPlacedFile_KeepsTheMeaningOfTheConfiguration(
        string placed, int copies, int stated, string named, int required, string? conflict)
    {
        var site = await SimulatedSite.BeginAsync("abc", hasContainers: false);
        var file = site.Release with
        {
            Copies = copies,
            StatedCopies = stated,
            Stores = named == "" ? [] : [named],
            Placement = new() { Stores = placed },
        };
        var stores = site.Contents.Store.Set;
        Assert.That(file.RequiredCopies(stores), Is.EqualTo(required));
        Assert.That(file.FindConflict(stores), conflict is null ? Is.Null : Does.Contain(conflict));
    }

    [Test]
    public async Task Rule_WithStores_RaisesOnlyFormat5([Values(4, 5)] int format)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false, format);
        var failure = await Attempt.OnStoreAsync(() => FormatUpgrade.AllowPlacementAsync(site.Contents.Store, default));
        Assert.That(await site.ReplicateAsync());
        Assert.That(failure?.Message, format == 4 ? Does.Contain("upgrade") : Is.Null);
        foreach (var disk in site.Disks.Values)
            Assert.That(await StoreMark.ReadFormatAsync(disk, default), Is.EqualTo(format == 4 ? 4 : 6));
    }

    private static InodeRecord RecordOf(ulong seq, long time) => new() { Ino = 2, Seq = seq, Time = time, Copy = Copy };
}
