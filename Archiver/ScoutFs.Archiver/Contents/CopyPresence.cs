using System;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Contents;

/// <summary>Checks the existence and length of copies, with one request for each container. Thread-safe.</summary>
internal sealed class CopyPresence(ContentsArchive contents)
{
    private const int MaxContainers = 10_000;

    private readonly ContainerStore _store = new(contents.Store);
    private readonly ConcurrentDictionary<string, StoredObject> _containers = new(StringComparer.Ordinal);

    /// <summary>As <see cref="ContentsArchive.IsThereAsync"/>.</summary>
    public async Task<bool> IsThereAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!copy.IsMember)
            return await contents.IsThereAsync(copy, cancellationToken);
        if (!_containers.TryGetValue(copy.Key, out var found))
        {
            found = await _store.FindCurrentAsync(copy.Key, cancellationToken)
                ?? new StoredObject(copy.Key, 0);
            if (_containers.Count >= MaxContainers)
                _containers.Clear();
            _containers[copy.Key] = found;
        }

        return await _store.HasMemberAsync(found, copy, cancellationToken);
    }
}
