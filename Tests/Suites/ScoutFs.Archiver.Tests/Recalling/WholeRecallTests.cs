using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Recalling;

/// <summary>Recalls for another node, while a full volume releases the file again.</summary>
internal sealed class WholeRecallTests
{
    [TestCase(2, 0)]
    [TestCase(int.MaxValue, WholeRecall.Enospc)]
    public async Task Run_FileIsReleasedAgain_IsRepeatedButEnds(int releases, int errno)
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(1));
        using var requests = new Requests(archive, releases);
        Assert.That(
            await WholeRecall.RunAsync(archive.Volume, requests, 10, ulong.MaxValue, CancellationToken.None),
            Is.EqualTo(errno));
    }

    private sealed class Requests(SimulatedArchive archive, int releases) : IRecallRequests
    {
        public async Task<int> RecallAsync(ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
        {
            _ = await archive.RecallAsync(ino);
            if (releases-- > 0)
                archive.Volume.ReleaseByHand(ino);
            return 0;
        }

        public Task<IReadOnlyList<string>> ListRootXattrsAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<byte[]?> ReadRootXattrAsync(string name, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<IReadOnlyDictionary<ulong, string>> ListMountsAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public void Dispose()
        {
            // Nothing is open.
        }
    }
}
