using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>A commit needs no more blocks than were kept for it.</summary>
internal sealed class CommitSizeTests : MountedFixture
{
    private const int CountEntries = 200_000;

    [Test]
    public async Task Sync_BlindChangesFarApart_NeedsNoMoreThanWasKept()
    {
        await ChangeAsync(1, isRemoval: false);
        await SyncAsync();
        await Node.ChangeIndexAsync(0, CountEntries / 400, 400, isRemoval: true);
        await SyncAsync();
        Assert.That(Node.Mount.Transaction.OverrunBlocks, Is.Zero);
        await ChangeAsync(1, isRemoval: true);
    }

    [Test]
    public async Task Sync_ShortRunsBetweenOldEntries_NeedsNoMoreThanWasKept()
    {
        // Each run is just long enough to be split off.
        await ChangeAsync(20, isRemoval: false);
        await SyncAsync();
        for (ulong first = 0; first < CountEntries; first += 20)
            await Node.ChangeIndexAsync(first + 1, 17, 1, isRemoval: false);
        await SyncAsync();
        Assert.That(Node.Mount.Transaction.OverrunBlocks, Is.Zero);
        await ChangeAsync(1, isRemoval: true);
    }

    private async Task ChangeAsync(ulong step, bool isRemoval)
    {
        const int Batch = 1000;
        for (ulong first = 0; first < CountEntries; first += Batch * step)
            await Node.ChangeIndexAsync(first, Batch, step, isRemoval);
    }
}
