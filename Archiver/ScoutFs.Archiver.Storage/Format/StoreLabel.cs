using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>The name of a store and of all stores of its archive, as "init" wrote them into the store.</summary>
/// <remarks>A location has one label, so it counts as one copy however many paths lead to it. Labels also expose a
/// node whose configuration lists other stores, or another one first.</remarks>
/// <param name="Name">This store.</param>
/// <param name="Stores">The first store, then the others in alphabetical order; separated by spaces.</param>
internal sealed record StoreLabel(string Name, string Stores)
{
    /// <summary>The object. An archive that never had several stores lacks it.</summary>
    public const string Key = StoreKeys.Label;

    /// <summary>The name of a store that has left the archive. No configuration can have it.</summary>
    public const string Removed = "(removed)";

    /// <summary>Whether it is that of the first store.</summary>
    public bool IsFirst => Stores.AsSpan(0, (Stores + " ").IndexOf(' ', StringComparison.Ordinal)).SequenceEqual(Name);

    /// <summary>The label that a configuration implies.</summary>
    public static StoreLabel Of(string name, IReadOnlyList<string> names) =>
        new(name, string.Join(' ', names.Skip(1).Order(StringComparer.Ordinal).Prepend(names[0])));

    /// <summary>Reads that of a store; null when it has none.</summary>
    public static async Task<StoreLabel?> ReadAsync(IObjectStore store, CancellationToken cancellationToken) =>
        (await store.ReadTextAsync(Key, cancellationToken))?.Split('\n') is [var name, var stores, ""]
            ? new StoreLabel(name, stores)
            : null;

    /// <summary>Writes it durably.</summary>
    public Task WriteAsync(IObjectStore store, CancellationToken cancellationToken) =>
        store.WriteDurablyAsync(Key, $"{Name}\n{Stores}\n", cancellationToken);
}
