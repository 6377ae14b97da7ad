using System.CommandLine;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary><c>volume windows</c>: manages the settings shared by all Windows nodes of a volume.</summary>
internal static class VolumeWindowsCommand
{
    private const int MaxLabelLength = 32;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new CliCommand(
            "windows", "Shows or changes how all Windows nodes of a volume map file names, users and groups.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("volume windows meta.img data.img", "Show the settings"),
                new("volume windows --user S-1-5-21-1-2-3-1104=1000 meta.img data.img", "Map a SID to a UID"),
                new("volume windows --ids directory meta.img data.img", "Get IDs from Active Directory (RFC 2307)"),
                new("volume windows --name-map sfm meta.img data.img", "Map names as Macintosh clients do"),
            },
            Notes =
            {
                "Characters that Windows forbids in names are mapped to private-use characters, by default as in "
                + "Cygwin and WSL (sfu). Users and groups of the host's domain get UIDs and GIDs without this command. "
                + "\"whoami /user\" prints a user's SID.",
                IdMapOptions.SourceNote,
                "While the volume is mounted, map users and groups with \"scoutfs id-map\".",
                VolumeMountOperands.MountNote,
            },
        };
        var operands = new VolumeMountOperands(command);
        var names = new Option<string?>("--name-map")
        {
            Description = "Character mapping for file names: sfu or sfm. A new volume uses sfu.",
            HelpName = "MAP",
        };
        _ = names.AcceptOnlyFromAmong("sfu", "sfm");
        command.Add(names);
        var ids = new IdMapOptions(command);
        var label = new Option<string?>("--label")
        {
            Description = "Label of the drives, up to 32 characters. If it is empty, they show ScoutFS.",
            HelpName = "TEXT",
        };
        var json = CliJson.Option("Print the settings as a JSON object.");
        command.Add(label);
        command.Add(json);
        command.OnRun((parse, console, cancellationToken) => VolumeMount.RunAsync(
            console,
            operands.Read(parse),
            mount => RunAsync(
                console,
                mount,
                parse.GetValue(names),
                parse.GetValue(label),
                ids.Read(parse),
                parse.GetValue(json),
                cancellationToken),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console,
        VolumeMount mount,
        string? names,
        string? label,
        IdMapChange ids,
        bool isJson,
        CancellationToken cancellationToken)
    {
        if (label?.Length > MaxLabelLength)
            throw new VolumeException(FsError.Invalid, $"A label has at most {MaxLabelLength} characters. Shorten it.");
        var old = await ReadAsync(mount, cancellationToken);
        (string Name, string? Text)[] wanted = [(SettingNames.NameMapping, names), (SettingNames.Label, label)];
        SettingChange[] changes =
        [
            .. wanted.Where(static one => one.Text is not null).Select(static one =>
                new SettingChange(one.Name, one.Text!.Length == 0 ? null : Encoding.UTF8.GetBytes(one.Text))),
        ];
        IdSettings now = null!;
        mount.Require(await mount.Fs.Settings.ChangeAsync(Decide, cancellationToken), "store the settings");
        names ??= old.HasMacNames ? "sfm" : "sfu";
        if (isJson)
        {
            CliJson.WriteDocument(console, writer =>
            {
                writer.WriteStartObject();
                writer.WriteString("name_map", names);
                IdMapOptions.Write(writer, now.Source.Text, now.Table);
                writer.WriteEndObject();
            });
            return 0;
        }

        CliQuorum.PrintField(console, "name map", names);
        IdMapOptions.Print(console, now.Source.Text, now.Table);
        return 0;

        SettingChange[] Decide(StoredSettings stored)
        {
            string? source = ids.HasSource ? ids.Source : null;
            (now, var edits) = IdSettings.Edit(stored, ids.Users, ids.Groups, ids.Forget, source);
            return [.. edits, .. changes];
        }
    }

    private static async Task<WinFspOptions> ReadAsync(VolumeMount mount, CancellationToken cancellationToken)
    {
        try
        {
            return await SharedSettings.ApplyAsync(
                mount.Fs, new WinFspOptions { MountPoint = "" }, cancellationToken);
        }
        catch (WinFspException exception)
        {
            throw new VolumeException(FsError.Invalid, exception.Message);
        }
    }
}
