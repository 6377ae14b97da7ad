using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Reads from the first of several stores that can deliver.</summary>
internal static class ArchiveReader
{
    /// <summary>Whether a failure proves that a store has no good copy.</summary>
    public static bool IsLoss(Exception exception) =>
        exception is DamagedCopyException or StoreException { IsLoss: true };

    /// <summary>Reads from any store of a set, and returns whether one has delivered.</summary>
    public static Task<bool> TryReadAsync(StoreSet set, Func<ArchiveStore, Task> read) =>
        Attempt.OrDefaultAsync(
            () => ReadAsync(set.InReadOrder, async store =>
            {
                await read(store);
                return true;
            }),
            exception => exception is DamagedCopyException or StoreException or IOException);

    /// <summary>Tries the stores in their order.</summary>
    /// <param name="stores">At least one. The failure of an only store is passed on unchanged.</param>
    /// <param name="read">Reads from one.</param>
    /// <param name="restore">Requests the restore from a cold storage class; called only if no store delivers.</param>
    /// <param name="suspect">Called if a store delivers after another one has returned damaged data.</param>
    /// <exception cref="DamagedCopyException">The copy is missing or damaged in every store.</exception>
    /// <exception cref="StoreException">A store that may have it is cold or unavailable.</exception>
    public static async Task<T> ReadAsync<T>(
        IEnumerable<ArchiveStore> stores,
        Func<ArchiveStore, Task<T>> read,
        Func<ArchiveStore, StoreException, Task>? restore = null,
        Action? suspect = null)
    {
        var failures = new List<(ArchiveStore Store, Exception Cause)>();
        foreach (var store in stores)
        {
            try
            {
                var result = await read(store);
                if (failures.Exists(one => IsLoss(one.Cause) && one.Cause is not StoreException { IsMissing: true }))
                    suspect?.Invoke();
                return result;
            }
            catch (Exception exception) when (exception is DamagedCopyException or StoreException or IOException
                or UnauthorizedAccessException)
            {
                failures.Add((store, exception));
                if (!IsLoss(exception) && exception is not StoreException { IsCold: true })
                    store.HasFailed = true;
            }
        }

        var (cold, wait) = failures.Select(failure => (failure.Store, Cause: failure.Cause as StoreException))
            .Where(failure => failure.Cause is { IsCold: true })
            .OrderBy(one => (one.Cause!.NeedsOperator, one.Cause.RetryAfter is null, one.Cause.NeedsMover))
            .FirstOrDefault();
        if (cold is not null && restore is not null)
            await restore(cold, wait!);

        // The successor of a removed store may have the object, so readers wait for the new configuration.
        bool isLost = failures.TrueForAll(failure => IsLoss(failure.Cause));
        foreach (var (store, _) in isLost ? failures : [])
            await store.RequireMemberAsync(CancellationToken.None);
        if (failures is [var only])
            ExceptionDispatchInfo.Throw(only.Cause);
        string message = string.Join(
            " ", failures.Select(failure => $"Store \"{failure.Store.Label.Name}\": {failure.Cause.Message}"));
        throw isLost
            ? new DamagedCopyException(message)
            : new StoreException(message)
            {
                IsCold = cold is not null,
                IsOfPart = failures.Exists(
                    one => one.Cause is DamagedCopyException or StoreException { IsOfPart: true }),
                RetryAfter = wait?.RetryAfter,
                NeedsOperator = wait is { NeedsOperator: true },
                NeedsMover = wait is { NeedsMover: true },
            };
    }
}
