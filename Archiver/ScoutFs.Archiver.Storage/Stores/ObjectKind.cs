using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Stores;

/// <summary>The table of all kinds of objects, and how stores treat each. Only it takes keys apart.</summary>
/// <remarks>docs/reference/archive-layout.md describes their contents.</remarks>
internal sealed class ObjectKind
{
    /// <summary>The rows that other code names.</summary>
    public static readonly ObjectKind Label, Volume, Reserve, SetupProbe, Rotated, Data, Map, Manifest, Index, Forward,
        Part, Receipt, Damaged, Unverified, Verified, Heir, Rebuilt, Announced, Problem, Restore, Deleted, Abandoned,
        Journal, RuleClock;

    private const string AnyVolume = "*/";

    private readonly string _path;
    private readonly Role _role;

    // A path that ends in "/" or "-" is a prefix of keys. "*/" stands for the folder of a volume.
    static ObjectKind() => All =
    [
        // The store.
        new("scoutfs-archive.json", Role.Bookkeeping, Rewrite.Never, OnTape.EveryBundle),
        new("scoutfs-archive.json.age", Role.Bookkeeping, Rewrite.Never, OnTape.EveryBundle),
        Label = new("scoutfs-store", Role.Bookkeeping, Rewrite.Never, OnTape.EveryBundle),
        new("keys/", Role.Bookkeeping, Rewrite.Never, OnTape.EveryBundle),
        new("retention/", Role.Bookkeeping, Rewrite.Never, OnTape.EveryBundle),
        Volume = new("index/", Role.Bookkeeping, Rewrite.Rotating, OnTape.EveryBundle),
        Reserve = new("reserve", Role.Bookkeeping, Rewrite.InPlace, OnTape.No),
        SetupProbe = new("probe-", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        Rotated = new("rotated/", Role.Bookkeeping, Rewrite.InPlace, OnTape.No),
        new("unfinished/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tiering/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("rehydrated/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        Journal = new("journal/", Role.Bookkeeping, Rewrite.Never, OnTape.No),

        // A volume's data and records.
        Data = new("*/contents/", Role.FileData, Rewrite.Never, OnTape.Versioned),
        Map = new("*/contents/", Role.Record, Rewrite.Never, OnTape.Versioned),
        Manifest = new("*/manifests/", Role.Record, Rewrite.Never, OnTape.Versioned),
        Index = new("*/indexes/", Role.Record, Rewrite.Never, OnTape.Versioned),
        Forward = new("*/forwards/", Role.Record, Rewrite.Never, OnTape.Versioned),
        Part = new("*/catalogue/", Role.Record, Rewrite.Never, OnTape.Once),
        Receipt = new("*/receipts/", Role.Bookkeeping, Rewrite.Never, OnTape.Checkpoint),
        Damaged = new("*/damaged/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        Abandoned = new("*/abandoned/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        Unverified = new("*/unverified/", Role.Bookkeeping, Rewrite.Seldom, OnTape.Versioned),
        Verified = new("*/verified/", Role.Bookkeeping, Rewrite.Sampled, OnTape.No),

        // Its state.
        new("*/head", Role.Bookkeeping, Rewrite.Rotating, OnTape.NewCheckpoint),
        Heir = new("*/heirs/", Role.Bookkeeping, Rewrite.Seldom, OnTape.NewCheckpoint),
        new("*/history/", Role.Bookkeeping, Rewrite.Never, OnTape.NewCheckpoint),
        new("*/quota", Role.Bookkeeping, Rewrite.Rotating, OnTape.NewCheckpoint),
        Rebuilt = new("*/rebuilt", Role.Bookkeeping, Rewrite.InPlace, OnTape.NewCheckpoint),
        Announced = new("*/announced", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        new("*/claims/", Role.Bookkeeping, Rewrite.Seldom, OnTape.Checkpoint),
        new("*/clock", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        RuleClock = new("*/clocks/", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        new("*/movers/", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        new("*/policy", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        Problem = new("*/problems/", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        new("*/reached/", Role.Bookkeeping, Rewrite.Seldom, OnTape.Checkpoint),
        Restore = new("*/restores/", Role.Bookkeeping, Rewrite.InPlace, OnTape.Checkpoint),
        new("*/scrub", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),
        new("*/times/", Role.Bookkeeping, Rewrite.Rotating, OnTape.Checkpoint),

        // Its state from earlier releases.
        new("*/archived-until", Role.Bookkeeping, Rewrite.InPlace, OnTape.Checkpoint),
        new("*/lost-files", Role.Bookkeeping, Rewrite.InPlace, OnTape.Checkpoint),
        new("*/unarchived.json", Role.Bookkeeping, Rewrite.InPlace, OnTape.Checkpoint),

        // Its work in progress. These lists can be large, and a full cleaning makes them again.
        new("*/cleaning", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        Deleted = new("*/deleted/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("*/due/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("*/expired/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("*/passes/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("*/probe", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("*/unnamed/", Role.Bookkeeping, Rewrite.Never, OnTape.No),

        // The cache of a tape store. What it holds for the archive reaches tape as one of the kinds above.
        new("tape/cartridges/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("scoutfs-tape/", Role.Bookkeeping, Rewrite.InPlace, OnTape.No),
        new("tape/data/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("tape/drives", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/finished/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/full", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/grants/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/indexes/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/installed", Role.Bookkeeping, Rewrite.InPlace, OnTape.No),
        new("tape/jobs/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/lease/", Role.Bookkeeping, Rewrite.InPlace, OnTape.No),
        new("tape/loans/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("tape/offers/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/scoutfs-archive.json", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("tape/places/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/pointers/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/queue/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/recovering", Role.Bookkeeping, Rewrite.InPlace, OnTape.No),
        new("tape/replies/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/reports/", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/requests/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/resident/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("tape/runs/", Role.Bookkeeping, Rewrite.Never, OnTape.Once),
        new("tape/status", Role.Bookkeeping, Rewrite.Rotating, OnTape.No),
        new("tape/stuck/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
        new("tape/tombstones/", Role.Bookkeeping, Rewrite.Never, OnTape.No),
        new("tape/unfenced/", Role.Bookkeeping, Rewrite.Seldom, OnTape.No),
    ];

    private ObjectKind(string path, Role role, Rewrite rewrite, OnTape tape)
    {
        IsOfVolume = path.StartsWith(AnyVolume, StringComparison.Ordinal);
        (_path, _role, Rewrite, Tape) = (IsOfVolume ? path[AnyVolume.Length..] : path, role, rewrite, tape);
    }

    private enum Role
    {
        // It may be cold, and leaves the cache of a tape store.
        FileData,

        // Files cannot be found or read without it.
        Record,
        Bookkeeping,
    }

    /// <summary>The table.</summary>
    public static IReadOnlyList<ObjectKind> All { get; }

    /// <summary>Its objects are in the folder of a volume.</summary>
    public bool IsOfVolume { get; }

    /// <summary>Its prefix is a folder, which can be listed.</summary>
    public bool IsFolder => _path[^1] == '/';

    /// <inheritdoc cref="Stores.Rewrite"/>
    public Rewrite Rewrite { get; }

    /// <inheritdoc cref="OnTape"/>
    public OnTape Tape { get; }

    /// <summary>Its objects may continue under other keys.</summary>
    public bool Rotates => Rewrite is Rewrite.Rotating or Rewrite.Sampled;

    /// <summary>The archiver moves it to a cold tier, and out of the cache of a tape store.</summary>
    public bool IsMadeCold => _role == Role.FileData;

    /// <summary>Its readers can wait for a restore. A lifecycle rule for file data covers all of that prefix.</summary>
    public bool MayBeCold => _path == Data._path;

    /// <summary>Its loss can cost file data or records.</summary>
    public bool IsArchivedData => _role != Role.Bookkeeping;

    /// <summary>The kind of a key, or of the keys in a folder; null for a stray file.</summary>
    public static ObjectKind? Find(string key)
    {
        int start = StoreKeys.VolumeLengthOf(key);
        var rest = key.AsSpan(start);
        foreach (var kind in All)
        {
            if (kind.IsOfVolume == (start > 0) && rest.StartsWith(kind._path, StringComparison.Ordinal)
                && (rest.Length == kind._path.Length || kind._path[^1] is '/' or '-'))
                return kind == Data && key.EndsWith(".map", StringComparison.Ordinal) ? Map : kind;
        }

        return null;
    }

    /// <summary>Returns a key that is about to be written, and fails if the table lacks its kind.</summary>
    public static string RequireKnown(string key) => Find(key) is not null
        ? key
        : throw new InvalidOperationException($"{key} is of no known kind. Add a row to {nameof(ObjectKind)}.");

    /// <summary>The kinds that a listing of a folder can return.</summary>
    public static IEnumerable<ObjectKind> Below(string folder) => Find(folder) is { } one ? [one] : All.Where(
        kind => kind.PrefixOf(StoreKeys.FsidOf(folder) ?? 0).StartsWith(folder, StringComparison.Ordinal));

    /// <summary>The names in a key after the prefix of its kind; none for a stray file.</summary>
    public static string[] NamesOf(string key) => Find(key)?.SubKeyOf(key).Split('/') ?? [];

    /// <summary>Whether a key is of this kind.</summary>
    public bool Has(string key) => Find(key) == this;

    /// <summary>What all its keys begin with. The FSID matters only if it <see cref="IsOfVolume"/>.</summary>
    public string PrefixOf(ulong fsid) => IsOfVolume ? StoreKeys.OfVolume(fsid) + _path : _path;

    /// <summary>The key of this kind that has the volume and the names of a key of another kind.</summary>
    public string KeyFor(string other) =>
        other[..StoreKeys.VolumeLengthOf(other)] + _path + Find(RequireKnown(other))!.SubKeyOf(other);

    /// <summary>The folder that directly contains an object, with its "/".</summary>
    public static string FolderOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    /// <inheritdoc/>
    public override string ToString() => _path;

    private string SubKeyOf(string key) => key[(StoreKeys.VolumeLengthOf(key) + _path.Length)..];
}
