using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The table of object kinds is consistent, and no write bypasses it.</summary>
internal sealed class ObjectKindTests
{
    [Test]
    public void Find_KeyOfEachRow_ReturnsThatRow() => Assert.That(
        ObjectKind.All.Select(kind => ObjectKind.Find(kind.PrefixOf(1) + (kind == ObjectKind.Map ? "0/a.1.map" : ""))),
        Is.EqualTo(ObjectKind.All));

    [Test]
    public void ArchivedData_OfEachKind_KeepsItsVersionsAndReachesTape() => Assert.That(
        ObjectKind.All.Where(kind => kind.IsArchivedData && (kind.Rewrite != Rewrite.Never || kind.Tape == OnTape.No)),
        Is.Empty);

    [Test]
    public void Write_OfAnUnknownKind_Fails([Values("head", "volumes/1/head2", "volumes/1/new/a")] string key)
    {
        using var medium = new SimulatedStore();
        using var store = new StoreConnection("memory", null, () => medium);
        Assert.That(() => store.Create(key, 0), Throws.InvalidOperationException);
    }
}
