using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Driver.WinFsp;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Platform.Text;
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
                "Nodes read the settings when they mount the volume.",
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
        var users = ListOption("--user", "SID=UID", "Map a user's SID to a UID.");
        var groups = ListOption("--group", "SID=GID", "Map a group's SID to a GID.");
        var forgotten = ListOption("--forget", "SID", "Remove the mapping of a user or group.");
        var source = new Option<string?>("--ids")
        {
            Description = "Source of IDs for unmapped SIDs: directory (Active Directory) or computed (from the SID). "
                + "A new volume uses computed.",
            HelpName = "SOURCE",
        };
        _ = source.AcceptOnlyFromAmong("directory", "computed");
        var label = new Option<string?>("--label")
        {
            Description = "Label of the drives, up to 32 characters. If it is empty, each node uses its own.",
            HelpName = "TEXT",
        };
        var json = CliJson.Option("Print the settings as a JSON object.");
        foreach (var option in new Option[] { names, users, groups, forgotten, source, label, json })
            command.Add(option);
        command.OnRun((parse, console, cancellationToken) => VolumeMount.RunAsync(
            console,
            operands.Read(parse),
            mount => RunAsync(
                console,
                mount,
                parse.GetValue(names),
                parse.GetValue(source),
                parse.GetValue(label),
                [
                    .. Lines("user", parse.GetValue(users)),
                    .. Lines("group", parse.GetValue(groups)),
                ],
                parse.GetValue(forgotten) ?? [],
                parse.GetValue(json),
                cancellationToken),
            cancellationToken));
        return command;
    }

    private static Option<string[]> ListOption(string name, string form, string description) => new(name)
    {
        Description = description,
        HelpName = form,
        AllowMultipleArgumentsPerToken = false,
    };

    private static IEnumerable<string> Lines(string kind, string[]? pairs) =>
        (pairs ?? []).Select(pair => $"{kind} {pair.Replace('=', ' ')}");

    private static async Task<int> RunAsync(
        CliConsole console,
        VolumeMount mount,
        string? names,
        string? source,
        string? label,
        string[] added,
        string[] forgotten,
        bool isJson,
        CancellationToken cancellationToken)
    {
        if (label?.Length > MaxLabelLength)
            throw new VolumeException(FsError.Invalid, $"A label has at most {MaxLabelLength} characters. Shorten it.");
        var old = await ReadAsync(mount, cancellationToken);
        if (forgotten.FirstOrDefault(sid => !old.Ids.Any(entry => entry.Sid == sid)) is { } unknown)
        {
            throw new VolumeException(
                FsError.NotFound, $"{unknown} has no explicit mapping on this volume. Omit --forget.");
        }

        string text = IdList.ToText(old.Ids.Where(entry => !forgotten.Contains(entry.Sid)));
        text = string.Concat(text, string.Concat(added.Select(line => line + "\n")));
        if (!IdList.TryParse(text, out var ids, out string fault))
            throw new VolumeException(FsError.Invalid, $"{fault} Nothing was changed.");
        (string Name, string? Text)[] wanted =
        [
            (SettingNames.IdMap, added.Length + forgotten.Length > 0 ? IdList.ToText(ids) : null),
            (SettingNames.NameMapping, names),
            (SettingNames.IdSource, source),
            (SettingNames.Label, label),
        ];
        SettingChange[] changes =
        [
            .. wanted.Where(static one => one.Text is not null).Select(static one =>
                new SettingChange(one.Name, one.Text!.Length == 0 ? null : Encoding.UTF8.GetBytes(one.Text))),
        ];
        mount.Require(await mount.Fs.Settings.ChangeAsync(_ => changes, cancellationToken), "store the settings");
        var now = await ReadAsync(mount, cancellationToken);
        if (isJson)
            CliJson.WriteDocument(console, writer => Write(writer, now));
        else
            Print(console, now);
        return 0;
    }

    private static void Write(Utf8JsonWriter writer, WinFspOptions now)
    {
        writer.WriteStartObject();
        writer.WriteString("name_map", now.HasMacNames ? "sfm" : "sfu");
        writer.WriteString("ids", now.UsesDirectoryIds ? "directory" : "computed");
        writer.WriteStartArray("numbers");
        foreach (var entry in now.Ids)
        {
            writer.WriteStartObject();
            writer.WriteString("sid", entry.Sid);
            writer.WriteBoolean("is_group", entry.IsGroup);
            writer.WriteNumber("id", entry.Id);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static void Print(CliConsole console, WinFspOptions now)
    {
        CliQuorum.PrintField(console, "name map", now.HasMacNames ? "sfm" : "sfu");
        CliQuorum.PrintField(console, "ids", now.UsesDirectoryIds ? "directory" : "computed");
        foreach (var entry in now.Ids)
        {
            string id = entry.Id.ToString(CultureInfo.InvariantCulture);
            CliQuorum.PrintField(console, entry.IsGroup ? "group" : "user", $"{entry.Sid} is {id}");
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
