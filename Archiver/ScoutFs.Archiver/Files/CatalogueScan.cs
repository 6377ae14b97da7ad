using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Files;

/// <summary>Reads a volume's catalogue any number of times, while movers add to it and merge it.</summary>
/// <param name="store">The archive.</param>
/// <param name="number">The volume's number in it.</param>
internal sealed class CatalogueScan(ArchiveView store, ulong number)
{
    private readonly HashSet<string> _damage = new(StringComparer.Ordinal);
    private IReadOnlyList<InodeRecord> _losses = [];
    private TimeCorrection? _times;

    /// <summary>The volume's number in the archive.</summary>
    public ulong Number => number;

    /// <summary>The clock of this host.</summary>
    public TimeProvider Time { get; init; } = store.Set.Time;

    /// <summary>Hides all that an ordinary user may not see; null: nothing is hidden.</summary>
    public UserScope? User { get; init; }

    /// <summary>The clock log, once reading has begun.</summary>
    public ClockLog Clock { get; private set; } = new([]);

    /// <summary>A message for each missing or damaged part that was skipped.</summary>
    public IReadOnlyCollection<string> Damage => _damage;

    /// <summary>For which times it is complete.</summary>
    public HistoryCoverage Coverage { get; } = new(store, number);

    /// <summary>Whether a listing shows missing parts.</summary>
    public async Task<bool> LacksPartsAsync(CancellationToken cancellationToken) =>
        (await CatalogueProof.ListAsync(store, number, cancellationToken)).Gaps.Count > 0;

    /// <summary>Lists the parts, for an <see cref="IndexSearch"/> and for <see cref="ReadAsync"/>.</summary>
    public async Task<CatalogueSnapshot> OpenAsync(CancellationToken cancellationToken)
    {
        await Coverage.RequireAnyAsync(cancellationToken);
        Clock = await ClockLog.ReadAsync(store, number, cancellationToken);
        _times ??= new TimeCorrection(Clock, Time.GetUtcNow().ToUnixTimeSeconds());
        return await CatalogueSnapshot.TakeAsync(store, number, KeyRanges.None, cancellationToken);
    }

    /// <summary>The records of some inodes, oldest first, by inode number. Their times are corrected.</summary>
    public async IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadAsync(
        CatalogueSnapshot catalogue, KeyRanges inodes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await catalogue.SelectAsync(inodes.Union(KeyRanges.Of([0])), cancellationToken);
        _losses = await catalogue.ListLossesAsync(cancellationToken);
        await foreach (var inode in catalogue.ReadInodesAsync(damage => _damage.Add(damage.Message), cancellationToken))
        {
            var records = _times!.Apply(InodeHistory.WithLatestCopies(inode));
            if ((User?.Filter(records) ?? records) is [_, ..] seen)
                yield return seen;
        }
    }

    /// <summary>The reasons why a search of the history that was read may have a wrong result.</summary>
    /// <param name="at">The time that it has selected by; null: none.</param>
    public IEnumerable<string> ListDoubts(long? at) => _damage
        .Concat(_losses.Select(loss => loss.DescribeLoss()))
        .Concat(new[] { _times?.FindDoubt(at ?? long.MaxValue) }.OfType<string>());
}
