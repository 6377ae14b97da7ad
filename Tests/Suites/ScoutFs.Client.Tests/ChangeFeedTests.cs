using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>The change feed of a mounted volume.</summary>
[CancelAfter(180_000)]
internal sealed class ChangeFeedTests
{
    [Test]
    public async Task ReadChanges_ResumedFromTheStoredText_TellsEachChangeOnce(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (_, first) = await SharedMount.MakeFileAsync(volume, "feed-1", [1]);
        string stored = "";
        await foreach (var batch in volume.ReadChangesAsync(ChangeKind.Contents, cancellationToken: cancellationToken))
        {
            stored = batch.Next.ToString();
            if (batch.Changes.Any(change => change.Ino == first))
                first = 0;
        }

        Assert.That(first, Is.Zero, "The first file did not come.");
        var (_, second) = await SharedMount.MakeFileAsync(volume, "feed-2", [1]);
        var (_, third) = await SharedMount.MakeFileAsync(volume, "feed-3", [1]);
        var found = new List<ulong>();
        await foreach (var batch in volume.ReadChangesAsync(
            ChangeKind.Contents, ChangeCursor.Parse(stored), follows: true, cancellationToken))
        {
            found.AddRange(batch.Changes.Select(change => change.Ino));
            if (found.Contains(third))
                break;
        }

        Assert.That(found, Is.EqualTo(new[] { second, third }));
    }

    [Test]
    public async Task ReadChanges_FromAPlaceOfAnotherFeed_IsRefused(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var ofContents = ChangeCursor.Parse($"{volume.Fsid:x16}-Contents-5-0");
        var ofAnotherVolume = ChangeCursor.Parse($"{volume.Fsid + 1:x16}-Anything-5-0");
        foreach (var cursor in new[] { ofContents, ofAnotherVolume })
        {
            var refusal = Assert.Throws<ArgumentException>(
                () => volume.ReadChangesAsync(ChangeKind.Anything, cursor, cancellationToken: cancellationToken));
            Assert.That(refusal!.Message, Does.Contain("another volume or feed"));
        }
    }

    [TestCase("")]
    [TestCase("5")]
    [TestCase("00000000000000ff-Contents-5")]
    [TestCase("00000000000000ff-7-5-0")]
    [TestCase("00000000000000ff-Contents--5-0")]
    public void Parse_OfAnythingElse_SaysSo(string text) =>
        Assert.That(() => ChangeCursor.Parse(text), Throws.TypeOf<FormatException>());

    [Test]
    public void Parse_OfItsOwnText_IsTheSamePlace()
    {
        const string text = "00000000000000ff-Anything-18446744073709551615-7";
        var read = ChangeCursor.Parse(text + "\n");
        Assert.That(read.ToString(), Is.EqualTo(text));
        Assert.That(ChangeCursor.Parse(text), Is.EqualTo(read));
    }
}
