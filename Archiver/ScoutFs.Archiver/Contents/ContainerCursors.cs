using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Contents;

/// <summary>The cursors of one container in several stores. Not thread-safe.</summary>
/// <param name="container">Generation 0.</param>
/// <param name="endOffset">See <see cref="ContainerCursor.EndOffset"/>.</param>
internal sealed class ContainerCursors(string container, long? endOffset = null) : IAsyncDisposable
{
    private readonly Dictionary<ArchiveView, ContainerCursor> _cursors = [];

    /// <summary>The cursor in a store.</summary>
    public ContainerCursor In(ArchiveView store) => _cursors.TryGetValue(store, out var cursor)
        ? cursor
        : _cursors[store] = new ContainerCursor(store, container) { EndOffset = endOffset };

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var cursor in _cursors.Values)
            await cursor.DisposeAsync();
    }
}
