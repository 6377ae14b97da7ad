using System;
using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>When a file that keeps changing is copied.</summary>
internal sealed class BusyFilesTests
{
    [Test]
    public void File_ThatStaysPending_IsDueSoonAndThenAtTheInterval()
    {
        var busy = new BusyFiles(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(100));
        var copies = new List<(ulong, int)>();
        for (int second = 0; second < 200; second++)
        {
            var now = TimeSpan.FromSeconds(second);
            if (!busy.IsPollDue(now))
                continue;
            foreach (var change in busy.Poll(now, [new ChangedInode(1, 7), new ChangedInode(1, 100 + (ulong)second)]))
            {
                copies.Add((change.Ino, second));
                busy.Finish(change.Ino, now);
            }
        }

        Assert.That(copies, Is.EqualTo([(7UL, 10), (7UL, 100), (7UL, 190)]));
    }
}
