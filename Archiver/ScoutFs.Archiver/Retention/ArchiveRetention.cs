using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Retention;

/// <summary>How long an archive keeps deleted and overwritten data. Every store and the volume have it as a name, and
/// the greatest applies. So neither a configuration nor the loss of an object shortens it.</summary>
/// <param name="Generation">0: no administrator has stated a period. Each shortening adds one.</param>
/// <param name="Period">The period.</param>
internal sealed record ArchiveRetention(int Generation, TimeSpan Period)
{
    /// <summary>The longest period that can be configured.</summary>
    public const int MaxDays = 36_500;

    private const string Folder = StoreKeys.Retention;
    private const string NotePrefix = "retention.";

    /// <summary>That of an existing archive that does not say what its archivers kept.</summary>
    public static ArchiveRetention Unknown { get; } = new(0, TimeSpan.FromDays(MaxDays));

    /// <summary>What a configuration without a period means in a new archive.</summary>
    public static ArchiveRetention Default { get; } = new(0, TimeSpan.FromDays(30));

    private string Name => $"{Generation}.{(long)Period.TotalSeconds}";

    /// <summary>The recorded one; null if there is none. Unavailable further stores are left out.</summary>
    /// <remarks>The owner of an encrypted store can invent names, but no readable objects. So a name whose object is
    /// unreadable can only lengthen the period.</remarks>
    public static async Task<ArchiveRetention?> ReadAsync(
        IArchiveVolume? volume, ArchiveView store, CancellationToken cancellationToken)
    {
        var names = (await ListNotesAsync(volume, cancellationToken)).ConvertAll(note => note[NotePrefix.Length..]);
        List<string> unproven = [];
        await ForEachStoreAsync(store, async one =>
        {
            foreach (string name in (await one.ListNamesAsync(Folder, cancellationToken)).Except(names).ToList())
            {
                bool isProven = TryParse(name) is not null && await IsReadableAsync(one, name, cancellationToken);
                (isProven ? names : unproven).Add(name);
            }
        });
        var proven = GreatestOf(names.Select(TryParse));
        var (generation, least) = proven ?? Default;
        var longer = unproven.Select(TryParse).Where(one => one?.Generation >= generation && one.Period > least);
        return longer.MaxBy(one => one!.Period) is { } longest ? longest with { Generation = generation } : proven;
    }

    /// <summary>The one that applies with a configuration. It changes nothing.</summary>
    public static async Task<ArchiveRetention> FindAsync(
        IArchiveVolume? volume, ArchiveView store, CleanSettings settings, CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(volume, store, cancellationToken);
        if (settings.OmitsKeep)
            return stored ?? new(0, settings.Keep);

        // The first stated period replaces an assumed one, unless another volume relies on that.
        stored ??= Default;
        return stored.Generation == 0 && settings.Keep < stored.Period
            && await IsSharedAsync(volume, store, cancellationToken)
                ? stored
                : GreatestOf([stored, new(Math.Max(1, stored.Generation), settings.Keep)])!;
    }

    /// <summary>Finds the retention that applies, and records it wherever it is missing.</summary>
    public static async Task<ArchiveRetention> ApplyAsync(
        IArchiveVolume? volume, ArchiveView store, CleanSettings settings, CancellationToken cancellationToken)
    {
        var retention = await FindAsync(volume, store, settings, cancellationToken);
        await retention.WriteAsync(volume, store, "", cancellationToken);
        return retention;
    }

    /// <summary>A line for each change, the oldest first.</summary>
    public static async Task<string?[]> ReadLogAsync(ArchiveView store, CancellationToken cancellationToken) =>
        await Task.WhenAll((await store.ListNamesAsync(Folder, cancellationToken)).Select(TryParse)
            .OfType<ArchiveRetention>().OrderBy(one => (one.Generation, one.Period))
            .Select(one => store.ReadTextAsync(Folder + one.Name, cancellationToken)));

    /// <summary>The least period that a configuration demands.</summary>
    public static int DaysStatedBy(CleanSettings settings) => settings.OmitsKeep ? 0 : settings.Keep.Days;

