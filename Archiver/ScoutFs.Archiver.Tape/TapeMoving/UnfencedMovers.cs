using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The movers whose lease has expired, and the borrowers whose loan has. Each may be paused just before a
/// write. Thread-safe.</summary>
/// <remarks>A record lasts until its process stops, a successor has all drives, or an administrator confirms that the
/// process has stopped.</remarks>
internal sealed class UnfencedMovers(TapeCache cache, ProcessIdentity process)
{
    private const string Folder = "tape/unfenced/";
    private const string DrivePrefix = "drive:";

    // By the number of the lease or loan: the host, the PID and, for a loan, its drive.
    private readonly ConcurrentDictionary<long, string[]> _holders = new();

    // The loans of this mover. Those that are running have a record only for its successor.
    private readonly ConcurrentDictionary<long, string[]> _loans = new();

    /// <summary>Removes the record of a process that can no longer write.</summary>
    public static Task RemoveAsync(TapeCache cache, long number, CancellationToken end) =>
        cache.DeleteAsync($"{Folder}{number}", end);

    /// <summary>The host of one that may have used a drive and is not known to have exited; null if there is none.
    /// </summary>
    public string? FindHost(string drive) => _holders.OrderBy(one => one.Key).Select(one => one.Value)
        .FirstOrDefault(holder => MayUse(holder, drive) && !HasStopped(holder))?[0];

    /// <summary>Records an expired lease, durably.</summary>
    public async Task AddAsync(long lease, string text, CancellationToken end)
    {
        _ = await cache.WriteAsync($"{Folder}{lease}", text, end);
        await cache.Medium.FlushAsync(end);
    }

    /// <summary>Records a loan before it is granted.</summary>
    public Task AddBorrowerAsync(long loan, DriveOffer offer, string drive, CancellationToken end) => AddAsync(
        loan, string.Join(' ', _loans[loan] = [offer.Host, $"{offer.ProcessId}", DrivePrefix + drive]), end);

    /// <summary>Removes the record of a loan if its borrower can no longer write. Otherwise it counts from now on.
    /// </summary>
    public async Task EndLoanAsync(long loan, bool hasStopped)
    {
        if (hasStopped)
            _ = await Attempt.OnStoreAsync(() => RemoveAsync(cache, loan, CancellationToken.None));
        else
            _holders[loan] = _loans[loan];
        _ = _loans.TryRemove(loan, out _);
    }

    /// <summary>Reads the records.</summary>
    public async Task ReadAsync(CancellationToken end)
    {
        var known = _holders.Keys.ToList();
        var numbers = await cache.Medium.ListNumbersAsync<long>(Folder, end);
        foreach (long number in numbers.Except(known).Where(number => !_loans.ContainsKey(number)))
        {
            if (await cache.Medium.ReadTextAsync($"{Folder}{number}", end) is { } text)
                _holders[number] = text.Split(' ', 3);
        }

        foreach (long number in known.Except(numbers))
            _ = _holders.TryRemove(number, out _);
    }

    /// <summary>Removes all records that count at the call.</summary>
    public async Task ClearAsync(CancellationToken end)
    {
        foreach (long number in _holders.Keys.Order().ToList())
        {
            await RemoveAsync(cache, number, end);
            _ = _holders.TryRemove(number, out _);
        }
    }

    private static bool MayUse(string[] holder, string drive) => holder is not [_, _, var rest]
        || !rest.StartsWith(DrivePrefix, StringComparison.Ordinal) || rest == DrivePrefix + drive;

    private bool HasStopped(string[] holder) => holder is [var host, var number, ..] && host == process.Host
        && int.TryParse(number, out int id) && (id == process.Id || process.HasExited(id));
}
