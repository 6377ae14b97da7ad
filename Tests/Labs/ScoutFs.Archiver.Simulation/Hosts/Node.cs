using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Simulation.Models;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>A host with one mount of a volume, and the configuration of its archiver.</summary>
internal sealed record Node(int Volume, int Mount)
{
    private const int ReserveBytes = 32 << 10;

    public static string MountPoint { get; } = Path.GetFullPath("/simulated/volume");

    public string Name => $"v{Volume}{(char)('a' + Mount)}";

    /// <summary>Null: clean.keepDays is omitted.</summary>
    public int? KeepDays { get; init; }

    public bool UsesContainers { get; init; } = true;

    public bool CleansIncrementally { get; init; }

    public bool ReadsBack { get; init; } = true;

    /// <summary>Whether <c>run</c> releases every file that it can.</summary>
    public bool ReleasesEagerly { get; init; }

    /// <summary>Whether a release needs a copy in every store, not only in one.</summary>
    public bool NeedsAllCopies { get; init; } = true;

    public bool KeepsFirstBlock { get; init; }

    /// <summary>Whether a policy in its configuration forbids all releases.</summary>
    public bool ForbidsReleases { get; init; }

    /// <summary>Whether <c>run</c> cleans and scrubs.</summary>
    public bool Maintains { get; init; }

    /// <summary>The key file that it has in place of those of the stores.</summary>
    public string? KeyName { get; init; }

    public static string PathOf(string path) => Path.Join(MountPoint, path);

    public StoreSettings Describe(SimStore store) => new($"/simulated/{store.Location}", null, "", "")
    {
        Name = store.Name,
        Reserve = (ReserveBytes, ReserveBytes),
        KeyFile = store.IsEncrypted ? SimSecrets.PathOf(KeyName ?? store.Name) : null,
        Tape = store.Tape,
        Azure = store.Tier is null ? null : new(new Uri($"simulated:{store.Location}"), default, ""),
        Bucket = store.IsBucket ? new(null, "", store.Location, "") : null,
        IsCold = store.IsGateway,
    };

    public ArchiverSettings ToSettings(IEnumerable<SimStore> media)
    {
        var stores = media.Select(Describe).ToList();
        int percent = ReleasesEagerly ? 0 : 90;
        var interval = TimeSpan.FromDays(Maintains ? 1 : 0);
        return new ArchiverSettings
        {
            Volume = MountPoint,

            // A clone of a VM has the name of its original.
            Name = $"archiver-{Mount}",
            Overdue = TimeSpan.FromHours(1),
            JournalKeep = TimeSpan.FromDays(2),
            Store = stores[0],
            MoreStores = stores[1..],
            Archive = new ArchiveSettings(TimeSpan.Zero, [], 2, ReadsBack)
            {
                SmallFileSize = UsesContainers ? 4096u : 0,
            },
            Release = new ReleaseSettings(percent, percent, TimeSpan.Zero, 0, IsLargestFirst: false)
            {
                Copies = NeedsAllCopies ? stores.Count : 1,
                KeepFirst = KeepsFirstBlock ? 4096u : 0,
                Policies = ForbidsReleases ? [new DirectoryPolicy("/") { IsReleased = false }] : [],
            },
            Recall = new RecallSettings(2, 2, [], []),
            Clean = new CleanSettings(interval, TimeSpan.FromDays(KeepDays ?? 30))
            {
                OmitsKeep = KeepDays is null,
                RewriteBelow = CleansIncrementally ? 0u : 4 << 20,
            },
            Scrub = new ScrubSettings(2 * interval, 0),
        };
    }
}
