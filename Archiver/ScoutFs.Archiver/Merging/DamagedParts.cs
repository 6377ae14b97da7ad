using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Merging;

/// <summary>The catalogue parts in which merging or cleaning has met unreadable records. Only a repair deletes them.
/// Thread-safe.</summary>
/// <param name="all">A set that gets the same parts, and that another task may clear at any time; or null.</param>
internal sealed class DamagedParts(DamagedParts? all = null)
{
    private readonly ConcurrentDictionary<string, CatalogueGap> _gaps = new(StringComparer.Ordinal);

    /// <summary>Their keys.</summary>
    public ICollection<string> Keys => _gaps.Keys;

    /// <summary>A message for each.</summary>
    public IEnumerable<string> Messages =>
        _gaps.Values.Select(gap => $"{gap.Message} Run \"scoutfs-archiver verify\".");

    /// <summary>Notes the damage of a part.</summary>
    public void Add(CatalogueGap damage)
    {
        _gaps[damage.Part!] = damage;
        all?.Add(damage);
    }

    /// <summary>Forgets all, because they have been repaired or are read again.</summary>
    public void Clear() => _gaps.Clear();
}
