using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Sessions;

/// <summary>What <c>versions</c> and <c>restore</c> share: the search for a path in a catalogue.</summary>
internal sealed class HistorySearch(IArchiveVolume volume, CatalogueScan catalogue, ulong ownNumber)
{
    /// <summary>The answer to a user, whether or not another user had a file at the path.</summary>
    public const string NotOfUser =
        "The archive has nothing of yours at this path. It was never archived, has expired, "
        + "or it or its directory belonged to another user. An administrator can search all files.";

    /// <summary>What a user is told of any <see cref="Doubts"/>.</summary>
    public const string InDoubt = "The catalogue is damaged or has lost history, so versions may be missing.";

    /// <summary>The catalogue.</summary>
    public CatalogueScan Catalogue => catalogue;

    /// <summary>It is that of the mounted volume, so its inode numbers are valid there.</summary>
    public bool IsOwn => Catalogue.Number == OwnNumber;

    /// <summary>The mounted volume's number in the archive.</summary>
    public ulong OwnNumber => ownNumber;

    /// <summary>The periods that the catalogue has lost with a store.</summary>
    public IReadOnlyList<HistoryLoss> Losses { get; private init; } = [];

    /// <summary>Why the versions that were read so far may be incomplete.</summary>
    public IEnumerable<string> Doubts =>
        Losses.Where(loss => !loss.IsAccepted).Select(loss => loss.Message).Concat(Catalogue.ListDoubts(at: null));

    /// <summary>The way on which a user's last history was found.</summary>
    public UserScope.Way? Source { get; private set; }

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

    /// <summary>Refuses that option for an ordinary user, whose UID may have been another's there.</summary>
    public static void RefuseFrom(ulong? from)
    {
        if (from is not null)
            throw new NodeException("Only an administrator can use --from. Omit it.", ExitCodes.Usage);
    }

    /// <summary>Selects the catalogue, or a user's part of it.</summary>
    public static async Task<HistorySearch> OpenAsync(
        ArchiverSession session, ulong? from, CancellationToken cancellationToken, UserScope? user = null)
    {
        // Not the session's FindNumberAsync, which takes a replica that stands in for the first store as rolled back.
        var epoch = await session.ReadEpochAsync(cancellationToken);
        var scan = new CatalogueScan(session.Store, from ?? epoch.Number) { User = user };
        return new HistorySearch(session.Volume, scan, epoch.Number)
        {
            Losses = await scan.Coverage.Losses.ListCurrentAsync(epoch, cancellationToken),
        };
    }

    /// <summary>The history of a path as typed, or of the one that a user has asked for, or why there is none.
    /// </summary>
    public async Task<(PathHistory? History, string Failure)> FindAsync(
        string path, CancellationToken cancellationToken)
    {
        if (Catalogue.User is { } user)
            return await FindAsync(user, cancellationToken);
        if (await volume.SplitAsync(path, cancellationToken) is not { } names)
            return (null, "The path is outside the configured volume.");
        var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
        var history = await PathHistory.FindAsync(Catalogue, names, rules, cancellationToken);
        if (rules.IgnoresCase && await HasOtherSpellingAsync(history, names, rules, cancellationToken))
        {
            rules = NameRules.Exact;
            history = await PathHistory.FindAsync(Catalogue, names, rules, cancellationToken);
        }

        // The catalogue may not know yet that a directory on the way was renamed. Its inode number is the same.
        var (directory, below) = IsOwn ? await volume.FindNearestDirectoryAsync(path, cancellationToken) : (null, []);
        if (!history.Versions.Any() && directory is { Ino: not InodeState.RootIno })
            history = await PathHistory.FindAsync(Catalogue, directory.Ino, below, rules, cancellationToken);
        if (history.Versions.Any())
        {
            UserScope.Way nearest = new(directory?.Ino ?? InodeState.RootIno, [.. names.TakeLast(below.Count)]);
            return await ConfirmAsync(history, InodeState.RootIno, nearest, rules, cancellationToken);
        }

        return (null, IsOwn && await volume.FindAsync(path, cancellationToken) is not null
            ? "The catalogue does not have this path yet. If the file was renamed, use its old path, or run "
                + "\"scoutfs-archiver archive\" on it first."
            : "The catalogue has no such path. It was never archived, or \"clean\" has removed it. "
                + "For the files of an earlier volume, use --from or \"rebuild\".");
    }

    private async Task<(PathHistory? History, string Failure)> FindAsync(
        UserScope user, CancellationToken cancellationToken)
    {
        // The exact spelling comes first, because a Linux node may have created several.
        var local = (await volume.GetNamesAsync(cancellationToken)).Local;
        foreach (var rules in local.IgnoresCase ? [NameRules.Exact, local] : (NameRules[])[NameRules.Exact])
        {
            foreach (var way in user.Sources)
            {
                var history =
                    await PathHistory.FindAsync(Catalogue, way.Directory, way.Names, rules, cancellationToken);
                if (!history.Versions.Any())
                    continue;
                Source = way;
                return await ConfirmAsync(history, way.Directory, user.Sources[^1], rules, cancellationToken);
            }
        }

        return (null, NotOfUser);
    }

    // Refuses a history if a directory below top, up from the nearest one that exists, brings other versions to the
    // path as soon as its present name is archived.
    private async Task<(PathHistory? History, string Failure)> ConfirmAsync(
        PathHistory history, ulong top, UserScope.Way nearest, NameRules rules, CancellationToken end)
    {
        Dictionary<ulong, (LinkRecord Link, IReadOnlyList<string> Below)> unarchived = [];
        var (ino, below) = nearest;
        while (ino != top && ino != InodeState.RootIno
            && await volume.PeekEachAsync([ino], null, end) is [{ Links: [var link, ..] }]
            && unarchived.TryAdd(ino, (link, below)))
            (ino, below) = (link.Directory, [RecordText.Decode(link.Name), .. below]);
        if (unarchived.Count == 0)
            return (history, "");

        await using (var snapshot = await Catalogue.OpenAsync(end))
        {
            await foreach (var records in Catalogue.ReadAsync(snapshot, KeyRanges.Of(unarchived.Keys), end))
            {
                if (unarchived.TryGetValue(records[0].Ino, out var now) && records[^1].Links is [var last, ..]
                    && (last.Directory, last.Name) == (now.Link.Directory, now.Link.Name))
                    _ = unarchived.Remove(records[0].Ino);
            }
        }

        foreach (var (directory, (entry, names)) in unarchived)
        {
            var other = await PathHistory.FindAsync(Catalogue, directory, names, rules, end);
            if (other.Versions.Any()
                && !other.Versions.Select(one => one.Id).SequenceEqual(history.Versions.Select(one => one.Id)))
            {
                return (null, $"The directory \"{RecordText.Decode(entry.Name)}\" was renamed or replaced, and that is "
                    + "not archived yet, so this path could select another file. Wait until it is archived, or run "
                    + "\"scoutfs-archiver archive\" on that directory.");
            }
        }

        return (history, "");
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
