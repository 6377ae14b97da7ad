using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.AccessControl;
using System.Security.Principal;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Runs the commands of an ordinary user, as requests to the archivers that serve the paths.</summary>
internal sealed class UserRequests(IFileOutput output)
{
    private const int ReadAndSearch = 5;

    /// <inheritdoc cref="VerbClient.IsDetached"/>
    public bool IsDetached { get; init; }

    /// <summary>Applies a verb to files and trees.</summary>
    public async Task RunAsync(Verb verb, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (var mount in GroupByMount(paths))
        {
            using var address = new VerbAddress(mount.Key, mount.First());
            await ClientOf(verb, address, output.Add).RunAsync(mount, listsVersions: false, cancellationToken);
        }
    }

    /// <summary>Lists the versions of the user's own files, and of the existing files that it may read.</summary>
    public async Task ListVersionsAsync(string[] paths, bool onlyDeleted, bool isQuiet, CancellationToken end)
    {
        // An existing file that has no history of the user's own is no failure.
        var existing = paths.Where(Path.Exists).ToHashSet();
        foreach (string path in paths)
        {
            var query = new HistoryQuery(path, []) { OnlyDeleted = onlyDeleted, IsQuiet = isQuiet };
            await AskAsync(Verb.History, query, target: null, isOptional: !onlyDeleted && existing.Contains(path), end);
        }

        if (!onlyDeleted)
            await RunAsync(Verb.Versions, paths.Where(existing.Contains), end);
    }

    /// <summary>Restores the user's own files.</summary>
    public async Task RestoreAsync(RestoreRequest wanted, CancellationToken cancellationToken)
    {
        foreach (string path in wanted.Paths)
        {
            var query = new HistoryQuery(path, []) { Restore = wanted with { Paths = [] } };
            string full = VolumePaths.FullPathOf(wanted.To ?? path);
            Way target = wanted.IsFilling && IsOpen(full) ? new(full, []) : Way.Above(new(full, []));
            if (Directory.Exists(target.Directory))
                await AskAsync(Verb.Restore, query, target, isOptional: false, cancellationToken);
            else
                output.Fail(path, $"Cannot find the directory {target.Directory}. Restore it first, or use --to.");
        }
    }

    private static bool IsOpen(string directory)
    {
        if (!OperatingSystem.IsWindows())
            return Directory.Exists(directory) && Libc.Access(directory, ReadAndSearch) == 0;
        try
        {
            _ = FileTicket.Issue(directory, FileTicket.RightsFor(Verb.History));
            return Directory.Exists(directory);
        }
        catch (IOException)
        {
            return false;
        }
    }

    // Whether a directory belongs to this user, and is on the mount of its parent.
    private static bool IsOwn(string directory, string parent)
    {
        if (new DirectoryInfo(directory).LinkTarget is not null)
            return false;
        if (!OperatingSystem.IsWindows())
        {
            return UserTree.TryStat(directory, ExportNative.AtNoFollow, out var own)
                && UserTree.TryStat(parent, 0, out var above)
                && own.Uid == Libc.EffectiveUser() && (own.FsMajor, own.FsMinor) == (above.FsMajor, above.FsMinor);
        }

        try
        {
            using var user = WindowsIdentity.GetCurrent();
            var security = new DirectoryInfo(directory).GetAccessControl(AccessControlSections.Owner);
            return security.GetOwner(typeof(SecurityIdentifier)) == user.User;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    // From the nearest directory, and before that from above the user's own ones: those may have been restored or
    // created again, and the history is then that of the former ones.
    private static List<Way> ListWays(string path)
    {
        var nearest = new Way(VolumePaths.FullPathOf(path), []);
        if (!IsOpen(nearest.Directory))
            nearest = Way.Above(nearest);
        while (!Directory.Exists(nearest.Directory))
            nearest = Way.Above(nearest);
        var outer = nearest;
        while (Way.Above(outer) is var above && above != outer && IsOpen(above.Directory)
            && IsOwn(outer.Directory, above.Directory))
            outer = above;
        return outer == nearest ? [nearest] : [outer, nearest];
    }

    private async Task AskAsync(Verb verb, HistoryQuery query, Way? target, bool isOptional, CancellationToken end)
    {
        if ((isOptional && VerbAddress.Find(query.Path) is null) || GroupByMount([query.Path]) is not [var mount])
            return;
        using var address = new VerbAddress(mount.Key, query.Path);
        List<Way> ways = [.. ListWays(query.Path), .. target is null ? [] : (Way[])[target]];
        var tickets = new List<byte[]>();
        foreach (string directory in ways.Select(way => way.Directory))
        {
            uint more = target is not null && tickets.Count == ways.Count - 1 ? FileTicket.AddEntries : 0;
            try
            {
                tickets.Add(address.Issue(directory, FileTicket.RightsFor(verb) | more));
            }
            catch (IOException exception)
            {
                if (!isOptional)
                    output.Fail(query.Path, $"Cannot open the directory {directory}: {exception.Message}");
                return;
            }
        }

        query = query with { Names = [.. ways.Select(way => way.Names)] };
        await ClientOf(verb, address, Report).RunAsync(query, tickets, end);

        void Report(NamedFile file, ulong size, FileResult result)
        {
            bool isEmpty = result.Message == HistorySearch.NotOfUser
                || (isOptional && result.Message == VerbService.Unmapped);
            if (!(isEmpty && verb == Verb.History && Path.Exists(query.Path)))
                output.Add(file, size, result);
        }
    }

    private VerbClient ClientOf(Verb verb, VerbAddress address, Action<NamedFile, ulong, FileResult> report) => new(
        verb,
        path => address.Issue(path, FileTicket.RightsFor(verb)),
        address.ConnectAsync,
        report,
        phase => output.Phase = phase)
    {
        IsDetached = IsDetached,
        Note = output.Note,
    };

    private List<IGrouping<string, string>> GroupByMount(IEnumerable<string> paths)
    {
        var mounts = paths.ToLookup(path => VerbAddress.Find(path) ?? "");
        foreach (string path in mounts[""])
            output.Fail(path, "It is not on a ScoutFS volume that an archiver serves.");
        return [.. mounts.Where(mount => mount.Key.Length > 0)];
    }

    // A full path, as a directory and the names below it.
    private sealed record Way(string Directory, string[] Names)
    {
        public static Way Above(Way way) => Path.GetDirectoryName(way.Directory) is { } parent
            ? new Way(parent, [Path.GetFileName(way.Directory), .. way.Names])
            : way;
    }
}
