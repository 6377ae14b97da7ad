using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Proves that a service's response comes from the archive, not from a gateway. Thread-safe.</summary>
internal sealed class MarkWitness(IObjectStore store)
{
    // The archive's mark has been read. If it disappears, no object is reported as missing.
    private volatile bool _isArchive;

    /// <summary>Notes that an object exists.</summary>
    public void OnOpened(string key)
    {
        if (key == StoreMark.Key)
            _isArchive = true;
    }

    /// <inheritdoc cref="IObjectStore.RequireAvailableAsync"/>
    public async Task RequireAsync(CancellationToken cancellationToken)
    {
        if (_isArchive
            && await Attempt.OnStoreAsync(() => StoreMark.ReadAnyAsync(store, cancellationToken)) is { } fault)
            throw new StoreException($"The archive {store.Name} is unavailable: {fault.Message}", inner: fault);
    }
}
