using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Sessions;

/// <summary>What <c>versions</c> and <c>restore</c> share: the search for a path in a catalogue.</summary>
internal sealed class HistorySearch(IArchiveVolume volume, CatalogueScan catalogue, ulong ownNumber)
{
    /// <summary>The catalogue.</summary>
    public CatalogueScan Catalogue => catalogue;

    /// <summary>It is that of the mounted volume, so its inode numbers are valid there.</summary>
    public bool IsOwn => Catalogue.Number == OwnNumber;

    /// <summary>The mounted volume's number in the archive.</summary>
    public ulong OwnNumber => ownNumber;

    /// <summary>The periods that the catalogue has lost with a store.</summary>
    public IReadOnlyList<HistoryLoss> Losses { get; private init; } = [];

    /// <summary>The option that selects another volume's catalogue.</summary>
    public static Option<ulong?> FromOption() => new("--from")
    {
        Description = "Search the catalogue of an earlier volume: one that was lost or rolled back.",
        HelpName = "FSID",
        CustomParser = result =>
        {
            if (ulong.TryParse(
                result.Tokens[0].Value, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong fsid))
                return fsid;
            result.AddError("--from takes a hexadecimal FSID, as in the archive's directory \"index\".");
            return null;
        },
    };

    /// <summary>Selects the catalogue.</summary>
    public static async Task<HistorySearch> OpenAsync(
        ArchiverSession session, ulong? from, CancellationToken cancellationToken)
    {
        // Not the session's FindNumberAsync, which takes a replica that stands in for the first store as rolled back.
        var epoch = await session.ReadEpochAsync(cancellationToken);
        var scan = new CatalogueScan(session.Store, from ?? epoch.Number);
        return new HistorySearch(session.Volume, scan, epoch.Number)
        {
            Losses = await scan.Coverage.Losses.ListCurrentAsync(epoch, cancellationToken),
        };
    }

    /// <summary>The history of a path as typed, or why there is none.</summary>
    public async Task<(PathHistory? History, string Failure)> FindAsync(
        string path, CancellationToken cancellationToken)
    {
        if (await volume.SplitAsync(path, cancellationToken) is not { } names)
            return (null, "The path is outside the configured volume.");
        var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
        var history = await PathHistory.FindAsync(Catalogue, names, rules, cancellationToken);
        if (rules.IgnoresCase && await HasOtherSpellingAsync(history, names, rules, cancellationToken))
        {
            rules = NameRules.Exact;
            history = await PathHistory.FindAsync(Catalogue, names, rules, cancellationToken);
        }

        if (history.Versions.Any())
            return (history, "");

        // The catalogue may not know yet that a directory on the way was renamed. Its inode number is the same.
        var (directory, below) = IsOwn ? await volume.FindNearestDirectoryAsync(path, cancellationToken) : (null, []);
        if (directory is { Ino: not InodeState.RootIno })
            history = await PathHistory.FindAsync(Catalogue, directory.Ino, below, rules, cancellationToken);
        if (history.Versions.Any())
            return (history, "");
        return (null, IsOwn && await volume.FindAsync(path, cancellationToken) is not null
            ? "The catalogue does not have this path yet. If the file was renamed, use its old path, or run "
                + "\"scoutfs-archiver archive\" on it first."
            : "The catalogue has no such path. It was never archived, or \"clean\" has removed it. "
                + "For the files of an earlier volume, use --from or \"rebuild\".");
    }

    // A file that exists beside the path under another spelling was made on Linux, and is no version of it.
    private async Task<bool> HasOtherSpellingAsync(
        PathHistory history, IReadOnlyList<string> names, NameRules rules, CancellationToken cancellationToken)
    {
        string path = string.Join('/', names);
        foreach (ulong ino in IsOwn ? history.Versions.Select(version => version.Record.Ino).Distinct() : [])
        {
            if (await volume.TryFindPathAsync(ino, cancellationToken) is { } other
                && other != path && rules.AreEqual(other, path))
                return true;
        }

        return false;
    }
}