    /// <summary>Fails if a running archiver of any volume demands a longer period.</summary>
    public async Task RequireAgreementAsync(ArchiveView store, CancellationToken cancellationToken)
    {
        foreach (ulong number in await store.ListVolumesAsync(cancellationToken))
        {
            var longer = (await MoverGroup.ReadAllAsync(store, number, cancellationToken)).Movers
                .Where(mover => mover.Value.KeepDays > Period.Days).ToDictionary();
            var alive = await MoverLiveness.ListAliveAsync(store, number, longer, store.Set.Time, cancellationToken);
            if (alive is [var name, ..])
                throw Refusal($"The archiver {name}", longer[name].KeepDays);
        }
    }

    /// <summary>The successor with another period.</summary>
    /// <exception cref="NodeException">The configuration would lengthen it again.</exception>
    public ArchiveRetention ChangeTo(TimeSpan period, CleanSettings settings) =>
        settings.OmitsKeep || settings.Keep <= period
            ? new(Math.Max(1, Generation + (period < Period ? 1 : 0)), period)
            : throw Refusal("The configuration", settings.Keep.Days);

    /// <summary>What the owner of a configuration should know about it; null: nothing.</summary>
    public string? FindNotice(CleanSettings settings) =>
        this == Unknown
            ? "The archive does not record how long it keeps deleted data, so nothing expires. Set that with "
            + "\"scoutfs-archiver retention --keep-days DAYS\"."
        : !settings.OmitsKeep && settings.Keep < Period
            ? $"The archive keeps deleted data for {Period.Days} days, so clean.keepDays {settings.Keep.Days} has no "
            + "effect. \"scoutfs-archiver retention\" shortens that."
        : null;

    /// <summary>Records it durably wherever it is missing, with a remark for the log.</summary>
    public async Task WriteAsync(
        IArchiveVolume? volume, ArchiveView store, string remark, CancellationToken cancellationToken)
    {
        string now = ClockLog.TextOf(store.Set.Time.GetUtcNow().ToUnixTimeSeconds());
        string line = $"{now} {store.Set.Process.Host}: {Period.Days} days{(Generation == 0 ? " assumed" : "")}.";
        await ForEachStoreAsync(store, async one =>
        {
            if (await IsReadableAsync(one, Name, cancellationToken))
                return;
            await one.WriteDurablyAsync(Folder + Name, $"{line} {remark}".Trim() + "\n", cancellationToken);
        });
        var notes = await ListNotesAsync(volume, cancellationToken);
        if (volume is not null && !store.IsDryRun && !notes.Contains(NotePrefix + Name))
            await volume.ChangeNotesAsync(NotePrefix + Name, [], cancellationToken);
    }

    private static ArchiveRetention? GreatestOf(IEnumerable<ArchiveRetention?> all) =>
        all.MaxBy(one => (one?.Generation, one?.Period));

    private static NodeException Refusal(string source, int days) => new(
        $"{source} has clean.keepDays {days}, and the longest value applies. Nothing was changed. Remove that key "
        + "from the configurations of all nodes, and restart their archivers.");

    private static ArchiveRetention? TryParse(string name) =>
        name.Split('.') is [var first, var second]
        && ushort.TryParse(first, out ushort generation) && uint.TryParse(second, out uint seconds)
            ? new(generation, TimeSpan.FromSeconds(seconds))
            : null;

    private static async Task<bool> IsReadableAsync(ArchiveView store, string name, CancellationToken end) =>
        await store.ReadTextAsync(Folder + name, end) is not (null or StoreCalls.Unreadable);

    private static async Task<bool> IsSharedAsync(IArchiveVolume? volume, ArchiveView store, CancellationToken end)
    {
        var epoch = volume is null ? null : await VolumeEpoch.FindAsync(volume, store, end);
        return (await store.ListVolumesAsync(end)).Any(number => number != epoch?.Number)
            || (epoch is not null && await epoch.JudgeDisksAsync(end) == DiskVerdict.Unknown);
    }

    private static async Task<List<string>> ListNotesAsync(IArchiveVolume? volume, CancellationToken end) =>
        volume is null
            ? []
            : [.. (await volume.ListNotesAsync(end))
                .Where(one => one.StartsWith(NotePrefix, StringComparison.Ordinal))];

    private static async Task ForEachStoreAsync(ArchiveView store, Func<ArchiveView, Task> work)
    {
        await work(store);
        foreach (var other in store.Set.All.Skip(1).Where(other => other.Fault is null))
        {
            // If this fails, the first store and the volume suffice.
            using var scratch = new ScratchFile();
            _ = await Attempt.OnStoreAsync(() => work(store.IsDryRun ? new DryRunView(other, scratch) : other));
        }
    }
}
