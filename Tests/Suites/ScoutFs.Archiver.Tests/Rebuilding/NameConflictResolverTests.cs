using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Rebuilding;

namespace ScoutFs.Archiver.Tests.Rebuilding;

/// <summary>A rebuilt volume has under each name what was there last.</summary>
internal sealed class NameConflictResolverTests
{
    [Test]
    public void Name_ThatAnotherFileWasRenamedOver_BelongsToThatOne([Values] bool isOldFirst)
    {
        var old = Record(isOldFirst ? 10UL : 20, seq: 100, "letter", "other name");
        var saved = Record(isOldFirst ? 20UL : 10, seq: 200, "letter");
        var names = Decide(old, saved, Record(30, seq: 300, "third"));
        Assert.That(names.Holds(saved, saved.Links[0]));
        Assert.That(names.Holds(old, old.Links[0]), Is.False);
        Assert.That(names.Holds(old, old.Links[1]), "Nobody else has it");
    }

    [Test]
    public void Names_OfDifferentDirectories_AreNotContested()
    {
        var first = Record(10, seq: 1, "same");
        var second = Record(11, seq: 2, "same");
        second = second with { Links = [second.Links[0] with { Directory = 5 }] };
        var names = Decide(first, second);
        Assert.That(names.AnyContested, Is.False);
        Assert.That(names.Holds(first, first.Links[0]));
    }

    [Test]
    public void Names_OfManyDirectories_AreNotTakenForEachOther()
    {
        var records = (
            from directory in Enumerable.Range(1024, 100)
            from file in Enumerable.Range(0, 100)
            let link = new LinkRecord { Directory = (ulong)directory, Name = $"{(100 * directory) + file}" }
            let other = link with { Name = $"{directory % 10}{file:d2}" }
            select new InodeRecord { Ino = (ulong)file, Seq = (ulong)directory, Time = 0, Links = [link, other] })
            .ToArray();
        var names = Decide(records);
        Assert.That(records.SelectMany(record => record.Links.Where(link => !names.Holds(record, link))), Is.Empty);
    }

    private static NameConflictResolver Decide(params InodeRecord[] records)
    {
        var names = new NameConflictResolver();
        foreach (var record in records)
            names.See(record);
        foreach (var record in records)
            names.Register(record);
        return names;
    }

    private static InodeRecord Record(ulong ino, ulong seq, params string[] names) => new()
    {
        Ino = ino,
        Seq = seq,
        Time = 0,
        Links = [.. names.Select(name => new LinkRecord { Directory = 1, Name = name })],
    };
}
