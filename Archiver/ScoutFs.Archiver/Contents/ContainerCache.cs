using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Contents;

/// <summary>Reads members in any order, so that each 16 MiB of a container cost two requests. Thread-safe.</summary>
/// <remarks>The first member of such a window is read by itself, since it may be the only one. The second read fetches
/// the window, once for all concurrent readers. After its eviction, its members are read by themselves again, so that
/// random reads of a large container do not fetch it over and over.</remarks>
internal sealed class ContainerCache(ContainerStore containers)
{
    private const int MaxContainers = 8;
    private const int MaxWindows = 8;
    private const int WindowBytes = ContainerImage.MaxBytes;

    // A window is a list of these, because its length is unknown until it was read.
    private const int ChunkBytes = 256 << 10;

    // Guards both lists and what they contain. The most recently used element is last.
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly List<Window> _loaded = [];

    /// <summary>The verified data of a member.</summary>
    /// <exception cref="DamagedCopyException">It is not what was copied. The next call reads the store again.
    /// </exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        var entry = UseContainer(copy.Key);
        try
        {
            return await entry.Members.ReadAsync(copy, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            lock (_lock)
                _ = _entries.Remove(entry);
            throw;
        }
    }

    private static T? Touch<T>(List<T> recent, T used, int maxCount)
        where T : class
    {
        _ = recent.Remove(used);
        recent.Add(used);
        if (recent.Count <= maxCount)
            return null;
        var evicted = recent[0];
        recent.RemoveAt(0);
        return evicted;
    }

    private Entry UseContainer(string container)
    {
        lock (_lock)
        {
            if (_entries.Find(known => known.Key == container) is not { } entry)
            {
                var windows = new Dictionary<(string, long), Window>();
                entry = new Entry(container, new MemberReader(
                    containers, container, (key, offset, buffer, end) => FillAsync(windows, key, offset, buffer, end)));
            }

            _ = Touch(_entries, entry, MaxContainers);
            return entry;
        }
    }

    // Null at the first use, and after the eviction.
    private SharedLoad<List<Memory<byte>>>? UseWindow(
        Dictionary<(string, long), Window> windows, string key, long start)
    {
        lock (_lock)
        {
            if (!windows.TryGetValue((key, start), out var window))
            {
                windows[(key, start)] = new Window { Chunks = new(end => LoadAsync(key, start, end)) };
                return null;
            }

            if (window.Chunks is not null && Touch(_loaded, window, MaxWindows) is { } evicted)
                evicted.Chunks = null;
            return window.Chunks;
        }
    }

    private async Task<bool> FillAsync(
        Dictionary<(string, long), Window> windows,
        string key,
        long offset,
        Memory<byte> buffer,
        CancellationToken cancellationToken)
    {
        int at = (int)(offset % WindowBytes);
        if (at + buffer.Length > WindowBytes || UseWindow(windows, key, offset - at) is not { } load)
            return await containers.FillAsync(key, offset, buffer, cancellationToken);
        var chunks = await load.GetAsync(cancellationToken);
        while (!buffer.IsEmpty)
        {
            var (number, inside) = Math.DivRem(at, ChunkBytes);
            int count = Math.Min(buffer.Length, ChunkBytes - inside);
            if (number >= chunks.Count || inside + count > chunks[number].Length)
                return false;
            chunks[number].Slice(inside, count).CopyTo(buffer);
            (at, buffer) = (at + count, buffer[count..]);
        }

        return true;
    }

    private Task<List<Memory<byte>>> LoadAsync(string key, long start, CancellationToken cancellationToken) =>
        containers.GuardAsync(key, async () =>
        {
            await using var stream = await containers.OpenAsync(key, start, WindowBytes, cancellationToken);
            var chunks = new List<Memory<byte>>();
            while (chunks is [] or [.., { Length: ChunkBytes }] && chunks.Count < WindowBytes / ChunkBytes)
            {
                Memory<byte> chunk = GC.AllocateUninitializedArray<byte>(ChunkBytes);
                chunks.Add(chunk[..await stream.ReadAtLeastAsync(chunk, ChunkBytes, false, cancellationToken)]);
            }

            return chunks;
        });

    private sealed record Entry(string Key, MemberReader Members);

    private sealed class Window
    {
        public SharedLoad<List<Memory<byte>>>? Chunks { get; set; }
    }
}
