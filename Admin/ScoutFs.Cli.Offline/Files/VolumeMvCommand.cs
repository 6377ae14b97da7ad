using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary><c>volume mv</c>: renames a file or directory.</summary>
internal static class VolumeMvCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new CliCommand("mv", "Renames or moves a file or directory in the volume.")
        {
            Examples =
            {
                new("volume mv meta.img data.img /inbox/letter /outbox", "Move into an existing directory"),
                new("volume mv -n meta.img data.img /a /b", "Rename, unless /b exists"),
            },
            Notes =
            {
                "If TO is a directory, FROM is moved into it. If TO is a file, it is replaced. A symbolic link as the "
                + "last component of FROM or TO is not followed.",
                VolumeMountOperands.MountNote,
            },
        };
        var operands = new VolumeMountOperands(command);
        var from = new Argument<string>("FROM") { Description = "What to move." };
        var to = new Argument<string>("TO") { Description = "Its new path, or the directory to move it into." };
        var isNoReplace = new Option<bool>("--no-replace", "-n") { Description = "Fail if the target exists." };
        command.Add(from);
        command.Add(to);
        command.Add(isNoReplace);
        command.OnRun((parse, console, cancellationToken) => VolumeMount.RunAsync(
            console,
            operands.Read(parse),
            mount => MoveAsync(
                mount,
                EntryLocation.Encode(parse.GetRequiredValue(from)),
                EntryLocation.Encode(parse.GetRequiredValue(to)),
                parse.GetValue(isNoReplace),
                cancellationToken),
            cancellationToken));
        return command;
    }

    private static async Task<int> MoveAsync(
        VolumeMount mount, byte[] from, byte[] to, bool isNoReplace, CancellationToken cancellationToken)
    {
        var source = await EntryLocation.FindAsync(mount.Paths, mount, from, cancellationToken);
        if (source.Found is null)
            throw new VolumeException(FsError.NotFound, $"{source.ShownPath} does not exist in the volume.");
        if (source.Name.Length == 0)
            throw new VolumeException(FsError.Invalid, "The root directory cannot be moved.");
        var target = await FindTargetAsync(mount, source, to, cancellationToken);
        if (target.Found is not null && isNoReplace)
            throw new VolumeException(FsError.Exists, $"{target.ShownPath} already exists.");
        WindowsNames.RequireStored(await mount.ReadNameMapAsync(cancellationToken), target, source.Name);
        string verb = $"move {source.ShownPath} to {target.ShownPath}";
        var error = await mount.Fs.RenameAsync(
            source.Directory, source.Name, target.Directory, target.Name, isNoReplace, cancellationToken);
        if (error == FsError.Invalid)
            throw new VolumeException(error, $"Cannot {verb}: a directory cannot be moved into itself.");
        mount.Require(error, verb);
        return 0;
    }

    // A symbolic link to a directory is followed only if the path has a trailing slash.
    private static async ValueTask<EntryLocation> FindTargetAsync(
        VolumeMount mount, EntryLocation source, byte[] to, CancellationToken cancellationToken)
    {
        if (to is not [.., (byte)'/'])
        {
            var place = await EntryLocation.FindAsync(mount.Paths, mount, to, cancellationToken);
            if (!place.IsDirectory)
                return place;
        }

        var target = await EntryLocation.FindForAsync(mount.Paths, mount, to, source.Name, cancellationToken);
        if (!source.IsDirectory)
            target.RequireForFile();
        return target;
    }
}
