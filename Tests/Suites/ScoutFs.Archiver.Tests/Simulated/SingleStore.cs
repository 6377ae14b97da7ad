using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>Makes any store the only one of an archive, with or without a mark.</summary>
internal static class SingleStore
{
    public static ArchiveStore AsArchive(this IObjectStore store) =>
        new StoreSet(null, [new StoreSettings(store.Name, null, "", "")], _ => store, TimeProvider.System).First;

    /// <summary>The same without segments, for a test that has its own.</summary>
    public static ArchiveView AsPlainView(this IObjectStore store) => new Plain(store);

    /// <summary>Writes a new mark unless the store has one.</summary>
    public static async Task EnsureMarkAsync(this IObjectStore store)
    {
        var mark = new StoreMark { Format = StoreMark.CurrentFormat, Id = Guid.NewGuid().ToString("n") };
        if (await StoreMark.FindAsync(store, CancellationToken.None) is null)
            await mark.WriteAsync(store, CancellationToken.None);
    }

    private sealed class Plain(IObjectStore store) : ArchiveView(store.AsArchive().Set)
    {
        public override string Name => store.Name;

        public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
            await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

        protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(store);
    }
}
