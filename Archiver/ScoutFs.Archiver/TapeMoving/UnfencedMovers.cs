using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The movers whose lease has expired. Each may be paused just before a write. Thread-safe.</summary>
/// <remarks>A record lasts until its mover stops, a successor has all drives, or an administrator confirms that the
/// mover has stopped.</remarks>
internal sealed class UnfencedMovers(TapeCache cache, ProcessIdentity process)
{
    private const string Folder = "tape/unfenced/";

    // The last text of each lease, which begins with the host and the PID.
    private volatile Dictionary<long, string[]> _holders = [];

    /// <summary>The host of one that was read and is not known to have exited; null if there is none.</summary>
    public string? FindHost() => _holders.Values.FirstOrDefault(holder => !HasStopped(holder))?[0];

    /// <summary>Records an expired lease, durably.</summary>
    public async Task AddAsync(long lease, string text, CancellationToken end)
    {
        _ = await cache.WriteAsync($"{Folder}{lease}", text, end);
        await cache.Medium.FlushAsync(end);
    }

    /// <summary>Reads the records.</summary>
    public async Task ReadAsync(CancellationToken end)
    {
        Dictionary<long, string[]> holders = [];
        foreach (long lease in await cache.Medium.ListNumbersAsync<long>(Folder, end))
        {
            if (await cache.Medium.ReadTextAsync($"{Folder}{lease}", end) is { } text)
                holders[lease] = text.Split(' ');
        }

        _holders = holders;
    }

    /// <summary>Removes the record of a mover that can no longer write.</summary>
    public Task RemoveAsync(long lease, CancellationToken end) => cache.DeleteAsync($"{Folder}{lease}", end);

    /// <summary>Removes all records that were read.</summary>
    public async Task ClearAsync(CancellationToken end)
    {
        foreach (long lease in _holders.Keys)
            await RemoveAsync(lease, end);
        _holders = [];
    }

    private bool HasStopped(string[] holder) => holder is [var host, var number, ..] && host == process.Host
        && int.TryParse(number, out int id) && (id == process.Id || process.HasExited(id));
}
