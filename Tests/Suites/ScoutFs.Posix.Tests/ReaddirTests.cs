using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Listing directories, also while they change.</summary>
public sealed class ReaddirTests : PosixTests
{
    [Test]
    public void Listing_OfEveryKind_AgreesWithStat()
    {
        Dir.Write("file");
        Dir.Mkdir("folder").Ok();
        Dir.Symlink("file", "link").Ok();
        Dir.Mknod("fifo", FileType.Fifo).Ok();
        Dir.Mknod("socket", FileType.Socket).Ok();
        Dir.Link("file", "second name").Ok();
        using var listing = new Listing(Dir);
        DirectoryEntry[] entries = [.. listing.Rest()];
        Assert.That(entries, Has.Length.EqualTo(8));
        foreach (DirectoryEntry entry in entries)
        {
            FileStatus status = Dir.Stat(entry.Name);
            Assert.That((entry.Type, entry.Ino), Is.EqualTo((status.Type, status.Ino)), entry.Name);
        }

        Assert.That(entries.Select(entry => entry.Name), Does.Contain(".").And.Contains(".."));
    }

    [Test]
    public void Position_OfEachEntry_ContinuesBehindIt()
    {
        for (int i = 0; i < 36; i++)
            Dir.Write($"name {i}");
        using var listing = new Listing(Dir);
        DirectoryEntry[] all = [.. listing.Rest()];
        Assert.That(all, Has.Length.EqualTo(38));
        for (int i = 0; i < all.Length; i++)
        {
            listing.Seek(all[i].Next);
            Assert.That(listing.Rest(), Is.EqualTo(all[(i + 1)..]), $"behind {all[i]}");
        }

        // A hole in the middle changes no position. Names that went after the start of a listing may still be in it.
        for (int i = 10; i < 20; i++)
            Dir.Unlink(all[i].Name).Ok();
        listing.Seek(all[5].Next);
        Assert.That(
            listing.Rest().Select(entry => entry.Name).Except(all[10..20].Select(entry => entry.Name)),
            Is.EqualTo(all[6..10].Concat(all[20..]).Select(entry => entry.Name)));
        listing.Seek(0);
        Assert.That(listing.Rest().Count(), Is.EqualTo(28));
    }

    [Test]
    public void Buffer_OfAnySize_ListsAllOnceOrIsTooSmall()
    {
        string[] names = [.. Enumerable.Range(0, 200).Select(i => new string((char)('a' + i % 26), 1 + i))];
        foreach (string name in names)
            Dir.Write(name);
        foreach (int size in new[] { 280, 300, 555, 1024, 4096, 65_536 })
        {
            using var listing = new Listing(Dir, size);
            Assert.That(
                listing.Rest().Select(entry => entry.Name), Is.EquivalentTo(names.Append(".").Append("..")), $"{size}");
        }

        using var tiny = new Listing(Dir, 10);
        tiny.TryNext(out _).Is(EINVAL);
    }

    [Test]
    public void Folder_OfTenThousandNames_IsListedLookedUpAndRemoved()
    {
        const int Count = 10_000;
        for (int i = 0; i < Count; i++)
            Dir.Write($"file number {i}");
        IReadOnlyList<string> names = Dir.List();
        Assert.That(names.Distinct().Count(), Is.EqualTo(Count));
        Assert.That(names, Has.Count.EqualTo(Count));
        for (int i = 0; i < Count; i += 97)
            Assert.That(Dir.Stat($"file number {i}").Size, Is.Zero);
        Dir.TryStat($"file number {Count}", out _).Is(ENOENT);
        Dir.Rename("file number 5000", "file number 5000 with another name").Ok();
        Assert.That(Dir.List(), Has.Count.EqualTo(Count));
    }

    [Test]
    public void Removal_WhileListing_ReachesEverything()
    {
        const int Count = 2000;
        for (int i = 0; i < Count; i++)
            Dir.Write($"{i}");
        using var listing = new Listing(Dir, 1024);
        int removed = 0;
        foreach (DirectoryEntry entry in listing.Rest())
        {
            if (entry.Name is "." or "..")
                continue;
            Dir.Unlink(entry.Name).Ok();
            removed++;
        }

        Assert.That((removed, Dir.List().Count), Is.EqualTo((Count, 0)));
    }

