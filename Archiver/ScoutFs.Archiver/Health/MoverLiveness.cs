using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Health;

/// <summary>Tells running movers from the records that killed ones leave behind.</summary>
internal static class MoverLiveness
{
    private const int WatchSeconds = 12;

    /// <summary>Names of the movers that are running. It takes seconds if a record is old, because the mover's clock
    /// may be wrong, and only a new heartbeat tells.</summary>
    public static async Task<IReadOnlyList<string>> ListAliveAsync(
        IObjectStore store,
        ulong number,
        IReadOnlyDictionary<string, MoverRecord> movers,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        long now = time.GetUtcNow().ToUnixTimeSeconds();
        var names = movers.Keys.Where(name => !movers[name].HasEnded && !HasExited(movers[name])).ToList();
        var silent = names.FindAll(name => Math.Abs(now - movers[name].Time) > MoverGroup.Timeout.TotalSeconds);
        for (int second = 0; second < WatchSeconds && silent.Count > 0; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            var (_, later) = await MoverGroup.ReadAllAsync(store, number, cancellationToken);
            _ = silent.RemoveAll(name => later.TryGetValue(name, out var record) && record.Beat != movers[name].Beat);
        }

        return [.. names.Except(silent)];
    }

    private static bool HasExited(MoverRecord record)
    {
        if (record.Host != Environment.MachineName)
            return false;
        try
        {
            Process.GetProcessById(record.ProcessId).Dispose();
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    }
}
