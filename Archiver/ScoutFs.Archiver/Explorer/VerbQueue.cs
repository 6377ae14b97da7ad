using System;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Limits the requests that hold a place, in all and for each user. Thread-safe.</summary>
internal sealed class VerbQueue(int maxCount, int maxOfUser) : IDisposable
{
    private readonly SemaphoreSlim _all = new(maxCount);
    private readonly ConcurrentDictionary<uint, SemaphoreSlim> _users = new();

    /// <summary>Runs work when it has a place.</summary>
    /// <param name="uid">The user; null: unknown.</param>
    /// <param name="work">The work.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task RunAsync(uint? uid, Func<Task> work, CancellationToken cancellationToken)
    {
        using var own = uid is null
            ? null
            : await _users.GetOrAdd(uid.Value, _ => new(maxOfUser)).HoldAsync(cancellationToken);
        using var any = await _all.HoldAsync(cancellationToken);
        await work();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _all.Dispose();
        foreach (var user in _users.Values)
            user.Dispose();
    }
}
