using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Contents;

/// <summary>Reads members in any order, so that each 16 MiB of a container cost two requests. Thread-safe.</summary>
/// <remarks>The first member of such a window is read by itself, since it may be the only one. The second read fetches
/// the window, once for all concurrent readers. After its eviction, its members are read by themselves again, so that
/// random reads of a large container do not fetch it over and over.</remarks>
internal sealed class ContainerCache(ContainerStore containers, ContainerWindows memory)
{
    private const int MaxContainers = 8;
    private const int WindowBytes = ContainerWindows.WindowBytes;

    // Guards the entries. The most recently used one is last.
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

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

            // The bad sector may be in another member.
            if (exception is StoreException { IsUnreadable: true })
                return await containers.ReadMemberAsync(copy, cancellationToken);
            throw;
        }
    }

    private Entry UseContainer(string container)
    {
        lock (_lock)
        {
            var entry = _entries.Find(known => known.Key == container) ?? new Entry(container, CreateReader(container));
            if (!_entries.Remove(entry) && _entries.Count == MaxContainers)
                _entries.RemoveAt(0);
            _entries.Add(entry);
            return entry;
        }
    }

    private MemberReader CreateReader(string container)
    {
        var windows = new ConcurrentDictionary<(string, long), ContainerWindows.Window>();
        return new MemberReader(containers, container, async (key, offset, buffer, cancellationToken) =>
        {
            int at = (int)(offset % WindowBytes);
            return (at + buffer.Length <= WindowBytes && Use(key, offset - at) is { } window
                    && await window.TryFillAsync(at, buffer, cancellationToken))
                || await containers.FillAsync(key, offset, buffer, cancellationToken);
        });

        // Null at the first use.
        ContainerWindows.Window? Use(string key, long start) => !windows.ContainsKey((key, start))
            && windows.TryAdd((key, start), new(memory, end => containers.OpenAsync(key, start, WindowBytes, end)))
                ? null
                : windows[(key, start)];
    }

    private sealed record Entry(string Key, MemberReader Members);
}
