using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Transport;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Commands and results of a ring, where the system lets programs have one.</summary>
[Platform("Linux")]
internal sealed class IoUringTests
{
    [Test]
    public unsafe void Commands_BeyondWhatFits_AllGetTheirResult()
    {
        const byte nothing = 0;
        const int count = 1000;
        using var ring = IoUring.TryCreate(4);
        if (ring is null)
            Assert.Ignore("The system refuses rings.");
        for (int i = 0; i < count; i++)
            _ = ring.AddCommand(nothing, -1, (ulong)i);
        var tags = new List<ulong>();
        while (tags.Count < count)
        {
            Assert.That(IoUring.IsPassing(ring.Submit(waitFor: 1)), Is.True);
            while (ring.TryTakeResult(out ulong tag, out int result))
            {
                Assert.That(result, Is.Zero);
                tags.Add(tag);
            }
        }

        Assert.That(tags.Order(), Is.EqualTo(Enumerable.Range(0, count).Select(i => (ulong)i)));
    }
}
