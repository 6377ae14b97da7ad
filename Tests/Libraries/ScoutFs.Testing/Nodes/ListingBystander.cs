using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Model;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Checks that a name that exists throughout a listing appears in it exactly once.</summary>
/// <remarks>The nodes of a simulated cluster replace and exchange the names of one directory. Each also lists it in
/// small batches, up to the position that was last at the start, as the front ends do.</remarks>
/// <param name="seed">Chooses the calls and the delays.</param>
public sealed class ListingBystander(ulong seed)
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly string[] Names = ["a", "b", "c", "d", "e"];

    private readonly Prng _prng = new(seed);
    private readonly Dictionary<FileSystem, (ulong LastPos, List<ListedEntry> Entries)> _listings = [];
    private ulong _directory;
    private string? _failure;

    /// <summary>Listings that were completed and judged.</summary>
    public int ListingCount { get; private set; }

    /// <summary>For <see cref="ClusterOptions.Bystander"/>.</summary>
    public async Task<string?> RunAsync(ClusterWorld world, CancellationToken cancellationToken)
    {
        while (_failure is null
            && await world.Time.DelayAsync(TimeSpan.FromMilliseconds(_prng.NextInt32(2000)), cancellationToken))
        {
            foreach (var member in world.Living.Where(static member => member.Visit.IsCompleted).ToArray())
            {
                var fs = member.Node!.Fs;
                member.Visit = _directory == 0 ? FillAsync(fs) : _prng.NextInt32(6) switch
                {
                    0 => SaveAsync(fs),
                    1 => fs.ExchangeAsync(_directory, AnyName(), _directory, AnyName(), None).AsTask(),
                    _ => ListAsync(fs, member.Name),
                };
            }
        }

        return _failure;
    }

    private static ValueTask<(FsError Error, ulong Ino, InodeItem Item)> CreateAsync(
        FileSystem fs, ulong directory, string name, uint type) =>
        fs.CreateAsync(directory, ModelText.ToBytes(name), type | 0x1c0, 0, default, new Creator(0, 0, fs.Now), None);

    private byte[] AnyName() => ModelText.ToBytes(Names[_prng.NextInt32(Names.Length)]);

    private async Task FillAsync(FileSystem fs)
    {
        var (error, directory, _) = await CreateAsync(
            fs, FormatConstants.RootIno, $"listed{_prng.NextUInt64()}", FileMode.Directory);
        for (int i = 0; i < Names.Length && error == FsError.None; i++)
            (error, _, _) = await CreateAsync(fs, directory, Names[i], FileMode.Regular);
        if (error == FsError.None && await fs.SyncAsync(None) == FsError.None && _directory == 0)
            _directory = directory;
    }

    private async Task SaveAsync(FileSystem fs)
    {
        _ = await CreateAsync(fs, _directory, "new", FileMode.Regular);
        _ = await fs.RenameAsync(_directory, ModelText.ToBytes("new"), _directory, AnyName(), false, None);
    }

    // Reads one batch. An error abandons the listing.
    private async Task ListAsync(FileSystem fs, string node)
    {
        if (!_listings.Remove(fs, out var listing))
        {
            if (await fs.GetAttributesAsync(_directory, None) is not (FsError.None, var item))
                return;
            listing = (item.NextReaddirPos - 1, []);
        }

        var batch = new List<ListedEntry>();
        ulong pos = listing.Entries is [.., var last] ? last.Pos + 1 : 0;
        var budget = ReaddirBudget.Unlimited with { LastPos = listing.LastPos };
        if (await fs.ListAsync(_directory, pos, batch, 2, None, budget) is not (FsError.None, var isEnd))
            return;
        listing.Entries.AddRange(batch);
        if (!isEnd)
        {
            _listings[fs] = listing;
            return;
        }

        ListingCount++;
        string[] names = [.. listing.Entries.Select(static entry => ModelText.FromBytes(entry.Name))];
        if (Array.Find(Names, name => names.Count(listed => listed == name) != 1) is { } wrong)
            _failure ??= $"{node} lists {string.Join(' ', names)}, although {wrong} existed throughout";
    }
}
