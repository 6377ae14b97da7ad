using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>A wrapper that is opened and closed together with its store.</summary>
internal abstract class OwningStore(IObjectStore inner) : ForwardingStore
{
    /// <inheritdoc/>
    public override string Name => inner.Name;

    /// <inheritdoc/>
    public override string? Notice => inner.Notice;

    /// <summary>The store below.</summary>
    protected IObjectStore Inner => inner;

    /// <inheritdoc/>
    public override void Protect() => inner.Protect();

    /// <inheritdoc/>
    public override void Dispose()
    {
        inner.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(inner);
}
