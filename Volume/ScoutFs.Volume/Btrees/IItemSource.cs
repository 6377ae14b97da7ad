using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Btrees;

/// <summary>An item returned by a source. Its value is valid until the source advances.</summary>
public readonly ref struct SourceItem
{
    /// <summary>Creates an item.</summary>
    public SourceItem(scoped in ItemKey key, ulong seq, byte flags, ReadOnlySpan<byte> value)
    {
        Key = key;
        Seq = seq;
        Flags = flags;
        Value = value;
    }

    /// <summary>Key.</summary>
    public readonly ItemKey Key;

    /// <summary>Version of the item.</summary>
    public readonly ulong Seq;

    /// <summary>Flags, see <see cref="BtreeItem.Flags"/>.</summary>
    public readonly byte Flags;

    /// <summary>Value, at most 896 bytes.</summary>
    public readonly ReadOnlySpan<byte> Value;
}

/// <summary>A sequence of items in strictly ascending key order, which the consumer pulls one at a time.</summary>
/// <remarks>Calls never wait or fail, and peeking has no side effects. Not thread-safe.</remarks>
public interface IItemSource
{
    /// <summary>Returns the next item without consuming it.</summary>
    /// <returns>False when no item is left.</returns>
    bool TryPeek(out SourceItem item);

    /// <summary>Consumes the item that <see cref="TryPeek"/> returned.</summary>
    void Advance();
}
