using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Contents;

/// <summary>Reads members so that a container costs two requests, however many of its files are read.
/// Thread-safe.</summary>
/// <remarks>The first member is read by itself, since it may be the only one. The second read fetches the whole
/// container, once for all concurrent readers.</remarks>
internal sealed class ContainerCache(ContainerStore containers)
{
    private const int MaxContainers = 8;

    // The most recently used one is last; guarded by itself.
    private readonly List<Entry> _entries = [];

    /// <summary>The verified data of a member.</summary>
    /// <exception cref="DamagedCopyException">It is not what was copied. The next call reads the store again.
    /// </exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (Use(copy, cancellationToken) is not { Image: { } image } entry)
                return await containers.ReadMemberAsync(copy, cancellationToken);
            try
            {
                return containers.Extract(await image.WaitAsync(cancellationToken), copy);
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                lock (_entries)
                    _ = _entries.Remove(entry);

                // The cancellation of the reader that began the download is no failure of the others.
                if (exception is not OperationCanceledException)
                    throw;
            }
        }
    }

    // Null at the first use.
    private Entry? Use(CopyRecord copy, CancellationToken cancellationToken)
    {
        lock (_entries)
        {
            if (_entries.Find(entry => entry.Key == copy.Key) is not { } known)
            {
                if (_entries.Count == MaxContainers)
                    _entries.RemoveAt(0);
                _entries.Add(new Entry(copy.Key));
                return null;
            }

            _ = _entries.Remove(known);
            _entries.Add(known);
            known.Image ??= Task.Run(() => containers.ReadCurrentAsync(copy, cancellationToken), cancellationToken);
            return known;
        }
    }

    private sealed class Entry(string key)
    {
        public string Key { get; } = key;

        public Task<ContainerImage>? Image { get; set; }
    }
}
