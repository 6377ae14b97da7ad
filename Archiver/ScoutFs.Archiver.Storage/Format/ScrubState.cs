using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>Progress and findings of the current or last scrub of a volume, kept in the first store.</summary>
internal sealed record ScrubState
{
    /// <summary>When it began, in seconds since 1970; 0: there has been none.</summary>
    public long Started { get; init; }

    /// <summary>When a scrub last finished; 0: never.</summary>
    public long Finished { get; init; }

    /// <summary>The inode number at which it continues; 0: it has finished.</summary>
    public ulong NextIno { get; init; }

    /// <summary>Copies that were read, counting each store.</summary>
    public long Copies { get; init; }

    /// <summary>Their bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>Faults that were found and repaired.</summary>
    public long Repaired { get; init; }

    /// <summary>Faults that could not be repaired.</summary>
    public long Unrepaired { get; init; }

    /// <summary>Those of the scrub before, until this one has finished.</summary>
    public long EarlierUnrepaired { get; init; }

    /// <summary>Cold copies without evidence.</summary>
    public long Unverified { get; init; }

    /// <summary>Online files that were compared with their checksums.</summary>
    public long OnlineFiles { get; init; }

    /// <summary>Those of them that were corrupt, and have been marked.</summary>
    public long CorruptFiles { get; init; }

    /// <summary>Unrepaired faults of this scrub that a later <c>verify</c> has not found again.</summary>
    public long Cleared { get; init; }

    /// <summary>The share of its slices that are finished, from 0 to 1.</summary>
    public double Done { get; init; }

    /// <summary>An estimate of the time until it finishes; 0: unknown.</summary>
    public long SecondsLeft { get; init; }

    /// <summary>Reads it. A damaged one only makes the scrub start over.</summary>
    public static async Task<ScrubState> ReadAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        Parse(await store.ReadTextAsync(KeyOf(fsid), cancellationToken));

    /// <summary>Reads <see cref="ToText"/>; an empty state if the text is none.</summary>
    public static ScrubState Parse(string? text) => StoreCalls.TryParse(text, PassJson.Default.ScrubState) ?? new();

    /// <summary>Its stored form.</summary>
    public string ToText() => JsonSerializer.Serialize(this, PassJson.Default.ScrubState);

    /// <summary>Adds the counts of a slice.</summary>
    public ScrubState Add(ScrubState other) => this with
    {
        Copies = Copies + other.Copies,
        Bytes = Bytes + other.Bytes,
        Repaired = Repaired + other.Repaired,
        Unrepaired = Unrepaired + other.Unrepaired,
        Unverified = Unverified + other.Unverified,
        OnlineFiles = OnlineFiles + other.OnlineFiles,
        CorruptFiles = CorruptFiles + other.CorruptFiles,
    };

    /// <summary>Writes it.</summary>
    public Task WriteAsync(IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        store.WriteTextAsync(KeyOf(fsid), ToText(), cancellationToken);

    private static string KeyOf(ulong fsid) => StoreKeys.OfVolume(fsid) + "scrub";
}
