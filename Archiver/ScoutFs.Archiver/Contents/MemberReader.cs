using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Contents;

/// <summary>Finds and verifies the members of one container, whether or not it was repacked. Thread-safe if
/// <paramref name="fill"/> is.</summary>
/// <remarks>A record's offset is that in generation 0. Later generations are searched by checksum: in their index, or
/// in the tar file itself if the index is lost or wrong.</remarks>
/// <param name="containers">The store.</param>
/// <param name="container">Generation 0.</param>
/// <param name="fill">Reads a range, as <see cref="ContainerStore.FillAsync"/> does.</param>
internal sealed class MemberReader(
    ContainerStore containers, string container, Func<string, long, Memory<byte>, CancellationToken, Task<bool>> fill)
{
    // The generation that was found last.
    private volatile Generation? _current;

    // Where the last member began. Of members with the same data, the next one keeps a read sequential.
    private ulong _lastOffset;

    /// <summary>The only generation to read; null: the one that readers get.</summary>
    public string? OnlyKey { get; init; }

    /// <summary>The verified data of a member.</summary>
    /// <exception cref="DamagedCopyException">It is not what was copied.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (copy.Bytes > ContainerImage.MaxBytes)
            throw Damaged(copy, container);
        byte[] data = new byte[copy.Bytes];
        StoreException? missing = null;
        await foreach (var generation in ListGenerationsAsync(cancellationToken))
        {
            try
            {
                bool isFound = await FindAsync(generation, copy, data, cancellationToken);
                _current = generation;
                if (!isFound)
                    throw Damaged(copy, generation.Key);
                containers.Evidence?.Add(generation.Key, copy);
                return data;
            }
            catch (StoreException exception) when (exception.IsMissing)
            {
                missing = exception;
            }
        }

        string? merged = await containers.ReadForwardAsync(container, cancellationToken);
        string name = merged is null ? container : $"{merged}, into which {container} was merged,";
        throw new StoreException($"The container {name} is missing in {containers.Name}.", true, missing);
    }

    private IAsyncEnumerable<Generation> ListGenerationsAsync(CancellationToken cancellationToken)
    {
        var keys = OnlyKey is null
            ? containers.ListKeysAsync(container, cancellationToken)
            : AsyncEnumerable.Repeat(OnlyKey, 1);
        var all = keys.Select(
            key => new Generation(key, new(end => ReadIndexAsync(key, end)), new(end => ScanAsync(key, end))));
        return _current is { } current ? all.Prepend(current) : all;
    }

    private async Task<bool> FindAsync(Generation from, CopyRecord copy, byte[] data, CancellationToken cancellation)
    {
        bool isFirst = from.Key == container;
        if (isFirst && !from.Index.IsLoaded && await IsAtAsync(copy.Offset))
            return true;
        ulong[] listed = (await from.Index.GetAsync(cancellation)).GetValueOrDefault(copy.Sha256, []);
        if (await IsAmongAsync(listed) || (isFirst && await IsAtAsync(copy.Offset)))
            return true;

        // If record and index agree on its place, a scan would not find another.
        return !(isFirst && listed.Contains(copy.Offset))
            && await IsAmongAsync((await from.Scan.GetAsync(cancellation)).GetValueOrDefault(copy.Sha256, []));

        async Task<bool> IsAmongAsync(ulong[] offsets)
        {
            int next = Array.BinarySearch(offsets, Volatile.Read(ref _lastOffset));
            next = next < 0 ? ~next : next + 1;
            for (int i = 0; i < offsets.Length; i++)
            {
                if (await IsAtAsync(offsets[(next + i) % offsets.Length]))
                    return true;
            }

            return false;
        }

        async Task<bool> IsAtAsync(ulong offset)
        {
            if (offset > long.MaxValue / 2 || !await fill(from.Key, (long)offset, data, cancellation)
                || ContentsPiece.HashOf(data) != copy.Sha256)
                return false;
            Volatile.Write(ref _lastOffset, offset);
            return true;
        }
    }

    private async Task<Dictionary<string, ulong[]>> ReadIndexAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            var index = await containers.ReadIndexAsync(key, cancellationToken);
            return ByChecksum(index.Select(member => (member.Sha256, member.Offset)));
        }
        catch (Exception exception) when (exception is DamagedCopyException or StoreException)
        {
            // The scan needs no index, and reports a failure of the store.
            return [];
        }
    }

    private async Task<Dictionary<string, ulong[]>> ScanAsync(string key, CancellationToken cancellation)
    {
        await using var tar = new BufferedStream(containers.Salvage(key), 64 << 10);
        return ByChecksum(await ContainerImage.ScanAsync(tar, cancellation).ToListAsync(cancellation));
    }

    private static Dictionary<string, ulong[]> ByChecksum(IEnumerable<(string Sha256, ulong Offset)> members) => members
        .GroupBy(member => member.Sha256 ?? "", member => member.Offset)
        .ToDictionary(same => same.Key, same => same.Order().ToArray());

    private DamagedCopyException Damaged(CopyRecord copy, string key) => new(
        $"The member at offset {copy.Offset} of {container} in {containers.Name} does not match its checksum."
        + (key == container ? "" : $" It is now stored in {key}."));

    private sealed record Generation(
        string Key, SharedLoad<Dictionary<string, ulong[]>> Index, SharedLoad<Dictionary<string, ulong[]>> Scan);
}
