using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>The calls that wait for space on a <see cref="SimulatedVolume"/>, and the agent's last answer.</summary>
internal sealed class SimulatedDemands
{
    private volatile int _outlook;

    /// <summary>Null: there will never be any.</summary>
    public IReadOnlyList<SpaceDemand>? Current { get; set; }

    /// <summary>The answer to the first demand.</summary>
    public SpaceOutlook Outlook => (SpaceOutlook)_outlook;

    public void Set(ulong ino, long bytes = 4096) => Current = [new() { Id = 1, Ino = ino, Bytes = bytes }];

    public async Task<IReadOnlyList<SpaceDemand>> PollAsync(SpaceOutlook outlook, ulong lastId, CancellationToken end)
    {
        _outlook = (int)(outlook >= SpaceOutlook.NothingReleasable && lastId < 1 ? SpaceOutlook.Releasing : outlook);
        await Task.Delay(Current is null ? Timeout.Infinite : 1, end);
        return Current!;
    }
}
