using NUnit.Framework;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Volume.Data;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Reads of a file while a write to it is blocked.</summary>
internal sealed class PendingWriteOverlayTests
{
    [Test]
    public void Write_ThatBlocksDuringAPinnedRead_IsPartOfTheReply()
    {
        using var cache = new FileCache(1 << 20);
        var state = new ContentState(1, 1, 1, 3);
        cache.Keep(state, 0, "abc"u8);
        var (overlay, pinned, target, read) = (new PendingWriteOverlay(), new PinnedChunks(), new byte[3], 3);
        Assert.That(cache.TryRead(state, 0, target, pinned));

        _ = overlay.Add(state.Ino, 1, "X"u8.ToArray());

        Assert.That(overlay.TryShow(state.Ino, before: null, 0, target, pinned, ref read));
        Assert.That(target, Is.EqualTo("aXc"u8.ToArray()));
        Assert.That(pinned.Count, Is.Zero);
    }
}
