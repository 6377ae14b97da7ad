using System;
using System.IO;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The tests of every store, on a directory.</summary>
[TestFixture("plain")]
[TestFixture("encrypted")]
[TestFixture("watched")]
[TestFixture("reserve")]
[TestFixture("rewriting")]
[TestFixture("segmented")]
[TestFixture("tape")]
[TestFixture("throttled")]
internal sealed class DirectoryObjectStoreTests(string wrapper) : ObjectStoreTests(wrapper)
{
    private string _directory = "";

    [TearDown]
    public void Delete() => Directory.Delete(_directory, recursive: true);

    protected override IObjectStore OpenMedium() =>
        new DirectoryStore(
            _directory = Directory.CreateTempSubdirectory("scoutfs-store-").FullName, TimeProvider.System);

    protected override void AssertNoRemains(int objectCount) =>
        Assert.That(Directory.GetFiles(_directory, "*", SearchOption.AllDirectories), Has.Length.EqualTo(objectCount));
}
