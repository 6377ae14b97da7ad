using System;
using System.Threading.Tasks;
using ScoutFs.Devices;

namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>The two open devices of a volume. Disposing of the pair closes both.</summary>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
public sealed record DevicePair(RawBlockDevice Meta, RawBlockDevice Data) : IAsyncDisposable
{
    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Data.DisposeAsync();
        await Meta.DisposeAsync();
    }
}
