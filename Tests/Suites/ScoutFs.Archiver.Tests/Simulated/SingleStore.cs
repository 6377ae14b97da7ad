using System;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>Makes any store the only one of an archive, with or without a mark.</summary>
internal static class SingleStore
{
    public static ArchiveStore AsArchive(this IObjectStore store) =>
        new StoreSet(null, [new StoreSettings(store.Name, null, "", "")], _ => store, TimeProvider.System).First;
}
