using System.Collections.Generic;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary><c>volume rm</c>: removes files and trees.</summary>
internal static class VolumeRmCommand
{
    private const int PageEntries = 256;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new CliCommand(
            "rm", "Removes files from the volume, or directory trees with -r.")
        {
            Examples =
            {
                new("volume rm meta.img data.img /inbox/letter", "Remove one file"),
                new("volume rm -r meta.img data.img /inbox", "Remove a directory tree"),
            },
            Notes =
            {
                "Symbolic links are removed, not followed. Files under retention are reported and kept, and the exit "
                + "code is then 1.",
                VolumeMountOperands.MountNote,
            },
        };
        var operands = new VolumeMountOperands(command);
        var paths = VolumeChanges.PathsArgument("What to remove.");
        var isRecursive = new Option<bool>("--recursive", "-r")
        {
            Description = "Remove directories and their contents.",
        };
        var isForced = new Option<bool>("--force", "-f") { Description = "Ignore paths that do not exist." };
        command.Add(paths);
        command.Add(isRecursive);
        command.Add(isForced);
        command.OnRun((parse, console, cancellationToken) => CliProgress.RunAsync(
            console,
            isShown: true,
            progress =>
            {
                var removal = new Removal(console, progress, parse.GetValue(isRecursive), parse.GetValue(isForced));
                return VolumeChanges.RunAsync(
                    console,
                    operands.Read(parse),
                    parse.GetRequiredValue(paths),
                    (mount, path) => removal.RemoveAsync(mount, path, cancellationToken),
                    cancellationToken);
            }));
        return command;
    }

    /// <summary>One run of the command.</summary>
    private sealed class Removal(CliConsole console, CliProgress progress, bool isRecursive, bool isForced)
    {
        private long _count;

        public async Task RemoveAsync(VolumeMount mount, byte[] path, CancellationToken cancellationToken)
        {
            EntryLocation place;
            try
            {
                place = await EntryLocation.FindAsync(mount.Paths, mount, path, cancellationToken);
                if (place.Found is null)
                    throw new VolumeException(FsError.NotFound, $"{place.ShownPath} does not exist in the volume.");
            }
            catch (VolumeException failure) when (isForced && failure.Error == FsError.NotFound)
            {
                return;
            }

            if (place.Name.Length == 0)
                throw new VolumeException(FsError.Invalid, "The root directory cannot be removed.");
            if (!place.IsDirectory)
            {
                await UnlinkAsync(mount, place.Directory, place.Name, false, place.ShownPath, cancellationToken);
                return;
            }

            if (!isRecursive)
            {
                throw new VolumeException(
                    FsError.IsDirectory, $"{place.ShownPath} is a directory. Use -r to remove it and its contents.");
            }

            await RemoveTreeAsync(mount, place, cancellationToken);
        }

        // Iterative, because a deep tree would overflow the stack. Each directory is read until no entries remain.
        private async Task RemoveTreeAsync(VolumeMount mount, EntryLocation place, CancellationToken cancellationToken)
        {
            var stack = new Stack<Level>();
            stack.Push(new Level(
                place.Directory, place.Name, place.Found!.Value.Ino,
                EntryLocation.Join(place.DirectoryPath, place.Name)));
            var page = new List<ListedEntry>();
            long failed = 0;
            while (stack.TryPeek(out var here))
            {
                var (error, _) = await mount.Fs.ListAsync(
                    here.Ino, here.NextPos, page, PageEntries, cancellationToken);
                mount.Require(error, $"list {NameText.Printable(here.Path)}");
                bool isEmpty = page.Count == 0;
                foreach (var entry in page)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    here.NextPos = entry.Pos + 1;
                    byte[] path = EntryLocation.Join(here.Path, entry.Name);
                    if (entry.Type == DirentType.Directory)
                    {
                        stack.Push(new Level(here.Ino, entry.Name, entry.Ino, path));
                        break;
                    }

                    if (!await TryUnlinkAsync(mount, here.Ino, entry.Name, false, path, cancellationToken))
                    {
                        failed++;
                        here.HasLeftovers = true;
                    }
                }

                if (!isEmpty)
                    continue;
                _ = stack.Pop();
                if (here.HasLeftovers
                    || !await TryUnlinkAsync(mount, here.Directory, here.Name, true, here.Path, cancellationToken))
                {
                    failed += here.HasLeftovers ? 0 : 1;
                    if (stack.TryPeek(out var above))
                        above.HasLeftovers = true;
                }
            }

            if (failed > 0)
            {
                throw new VolumeException(
                    FsError.NotEmpty, $"{place.ShownPath} was not removed: {failed} paths in it could not be removed.");
            }
        }

        private async Task<bool> TryUnlinkAsync(
            VolumeMount mount,
            ulong directory,
            byte[] name,
            bool isDirectory,
            byte[] path,
            CancellationToken cancellationToken)
        {
            try
            {
                await UnlinkAsync(
                    mount, directory, name, isDirectory, NameText.Printable(path), cancellationToken);
                return true;
            }
            catch (VolumeException failure) when (failure.Error is FsError.NotPermitted or FsError.NotEmpty
                or FsError.Corrupt)
            {
                console.Note(failure.Message);
                return false;
            }
        }

        private async Task UnlinkAsync(
            VolumeMount mount,
            ulong directory,
            byte[] name,
            bool isDirectory,
            string shown,
            CancellationToken cancellationToken)
        {
            var error = await mount.Fs.UnlinkAsync(directory, name, isDirectory, cancellationToken);
            mount.Require(error, $"remove {shown}");
            progress.Report("Removing, paths", ++_count, 0);
        }

        /// <summary>A directory on the traversal stack.</summary>
        private sealed class Level(ulong directory, byte[] name, ulong ino, byte[] path)
        {
            public ulong Directory => directory;

            public byte[] Name => name;

            public ulong Ino => ino;

            public byte[] Path => path;

            public ulong NextPos { get; set; }

            public bool HasLeftovers { get; set; }
        }
    }
}