    [Test]
    public void Listing_WhileOthersComeAndGo_ShowsTheRestOnce([Values(300, 1024, 32_768)] int bufferBytes)
    {
        const int Count = 3000;
        string[] staying = [.. Enumerable.Range(0, Count).Select(i => $"staying {i}")];
        foreach (string name in staying)
            Dir.Write(name);
        for (int i = 0; i < Count; i += 3)
        {
            Dir.Write($"going {i}");
            Dir.Write($"moving {i}");
        }

        using var listing = new Listing(Dir, bufferBytes);
        var random = new Random(bufferBytes);
        var seen = new List<string>();
        int turn = -1;
        for (IReadOnlyList<DirectoryEntry> entries = listing.Next(); entries.Count > 0; entries = listing.Next())
        {
            turn++;
            seen.AddRange(entries.Select(entry => entry.Name));
            if (turn >= 1000)
                continue;
            Dir.Write($"coming {turn}");
            int number = random.Next(Count / 3) * 3;
            _ = Dir.Unlink($"going {number}");
            _ = Dir.Rename($"moving {number}", $"moved {number}");
        }

        Assert.That(seen.Where(name => name.StartsWith("staying", StringComparison.Ordinal)), Is.EquivalentTo(staying));
        Assert.That(seen.Count(name => name is "." or ".."), Is.EqualTo(2));
    }

    [TestCase(5, 32_768)]
    [TestCase(300, 1024)]
    public void Listing_WhileEveryEntryIsRenamed_Ends(int count, int bufferBytes)
    {
        for (int i = 0; i < count; i++)
            Dir.Write($"{i}");
        using var listing = new Listing(Dir, bufferBytes);
        int seen = 0;
        for (IReadOnlyList<DirectoryEntry> entries = listing.Next(); entries.Count > 0; entries = listing.Next())
        {
            foreach (string name in entries.Select(entry => entry.Name).Where(name => name is not "." and not ".."))
            {
                Dir.Rename(name, name + " again").Ok();
                Dir.Rename(name + " again", name).Ok();
                Assert.That(++seen, Is.LessThan(10 * count));
            }
        }

        Assert.That(seen, Is.AtLeast(count));
    }

    [Test]
    public void Listing_WhileNamesAreReplaced_HasEachOnce()
    {
        string[] names = [.. Enumerable.Range(0, 300).Select(i => $"name{i}")];
        foreach (string name in names)
            Dir.Write(name);
        using var listing = new Listing(Dir, 1024);
        var seen = listing.Next().ToList();
        for (int i = 0; i < names.Length; i += 10)
        {
            Dir.Write("new");
            Dir.Rename("new", names[i]).Ok();
        }

        seen.AddRange(listing.Rest());
        Assert.That(seen.Select(entry => entry.Name).Where(name => name[0] != '.'), Is.EquivalentTo(names));
    }

    [Test]
    public void Listings_OfSeveralThreads_HaveTheNamesCreatedBefore()
    {
        for (int i = 0; i < 10; i++)
            Dir.Write($"{i}");
        _ = Parallel.For(0, 4, thread =>
        {
            string name = $"thread{thread}";
            for (int i = 0; i < 200; i++)
            {
                Dir.Write(name);
                using var listing = new Listing(Dir, 256);
                Assert.That(listing.Rest().Count(entry => entry.Name == name), Is.EqualTo(1));
                Dir.Unlink(name).Ok();
            }
        });
    }

    [Test]
    public void Listing_ThatAnEarlierOneOvertakes_LacksTheNamesRemovedBefore()
    {
        for (int i = 0; i < 60; i++)
            Dir.Write($"{i}");
        using Listing earlier = new(Dir, 1024), later = new(Dir, 128);
        string removed = earlier.Next().Last(entry => entry.Name[0] != '.').Name;
        Dir.Unlink(removed).Ok();
        var seen = later.Next().ToList();
        Assert.That(earlier.Rest().Count(), Is.Positive);
        seen.AddRange(later.Rest());
        Assert.That(seen.ConvertAll(entry => entry.Name), Has.Count.EqualTo(61).And.No.Member(removed));
    }

    [Test]
    public void Rewinding_AfterChanges_ShowsThem()
    {
        Dir.Write("old");
        using var listing = new Listing(Dir);
        Assert.That(listing.Rest().Count(), Is.EqualTo(3));
        Dir.Write("new");
        Dir.Unlink("old").Ok();
        listing.Seek(0);
        Assert.That(listing.Rest().Select(entry => entry.Name), Is.EquivalentTo(new[] { ".", "..", "new" }));
    }
}
