using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Finds the <i>successors</i> of objects whose own key takes no more versions. Thread-safe.</summary>
/// <remarks>A successor is rotated/KEY/NUMBER.ID.ORIGIN, and the greatest name counts. ORIGIN is a hash of the bytes at
/// KEY, so a write or deletion by an archiver that knows no successors takes effect too.</remarks>
/// <param name="medium">The directory, bucket or container.</param>
/// <param name="scope">The folder of all keys that it is asked for. Successors elsewhere cost it no requests.</param>
/// <param name="time">The clock.</param>
internal sealed class RotatedKeys(IObjectStore medium, string scope, TimeProvider time)
{
    private const string Deleted = "deleted";
    private const int NumberDigits = 12;
    private const int HashDigits = 16;

    private static readonly string Folder = ObjectKind.Rotated.PrefixOf(0);

    // Most stores have no successors, and a process relies on that for this long.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private volatile Tuple<long>? _emptyAt;
    private volatile bool _isInUse;

    /// <summary>Where an object is.</summary>
    public async Task<Place> FindAsync(string key, CancellationToken end) => await PlaceOfAsync(
        key, await ListSuccessorsAsync(key + "/", end).Where(one => one.Owner == key).ToListAsync(end), end);

    /// <summary>The objects of a folder that have a successor, by key.</summary>
    public async Task<Dictionary<string, Successor>> ListAsync(string folder, CancellationToken end)
    {
        var found = new Dictionary<string, Successor>();
        await foreach (var ofKey in ListSuccessorsAsync(folder, end).GroupBy(one => one.Owner))
        {
            if ((await PlaceOfAsync(ofKey.Key, [.. ofKey], end)).Current is { } current)
                found[ofKey.Key] = current;
        }

        return found;
    }

    /// <summary>Gives an object a new successor, and returns when all processes use it.</summary>
    /// <param name="place">Where it is now.</param>
    /// <param name="bytes">Its new contents; null: it is deleted.</param>
    /// <param name="end">Cancels the call.</param>
    public async Task AddAsync(Place place, ScratchFile? bytes, CancellationToken end)
    {
        long number = (place.All is [.., var last] ? last.Number : 0) + 1;
        string key = $"{Folder}{place.Owner}/{number:d12}.{UniqueIds.New():n}.{await HashAsync(place.Owner, end)}"
            + (bytes is null ? "." + Deleted : "");
        _ = await medium.WriteAsync(key, bytes?.Length ?? 0, bytes?.ReadChunks() ?? [], mayReplace: true, end);
        (bool wasInUse, _isInUse) = (_isInUse, true);
        if (!wasInUse)
            await Task.Delay(CheckInterval, time, end);
    }

    /// <summary>Deletes the successors of a place that is outdated, as far as the store allows.</summary>
    public Task DropAsync(Place place, CancellationToken end) => Attempt.OnStoreAsync(async () =>
    {
        // The greatest goes last, or an earlier one could count again.
        foreach (var successor in place.All)
            await medium.DeleteAsync(successor.Stored.Key, end);
    });

    private static Successor? TryParse(StoredObject found) =>
        ObjectKind.NamesOf(found.Key) is [.. var owner, var name]
        && name.Split('.') is [{ Length: NumberDigits } digits, _, { Length: HashDigits } origin, .. var rest]
        && rest is [] or [Deleted] && long.TryParse(digits, NumberStyles.None, null, out long number)
        && ObjectKind.Find(string.Join('/', owner)) is { Rotates: true }
            ? new Successor(string.Join('/', owner), found, number, origin, rest is [Deleted])
            : null;

    private async IAsyncEnumerable<Successor> ListSuccessorsAsync(
        string folder, [EnumeratorCancellation] CancellationToken end)
    {
        if (!_isInUse && (_emptyAt is not { Item1: var at } || time.GetElapsedTime(at) >= CheckInterval))
        {
            long began = time.GetTimestamp();
            if (await medium.ListAsync(Folder + scope, end).AnyAsync(end))
                _isInUse = true;
            _emptyAt = new(began);
        }

        if (!_isInUse)
            yield break;
        await foreach (var successor in medium.ListAsync(Folder + folder, end).Select(TryParse).OfType<Successor>())
            yield return successor;
    }

    private async Task<Place> PlaceOfAsync(string key, List<Successor> all, CancellationToken end)
    {
        all.Sort((one, other) => string.CompareOrdinal(one.Stored.Key, other.Stored.Key));
        return new Place(key, all, all is [.., var last] && last.Origin == await HashAsync(key, end) ? last : null);
    }

    private async Task<string> HashAsync(string key, CancellationToken end) => Convert.ToHexStringLower(
        await Attempt.OrDefaultAsync(
            () => medium.ReadHashedAsync(key, null, end), exception => exception is StoreException { IsLoss: true })
        ?? new byte[HashDigits])[..HashDigits];

    /// <summary>An object that stands for the one at the key <paramref name="Owner"/>, or for its deletion.</summary>
    internal sealed record Successor(string Owner, StoredObject Stored, long Number, string Origin, bool IsDeletion);

    /// <summary>The successors of an object in ascending order, and the one that counts, if any.</summary>
    internal sealed record Place(string Owner, IReadOnlyList<Successor> All, Successor? Current)
    {
        /// <summary>The key in the medium that has its bytes; null: a successor says that it is deleted.</summary>
        public string? Key => Current is null ? Owner : Current.IsDeletion ? null : Current.Stored.Key;
    }
}
