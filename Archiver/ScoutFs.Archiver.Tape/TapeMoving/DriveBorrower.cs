using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Offers the drives of this host to the mover on another one, and starts the turns that it lends.</summary>
/// <param name="cache">The cache.</param>
/// <param name="drives">The store's drives.</param>
/// <param name="access">This host's devices. Each turn replaces the lease in it.</param>
/// <param name="process">This process.</param>
/// <param name="report">Metrics and log.</param>
internal sealed class DriveBorrower(
    TapeCache cache, IReadOnlyList<string> drives, LibraryAccess access, ProcessIdentity process, MoverReport report)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMinutes(5);

    private readonly string _id = $"{UniqueIds.New():n}";
    private readonly Dictionary<string, string> _serials = [];
    private readonly Dictionary<long, Task> _turns = [];
    private long? _probedAt;
    private long? _offeredAt;

    /// <summary>Runs until it is canceled, and its turns have ended.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        try
        {
            while (true)
            {
                await Task.Delay(PollInterval, access.Time, end);

                // The wait for the lease reports a cache that fails.
                _ = await Attempt.OnStoreAsync(() => PollAsync(end));
            }
        }
        finally
        {
            if (_offeredAt is not null)
                _ = await Attempt.OnStoreAsync(
                    () => cache.DeleteAsync(DriveOffer.Folder + _id, CancellationToken.None));
            await Task.WhenAll(_turns.Values);
        }
    }

    private bool IsDue(long? last, TimeSpan interval) =>
        last is not { } at || access.Time.GetElapsedTime(at) > interval;

    private async Task PollAsync(CancellationToken end)
    {
        if (IsDue(_probedAt, ProbeInterval))
        {
            foreach (string drive in drives.Except(_serials.Keys).ToList())
            {
                if (await DeviceFinder.FindSerialAsync(access.Bus, drive) is { Length: > 0 } serial)
                    _serials[drive] = serial;
            }

            _probedAt = access.Time.GetTimestamp();
        }

        if (_serials.Count == 0)
            return;
        if (IsDue(_offeredAt, DriveOffer.Interval))
        {
            var offer = new DriveOffer(process.Host, process.Id, _serials, access.Time.GetUtcNow());
            _offeredAt = access.Time.GetTimestamp();
            await cache.WriteAsync(DriveOffer.Folder + _id, offer, TapeJson.Default.DriveOffer, end);
        }

        string folder = $"{DriveLoan.Folder}{_id}/";
        var numbers = await cache.Medium.ListNumbersAsync<long>(folder, end);
        var ended = _turns.Where(one => one.Value.IsCompleted && !numbers.Contains(one.Key)).ToList();
        foreach (var (number, turn) in ended)
        {
            _ = _turns.Remove(number);
            await turn.WaitAsync(end);
        }

        foreach (long number in numbers.Except(_turns.Keys).ToList())
        {
            if (await cache.Medium.TryReadJsonAsync($"{folder}{number}", TapeJson.Default.DriveLoan, end) is { } loan
                && _serials.ContainsKey(loan.Drive))
            {
                _turns[number] = Task.Run(
                    () => new BorrowedTurn(cache, number, loan, access, report).RunAsync(end), CancellationToken.None);
            }
        }
    }
}
