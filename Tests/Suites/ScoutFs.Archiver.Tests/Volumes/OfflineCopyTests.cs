using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Volumes;

/// <summary>A copy of an earlier version serves a file that fallocate has grown, and no other.</summary>
internal sealed class OfflineCopyTests
{
    [TestCase(7, 7, 5001, 2, ExpectedResult = true, Description = "fallocate")]
    [TestCase(7, 8, 90000, 2, ExpectedResult = false, Description = "overwritten, extended and released")]
    [TestCase(0, 7, 90000, 2, ExpectedResult = false, Description = "a tag without data_seq proves nothing")]
    [TestCase(7, 8, 90000, 22, ExpectedResult = false, Description = "appended to and released")]
    [TestCase(0, 8, 5000, 2, ExpectedResult = false, Description = "overwritten and released")]
    public bool Copy_OfAnEarlierVersion_IsUsed(int taggedSeq, int dataSeq, int size, int offlineBlocks) =>
        IsUsed(taggedSeq, dataSeq, size, offlineBlocks, wasOnline: false);

    [Test]
    public void Copy_OfAFileThatWasOverwrittenExtendedAndReleasedInPart_IsNotUsed() =>
        Assert.That(IsUsed(7, 8, 90000, 2, wasOnline: true), Is.False);

    private static bool IsUsed(int taggedSeq, int dataSeq, int size, int offlineBlocks, bool wasOnline)
    {
        var copy = new CopyRecord { Key = "key", Version = 2, Size = 5000, Bytes = 5000, Sha256 = "" };
        var inode = new InodeState
        {
            Ino = 10,
            Mode = 0x81a4,
            Size = (ulong)size,
            DataVersion = 3,
            DataSeq = (ulong)dataSeq,
            OfflineBlocks = (ulong)offlineBlocks,
        };
        var tag = new FileTag { Copy = copy, DataSeq = (ulong)taggedSeq };
        var file = new InodeDescription(inode, [], new Dictionary<string, byte[]>(), tag, copy, wasOnline);
        return OfflineCopy.Of(file) is not null;
    }
}
