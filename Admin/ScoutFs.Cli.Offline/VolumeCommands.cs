using System.CommandLine;
using ScoutFs.Cli.Offline.Export;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Offline.Import;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Offline;

/// <summary><c>volume</c>: accesses files without an OS mount. Commands that write mount in-process.</summary>
internal static class VolumeCommands
{
    /// <summary>Creates the group.</summary>
    public static Command Create()
    {
        var group = new CliCommand(
            "volume",
            "Reads and changes the files in a volume without mounting it. Lists, searches, exports, imports, creates, "
            + "moves and removes files.")
        {
            Examples =
            {
                new("volume ls -l meta.img data.img /some/dir", "List a directory"),
                new("volume export meta.img data.img /some/dir ./copy", "Copy a subtree out of the volume"),
                new("volume import ./tree meta.img data.img /some/dir", "Copy a tree into the volume"),
            },
            Notes =
            {
                "Paths are relative to the volume's root, and the leading slash is optional. Relative symbolic links "
                + "within a path are followed. --ino N selects an inode by number instead.",
                "Paths in the volume have names as they are stored, which is how Linux shows them. On Windows, import, "
                + "export and put convert the names of local files as a mount of the volume does.",
                "import, mkdir, put, mv, rm, setxattr and windows modify the volume by mounting it in this process. "
                + "The other commands change no existing volume.",
            },
        };
        group.Add(VolumeLsCommand.Create());
        group.Add(VolumeTreeCommand.Create());
        group.Add(VolumeStatCommand.Create());
        group.Add(VolumeCatCommand.Create());
        group.Add(VolumeFindCommand.Create());
        group.Add(ExportCommand.Create());
        group.Add(ImportCommand.Create());
        group.Add(VolumeMkdirCommand.Create());
        group.Add(VolumePutCommand.Create());
        group.Add(VolumeMvCommand.Create());
        group.Add(VolumeRmCommand.Create());
        group.Add(VolumeSetxattrCommand.Create());
        group.Add(VolumeWindowsCommand.Create());
        group.Add(VolumePackCommands.CreatePack());
        group.Add(VolumePackCommands.CreateUnpack());
        return group;
    }
}
